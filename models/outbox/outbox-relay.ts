/**
 * Sends the events of an outbox to a queue, each at least once, and those of one thing in their order.
 *
 * `table` asks the database for rows of the outbox every so often, sends them and takes them away. `log` follows what the database commits, as
 * change data capture does, and keeps its place on its own disk; it takes rows away as well, so that the table stays small. A relay that dies between
 * sending and taking away, or keeping its place, sends again: queues and consumers know events by their ids. Two relays at once do no harm but work.
 *
 * An event that the queue refuses holds up all that are found after it.
 */
import { CallError, checkOptions, defineActor, ms, oneOf, parsePeriod, wholeNumber } from '../../sim/index.ts';
import type { Actor, Context, Duration, Flow, Micros, NodeRef, OptionFields } from '../../sim/index.ts';
import { DatabaseClient, type DatabaseClientState, type DatabaseNodes } from '../isolation/database-client.ts';
import type { OpenTransaction } from '../isolation/open-transaction.ts';
import type { CommitRecord } from '../isolation/store-protocol.ts';
import type { QueueProtocol } from '../queue/work-queue.ts';
import { eventsIn, OUTBOX, type OutboxEvent } from './outbox-event.ts';

export interface OutboxRelayOptions {
  /** The database with the outbox. */
  readonly store: DatabaseNodes;
  readonly queue: NodeRef<QueueProtocol>;
  /** How it finds events. `log` needs a store with `changeFeed`. Default `table`. */
  readonly reads?: 'table' | 'log';
  /** Between two looks, above 0; with `log` how long it waits for a commit. Default 50 ms. */
  readonly interval?: Duration;
  /** Most events, or commits, of one look, at least 1. Default 100. */
  readonly batch?: number;
  /** Of each statement and publication, above 0. Default 200 ms. */
  readonly deadline?: Duration;
}

const OPTIONS: OptionFields<OutboxRelayOptions> = {
  store: 'the node of a transactional store',
  queue: 'the node of a queue',
  reads: true,
  interval: true,
  batch: true,
  deadline: true,
};

export interface OutboxRelayState extends DatabaseClientState {
  /** Commits that it has dealt with; 0 when it reads the table. */
  position: number;
  /** Events sent in this life. */
  sent: number;
}

type RelayContext = Context<OutboxRelayState>;

const POSITION = 'position';

/** Counters: sent, failures. Throws ConfigError. */
export function outboxRelay(options: OutboxRelayOptions): Actor<OutboxRelayState, Record<never, never>> {
  checkOptions(options, OPTIONS, 'outboxRelay');
  const relay = new Relay(options);
  return defineActor<OutboxRelayState, Record<never, never>>({
    role: 'relay',
    init: () => ({ position: 0, sent: 0 }),
    recover: (disk) => ({ position: disk.read<number>(POSITION) ?? 0, sent: 0 }),
    start: (_state, ctx) => ctx.spawn(relay.works(ctx)),
  });
}

/** Holds options only. */
class Relay {
  private readonly store: DatabaseClient;
  private readonly queue: NodeRef<QueueProtocol>;
  private readonly readsLog: boolean;
  private readonly interval: Micros;
  private readonly batch: number;
  private readonly deadline: Micros;

  constructor({ store, queue, reads = 'table', interval, batch = 100, deadline }: OutboxRelayOptions) {
    this.store = new DatabaseClient(store, 'outboxRelay.store');
    this.queue = queue;
    this.readsLog = oneOf(reads, ['table', 'log'], 'outboxRelay.reads') === 'log';
    this.interval = parsePeriod(interval ?? ms(50), 'outboxRelay.interval');
    this.batch = wholeNumber(batch, 'outboxRelay.batch');
    this.deadline = parsePeriod(deadline ?? ms(200), 'outboxRelay.deadline');
  }

  *works(ctx: RelayContext): Flow {
    for (;;) {
      try {
        if (this.readsLog) {
          // The store answers when there is something.
          yield* this.followLog(ctx);
          continue;
        }
        // With a full batch there may be more.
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
      return (yield* ctx.call(node, 'changes', { from, most, wait }, { deadline: wait + this.deadline })).commits;
    } catch (error) {
      if (error instanceof CallError) this.store.avoid(node, ctx);
      throw error;
    }
  }

  private *send(events: readonly OutboxEvent[], ctx: RelayContext): Flow {
    yield* ctx.all(byThing(events).map((those) => this.publishInTurn(those, ctx)));
    if (events.length === 0) return;
    yield* this.transaction(function* (transaction) {
      for (const { id } of events) yield* transaction.execute({ op: 'delete', key: `${OUTBOX}${id}` });
    }, ctx);
  }

  private *publishInTurn(events: readonly OutboxEvent[], ctx: RelayContext): Flow {
    for (const event of events) yield* this.publish(event, ctx);
  }

  /** Until the queue has it. Beginning the whole look anew would bring nothing on its way where one message in twenty is lost. */
  private *publish(event: OutboxEvent, ctx: RelayContext): Flow {
    const { id, aggregateid: group } = event;
    for (;;) {
      try {
        yield* ctx.call(this.queue, 'publish', { id, body: event, group }, { deadline: this.deadline });
        ctx.update((state) => state.sent++);
        ctx.count('sent');
        return;
      } catch (error) {
        if (!(error instanceof CallError)) throw error;
        ctx.count('failures');
        yield* ctx.sleep(this.interval);
      }
    }
  }

  private transaction<T>(work: (transaction: OpenTransaction) => Flow<T>, ctx: RelayContext): Flow<T> {
    return this.store.committed(ctx, work, { deadline: this.deadline });
  }
}

/** Only events of one thing have an order among each other. */
function byThing(events: readonly OutboxEvent[]): readonly (readonly OutboxEvent[])[] {
  const things = new Map<string, OutboxEvent[]>();
  for (const event of events) {
    const those = things.get(event.aggregateid);
    if (those === undefined) things.set(event.aggregateid, [event]);
    else those.push(event);
  }
  return [...things.values()];
}
