/** Decides which checks apply to a run, and keeps checks from passing in a run in which the system did nothing. */
import { diagnostic, type Diagnostic } from '../../base/diagnostics/diagnostic.ts';
import type { RunConditions } from '../../base/run-seed.ts';
import type { Micros } from '../../base/time.ts';
import { NOT_EVALUATED } from '../../base/diagnostics/undecided.ts';
import { usualQuietBefore } from '../../faults/nemesis/limits.ts';
import type { World } from '../../world/world.ts';
import type { Check, RunView } from './check.ts';
import { exerciseIn } from './default-checks.ts';
import { notEvaluated, undecidedIfHeld } from './not-evaluated.ts';
import type { Verdict } from './verdict.ts';

/** Leaves out the checks that are about faults, such as recovery, if the run has none. */
export const applicableChecks = (checks: readonly Check[], hasFaults: boolean): readonly Check[] =>
  hasFaults ? checks : checks.filter(({ needsFaults }) => needsFaults !== true);

/** Returns whether a check is an SLO. The recovery check has the same kind, but is about the time after the faults. */
export const isObjective = ({ kind, recoveryTime }: Check): boolean => kind === 'slo' && recoveryTime === undefined;

/** Leaves out the SLOs of a storm. No system is expected to meet them while faults never stop. */
export const checksUnder = (checks: readonly Check[], { isStorm }: RunConditions): readonly Check[] =>
  isStorm ? checks.filter((check) => !isObjective(check)) : checks;

/**
 * Faults of an extended run can start before goodput has a baseline, or end after the load. Recovery cannot be measured
 * then, so its verdicts are removed. If the run has no other verdict, they stay as not evaluated.
 */
export function withoutUnmeasurableRecovery(
  verdicts: readonly Verdict[],
  checks: readonly Check[],
  { extension }: RunConditions,
  { end, firstFaultAt = end }: Pick<RunView, 'end' | 'firstFaultAt'>,
): readonly Verdict[] {
  if (extension === undefined) return verdicts;
  const isEarly = firstFaultAt < usualQuietBefore(end - extension.by);
  const unmeasurable = ({ check, unjudged }: Verdict): Check | undefined =>
    isEarly || unjudged === true
      ? checks.find((one) => one.name === check && one.kind === 'slo' && !isObjective(one))
      : undefined;
  const others = verdicts.filter((verdict) => unmeasurable(verdict) === undefined);
  if (others.some(({ kind }) => kind !== 'sometimes')) return others;
  return verdicts.map((verdict) => {
    const check = isEarly ? unmeasurable(verdict) : undefined;
    if (check === undefined) return verdict;
    return {
      ...notEvaluated(check, 'faults started before goodput had a baseline', 'no-baseline'),
      id: check.id ?? check.name,
    };
  });
}

/** Returns a gap for each of the scenario's checks that has no verdict because of the run's seed. */
export function skippedBySeed(
  declared: readonly Check[],
  verdicts: readonly Verdict[],
  { isStorm, extension }: RunConditions,
): readonly Diagnostic[] {
  return declared.flatMap((check) => {
    const { name, kind } = check;
    if (kind !== 'slo' || verdicts.some((one) => one.check === name)) return [];
    if (isObjective(check) ? !isStorm : extension === undefined) return [];
    const reason = isObjective(check) ? 'is that of a storm' : 'lets faults cover the time in which it is measured';
    const advice = 'if the scenario has this seed, remove it, and keep the repro as a regression test';
    return diagnostic('skipped-check', name, `“${name}” was not evaluated, because the seed ${reason}; ${advice}`);
  });
}

/**
 * Removes unmet `sometimes` checks. They confirm that the faults triggered the behaviour under test, so they do not
 * apply to a baseline run without faults.
 */
export const withoutUnmetCoverage = (verdicts: readonly Verdict[]): readonly Verdict[] =>
  verdicts.filter(({ kind, status }) => kind !== 'sometimes' || status !== 'violated');

/** Removes the verdicts about components that took no traffic, unless that is true of the check's whole group. `verdicts` belong to `checks`, in order. */
export function withoutIdleComponents(verdicts: readonly Verdict[], checks: readonly Check[]): readonly Verdict[] {
  const relevant = verdicts.filter(({ irrelevant }) => irrelevant !== true);
  return verdicts.filter(({ irrelevant }, i) => {
    const group = checks[i]?.group;
    return (
      irrelevant !== true ||
      group === undefined ||
      !relevant.some(({ type, scope }) => type === group && scope !== undefined)
    );
  });
}

/** Returns the checks that have no verdict. One that belongs to a group was skipped because its component was idle. */
export const skippedChecks = (
  declared: readonly Check[],
  verdicts: readonly Verdict[],
): readonly { check: string; id: string; idle?: boolean }[] =>
  declared
    .map(({ name, id = name, group }) => ({ check: name, id, ...(group !== undefined && { idle: true }) }))
    .filter(({ id }) => !verdicts.some((verdict) => verdict.id === id));

/** The number of user requests in a run, and of those that succeeded. */
interface RequestCounts {
  readonly count: number;
  readonly ok: number;
}

/** Changes `held` to `undecided` if the system did no work: every invariant holds in a system that is down. */
export function withoutVacuousPasses(
  verdicts: readonly Verdict[],
  world: World,
  requests: RequestCounts,
  firstFaultAt: Micros | undefined,
): readonly Verdict[] {
  // An exercise has its own checks of progress, which give the cause.
  if (exerciseIn(world) !== undefined) return verdicts;
  const why = whyIdle(world, requests, firstFaultAt);
  return why === undefined
    ? verdicts
    : verdicts.map((verdict) => undecidedIfHeld(verdict, 'no-progress', NOT_EVALUATED + why));
}

function whyIdle(
  { network, nodes }: World,
  { count, ok }: RequestCounts,
  firstFaultAt: Micros | undefined,
): string | undefined {
  if (ok > 0) return undefined;
  if (count > 0) return `none of ${count} requests succeeded`;
  // A run without delivered messages is not idle in itself: a single node can work alone, unless it is down from the
  // start.
  const isDown = nodes.some(({ status }) => status !== 'up') && (network.sent > 0 || firstFaultAt === 0);
  return isDown && network.delivered === 0 ? 'nodes are down and no message was delivered' : undefined;
}
