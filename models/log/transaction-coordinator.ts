/**
 * The transaction coordinator of a partitioned log, modelled on Apache Kafka's (KIP-98). It makes writes to several
 * partitions atomic.
 *
 * A producer has a transactional id, and registers each partition with the coordinator before it writes there. On
 * commit, the coordinator first makes the decision durable; from then on the transaction is committed, whatever
 * crashes. It then writes a marker to each partition. Readers with `isolation: 'committed'` wait for that marker.
 *
 * A transaction never has both a commit and an abort marker. A new instance of a transactional id only starts once the
 * previous instance's transaction has ended, and the old instance is then *fenced* by its stale epoch. A transaction
 * that is still open after `timeout` is aborted; until then it blocks readers.
 *
 * Each transaction has its own epoch (KIP-890). Simplifications: there is one coordinator, with its own disk instead of
 * the replicated `__transaction_state` topic, and ids never expire.
 */
import {
  checkOptions,
  ConfigError,
  defineModel,
  ms,
  parsePeriod,
  reject,
  type Actor,
  type CallError,
  type Duration,
  type Flow,
  type NodeRef,
  type OptionFields,
} from '../../sim/internal.ts';
import { signalWithin } from '../base/wait-for-signal.ts';
import { unlessDiskFull } from '../base/unless-disk-full.ts';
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

/** The messages that producers send to a transaction coordinator. */
export interface TransactionCoordinatorProtocol {
  /**
   * Starts a new instance of a transactional id. It waits until the previous instance's transaction has ended, and
   * returns the epoch of the first transaction. If that takes too long, it rejects with `concurrent-transactions` and
   * the caller should retry.
   */
  initProducer(request: { readonly transactionalId: string }): { readonly epoch: number };
  /**
   * Registers partitions or consumer groups with a transaction, before the first write to each. Rejects with
   * `producer-fenced` or `concurrent-transactions`.
   */
  addToTransaction(request: TransactionName & TransactionTargets): void;
  /**
   * Commits or aborts a transaction. Once the outcome is durable, it returns the epoch of the next transaction. Rejects
   * with `producer-fenced`, or with `invalid-transaction-state` if the transaction has already had the opposite
   * outcome.
   */
  endTransaction(request: TransactionName & { readonly outcome: TransactionOutcome }): { readonly epoch: number };
}

/** A reference to a `transactionCoordinator` node. */
export type TransactionCoordinatorRef = NodeRef<TransactionCoordinatorProtocol>;

export interface TransactionCoordinatorOptions extends MarkerSettings {
  /**
   * Kafka's `transaction.timeout.ms`. A transaction that stays open for longer is aborted. Must be positive.
   * @defaultValue `'3s'` (Kafka: 1 minute)
   */
  readonly timeout?: Duration;
}

const TRANSACTION_COORDINATOR_OPTIONS: OptionFields<TransactionCoordinatorOptions> = {
  brokers: 'a list of brokers',
  groups: true,
  timeout: true,
};

/** The time that a request waits for the previous transaction to end. */
const END_WAIT = ms(500);

/**
 * Creates a Kafka-style transaction coordinator that commits writes to several partitions atomically and fences zombie
 * producers.
 *
 * Counters: `committed`, `aborted`.
 *
 * @throws ConfigError if an option is invalid.
 */
export function transactionCoordinator(
  options: TransactionCoordinatorOptions,
): Actor<TransactionCoordinatorState, TransactionCoordinatorProtocol> {
  checkOptions(options, TRANSACTION_COORDINATOR_OPTIONS, 'transactionCoordinator');
  const timeout = parsePeriod(options.timeout ?? '3s', 'transactionCoordinator.timeout');
  return defineModel<TransactionCoordinatorState, TransactionCoordinatorProtocol>({
    role: 'coordinator',
    vocabulary: { messages: { initProducer: 'producer registration', endTransaction: 'end of a transaction' } },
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
          ctx.note(`${id}: its transaction timed out`);
          unlessDiskFull(() => decide(state, id, 'abort', options, ctx));
        }
      },
    },
    phase: ({ broken }) => (broken ? 'broken' : 'coordinator'),
  });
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
    // Increase the epoch, because the previous instance may know the current one.
    const next = idIn(state, id).epoch + 1;
    change(state, id, { epoch: next, before: 'none' }, ctx);
    return next;
  });
  yield* durable(ctx);
  return { epoch };
}

/** Waits until a transaction that is ending has all its markers. */
function* ended(id: string, ctx: TransactionContext): Flow {
  if (isEnding(ctx.state, id)) yield* signalWithin(endOf(id), END_WAIT, ctx);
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
      `the groupCoordinator node where ${groups[0]} commits its offsets`,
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
      // The transaction is empty. Remember its outcome, because a retry may arrive after the next transaction has
      // begun.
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
