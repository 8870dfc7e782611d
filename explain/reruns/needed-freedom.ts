/** Finds a freedom of the platform that a failure needs, such as one of the many cuts of a body. */
import { partitionPoint } from '../../sim/base/binary-search.ts';
import type { RunResult, Scenario } from '../../sim/index.ts';
import { withWorld } from '../../sim/run/with-world.ts';
import type { Freedom } from '../../sim/world/freedoms.ts';
import { headline } from '../facts/headline.ts';
import { rerun } from './rerun.ts';

/** The events that the bisection may repeat. */
const MAX_EVENTS = 2_000_000;

/**
 * Returns a freedom such that the check is violated if the run takes those up to it, and is not if it takes only the earlier ones.
 * Returns undefined if the run fails without any.
 */
export function neededFreedom(result: RunResult, scenario: Scenario): Freedom | undefined {
  const { freedoms = [], engine } = result;
  if (freedoms.length === 0 || (Math.log2(freedoms.length) + 2) * engine.events > MAX_EVENTS) return undefined;
  const id = headline(result).verdict?.id;
  const failsWith = (limit: number): boolean => {
    const limited = withWorld(scenario, (world) => (world.freedoms.limit = limit));
    return rerun(result, limited)?.verdicts.some((one) => one.id === id && one.status === 'violated') === true;
  };
  if (failsWith(0)) return undefined;
  const limits = freedoms.slice(1).map((_, i) => i + 1);
  return freedoms[partitionPoint(limits, (limit) => !failsWith(limit))];
}
