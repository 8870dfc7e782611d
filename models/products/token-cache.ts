/**
 * A cache that hands out one token per item, so that only buyers who can get an item reach the database.
 *
 * A token is the number of a row with one item in a `stockTable`. Tokens are kept in memory. The cache loads the unsold
 * ones after a restart, and again when it has run out and the last token's lease has expired, which recovers tokens that
 * buyers have lost. Either load can include a token whose sale is still in flight, so the table must reject the second
 * use of a token.
 */
import { defineModel, ms, type Actor, type Context, type Flow, type Micros, type NodeRef } from '../../sim/internal.ts';
import type { StockTableProtocol } from '../applications/stock-table.ts';

/** `wait` means that all tokens are out, but not all of them are sold yet. `bought` means that the order has its item. */
type TokenAnswer = { readonly token: number } | { readonly none: 'wait' | 'sold-out' | 'bought' };

export interface TokenCacheProtocol {
  take(request: { readonly article: string; readonly order: string }): TokenAnswer;
}

interface Tokens {
  free: number[];
  /** The time on the monotonic clock before which the tokens are not loaded again. */
  leasedUntil: Micros;
  /** The orders that have bought the article. It is set once the table has no stock left. */
  buyers?: Set<string>;
}

interface TokenCacheState {
  articles: Map<string, Tokens>;
}

/** The time that a buyer has to use a token. It is also the timeout of a load. */
const LEASE = ms(300);

/** Creates the cache. Counters: `tokens`, `loads`. */
export function tokenCache(table: NodeRef<StockTableProtocol>): Actor<TokenCacheState, TokenCacheProtocol> {
  function* load(article: string, ctx: Context<TokenCacheState>): Flow {
    const leasedUntil = ctx.clock.monotonic + LEASE;
    ctx.update(({ articles }) => void articles.set(article, { free: [], leasedUntil }));
    ctx.count('loads');
    const { rows, orders } = yield* ctx.call(table, 'survey', { article }, { timeout: LEASE });
    const buyers = rows.length === 0 ? { buyers: new Set(orders) } : {};
    ctx.update(({ articles }) => void articles.set(article, { free: rows.toReversed(), leasedUntil, ...buyers }));
  }
  return defineModel<TokenCacheState, TokenCacheProtocol>({
    role: 'tokens',
    init: () => ({ articles: new Map() }),
    flows: {
      *take({ article, order }, ctx) {
        const known = ctx.state.articles.get(article);
        const isSpent = known?.free.length === 0 && known.buyers === undefined;
        if (known === undefined || (isSpent && known.leasedUntil <= ctx.clock.monotonic)) yield* load(article, ctx);
        return ctx.update(({ articles }): TokenAnswer => {
          const tokens = articles.get(article) as Tokens;
          if (tokens.buyers !== undefined) return { none: tokens.buyers.has(order) ? 'bought' : 'sold-out' };
          const token = tokens.free.pop();
          if (token === undefined) return { none: 'wait' };
          tokens.leasedUntil = ctx.clock.monotonic + LEASE;
          ctx.count('tokens');
          return { token };
        });
      },
    },
  });
}
