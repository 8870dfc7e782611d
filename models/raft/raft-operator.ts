/**
 * An operator that changes a Raft group's membership or transfers its leadership at scheduled times. It retries a
 * membership change until it succeeds.
 */
import {
  CallError,
  checkOptions,
  defineModel,
  parseDuration,
  type Actor,
  type Context,
  type Duration,
  type Flow,
  type OptionFields,
} from '../../sim/internal.ts';
import {
  LEADER_CALL_OPTIONS,
  callLeader,
  leaderCallSettings,
  type LeaderCallOptions,
  type LeaderCallSettings,
  type LeaderTarget,
} from '../replication/leader-call.ts';
import type { RaftProtocol } from './raft-protocol.ts';

export interface OperatorStep {
  /** The start time on the operator's clock. The step starts later if the previous one has not finished. */
  readonly at: Duration;
  /** The voters after the change. */
  readonly voters?: readonly string[];
  /**
   * The non-voting members after the change.
   * @defaultValue None.
   */
  readonly learners?: readonly string[];
  /**
   * The voter to which leadership is transferred, instead of changing the membership. The transfer is attempted once.
   */
  readonly transferTo?: string;
}

export interface RaftOperatorOptions extends LeaderCallOptions<RaftProtocol> {
  /** The membership changes and leadership transfers to perform, in order. */
  readonly steps: readonly OperatorStep[];
}

const RAFT_OPERATOR_OPTIONS: OptionFields<RaftOperatorOptions> = { ...LEADER_CALL_OPTIONS, steps: 'a list of steps' };

export interface RaftOperatorState extends LeaderTarget {
  /** The number of completed steps. */
  done: number;
}

/**
 * Creates an operator that performs scheduled membership changes and leadership transfers on a Raft group.
 * @throws ConfigError if an option is invalid.
 */
export function raftOperator(options: RaftOperatorOptions): Actor<RaftOperatorState, Record<never, never>> {
  checkOptions(options, RAFT_OPERATOR_OPTIONS, 'raftOperator');
  const settings = leaderCallSettings({ timeout: '3s', maxWait: '4s', pause: '50ms', ...options }, 'raftOperator');
  const steps = options.steps.map((step, i) => ({
    ...step,
    due: parseDuration(step.at, `raftOperator.steps[${i}].at`),
  }));
  return defineModel<RaftOperatorState, Record<never, never>>({
    role: 'operator',
    init: () => ({ target: 0, done: 0 }),
    start: (_state, ctx) => ctx.spawn(work(steps, settings, ctx)),
    phase: ({ done }) => (done === steps.length ? 'done' : `step ${done + 1}`),
  });
}

function* work(
  steps: readonly (OperatorStep & { readonly due: number })[],
  settings: LeaderCallSettings<RaftProtocol>,
  ctx: Context<RaftOperatorState>,
): Flow {
  for (const step of steps) {
    const early = step.due - ctx.clock.monotonic;
    if (early > 0) yield* ctx.sleep(early);
    while (!(yield* attempt(step, settings, ctx)) && step.transferTo === undefined) yield* ctx.sleep(settings.pause);
    ctx.update((state) => state.done++);
  }
}

function* attempt(
  { voters, learners, transferTo }: OperatorStep,
  settings: LeaderCallSettings<RaftProtocol>,
  ctx: Context<RaftOperatorState>,
): Flow<boolean> {
  try {
    if (transferTo !== undefined)
      yield* callLeader(
        settings,
        ctx,
        (node, deadline) => ctx.call(node, 'transfer', { to: transferTo }, { timeout: deadline }),
        isFinal,
      );
    else if (voters !== undefined) {
      const request = learners === undefined ? { voters } : { voters, learners };
      yield* callLeader(settings, ctx, (node, deadline) =>
        ctx.call(node, 'reconfigure', request, { timeout: deadline }),
      );
    }
    return true;
  } catch (error) {
    if (!(error instanceof CallError)) throw error;
    return false;
  }
}

/** Returns whether every server would give the same rejection, so that trying another is pointless. */
const isFinal = ({ code }: CallError): boolean => code === 'bad-transfer' || code === 'bad-configuration';
