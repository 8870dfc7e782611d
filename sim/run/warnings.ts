/** Collects the diagnostics of a scenario and of its world. */
import { asWarning, type Warning } from '../base/diagnostics/warning.ts';
import { defaultChecksIn } from '../check/core/default-checks.ts';
import { setUpWarnings } from '../check/core/set-up-problems.ts';
import type { World } from '../world/world.ts';
import type { RunResult } from './result.ts';
import type { Scenario } from './scenario.ts';
import { keepCodeUsage } from './code-usage.ts';
import { keepVacuity } from './vacuity.ts';

/** Returns the warnings about the scenario itself. */
export const scenarioWarnings = (
  scenario: Pick<Scenario, 'warnings'>,
  params: RunResult['params'],
): readonly Warning[] => scenario.warnings?.(params).map(asWarning) ?? [];

export function warningsOf(world: World): Warning[] {
  world.guards.rejectMistakes();
  const warnings: Warning[] = [...world.deadFlows.values(), ...world.guards.gaps()];
  return [...warnings, ...setUpWarnings(world), ...defaultChecksIn(world).flatMap((one) => one.workWarnings ?? [])];
}

export function withActorWarnings(result: RunResult, world: World): RunResult {
  keepVacuity(result, world);
  keepCodeUsage(result, world);
  const actorWarnings = world.guards.warnings();
  return actorWarnings.length === 0 ? result : { ...result, actorWarnings };
}
