/** Resolves the name of a check in a scenario's expectation, which may be its title or its id. */
import { isCheckNamed } from '../../sim/check/core/check-id.ts';
import { goodputRecovers, readParams, World, type Scenario } from '../../sim/internal.ts';

/** Returns the title that a search reports for a check. */
export function checkTitle(scenario: Scenario, name: string): string {
  const params = readParams(scenario.params);
  const duration = scenario.duration(params);
  const built = scenario.build({ world: new World({ seed: scenario.seed }), params, duration });
  const checks = [...scenario.checks({ ...(built as object), params, duration }), goodputRecovers({ within: '5s' })];
  const found = checks
    .map((check) => ({ check: check.name, id: check.id ?? check.name }))
    .find((check) => isCheckNamed(check, name));
  return found?.check ?? name;
}
