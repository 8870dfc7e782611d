/**
 * An idempotent consumer that applies a database effect for each event from a queue, such as a bill for an order.
 *
 * Queues redeliver events after a lost acknowledgement, a slow worker or a relay crash. With an inbox, the worker
 * inserts the event's id in the same transaction as the effect, and skips an event whose id already exists. Workers
 * that share the database share the inbox. Ids expire after `keepFor`, so a later duplicate is processed again.
 *
 * Any producer may publish to the queue. A message that is not an outbox event is identified by its message id.
 *
 * Effects outside the database, such as an email or a card charge, are not part of the transaction. Their receiver must
 * deduplicate them itself.
 */
import {
  CallError,
  checkOptions,
  defineModel,
  exponential,
  ms,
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
} from '../../sim/internal.ts';
import { DatabaseClient, type DatabaseClientState, type DatabaseNodes } from '../isolation/database-client.ts';
import type { OpenTransaction } from '../isolation/open-transaction.ts';
import { consume, type ProcessOutcome } from '../queue/consumer-loop.ts';
import { JOB_OPTIONS, JobWork, type JobOptions } from '../queue/job-work.ts';
import type { Delivered } from '../queue/queue-state.ts';
import type { QueueProtocol } from '../queue/work-queue.ts';
import { nextIncarnation } from '../base/next-incarnation.ts';
import type { OutboxEvent } from './outbox-event.ts';

export interface InboxWorkerOptions extends JobOptions {
  /** The queue to consume. */
  readonly queue: NodeRef<QueueProtocol>;
  /** The database that stores the effects and the inbox. */
  readonly store: DatabaseNodes;
  /**
   * Whether to deduplicate events through an inbox table.
   * @defaultValue `true`
   */
  readonly inbox?: boolean;
  /**
   * The time for which an event id stays in the inbox. It must be positive, and should exceed the delay of the latest
   * duplicate.
   * @defaultValue No limit.
   */
  readonly keepFor?: Duration;
  /**
   * The key prefix of the effect rows. The row `bill/<id>` counts how often an event took effect.
   * @defaultValue `'bill'`
   */
  readonly effect?: string;
  /**
   * The name of the worker's consumer group. Groups that share a database each have their own inbox.
   * @defaultValue One inbox for the whole database.
   */
  readonly group?: string;
  /**
   * Whether to record each message as a background `process` operation with the message id as its input.
   * @defaultValue `false`
   */
  readonly record?: boolean;
  /**
   * The CPU time to process one event.
   * @defaultValue Exponential with a mean of 2 ms.
   */
  readonly serviceTime?: Distribution;
  /**
   * The number of events that are processed concurrently. At least 1.
   * @defaultValue `1`
   */
  readonly concurrency?: number;
  /**
   * The long-poll time of a receive request. Must be positive. After a failure, the worker pauses for a 25th of this
   * time.
   * @defaultValue `'500ms'`
   */
  readonly wait?: Duration;
  /**
   * The timeout for each statement and acknowledgement. Must be positive.
   * @defaultValue `'200ms'`
   */
  readonly timeout?: Duration;
}

const OPTIONS: OptionFields<InboxWorkerOptions> = {
  ...JOB_OPTIONS,
  queue: 'a workQueue node',
  store: 'a transactionalStore node',
  inbox: true,
  keepFor: true,
  effect: true,
  group: true,
  record: true,
  serviceTime: true,
  concurrency: true,
  wait: true,
  timeout: true,
};

export interface InboxWorkerState extends DatabaseClientState {
  /** The id of this worker until its next crash. */
  session: string;
  /** The number of events that took effect. `skipped` counts the duplicates. */
  done: number;
  skipped: number;
}

type WorkerContext = Context<InboxWorkerState>;

/** An outbox event keeps its own id, even if it is published again under another message id. */
function idOf({ id, body }: Delivered): string {
  const named = body as Partial<OutboxEvent & { readonly operation: string }> | null | undefined;
  return named?.id ?? named?.operation ?? id;
}

/**
 * Creates a queue consumer that achieves exactly-once processing by storing each event's idempotency key in an inbox
 * table, in the same transaction as its effect. The key is the event id, or the message id if the message is not an
 * outbox event.
 *
 * Counters: `done`, `skipped`, `failures`.
 *
 * @throws ConfigError if an option is invalid.
 */
