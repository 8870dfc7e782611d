/**
 * Somebody who reads a long list page by page while others change it.
 *
 * `offset` skips as many rows as it has seen (LIMIT and OFFSET): a row that is deleted before its place moves the rest up, and one that it has not read
 * yet falls on the page behind; one that is inserted shows the last row again. `cursor` asks for what comes behind the last key: rows that were there all the
 * time come once each. `snapshot` reads all pages in one transaction, which has to be isolated for that, and open for as long as somebody reads.
 */
import {
  checkOptions,
  compile,
  constant,
  defineActor,
  ms,
  oneOf,
  parseDuration,
  parsePeriod,
  wholeNumber,
} from '../../sim/index.ts';
import type {
  Actor,
  Context,
  Distribution,
  Duration,
  Flow,
  Micros,
  NodeRef,
  OptionFields,
  Sampler,
} from '../../sim/index.ts';
import { DatabaseClient, type DatabaseClientState, type DatabaseNodes } from './database-client.ts';
import type { OpenTransaction } from './open-transaction.ts';
import type { RowPage } from './statement.ts';

export type Paging = 'offset' | 'cursor' | 'snapshot';

export interface PageReaderOptions {
  readonly store: DatabaseNodes;
  /** What the keys of the list begin with. */
  readonly list: string;
  /** How it finds the next page. Default `cursor`. */
  readonly by?: Paging;
  /** Rows of a page, at least 1. Default 10. */
  readonly size?: number;
  /** How long a page is looked at. Default constant 20 ms. */
  readonly look?: Distribution;
  /** Of each statement, above 0. Default 500 ms. */
  readonly deadline?: Duration;
  /** No list is begun after that, on its own clock. Default: goes on for ever. */
  readonly until?: Duration;
}

const OPTIONS: OptionFields<PageReaderOptions> = {
  store: 'the node of a transactional store',
  list: 'what the keys of the list begin with',
  by: true,
  size: true,
  look: true,
  deadline: true,
  until: true,
};

export interface PageReaderState extends DatabaseClientState {
  /** Lists begun in this life. */
  begun: number;
}

type ReaderContext = Context<PageReaderState>;

/** Records each list as an operation `browse`, whose output are the keys that were shown, in their order. Throws ConfigError. */
export function pageReader(options: PageReaderOptions): Actor<PageReaderState, Record<never, never>> {
  checkOptions(options, OPTIONS, 'pageReader');
  const reader = new PageTurner(options);
  return defineActor<PageReaderState, Record<never, never>>({
    role: 'reader',
    init: () => ({ begun: 0 }),
    start: (_state, ctx) => ctx.spawn(reader.works(ctx)),
  });
}

/** Holds options only. */
class PageTurner {
  private readonly store: DatabaseClient;
  private readonly list: string;
  private readonly by: Paging;
  private readonly size: number;
  private readonly look: Sampler;
  private readonly deadline: Micros;
  private readonly until: Micros;

  constructor({ store, list, by = 'cursor', size = 10, look, deadline, until }: PageReaderOptions) {
    this.store = new DatabaseClient(store, 'pageReader.store');
    this.list = list;
    this.by = oneOf(by, ['offset', 'cursor', 'snapshot'], 'pageReader.by');
    this.size = wholeNumber(size, 'pageReader.size');
    this.look = compile(look ?? constant(ms(20)), 'pageReader.look');
    this.deadline = parsePeriod(deadline ?? ms(500), 'pageReader.deadline');
    this.until = until === undefined ? Infinity : parseDuration(until, 'pageReader.until');
  }

  *works(ctx: ReaderContext): Flow {
    while (ctx.clock.monotonic < this.until) {
      ctx.update((state) => void state.begun++);
      const operation = ctx.invoked({ f: 'browse', key: this.list, background: true });
      const shown = yield* this.browse(ctx);
      // Nothing is changed by reading: an attempt without an end has no effect.
      if (shown === undefined) ctx.completed(operation, 'fail', 'the store did not answer');
      else ctx.completed(operation, 'ok', shown, this.store.primary(ctx) as NodeRef);
      yield* ctx.sleep(this.look.sample(ctx.random));
    }
  }

  /** The keys of all pages; undefined: one of them did not come. */
  private *browse(ctx: ReaderContext): Flow<readonly string[] | undefined> {
    const { by } = this;
    if (by === 'snapshot') return yield* this.inTransaction((transaction) => this.pages(transaction, ctx), ctx);
    const shown: string[] = [];
    for (;;) {
      const page = yield* this.inTransaction((transaction) => this.page(transaction, shown), ctx);
      if (page === undefined) return undefined;
      shown.push(...page);
      if (page.length < this.size) return shown;
      yield* ctx.sleep(this.look.sample(ctx.random));
    }
  }

  private *pages(transaction: OpenTransaction, ctx: ReaderContext): Flow<readonly string[]> {
    const shown: string[] = [];
    for (;;) {
      const page = yield* this.page(transaction, shown);
      shown.push(...page);
      if (page.length < this.size) return shown;
      yield* ctx.sleep(this.look.sample(ctx.random));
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
    const end = yield* this.store.transact(ctx, work, { deadline: this.deadline });
    return end.outcome === 'ok' ? end.result : undefined;
  }
}
