/**
 * The sale of several articles, of which one is in much higher demand than a single database row can serve.
 *
 * ```text
 * buyers → shop ┬→ stock (rows with locks)
 *               └→ tokens (optional cache) → stock
 * ```
 *
 * - With `counters`, each article's stock is divided among `shards` rows, which multiplies its throughput by up to that
 *   number. A buyer starts at the row that the order id hashes to, and tries the others if it is sold out.
 * - With `tokens`, a cache hands out one token per item. Sales share no lock, and buyers who are too late never reach the
 *   database.
 *
 * No item is sold twice, a retry does not buy again, and an article is reported as sold out only if it is. Payment and
 * reservations are not modelled here: see flash-sale-shop.ts.
 */
import { checkOptions, ConfigError, defineModel, ms, oneOf, reject, s, wholeNumber } from '../../sim/internal.ts';
import type { Context, Duration, Flow, NodeRef, OptionFields, WorldBuilder } from '../../sim/index.ts';
import { stockTable, type StockSale, type StockTableProtocol } from '../applications/stock-table.ts';
import type { ComponentProtocol } from '../base/component-request.ts';
import { fnv1a } from '../hashing/fnv1a.ts';
import { tokenCache, type TokenCacheProtocol } from './token-cache.ts';

export interface ArticleSaleOptions {
  /** The initial stock of each article, at most 100,000 items each. */
  readonly articles: Readonly<Record<string, number>>;
  /**
   * Whether a sale decrements a counter in the database, or redeems a token from a cache.
   * @defaultValue `'counters'`
   */
  readonly stock?: 'counters' | 'tokens';
  /**
   * The number of rows among which each counter is divided, at most 1,000. Only for `counters`.
   * @defaultValue `1`
   */
  readonly shards?: number;
  /**
   * Whether a buyer whose shard is empty tries the others. If false, buyers are turned away while stock remains. Only for
   * `counters`.
   * @defaultValue `true`
   */
  readonly otherShards?: boolean;
  /**
   * Whether the database rejects the second use of a token. If false, a crash of the cache oversells. Only for `tokens`.
   * @defaultValue `true`
   */
  readonly uniqueTokens?: boolean;
  /**
   * The time for which a sale holds the lock of its row.
   * @defaultValue `'10ms'`
   */
  readonly lockTime?: Duration;
}

const OPTIONS: OptionFields<ArticleSaleOptions> = {
  articles: 'the initial stock of each article',
  stock: true,
  shards: true,
  otherShards: true,
  uniqueTokens: true,
  lockTime: true,
};

export interface ArticleSale {
  /**
   * The entry point. A request buys one item of the article that is its `key`, for the order that is its `operation`. It is
   * rejected with `sold-out` if none is left.
   */
  readonly shop: NodeRef<ComponentProtocol>;
  /** The `stockTable`. */
  readonly stock: NodeRef<StockTableProtocol>;
  /** The token cache, if there is one. */
  readonly tokens?: NodeRef;
}

type ShopContext = Context<Record<never, never>>;
/** Returns whether the order has an item. */
type Purchase = (order: Omit<StockSale, 'row'>, ctx: ShopContext) => Flow<boolean>;

const CALL = { timeout: s(2) };
/** A buyer who has to wait for a token asks again after this time, at most `TOKEN_ATTEMPTS` times. */
const TOKEN_PAUSE = ms(100);
const TOKEN_ATTEMPTS = 20;

/**
 * Creates a shop that sells several articles from sharded counters or with cache tokens. See the `hot-row*` scenarios.
 * @throws ConfigError if an option is invalid.
 */
export function articleSale(world: Pick<WorldBuilder, 'node'>, options: ArticleSaleOptions): ArticleSale {
  checkOptions(options, OPTIONS, 'articleSale');
  const usesTokens = oneOf(options.stock ?? 'counters', ['counters', 'tokens'], 'articleSale.stock') === 'tokens';
  for (const field of usesTokens ? (['shards', 'otherShards'] as const) : (['uniqueTokens'] as const)) {
    if (options[field] === undefined) continue;
    const expected = `no value, because it applies only to stock: '${usesTokens ? 'counters' : 'tokens'}'`;
    throw new ConfigError(`articleSale.${field}`, options[field], expected);
  }
  const { otherShards = true, uniqueTokens = true, lockTime = ms(10) } = options;
  const shards = wholeNumber(options.shards ?? 1, 'articleSale.shards', { max: 1_000 });
  const rows = Object.entries(options.articles).map(([article, items]) => {
    wholeNumber(items, `articleSale.articles.${article}`, { min: 0, max: 100_000 });
    return [article, divided(items, usesTokens ? items : shards)] as const;
  });
  const table = stockTable({ rows: Object.fromEntries(rows), lockTime, conditional: uniqueTokens });
  const stock = world.node('stock', { actor: table });
  const tokens = usesTokens ? world.node('tokens', { actor: tokenCache(stock) }) : undefined;
  const buy = tokens === undefined ? fromCounters(stock, shards, otherShards ? shards : 1) : withToken(stock, tokens);
  const actor = defineModel<Record<never, never>, ComponentProtocol>({
    role: 'shop',
    init: () => ({}),
    flows: {
      *ask({ op, key: article, operation: order }, ctx) {
        if (op === 'read' || article === undefined || order === undefined)
          throw reject('bad-request', 'expected a purchase, with an article as its key and an operation id');
        if (!(yield* buy({ article, order }, ctx))) throw reject('sold-out', `${article} is sold out`);
        return { by: ctx.self.id };
      },
    },
  });
  return { shop: world.node('shop', { actor }), stock, ...(tokens === undefined ? {} : { tokens }) };
}

/** Divides items as evenly as possible among rows. */
const divided = (items: number, rows: number): number[] =>
  Array.from({ length: rows }, (_, row) => Math.floor(items / rows) + Number(row < items % rows));

const fromCounters = (stock: NodeRef<StockTableProtocol>, shards: number, tries: number): Purchase =>
  function* (purchase, ctx) {
    const first = fnv1a(purchase.order) >>> 0;
    for (let i = 0; i < tries; i++) {
      const { isSold } = yield* ctx.call(stock, 'sell', { ...purchase, row: (first + i) % shards }, CALL);
      if (isSold) return true;
    }
    return false;
  };

const withToken = (stock: NodeRef<StockTableProtocol>, tokens: NodeRef<TokenCacheProtocol>): Purchase =>
  function* (purchase, ctx) {
    for (let i = 0; i < TOKEN_ATTEMPTS; i++) {
      const answer = yield* ctx.call(tokens, 'take', purchase, CALL);
      if ('token' in answer) {
        if ((yield* ctx.call(stock, 'sell', { ...purchase, row: answer.token }, CALL)).isSold) return true;
      } else if (answer.none === 'wait') yield* ctx.sleep(TOKEN_PAUSE);
      else return answer.none === 'bought';
    }
    throw reject('unavailable', `no token for ${purchase.article} became available`);
  };
