/**
 * Publishes the events of an outbox to a queue, at least once and in order for each aggregate.
 *
 * With `table`, the relay polls the outbox, publishes the rows and deletes them. With `log`, it follows the database's
 * commits (change data capture) and keeps its position on its own disk; it also deletes the rows, to keep the table
 * small. A relay that crashes after publishing, but before it deletes the rows or saves its position, publishes the
 * events again. Queues and consumers deduplicate them by id. Two concurrent relays are safe, but duplicate work.
 *
 * An event that the queue rejects blocks all events found after it.
 */
import {
  CallError,
  checkOptions,
  defineModel,
  ms,
  oneOf,
  parsePeriod,
  wholeNumber,
  type Actor,
  type Context,
  type Duration,
  type Flow,
  type Micros,
  type NodeRef,
  type OptionFields,
} from '../../sim/internal.ts';
import { DatabaseClient, type DatabaseClientState, type DatabaseNodes } from '../isolation/database-client.ts';
import type { OpenTransaction } from '../isolation/open-transaction.ts';
import type { CommitRecord } from '../isolation/store-protocol.ts';
import type { QueueProtocol } from '../queue/work-queue.ts';
import { eventsIn, OUTBOX, type OutboxEvent } from './outbox-event.ts';

export interface OutboxRelayOptions {
  /** The database that contains the outbox. */
  readonly store: DatabaseNodes;
  /** The queue to publish to. */
  readonly queue: NodeRef<QueueProtocol>;
  /**
   * How the relay finds events: by polling the `table`, or by CDC from the `log`, which requires a store with
   * `changeFeed`.
   * @defaultValue `'table'`
   */
  readonly reads?: 'table' | 'log';
  /**
   * The polling interval, or with `log` the long-poll time. Must be positive.
   * @defaultValue `'50ms'`
   */
  readonly interval?: Duration;
  /**
   * The maximum number of events, or with `log` of commits, per poll. At least 1.
   * @defaultValue `100`
   */
  readonly batch?: number;
  /**
   * The timeout for each statement and publish request. Must be positive.
   * @defaultValue `'200ms'`
   */
  readonly timeout?: Duration;
}

const OPTIONS: OptionFields<OutboxRelayOptions> = {
  store: 'a transactionalStore node',
  queue: 'a workQueue node',
  reads: true,
  interval: true,
  batch: true,
  timeout: true,
};

export interface OutboxRelayState extends DatabaseClientState {
  /** The number of commits processed. It stays 0 when the relay polls the table. */
  position: number;
  /** The number of events published since the last start. */
  sent: number;
}

type RelayContext = Context<OutboxRelayState>;

const POSITION = 'position';

/**
 * Creates an outbox relay that publishes events to a queue, by polling the outbox table or by change data capture
 * (CDC).
 *
 * Counters: `sent`, `failures`.
 *
 * @throws ConfigError if an option is invalid.
 */
export function outboxRelay(options: OutboxRelayOptions): Actor<OutboxRelayState, Record<never, never>> {
  checkOptions(options, OPTIONS, 'outboxRelay');
  const relay = new Relay(options);
  return defineModel<OutboxRelayState, Record<never, never>>({
    role: 'relay',
    init: () => ({ position: 0, sent: 0 }),
    recover: (disk) => ({ position: disk.read<number>(POSITION) ?? 0, sent: 0 }),
    start: (_state, ctx) => ctx.spawn(relay.works(ctx)),
  });
}

/** The behaviour of a relay. It holds only options, no state. */
class Relay {
  private readonly store: DatabaseClient;
  private readonly queue: NodeRef<QueueProtocol>;
  private readonly readsLog: boolean;
  private readonly interval: Micros;
  private readonly batch: number;
  private readonly timeout: Micros;

  constructor({ store, queue, reads = 'table', interval, batch = 100, timeout }: OutboxRelayOptions) {
    this.store = new DatabaseClient(store, 'outboxRelay.store');
    this.queue = queue;
    this.readsLog = oneOf(reads, ['table', 'log'], 'outboxRelay.reads') === 'log';
    this.interval = parsePeriod(interval ?? ms(50), 'outboxRelay.interval');
    this.batch = wholeNumber(batch, 'outboxRelay.batch');
    this.timeout = parsePeriod(timeout ?? ms(200), 'outboxRelay.timeout');
  }

