/**
 * Has an effect in a database for each event that a queue brings: a bill for an order.
 *
 * Queues bring events again: after a lost acknowledgement, a slow worker, a relay that has died. With an inbox the event's id is a row of the same
 * transaction as the effect, and whoever finds the row has no further effect. Workers that share the database share the inbox. Ids that are thrown
 * away after `keepFor` no longer protect: what comes again later than that counts again.
 *
 * Any producer may publish to the queue. A message that is not an outbox event is identified by its message id.
 *
 * Effects outside of the database, such as a letter or a charge to a card, are not in its transaction: for them the other side has to know a repeat.
 */
import {
  CallError,
  checkOptions,
  compile,
  defineActor,
  exponential,
  ms,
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
import { DatabaseClient, type DatabaseClientState, type DatabaseNodes } from '../isolation/database-client.ts';
import type { OpenTransaction } from '../isolation/open-transaction.ts';
import type { Delivered } from '../queue/queue-state.ts';
import type { QueueProtocol } from '../queue/work-queue.ts';
import { nextLife } from '../base/next-incarnation.ts';
import type { OutboxEvent } from './outbox-event.ts';

export interface InboxWorkerOptions {
  readonly queue: NodeRef<QueueProtocol>;
  /** The database that has the effects. */
  readonly store: DatabaseNodes;
  /** Knows events that it has had. Default true. */
  readonly inbox?: boolean;
  /** How long an id is kept, above 0. It must outlast the latest repeat. Default: for ever. */
  readonly keepFor?: Duration;
  /** Rows of the effects: `bill/<id>` counts how often the event has had one. Default `bill`. */
  readonly effect?: string;
  /** Name of its consumer group. Groups that share a database each have their own inbox. Default: one inbox for the whole database. */
  readonly group?: string;
  /** Records each message as a background operation `process` with the message id as input. Default false. */
  readonly record?: boolean;
  /** What an event takes of the CPU. Default exponential with mean 2 ms. */
  readonly service?: Distribution;
  /** Events that are worked on at the same time, at least 1. Default 1. */
  readonly atOnce?: number;
  /** How long one request waits for an event, above 0; after a failure the worker pauses for a 25th of it. Default 500 ms. */
  readonly wait?: Duration;
  /** Of each statement, above 0. Default 200 ms. */
  readonly deadline?: Duration;
}

const OPTIONS: OptionFields<InboxWorkerOptions> = {
  queue: 'the node of a queue',
  store: 'the node of a transactional store',
  inbox: true,
  keepFor: true,
  effect: true,
  group: true,
  record: true,
  service: true,
  atOnce: true,
  wait: true,
  deadline: true,
};

export interface InboxWorkerState extends DatabaseClientState {
  /** Names it until it crashes. */
  session: string;
  /** Events that have had an effect, and those that it knew. */
  done: number;
  skipped: number;
}

type WorkerContext = Context<InboxWorkerState>;

/** An outbox event keeps its own id, even if it is published again under another message id. */
const idOf = ({ id, body }: Delivered): string => (body as Partial<OutboxEvent> | null | undefined)?.id ?? id;

/** Counters: done, skipped, failures. Throws ConfigError. */
export function inboxWorker(options: InboxWorkerOptions): Actor<InboxWorkerState, Record<never, never>> {
  checkOptions(options, OPTIONS, 'inboxWorker');
  const worker = new Inbox(options);
  const atOnce = wholeNumber(options.atOnce ?? 1, 'inboxWorker.atOnce');
  const named = (session: string): InboxWorkerState => ({ session, done: 0, skipped: 0 });
  return defineActor<InboxWorkerState, Record<never, never>>({
    role: 'worker',
    init: (ctx) => named(ctx.self.id),
    recover: (_disk, ctx) => named(nextLife(ctx)),
    start(_state, ctx) {
      for (let lane = 1; lane <= atOnce; lane++) ctx.spawn(worker.works(lane, ctx));
      if (worker.forgets) ctx.spawn(worker.cleansUp(ctx));
    },
  });
}

/** Holds options only. */
class Inbox {
  readonly forgets: boolean;
  private readonly options: InboxWorkerOptions;
  private readonly effect: string;
  /** Prefix of the inbox rows. */
  private readonly prefix: string;
  private readonly store: DatabaseClient;
  private readonly service: Sampler;
  private readonly deadline: Micros;
  private readonly wait: Micros;
  private readonly keepFor: Micros;

  constructor(options: InboxWorkerOptions) {
    const { keepFor, deadline, effect = 'bill', group } = options;
    this.options = options;
    this.store = new DatabaseClient(options.store, 'inboxWorker.store');
    this.effect = effect;
    this.prefix = group === undefined ? 'inbox/' : `inbox:${group}/`;
    this.service = compile(options.service ?? exponential({ mean: ms(2) }), 'inboxWorker.service');
    this.deadline = parsePeriod(deadline ?? ms(200), 'inboxWorker.deadline');
    this.wait = parsePeriod(options.wait ?? ms(500), 'inboxWorker.wait');
    this.keepFor = keepFor === undefined ? Infinity : parsePeriod(keepFor, 'inboxWorker.keepFor');
    this.forgets = this.keepFor !== Infinity;
  }

  *works(lane: number, ctx: WorkerContext): Flow {
    const { queue } = this.options;
    for (let seq = 1; ; seq++) {
      try {
        const request = {
          consumer: ctx.self.id,
          wait: this.wait,
          asks: { session: `${ctx.state.session}/${lane}`, seq },
        };
        const message = yield* ctx.call(queue, 'receive', request, { deadline: this.wait + ms(200) });
        if (message !== undefined) yield* this.handle(message, lane, ctx);
      } catch (error) {
        if (!(error instanceof CallError)) throw error;
        ctx.count('failures');
        yield* ctx.sleep(Math.ceil(this.wait / 25));
      }
    }
  }

  private *handle(message: Delivered, lane: number, ctx: WorkerContext): Flow {
    const { id, receipt } = message;
    const { queue, record = false } = this.options;
    const operation = record
      ? ctx.invoked({ f: 'process', key: queue.id, input: id, background: true }, String(lane))
      : undefined;
    try {
      yield* this.process(idOf(message), ctx);
    } catch (error) {
      if (operation !== undefined && error instanceof CallError)
        ctx.completed(operation, error.definite ? 'fail' : 'info', error.code);
      throw error;
    }
    if (operation !== undefined) ctx.completed(operation, 'ok');
    yield* ctx.call(queue, 'acknowledge', { id, receipt }, { deadline: this.deadline });
  }

  private *process(id: string, ctx: WorkerContext): Flow {
    yield* ctx.work(this.service.sample(ctx.random));
    const now = ctx.clock.wall;
    const isNew = yield* this.transaction((transaction) => this.apply(transaction, id, now), ctx);
    ctx.update((state) => void (isNew ? state.done++ : state.skipped++));
    ctx.count(isNew ? 'done' : 'skipped');
  }

  private *apply(transaction: OpenTransaction, id: string, now: Micros): Flow<boolean> {
    if (this.options.inbox ?? true) {
      const key = `${this.prefix}${id}`;
      const added = yield* transaction.execute({ op: 'insert', key, value: now });
      if (added.length === 0) {
        if (now - Number(yield* transaction.read(key)) < this.keepFor) return false;
        yield* transaction.write(key, now);
      }
    }
    yield* transaction.execute({ op: 'write', key: `${this.effect}/${id}`, add: 1 });
    return true;
  }

  /** Throws away ids that are old enough, several times in their lives. */
  *cleansUp(ctx: WorkerContext): Flow {
    const { prefix } = this;
    for (;;) {
      yield* ctx.sleep(Math.ceil(this.keepFor / 4));
      const before = ctx.clock.wall - this.keepFor;
      try {
        yield* this.transaction(function* (transaction) {
          for (const [key, at] of yield* transaction.find({ startsWith: prefix }))
            if (Number(at) <= before) yield* transaction.execute({ op: 'delete', key });
        }, ctx);
      } catch (error) {
        if (!(error instanceof CallError)) throw error;
        ctx.count('failures');
      }
    }
  }

  private transaction<T>(work: (transaction: OpenTransaction) => Flow<T>, ctx: WorkerContext): Flow<T> {
    return this.store.committed(ctx, work, { deadline: this.deadline });
  }
}
