/** Lists the caveats about the verdicts of a run. */
import type { Micros } from '../base/time.ts';
import { VARIED_TIMING_WARNING } from '../base/varied-timing-warning.ts';
import { setUpWarnings } from '../check/core/set-up-problems.ts';
import type { Verdict } from '../check/core/verdict.ts';
import type { FaultSchedule } from '../faults/core/schedule.ts';
import type { World } from '../world/world.ts';
import type { RequiredRecovery } from './required-recovery.ts';

export function warningsOf(
  world: World,
  recovery: RequiredRecovery,
  verdicts: readonly Verdict[],
  planned: FaultSchedule,
  end: Micros,
): string[] {
  const warnings: string[] = [];
  const { count, first } = world.unhandled;
  if (count > 0) warnings.push(`${count} background flows ended with an unhandled failure; the first was in ${first}`);
  if (verdicts.length === 0) warnings.push('no check was evaluated in this run');
  if (recovery.unjudged !== undefined) warnings.push(`recovery was not evaluated: ${recovery.unjudged}`);
  for (const { id, at, after } of planned)
    if (at >= end && after === undefined) warnings.push(`${id} begins after the end of the run`);
  if (world.network.variedTiming !== undefined) warnings.push(VARIED_TIMING_WARNING);
  return [...warnings, ...setUpWarnings(world)];
}
