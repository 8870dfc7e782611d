/**
 * A client that paginates through a long list while other clients change it.
 *
 * `offset` uses LIMIT and OFFSET. A deletion before the current position makes the client skip a row, and an insertion
 * makes it see a row twice. `cursor` requests the rows after the last key (keyset pagination), so every row that exists
 * throughout appears once. `snapshot` reads all pages in one transaction, which needs a suitable isolation level and
 * stays open until the last page.
 */
import {
  checkOptions,
  compile,
  constant,
  defineModel,
  ms,
  oneOf,
  parseDuration,
  parsePeriod,
  wholeNumber,
  type Actor,
  type Context,
  type Distribution,
  type Duration,
  type Flow,
  type Micros,
  type NodeRef,
  type OptionFields,
  type Sampler,
} from '../../sim/internal.ts';
import { DatabaseClient, type DatabaseClientState, type DatabaseNodes } from './database-client.ts';
import type { OpenTransaction } from './open-transaction.ts';
import type { RowPage } from './statement.ts';

/** A pagination method: LIMIT and OFFSET, a keyset cursor, or one snapshot for all pages. */
export type Paging = 'offset' | 'cursor' | 'snapshot';

export interface PageReaderOptions {
  /** The database to read. */
  readonly store: DatabaseNodes;
  /** The key prefix of the rows in the list. */
  readonly list: string;
  /**
   * The pagination method.
   * @defaultValue `'cursor'`
   */
  readonly by?: Paging;
  /**
   * The number of rows per page. At least 1.
   * @defaultValue `10`
   */
  readonly size?: number;
  /**
   * The think time between pages.
   * @defaultValue `'20ms'`
   */
  readonly think?: Distribution;
  /**
   * The timeout for each statement. Must be positive.
   * @defaultValue `'500ms'`
   */
  readonly timeout?: Duration;
  /**
   * The time, on the node's own clock, after which it starts no new pass through the list.
   * @defaultValue No limit.
   */
  readonly until?: Duration;
}

const OPTIONS: OptionFields<PageReaderOptions> = {
  store: 'a transactionalStore node',
  list: 'the key prefix of the list',
  by: true,
  size: true,
  think: true,
  timeout: true,
  until: true,
};

export interface PageReaderState extends DatabaseClientState {
  /** The number of passes through the list since the last start. */
  begun: number;
}

type ReaderContext = Context<PageReaderState>;

/**
 * Creates a client that paginates through a changing list by offset, cursor or snapshot. It records each pass as a
 * `browse` operation whose output is the keys that it saw, in order.
 *
 * @throws ConfigError if an option is invalid.
 */
export function pageReader(options: PageReaderOptions): Actor<PageReaderState, Record<never, never>> {
  checkOptions(options, OPTIONS, 'pageReader');
  const reader = new Paginator(options);
  return defineModel<PageReaderState, Record<never, never>>({
    role: 'reader',
    init: () => ({ begun: 0 }),
    start: (_state, ctx) => ctx.spawn(reader.works(ctx)),
  });
}

/** The behaviour of a page reader. It holds only options, no state. */
class Paginator {
  private readonly store: DatabaseClient;
  private readonly list: string;
  private readonly by: Paging;
  private readonly size: number;
  private readonly think: Sampler;
  private readonly timeout: Micros;
  private readonly until: Micros;

  constructor({ store, list, by = 'cursor', size = 10, think, timeout, until }: PageReaderOptions) {
    this.store = new DatabaseClient(store, 'pageReader.store');
    this.list = list;
    this.by = oneOf(by, ['offset', 'cursor', 'snapshot'], 'pageReader.by');
    this.size = wholeNumber(size, 'pageReader.size');
    this.think = compile(think ?? constant(ms(20)), 'pageReader.think');
    this.timeout = parsePeriod(timeout ?? ms(500), 'pageReader.timeout');
    this.until = until === undefined ? Infinity : parseDuration(until, 'pageReader.until');
  }

  *works(ctx: ReaderContext): Flow {
    while (ctx.clock.monotonic < this.until) {
      ctx.update((state) => void state.begun++);
      const operation = ctx.invoked({ f: 'browse', key: this.list, background: true });
      const shown = yield* this.browse(ctx);
      // Reads change nothing, so an unfinished pass is a definite failure.
      if (shown === undefined) ctx.completed(operation, 'fail', 'the store did not answer');
      else ctx.completed(operation, 'ok', shown, this.store.primary(ctx) as NodeRef);
      yield* ctx.sleep(this.think.sample(ctx.random));
    }
  }

  /** Returns the keys of all pages, or undefined if a page could not be read. */
  private *browse(ctx: ReaderContext): Flow<readonly string[] | undefined> {
    const { by } = this;
    if (by === 'snapshot') return yield* this.inTransaction((transaction) => this.pages(transaction, ctx), ctx);
    const shown: string[] = [];
    for (;;) {
      const page = yield* this.inTransaction((transaction) => this.page(transaction, shown), ctx);
      if (page === undefined) return undefined;
      const [first] = page;
      ctx.narrator?.say(
        `shows a page of ${page.length} rows${first === undefined ? '' : `, from ${first} to ${page.at(-1)}`}`,
      );
      if (first !== undefined && first <= (shown.at(-1) ?? ''))
        ctx.note(
          `the page at offset ${shown.length} starts with ${first}, but the previous one ended with ${shown.at(-1)}`,
        );
      shown.push(...page);
      if (page.length < this.size) return shown;
      yield* ctx.sleep(this.think.sample(ctx.random));
    }
  }

  private *pages(transaction: OpenTransaction, ctx: ReaderContext): Flow<readonly string[]> {
    const shown: string[] = [];
    for (;;) {
      const page = yield* this.page(transaction, shown);
      shown.push(...page);
      if (page.length < this.size) return shown;
      yield* ctx.sleep(this.think.sample(ctx.random));
    }
  }

  private *page(transaction: OpenTransaction, shown: readonly string[]): Flow<readonly string[]> {
    const last = shown.at(-1);
    const place = this.by === 'offset' ? { skip: shown.length } : last === undefined ? {} : { after: last };
    const page: RowPage = { most: this.size, ...place };
    const rows = yield* transaction.execute({ op: 'read', where: { startsWith: this.list }, page });
    return rows.map(([key]) => key);
  }

  private *inTransaction<T>(work: (transaction: OpenTransaction) => Flow<T>, ctx: ReaderContext): Flow<T | undefined> {
    const end = yield* this.store.transact(ctx, work, { timeout: this.timeout });
    return end.outcome === 'ok' ? end.result : undefined;
  }
}
