/**
 * The coordinator of transactions in a partitioned log, after Apache Kafka's (KIP-98): messages to several partitions count all or not at all.
 *
 * A producer names a transactional id. Before it writes to a partition it has the coordinator note that down, and when the producer
 * commits, the decision is on the coordinator's disk before anything else happens: from then on the transaction is committed, whatever crashes.
 * Each of its partitions then gets a marker, and readers with isolation `committed` have waited for that.
 *
 * Promises that a transaction of which a marker says `commit` has no marker that says `abort`, and that a new instance of a transactional id
 * starts when what the one before had begun has ended: whatever the old one still sends is refused (*fencing*), since the epoch is another. A
 * producer that has not ended its transaction after `timeout` is taken for dead, and the transaction is aborted: until then readers stand still.
 *
 * Each transaction has an epoch of its own (KIP-890). Simplified: one coordinator with its own disk instead of the replicated topic
 * __transaction_state; ids are never forgotten.
 */
import {
  CallError,
  checkOptions,
  ConfigError,
  defineActor,
  ms,
  parsePeriod,
  reject,
  type Actor,
  type Duration,
  type Flow,
  type NodeRef,
  type OptionFields,
} from '../../sim/index.ts';
import { signalWithin } from '../base/wait-for-signal.ts';
import { nameOf, type TransactionName, type TransactionOutcome } from './partition-transactions.ts';
import { decide, ending, endOf, type MarkerSettings } from './transaction-end.ts';
import {
  change,
  durable,
  idIn,
  noTransactions,
  recoveredTransactions,
  type TransactionContext,
  type TransactionCoordinatorState,
} from './transaction-state.ts';

export interface TransactionTargets {
  readonly partitions?: readonly string[];
  readonly groups?: readonly string[];
}

export interface TransactionCoordinatorProtocol {
  /**
   * A new instance of a transactional id begins. The answer comes when the transaction of the one before has ended, and is the epoch of the first
   * transaction. Refused with `concurrent-transactions` when that takes long: ask again.
   */
  initProducer(request: { readonly transactionalId: string }): { readonly epoch: number };
  /** Before the first message to a partition, and the first offsets for a group. Refused with `producer-fenced`, `concurrent-transactions`. */
  addToTransaction(request: TransactionName & TransactionTargets): void;
  /**
   * The answer comes when the end is certain, and is the epoch of the next transaction. Refused with `producer-fenced`, and with
   * `invalid-transaction-state` when it has ended the other way.
   */
  endTransaction(request: TransactionName & { readonly outcome: TransactionOutcome }): { readonly epoch: number };
}

export type TransactionCoordinatorRef = NodeRef<TransactionCoordinatorProtocol>;

export interface TransactionCoordinatorOptions extends MarkerSettings {
  /** `transaction.timeout.ms`: a transaction that is open for longer is aborted; above 0. Default 3 s (Kafka: 1 min). */
  readonly timeout?: Duration;
}

const TRANSACTION_COORDINATOR_OPTIONS: OptionFields<TransactionCoordinatorOptions> = {
  brokers: 'a list of brokers',
  groups: true,
  timeout: true,
};

/** How long a request waits for the transaction before it to end. */
const END_PATIENCE = ms(500);

/** Counters: committed, aborted. Throws ConfigError naming the option. */
export function transactionCoordinator(
  options: TransactionCoordinatorOptions,
): Actor<TransactionCoordinatorState, TransactionCoordinatorProtocol> {
  checkOptions(options, TRANSACTION_COORDINATOR_OPTIONS, 'transactionCoordinator');
  const timeout = parsePeriod(options.timeout ?? '3s', 'transactionCoordinator.timeout');
  return defineActor<TransactionCoordinatorState, TransactionCoordinatorProtocol>({
    role: 'coordinator',
    init: noTransactions,
    recover: recoveredTransactions,
    start(state, ctx) {
      ctx.setTimer('timeouts', Math.ceil(timeout / 4));
      for (const [id, { phase }] of Object.entries(state.ids))
        if (phase === 'commit' || phase === 'abort') ctx.spawn(ending(id, options, ctx));
    },
    flows: {
      initProducer: ({ transactionalId }, ctx) => initProducer(transactionalId, options, ctx),
      addToTransaction: (request, ctx) => add(request, options, ctx),
      endTransaction: (request, ctx) => end(request, options, ctx),
    },
    timers: {
      timeouts(state, ctx) {
        ctx.setTimer('timeouts', Math.ceil(timeout / 4));
        if (state.broken) return;
        for (const [id, { phase, begunAt }] of Object.entries(state.ids)) {
          if (phase !== 'open' || ctx.clock.monotonic - begunAt <= timeout) continue;
          ctx.note(`${id}: its transaction has been open for too long`);
          unlessFull(() => decide(state, id, 'abort', options, ctx));
        }
      },
    },
    phase: ({ broken }) => (broken ? 'broken' : 'coordinator'),
  });
}

