/**
 * The rules that turn the verdicts of a run's checks into those of its result, in order. A rule can add a verdict,
 * remove one, or make one undecided. No rule changes a status to `violated`, and only a longer run can change one to `held`.
 */
import type { Micros } from '../base/time.ts';
import {
  withoutIdleComponents,
  withoutUnmeasurableRecovery,
  withoutUnmetCoverage,
  withoutVacuousPasses,
} from '../check/core/applicability.ts';
import type { CheckRunner } from '../check/core/check-runner.ts';
import type { Check, FaultlessRun } from '../check/core/check.ts';
import { defaultVerdicts, type Extend } from '../check/core/default-checks.ts';
import { undecidedAfterGaps } from '../check/core/gaps.ts';
import { undecidedIfFaultsMissed, withDefaultFields } from '../check/core/not-evaluated.ts';
import { setUpVerdicts, undecidedIfUnreachable } from '../check/core/set-up-problems.ts';
import { startUpVerdicts } from '../check/core/start-up.ts';
import type { Rerun, Status, Verdict } from '../check/core/verdict.ts';
import type { World } from '../world/world.ts';
import { withClearMessage } from './clear-messages.ts';
import type { RequestTotals } from './history-readers.ts';
import type { RequiredRecovery } from './required-recovery.ts';
import type { ChangedRun } from './rerun.ts';
import { undecidedIfStepsMissed } from './resolve-steps.ts';
import { afterSlowConnections } from './slow-connections.ts';

/** The facts about an ended run that the rules read. */
interface RunFacts {
  readonly world: World;
  readonly board: CheckRunner;
  /** The checks that the scenario lists. */
  readonly declared: readonly Check[];
  /** The checks that ran, in the order of their verdicts. */
  readonly checks: readonly Check[];
  readonly recovery: RequiredRecovery;
  readonly params: Readonly<Record<string, unknown>>;
  readonly requests: RequestTotals;
  readonly events: number;
  readonly isBaseline: boolean;
  /** Whether the user has chosen the faults. */
  readonly isListed: boolean;
  readonly firstFaultAt: Micros | undefined;
  /** The ids of the faults that would have started after the end. */
  readonly lateFaults: readonly string[];
  readonly missedSteps: readonly Verdict[] | undefined;
  readonly assertions: readonly Verdict[];
  readonly withoutFaults: () => FaultlessRun | undefined;
  readonly review: (verdicts: readonly Verdict[]) => readonly Verdict[];
  readonly rerun: ChangedRun;
  /** It is false for a rerun and for the many runs of a measurement. Only a late recovery is still decided by a rerun then. */
  readonly allowsReruns: boolean;
}

const NO_RERUN: ChangedRun = () => undefined;

/** A closed queue means that the run has ended early, so a longer one would end there too. */
const longerRuns = ({ world, rerun }: RunFacts): ChangedRun => (world.queue.isClosed ? NO_RERUN : rerun);

const extensionOf =
  ({ rerun, allowsReruns }: RunFacts): Extend =>
  (prepare) => {
    let last: World | undefined;
    if (allowsReruns) rerun({ checks: () => [], prepare: (world) => prepare((last = world)) });
    return last;
  };

/** Returns undefined if the run may not be repeated with other parameters. */
function otherParamsOf({ world, rerun, allowsReruns }: RunFacts): Rerun | undefined {
  if (world.isScreening || !allowsReruns) return undefined;
  return (params) => {
    if (world.skippedReruns === undefined) return rerun({ params })?.verdicts ?? [];
    world.skippedReruns.wasNeeded = true;
    return [];
  };
}

interface VerdictRule {
  readonly name: string;
  /** Why the rule exists. */
  readonly reason: string;
  /** Why it has its place in the list. */
  readonly place: string;
  /** The statuses of the verdicts that it may add, remove, change to `undecided`, or change to `held`. A test enforces them. */
  readonly may: Readonly<Partial<Record<'add' | 'remove' | 'withhold' | 'pass', readonly Status[]>>>;
  apply(verdicts: readonly Verdict[], run: RunFacts): readonly Verdict[];
}