export function inboxWorker(options: InboxWorkerOptions): Actor<InboxWorkerState, Record<never, never>> {
  checkOptions(options, OPTIONS, 'inboxWorker');
  const worker = new Inbox(options);
  const concurrency = wholeNumber(options.concurrency ?? 1, 'inboxWorker.concurrency');
  const named = (session: string): InboxWorkerState => ({ session, done: 0, skipped: 0 });
  return defineModel<InboxWorkerState, Record<never, never>>({
    role: 'worker',
    init: (ctx) => named(ctx.self.id),
    recover: (_disk, ctx) => named(nextIncarnation(ctx)),
    start(_state, ctx) {
      for (let lane = 1; lane <= concurrency; lane++) ctx.spawn(worker.works(lane, ctx));
      if (worker.forgets) ctx.spawn(worker.cleansUp(ctx));
    },
  });
}

/** The behaviour of an inbox worker. It holds only options, no state. */
class Inbox {
  readonly forgets: boolean;
  private readonly options: InboxWorkerOptions;
  private readonly effect: string;
  /** The key prefix of the inbox rows. */
  private readonly prefix: string;
  private readonly store: DatabaseClient;
  private readonly work: JobWork;
  private readonly timeout: Micros;
  private readonly wait: Micros;
  private readonly keepFor: Micros;

  constructor(options: InboxWorkerOptions) {
    const { keepFor, timeout, effect = 'bill', group } = options;
    this.options = options;
    this.store = new DatabaseClient(options.store, 'inboxWorker.store');
    this.effect = effect;
    this.prefix = group === undefined ? 'inbox/' : `inbox:${group}/`;
    this.work = new JobWork(options.serviceTime ?? exponential({ mean: ms(2) }), options, 'inboxWorker');
    this.timeout = parsePeriod(timeout ?? ms(200), 'inboxWorker.timeout');
    this.wait = parsePeriod(options.wait ?? ms(500), 'inboxWorker.wait');
    this.keepFor = keepFor === undefined ? Infinity : parsePeriod(keepFor, 'inboxWorker.keepFor');
    this.forgets = this.keepFor !== Infinity;
  }

  *works(lane: number, ctx: WorkerContext): Flow {
    yield* consume(
      {
        queue: this.options.queue,
        session: `${ctx.state.session}/${lane}`,
        wait: this.wait,
        ackTimeout: this.timeout,
        extendEvery: this.work.extendEvery,
        process: (message) => this.handle(message, lane, ctx),
        onFailure: () => {
          ctx.count('failures');
          return Math.ceil(this.wait / 25);
        },
      },
      ctx,
    );
  }

  private *handle(message: Delivered, lane: number, ctx: WorkerContext): Flow<ProcessOutcome> {
    const { id } = message;
    const { queue, record = false } = this.options;
    const operation = record
      ? ctx.invoked({ f: 'process', key: queue.id, input: id, background: true }, String(lane))
      : undefined;
    const slots = ctx.resource('concurrency', this.options.concurrency ?? 1);
    slots.addBusy(1);
    try {
      yield* this.work.supervise(this.process(idOf(message), ctx), ctx);
    } catch (error) {
      if (operation !== undefined && error instanceof CallError)
        ctx.completed(operation, error.definite ? 'fail' : 'info', error.code);
      throw error;
    } finally {
      slots.addBusy(-1);
    }
    if (operation !== undefined) ctx.completed(operation, 'ok');
    return 'done';
  }

  private *process(id: string, ctx: WorkerContext): Flow {
    yield* this.work.run(id, ctx);
    const now = ctx.clock.wall;
    const isNew = yield* this.transaction((transaction) => this.apply(transaction, id, now), ctx);
    ctx.update((state) => void (isNew ? state.done++ : state.skipped++));
    ctx.count(isNew ? 'done' : 'skipped');
    ctx.narrator?.say(isNew ? `has committed the effect of ${id}` : `skips ${id}, which is already in its inbox`);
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

  /** Deletes expired ids, four times per `keepFor`. */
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
    return this.store.committed(ctx, work, { timeout: this.timeout });
  }
}