/** What a full disk keeps from happening is tried again later. */
function unlessFull(act: () => void): void {
  try {
    act();
  } catch (error) {
    if (!(error instanceof CallError)) throw error;
  }
}

const isEnding = (state: TransactionCoordinatorState, id: string): boolean =>
  ['commit', 'abort'].includes(idIn(state, id).phase);

function* initProducer(
  id: string,
  settings: MarkerSettings,
  ctx: TransactionContext,
): Flow<{ readonly epoch: number }> {
  yield* durable(ctx);
  ctx.update((state) => {
    if (idIn(state, id).phase === 'open') decide(state, id, 'abort', settings, ctx);
  });
  yield* ended(id, ctx);
  const epoch = ctx.update((state) => {
    // The one before may know the present epoch.
    const next = idIn(state, id).epoch + 1;
    change(state, id, { epoch: next, before: 'none' }, ctx);
    return next;
  });
  yield* durable(ctx);
  return { epoch };
}

/** Waits until the transaction that is ending has all its markers. */
function* ended(id: string, ctx: TransactionContext): Flow {
  if (isEnding(ctx.state, id)) yield* signalWithin(endOf(id), END_PATIENCE, ctx);
  if (idIn(ctx.state, id).phase !== 'none')
    throw reject('concurrent-transactions', `a transaction of ${id} has not ended yet`);
}

function* add(
  { transactionalId: id, epoch, partitions = [], groups = [] }: TransactionName & TransactionTargets,
  { groups: coordinator }: MarkerSettings,
  ctx: TransactionContext,
): Flow {
  if (groups.length > 0 && coordinator === undefined)
    throw new ConfigError(
      'transactionCoordinator.groups',
      coordinator,
      `the node where ${groups[0]} commits its offsets`,
    );
  if (isEnding(ctx.state, id) && idIn(ctx.state, id).epoch < epoch) yield* ended(id, ctx);
  ctx.update((state) => {
    const known = idIn(state, id);
    if (known.epoch !== epoch || isEnding(state, id)) throw fenced({ transactionalId: id, epoch }, known.epoch);
    const news = {
      partitions: partitions.filter((one) => !known.partitions.includes(one)),
      groups: groups.filter((one) => !known.groups.includes(one)),
    };
    if (news.partitions.length + news.groups.length === 0) return;
    const all = {
      partitions: [...known.partitions, ...news.partitions],
      groups: [...known.groups, ...news.groups],
    };
    const begunAt = known.phase === 'none' ? ctx.clock.monotonic : known.begunAt;
    change(state, id, { phase: 'open', ...all, begunAt }, ctx);
  });
  yield* durable(ctx);
}

const fenced = (transaction: TransactionName, epoch: number): CallError =>
  reject(
    'producer-fenced',
    `transaction ${nameOf(transaction)} is over: ${transaction.transactionalId} is at ${epoch}`,
  );

function* end(
  { transactionalId: id, epoch, outcome }: TransactionName & { readonly outcome: TransactionOutcome },
  settings: MarkerSettings,
  ctx: TransactionContext,
): Flow<{ readonly epoch: number }> {
  const next = ctx.update((state) => {
    if (idIn(state, id).epoch === epoch) {
      const { phase } = idIn(state, id);
      if (phase === 'open') decide(state, id, outcome, settings, ctx);
      // It has no messages. The request may come again when the next transaction has begun.
      if (phase === 'none') change(state, id, { epoch: epoch + 1, before: outcome }, ctx);
    }
    const known = idIn(state, id);
    const decided = known.epoch === epoch ? known.phase : known.epoch === epoch + 1 ? known.before : 'none';
    if (decided === 'none') throw fenced({ transactionalId: id, epoch }, known.epoch);
    if (decided !== outcome) throw reject('invalid-transaction-state', `${id}/${epoch} has ended: ${decided}`);
    return epoch + 1;
  });
  yield* durable(ctx);
  return { epoch: next };
}