  *works(ctx: RelayContext): Flow {
    for (;;) {
      try {
        if (this.readsLog) {
          // The request is a long poll, so no pause is needed.
          yield* this.followLog(ctx);
          continue;
        }
        // After a full batch, poll again immediately.
        if ((yield* this.readTable(ctx)) >= this.batch) continue;
      } catch (error) {
        if (!(error instanceof CallError)) throw error;
        ctx.count('failures');
      }
      yield* ctx.sleep(this.interval);
    }
  }

  private *readTable(ctx: RelayContext): Flow<number> {
    const rows = yield* this.transaction((transaction) => transaction.find({ startsWith: OUTBOX }), ctx);
    const events = eventsIn(rows).slice(0, this.batch);
    yield* this.send(events, ctx);
    return events.length;
  }

  private *followLog(ctx: RelayContext): Flow {
    const from = ctx.state.position;
    const commits = yield* this.commitsFrom(from, ctx);
    if (commits.length === 0) return;
    yield* this.send(
      commits.flatMap(({ rows }) => eventsIn(rows)),
      ctx,
    );
    ctx.update((state) => {
      state.position = from + commits.length;
      ctx.disk.write(POSITION, state.position);
    });
    yield* ctx.disk.fsync();
  }

  private *commitsFrom(from: number, ctx: RelayContext): Flow<readonly CommitRecord[]> {
    const { batch: most, interval: wait } = this;
    const node = this.store.primary(ctx);
    try {
      return (yield* ctx.call(node, 'changes', { from, most, wait }, { timeout: wait + this.timeout })).commits;
    } catch (error) {
      if (error instanceof CallError) this.store.avoid(node, ctx);
      throw error;
    }
  }

  /** The relay sends one batch at a time. */
  private *send(events: readonly OutboxEvent[], ctx: RelayContext): Flow {
    const slot = ctx.resource('concurrency', 1);
    slot.setBusy(Math.min(1, events.length));
    try {
      yield* this.publishAndDelete(events, ctx);
    } finally {
      slot.setBusy(0);
    }
  }

  private *publishAndDelete(events: readonly OutboxEvent[], ctx: RelayContext): Flow {
    yield* ctx.all(byAggregate(events).map((those) => this.publishInTurn(those, ctx)));
    if (events.length === 0) return;
    yield* this.transaction(function* (transaction) {
      for (const { id } of events) yield* transaction.execute({ op: 'delete', key: `${OUTBOX}${id}` });
    }, ctx);
  }

  private *publishInTurn(events: readonly OutboxEvent[], ctx: RelayContext): Flow {
    for (const event of events) yield* this.publish(event, ctx);
  }

  /**
   * Retries one event until the queue accepts it. Restarting the whole batch instead would make no progress at 5%
   * message loss.
   */
  private *publish(event: OutboxEvent, ctx: RelayContext): Flow {
    const { id, aggregateid: group } = event;
    ctx.announceMessage('taken', id);
    for (;;) {
      try {
        yield* ctx.call(this.queue, 'publish', { id, body: event, group, isRequest: true }, { timeout: this.timeout });
        ctx.update((state) => state.sent++);
        ctx.count('sent');
        ctx.announceMessage('finished', id);
        ctx.narrator?.say(`has published ${id} from the outbox`);
        return;
      } catch (error) {
        if (!(error instanceof CallError)) throw error;
        ctx.count('failures');
        ctx.narrator?.say(`gets no confirmation for ${id}, and will publish it again`);
        yield* ctx.sleep(this.interval);
      }
    }
  }

  private transaction<T>(work: (transaction: OpenTransaction) => Flow<T>, ctx: RelayContext): Flow<T> {
    return this.store.committed(ctx, work, { timeout: this.timeout });
  }
}

/** Groups events by aggregate, because only the events of one aggregate must stay in order. */
function byAggregate(events: readonly OutboxEvent[]): readonly (readonly OutboxEvent[])[] {
  return [...Map.groupBy(events, (event) => event.aggregateid).values()];
}