export const VERDICT_RULES: readonly VerdictRule[] = [
  {
    name: 'idle components',
    reason: 'A component without traffic must not keep the others from deciding their check.',
    place: 'First, because it pairs verdicts with checks by position.',
    may: { remove: ['undecided'] },
    apply: (verdicts, { checks }) => withoutIdleComponents(verdicts, checks),
  },
  {
    name: 'unmeasurable recovery',
    reason: 'The faults of an extended run can cover the periods whose goodput is compared.',
    place: 'Before verdicts are added, because it asks whether the scenario has another check with a verdict.',
    may: { remove: ['held', 'violated', 'undecided'], withhold: ['held', 'violated'] },
    apply: (verdicts, { checks, world, board }) =>
      withoutUnmeasurableRecovery(verdicts, checks, world.conditions, board.view),
  },
  {
    name: 'recovery without load',
    reason: 'The default recovery check needs requests after the recovery period.',
    place: 'Before "steady state", so that a removed verdict does not trigger a rerun.',
    may: { remove: ['held', 'violated', 'undecided'] },
    apply: (verdicts, { recovery, requests }) => recovery.judged(verdicts, requests),
  },
  {
    name: 'late recovery',
    reason: 'A deadline that the scenario does not state must not fail it.',
    place: 'After the rules that remove a recovery verdict, so that a removed verdict does not trigger a longer run.',
    may: { remove: ['violated'], withhold: ['violated'], pass: ['violated'] },
    apply: (verdicts, run) =>
      run.recovery.withoutDefaultDeadline(verdicts, run.params, run.board.view, longerRuns(run)),
  },
  {
    name: 'stated recovery',
    reason: 'A deadline that the scenario states may lie after the end of the run, or of its load.',
    place: 'After "recovery without load", which finds one of these cases.',
    may: { add: ['held'] },
    apply: (verdicts, run) =>
      run.isListed ? [...verdicts, ...run.recovery.heldLater(run.params, run.board.view, longerRuns(run))] : verdicts,
  },
  {
    name: 'assertions and default checks',
    reason: 'Assertions, programs and async nodes supply checks that the scenario does not list.',
    place: 'Before the rules about the whole run, which apply to these verdicts too.',
    may: { add: ['held', 'violated', 'undecided'] },
    apply: (verdicts, run) => [
      ...verdicts,
      ...run.assertions,
      ...defaultVerdicts(run.world, run.board.view, run.declared, run.withoutFaults, extensionOf(run)),
    ],
  },
  {
    name: 'steady state',
    reason: 'A check must not hold only because the run ended early.',
    place: 'Before the other rules that withhold any pass, because it repeats the run only for checks that held.',
    may: { withhold: ['held'] },
    apply: (verdicts, run) => run.board.steadyState?.confirmed(verdicts, run.events, otherParamsOf(run)) ?? verdicts,
  },
  {
    name: 'baseline coverage',
    reason: 'A run without its faults need not meet a `sometimes` check.',
    place: 'Before "unreachable services" and "simulation gaps", after which an unmet check is not recognisable.',
    may: { remove: ['violated'] },
    apply: (verdicts, { isBaseline }) => (isBaseline ? withoutUnmetCoverage(verdicts) : verdicts),
  },
  {
    name: 'unsurvivable faults',
    reason: 'A search generates some faults under which no system could satisfy a check, and lowers some loads.',
    place: 'Before "simulation gaps", which must have the last word on every verdict.',
    may: { withhold: ['violated'], remove: ['held', 'violated', 'undecided'] },
    apply: (verdicts, { review }) => review(verdicts),
  },
  {
    name: 'slow connections',
    reason: 'A final state must not fail because the run ended before a node could notice a dead connection.',
    place: 'After "unsurvivable faults", so that a withheld verdict does not trigger a longer run.',
    may: { withhold: ['violated'], pass: ['violated'] },
    apply(verdicts, run) {
      const { world, board, checks, recovery } = run;
      const rerun = run.allowsReruns ? longerRuns(run) : NO_RERUN;
      return afterSlowConnections(verdicts, { world, view: board.view, checks, rerun, warnings: recovery.warnings });
    },
  },
  {
    name: 'late faults',
    reason: 'A check has not been tested under a fault that would have started after the end.',
    place: 'Before "no progress": a pass keeps its first reason, and this one is a mistake in the schedule.',
    may: { withhold: ['held'] },
    apply: (verdicts, { lateFaults }) => undecidedIfFaultsMissed(verdicts, lateFaults),
  },
  {
    name: 'no progress',
    reason: 'Every invariant holds in a system that does no work.',
    place: 'Before "missed steps", because a lack of progress can be why a step never occurred.',
    may: { withhold: ['held'] },
    apply: (verdicts, { world, requests, firstFaultAt }) =>
      withoutVacuousPasses(verdicts, world, requests, firstFaultAt),
  },
  {
    name: 'missed steps',
    reason: 'A check has not been tested under a fault whose step never occurred.',
    place: 'Before "unreachable services", which replaces this symptom by its cause.',
    may: { add: ['undecided'], withhold: ['held'] },
    apply: (verdicts, { missedSteps }) => undecidedIfStepsMissed(verdicts, missedSteps),
  },
  {
    name: 'unreachable services',
    reason: 'A service that never accepted a connection has not been tested, and its exits are no findings.',
    place: 'Before "start-up and set-up", whose messages give the cause and must not be replaced.',
    may: { withhold: ['held', 'violated'] },
    apply: (verdicts, { world, firstFaultAt }) => undecidedIfUnreachable(verdicts, world, firstFaultAt),
  },
  {
    name: 'start-up and set-up',
    reason: 'A run must not pass if a program never started, or a component responded only with errors.',
    place: 'Before "simulation gaps", because a gap can be why a program did not start.',
    may: { add: ['undecided'] },
    apply: (verdicts, { world, firstFaultAt }) => [
      ...verdicts,
      ...startUpVerdicts(world, firstFaultAt),
      ...setUpVerdicts(world, firstFaultAt),
    ],
  },
  {
    name: 'simulation gaps',
    reason: 'After a gap, the run may differ from anything that a real system does.',
    place: 'After every other rule that adds or withholds a verdict, because a gap invalidates their reasons too.',
    may: { add: ['undecided'], withhold: ['held', 'violated'] },
    apply: (verdicts, { world }) => undecidedAfterGaps(verdicts, world),
  },
  {
    name: 'messages and default fields',
    reason: 'Reports need host names, the type of each check, and a reason for each undecided verdict.',
    place: 'Last, because it depends on the final status and message.',
    may: {},
    apply: (verdicts, { world }) => verdicts.map((verdict) => withDefaultFields(withClearMessage(verdict, world))),
  },
];

/**
 * Returns the final verdicts, and those that were `applicable` after the last removal. Later rules add verdicts about
 * the run's preconditions, which must not stand in for a skipped check with the same id.
 */
export function applyVerdictRules(
  evaluated: readonly Verdict[],
  run: RunFacts,
): Record<'verdicts' | 'applicable', readonly Verdict[]> {
  let verdicts = evaluated;
  let applicable = evaluated;
  for (const rule of VERDICT_RULES) {
    verdicts = rule.apply(verdicts, run);
    if (rule.may.remove !== undefined) applicable = verdicts;
  }
  return { verdicts, applicable };
}
