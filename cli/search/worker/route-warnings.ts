/** Adds source lines to the warnings about routes. A schedule runs again only if it has one that is new to this worker. */
import { focusOn } from '../../../programs/os/base/explained.ts';
import { locatedWarnings } from '../../../explain/calls/sources.ts';
import type { RouteWarning } from '../../../sim/check/core/default-checks.ts';
import { parseSchedule, type SearchOutcome, type SearchSpace } from '../../../sim/index.ts';
import { runExplained } from '../../../explain/reruns/service-requests.ts';

const keyOf = ({ code, subject, isProvoked }: RouteWarning): string => `${code} ${subject} ${isProvoked}`;

/** The lowest schedule in which each warning has been located. A search reports the lowest of all workers. */
const located = new Map<string, number>();

export const forgetLocatedWarnings = (): void => located.clear();

export function withLocatedWarnings(outcome: SearchOutcome, { scenario, params }: SearchSpace): SearchOutcome {
  const { index, seed, schedule, coverage } = outcome;
  const { routeWarnings: all = [] } = coverage;
  const fresh = all.filter((one) => index <= (located.get(keyOf(one)) ?? Infinity));
  if (fresh.length === 0) return outcome;
  for (const one of fresh) located.set(keyOf(one), index);
  const explained = locatedWarnings(
    runExplained(scenario, { seed, params, faults: parseSchedule(schedule) }, focusOn(fresh)),
  );
  const routeWarnings = all.map((one) => ({ ...one, ...explained.find((other) => keyOf(other) === keyOf(one)) }));
  return { ...outcome, coverage: { ...coverage, routeWarnings } };
}
