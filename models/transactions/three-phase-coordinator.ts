/**
 * The coordinator of three-phase commit (Skeen, 1981): prepare, precommit and commit, with 6 messages per participant.
 *
 * It commits once every participant has acknowledged the precommit. It treats a participant that does not respond as
 * crashed; that participant asks for the outcome when it restarts. Outcomes are durable before they are sent, and are
 * kept. After a crash, the coordinator only reports what it knows, and the participants terminate undecided
 * transactions themselves. See three-phase-participant.ts, which also explains why this is unsafe under partitions.
 */
import {
  checkOptions,
  defineModel,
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
import { attempt } from '../base/attempt.ts';
import type {
  AccountChange,
  Committed,
  CommitOutcome,
  Standing,
  ThreePhaseCoordinatorProtocol,
  ThreePhaseProtocol,
} from './commit-protocol.ts';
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

export interface ThreePhaseCoordinatorOptions {
  /** All participants that a transaction can involve. */
  readonly participants: readonly NodeRef<ThreePhaseProtocol>[];
  /**
   * The time after which a participant that has not responded is treated as crashed.
   * @defaultValue `'80ms'`
   */
  readonly timeout?: Duration;
}

const THREE_PHASE_COORDINATOR_OPTIONS: OptionFields<ThreePhaseCoordinatorOptions> = {
  participants: 'a list of participants',
  timeout: true,
};

interface Settings {
  readonly participants: readonly NodeRef<ThreePhaseProtocol>[];
  readonly timeout: Micros;
}

/**
 * Creates the coordinator of three-phase commit (3PC), which does not block on crashes but is not atomic under network
 * partitions.
 *
 * @throws ConfigError if an option is invalid.
 */
export function threePhaseCoordinator(
  options: ThreePhaseCoordinatorOptions,
): Actor<CommitCoordinatorState, ThreePhaseCoordinatorProtocol> {
  checkOptions(options, THREE_PHASE_COORDINATOR_OPTIONS, 'threePhaseCoordinator');
  const settings: Settings = {
    participants: options.participants,
    timeout: parseDuration(options.timeout ?? '80ms', 'threePhaseCoordinator.timeout'),
  };
  return defineModel<CommitCoordinatorState, ThreePhaseCoordinatorProtocol>({
    role: 'coordinator',
    vocabulary: { leading: ['coordinator'], changing: ['recovering'], rivals: [] },
    init: emptyCoordinator,
    recover(disk, ctx) {
      const state = emptyCoordinator();
      for (const record of coordinatorLog(disk, ctx)) {
        if (record.event === 'committed' || record.event === 'aborted')
          keepOutcome(state, record.id, record.event, record.participants, ctx.clock.monotonic);
      }
      return state;
    },
    start: (_state, ctx) => ctx.spawn(openEpoch(ctx)),
    on: {
      stateOf(state, { id }): Standing {
        if (state.broken) throw reject('disk-failed');
        const kept = state.outcomes.get(id);
        if (kept !== undefined) return { knows: kept.outcome, recovered: false };
        const own = state.transactions.get(id);
        return { knows: own?.stage === 'precommitting' ? 'precommitted' : 'uncertain', recovered: own === undefined };
      },
    },
    flows: { transact: ({ changes }, ctx) => transact(changes, settings, ctx) },
    phase: coordinatorPhase,
  });
}

function* transact(
  changes: readonly AccountChange[],
  { participants: all, timeout }: Settings,
  ctx: CoordinatorContext,
): Flow<Committed> {
  const begun = ctx.update((state) => beginTransaction(state, changes, ctx));
  const { id, participants } = begun;
  const asked = refsOf(participants, all);
  if (!(yield* allVoteYes(begun, changes, asked, timeout, ctx))) {
    yield* decide(begun, 'aborted', ctx);
    return abortAndReject(id, asked, ctx);
  }
  ctx.update((state) => {
    const own = state.transactions.get(id);
    if (own !== undefined) own.stage = 'precommitting';
  });
  yield* ctx.all(asked.map((ref) => attempt(ctx.call(ref, 'precommit', { id }, { timeout }))));
  yield* decide(begun, 'committed', ctx);
  for (const ref of asked) ctx.spawn(attempt(ctx.call(ref, 'commit', { id }, { timeout })));
  return { id };
}

/** Makes the outcome durable before it is sent. */
function* decide({ id, participants }: Begun, outcome: CommitOutcome, ctx: CoordinatorContext): Flow {
  if (!written({ event: outcome, id, participants }, ctx)) {
    // The disk is full. Behave as if the coordinator had crashed, so that the participants terminate the transaction
    // themselves.
    ctx.update(({ transactions }) => void transactions.delete(id));
    throw reject('undecided', `${ctx.self.id} could not write the outcome of ${id}`, undefined, false);
  }
  yield* syncOrStop(ctx, stopCoordinator);
  ctx.update((state) => keepOutcome(state, id, outcome, participants, ctx.clock.monotonic));
}
