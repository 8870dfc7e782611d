/**
 * A database table of stock counters for several articles, in which a sale locks one row.
 *
 * A sale holds the lock of its row for `lockTime`, so one row sustains 1 / `lockTime` sales per second however many
 * cores the database has. An article's stock can be divided among several rows (a sharded counter), down to one row per
 * item, which is a unique key on a token. The order id is unique in the whole table, so a retry never buys twice.
 *
 * Responses depend only on durable sales. Stock is never returned or replenished, so a row that is sold out stays so.
 */
import { checkOptions, ConfigError, defineModel, ms, parseDuration, reject, wholeNumber } from '../../sim/internal.ts';
import type { Actor, Duration, OptionFields } from '../../sim/index.ts';
import { Journal } from '../storage/journal.ts';

export interface StockTableOptions {
  /** For each article, the initial stock of each of its rows. */
  readonly rows: Readonly<Record<string, readonly number[]>>;
  /**
   * The time for which a sale holds the lock of its row.
   * @defaultValue `'10ms'`
   */
  readonly lockTime?: Duration;
  /**
   * Whether a sale requires that its row has stock left. If false, the table trusts its callers and can oversell.
   * @defaultValue `true`
   */
  readonly conditional?: boolean;
}

const OPTIONS: OptionFields<StockTableOptions> = {
  rows: 'the stock of each row, by article',
  lockTime: true,
  conditional: true,
};

/** The sale of one item from one row of an article. */
export interface StockSale {
  readonly order: string;
  readonly article: string;
  readonly row: number;
}

/** The messages of a stock table. Both reject an article or a row that does not exist with `unknown-article`. */
export interface StockTableProtocol {
  /** Sells an item unless the order already has one. `isSold` is false if it has none and the row is sold out. */
  sell(sale: StockSale): { readonly isSold: boolean };
  /** Returns the rows of an article that have stock left, and the orders that have bought it. */
  survey(request: { readonly article: string }): {
    readonly rows: readonly number[];
    readonly orders: readonly string[];
  };
}

export interface StockTableState {
  /** The stock of each row, by article. It is negative if the row was oversold. */
  left: Map<string, number[]>;
  /** The article that each order has bought. */
  orders: Map<string, string>;
  /** The time on the monotonic clock at which each row's lock is free again. */
  locked: Map<string, number>;
  broken: boolean;
}

/**
 * Creates a table of stock counters with row locks. Counter: `sold`. Histogram: `lock wait`, in µs.
 * @throws ConfigError if an option is invalid.
 */
export function stockTable(options: StockTableOptions): Actor<StockTableState, StockTableProtocol> {
  checkOptions(options, OPTIONS, 'stockTable');
  const { conditional = true } = options;
  const lockTime = parseDuration(options.lockTime ?? ms(10), 'stockTable.lockTime');
  const articles = Object.entries(options.rows);
  for (const [article, rows] of articles) {
    const field = `stockTable.rows.${article}`;
    if (!Array.isArray(rows)) throw new ConfigError(field, rows, 'a list with the stock of each row');
    for (const stock of rows) wholeNumber(stock, field, { min: 0 });
  }
  const full = (): StockTableState => ({
    left: new Map(articles.map(([article, rows]) => [article, [...rows]])),
    orders: new Map(),
    locked: new Map(),
    broken: false,
  });
  const journal = new Journal<StockTableState, StockSale>('sales', full, apply);
  const isPossible = (state: StockTableState, { order, article, row }: StockSale): boolean => {
    const stock = rowsOf(state, article)[row];
    if (stock === undefined) throw reject('unknown-article', `${article} has no row ${row}`);
    return !state.orders.has(order) && (stock > 0 || !conditional);
  };
  return defineModel<StockTableState, StockTableProtocol>({
    role: 'stock',
    init: full,
    recover: journal.recover,
    flows: {
      *sell(sale, ctx) {
        if (isPossible(ctx.state, sale)) {
          const now = ctx.clock.monotonic;
          const lock = `${sale.article}/${sale.row}`;
          const wait = Math.max(0, (ctx.state.locked.get(lock) ?? now) - now);
          ctx.update(({ locked }) => void locked.set(lock, now + wait + lockTime));
          ctx.observe('lock wait', wait);
          yield* ctx.sleep(wait + lockTime);
        }
        let isSold = false;
        yield* journal.perform(ctx, (state) => {
          const sells = isPossible(state, sale);
          isSold = sells || state.orders.has(sale.order);
          if (sells) ctx.count('sold');
          return sells ? sale : undefined;
        });
        return { isSold };
      },
      *survey({ article }, ctx) {
        const rows = rowsOf(ctx.state, article).flatMap((stock, row) => (stock > 0 ? [row] : []));
        const orders = [...ctx.state.orders].flatMap(([order, bought]) => (bought === article ? [order] : []));
        yield* journal.perform(ctx, () => undefined);
        return { rows, orders };
      },
    },
  });
}

function rowsOf({ left }: StockTableState, article: string): number[] {
  const rows = left.get(article);
  if (rows === undefined) throw reject('unknown-article', `there is no article ${article}`);
  return rows;
}

function apply(state: StockTableState, { order, article, row }: StockSale): void {
  const rows = rowsOf(state, article);
  rows[row] = (rows[row] as number) - 1;
  state.orders.set(order, article);
}
