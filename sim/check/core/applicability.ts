/** Decides which checks apply to a run, and keeps checks from passing in a run in which the system did nothing. */
import type { Micros } from '../../base/time.ts';
import type { World } from '../../world/world.ts';
import type { Check } from './check.ts';
import { undecidedIfHeld } from './not-evaluated.ts';
import type { Verdict } from './verdict.ts';

/** Leaves out the checks that are about faults, such as recovery, if the run has none. */
export const applicableChecks = (checks: readonly Check[], hasFaults: boolean): readonly Check[] =>
  hasFaults ? checks : checks.filter(({ needsFaults }) => needsFaults !== true);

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
    return irrelevant !== true || group === undefined || !relevant.some(({ check }) => check.startsWith(`${group} (`));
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
  const why = whyIdle(world, requests, firstFaultAt);
  return why === undefined ? verdicts : verdicts.map((verdict) => undecidedIfHeld(verdict, `not evaluated: ${why}`));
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
