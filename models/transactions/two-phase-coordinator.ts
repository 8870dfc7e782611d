/**
 * The coordinator of two-phase commit, with presumed abort (Mohan, Lindsay and Obermarck, "Transaction management in
 * the R* distributed database management system", TODS 1986).
 *
 * Phase one asks all participants to prepare. Phase two commits if all have voted yes, and otherwise aborts. Atomicity
 * holds under any crashes, lost, duplicated, delayed or reordered messages, partitions and clock skew. Termination is
 * not guaranteed: participants that have voted yes block while the coordinator is down.
 *
 * The commit point is the only forced write: the `committed` record is durable before any node is notified. Nothing is
 * logged earlier or on abort, and an inquiry about an unknown transaction gets `aborted`. A commit is therefore resent
 * until every participant has acknowledged it. Transaction ids include the coordinator's incarnation, so a duplicated
 * request never revives a transaction that was presumed aborted. A commit costs 4 messages per participant.
 */
import {
  checkOptions,
  defineModel,
  ms,
  oneOf,
  parseDuration,
  reject,
  type Actor,
  type Duration,
  type Flow,
  type Micros,
  type NodeRef,
  type OptionFields,
} from '../../sim/internal.ts';
import { syncOrStop } from '../base/sync-or-stop.ts';
import { succeeds } from '../base/attempt.ts';
import type { AccountChange, Committed, CoordinatorProtocol, ParticipantProtocol } from './commit-protocol.ts';
import {
  beginTransaction,
  coordinatorLog,
  coordinatorPhase,
  emptyCoordinator,
  keepOutcome,
  openEpoch,
  stopCoordinator,
  written,
  type Begun,
  type CommitCoordinatorState,
  type CoordinatorContext,
} from './coordinator-state.ts';
import { allVoteYes, refsOf, abortAndReject } from './coordinator-steps.ts';

export interface TwoPhaseCoordinatorOptions {
  /** All participants that a transaction can involve. */
  readonly participants: readonly NodeRef<ParticipantProtocol>[];
  /**
   * How the commit decision is logged. `forced` makes it durable before it is sent. `lazy` sends it immediately, so a
   * crash can lose a decision that participants have acted on.
   * @defaultValue `'forced'`
   */
  readonly decision?: 'forced' | 'lazy';
  /**
   * The timeout for a vote, and for the acknowledgement of a commit before it is resent.
   * @defaultValue `'150ms'`
   */
  readonly timeout?: Duration;
}

const TWO_PHASE_COORDINATOR_OPTIONS: OptionFields<TwoPhaseCoordinatorOptions> = {
  participants: 'a list of participants',
  decision: true,
  timeout: true,
};

interface Settings {
  readonly participants: readonly NodeRef<ParticipantProtocol>[];
  readonly forced: boolean;
  readonly timeout: Micros;
}

/**
 * Creates the coordinator of two-phase commit (2PC) with presumed abort.
 *
 * @throws ConfigError if an option is invalid.
 */
export function twoPhaseCoordinator(
  options: TwoPhaseCoordinatorOptions,
): Actor<CommitCoordinatorState, CoordinatorProtocol> {
  checkOptions(options, TWO_PHASE_COORDINATOR_OPTIONS, 'twoPhaseCoordinator');
  const settings: Settings = {
    participants: options.participants,
    forced: oneOf(options.decision ?? 'forced', ['forced', 'lazy'], 'twoPhaseCoordinator.decision') === 'forced',
    timeout: parseDuration(options.timeout ?? '150ms', 'twoPhaseCoordinator.timeout'),
  };
  return defineModel<CommitCoordinatorState, CoordinatorProtocol>({
    role: 'coordinator',
    vocabulary: { leading: ['coordinator'], changing: ['recovering'], rivals: [] },
    init: emptyCoordinator,
    recover(disk, ctx) {
      const state = emptyCoordinator();
      for (const record of coordinatorLog(disk, ctx)) {
        if (record.event === 'committed')
          state.transactions.set(record.id, { participants: record.participants, stage: 'committed' });
        else if (record.event === 'end') ended(state, record.id, ctx);
      }
      return state;
    },
    start(state, ctx) {
      ctx.spawn(openEpoch(ctx));
      const { participants: all, timeout } = settings;
      for (const [id, { participants }] of state.transactions)
        ctx.spawn(spread(id, refsOf(participants, all), timeout, ctx));
    },
    on: {
      inquire(state, { id, participants }, ctx) {
        if (state.broken) throw reject('disk-failed');
        const kept = state.outcomes.get(id);
        if (kept !== undefined) return kept.outcome;
        const known = state.transactions.get(id);
        if (known !== undefined) return known.stage === 'committed' ? 'committed' : 'undecided';
        keepOutcome(state, id, 'aborted', participants, ctx.clock.monotonic);
        return 'aborted';
      },
    },
    flows: { transact: ({ changes }, ctx) => transact(changes, settings, ctx) },
    phase: coordinatorPhase,
  });
}

function* transact(
  changes: readonly AccountChange[],
  { participants: all, forced, timeout }: Settings,
  ctx: CoordinatorContext,
): Flow<Committed> {
  const begun = ctx.update((state) => beginTransaction(state, changes, ctx));
  const { id, participants } = begun;
  const asked = refsOf(participants, all);
  if (!(yield* allVoteYes(begun, changes, asked, timeout, ctx)) || !(yield* decideToCommit(begun, forced, ctx))) {
    ctx.update((state) => keepOutcome(state, id, 'aborted', participants, ctx.clock.monotonic));
    return abortAndReject(id, asked, ctx);
  }
  ctx.spawn(spread(id, asked, timeout, ctx));
  return { id };
}

/** The commit point. Returns false if the disk is full, in which case nothing was written. */
function* decideToCommit({ id, participants }: Begun, forced: boolean, ctx: CoordinatorContext): Flow<boolean> {
  if (!written({ event: 'committed', id, participants }, ctx)) return false;
  if (forced) yield* syncOrStop(ctx, stopCoordinator);
  ctx.update((state) => {
    const own = state.transactions.get(id);
    if (own !== undefined) own.stage = 'committed';
  });
  return true;
}

/** Resends the commit until every participant has acknowledged it. Only then may the transaction be forgotten. */
function* spread(
  id: string,
  participants: readonly NodeRef<ParticipantProtocol>[],
  timeout: Micros,
  ctx: CoordinatorContext,
): Flow {
  yield* ctx.all(participants.map((ref) => notify(ref, id, timeout, ctx)));
  // This record is optional and not synced: without it, the commit is merely resent after a crash.
  written({ event: 'end', id }, ctx);
  ctx.update((state) => ended(state, id, ctx));
}

/** Marks a transaction as committed everywhere. Its outcome is kept for delayed inquiries. */
function ended(state: CommitCoordinatorState, id: string, ctx: CoordinatorContext): void {
  const own = state.transactions.get(id);
  if (own !== undefined) keepOutcome(state, id, 'committed', own.participants, ctx.clock.monotonic);
}

function* notify(ref: NodeRef<ParticipantProtocol>, id: string, timeout: Micros, ctx: CoordinatorContext): Flow {
  while (!(yield* succeeds(ctx.call(ref, 'commit', { id }, { timeout })))) yield* ctx.sleep(ms(50));
}
