/** A search generates some faults that no system could survive. Its runs do not blame the system for those. */
import { isSameData } from '../../base/values/same-data.ts';
import type { Verdict } from '../../check/core/verdict.ts';
import { originsFromLinks } from '../../faults/nemesis/dependencies.ts';
import type { FinishedRun, Scenario } from '../../run/scenario.ts';
import { nemesisOf, type NemesisOf } from '../../run/topology-of.ts';
import { withoutCutOffs } from './cut-off-minority.ts';
import { withoutPartialFailures } from './partial-failure.ts';
import { withoutSeveralFailures } from './several-failures.ts';
import { withoutTotalOutages, type Layout } from './total-outage.ts';

function review(given: readonly Verdict[], run: FinishedRun, nemesis: NemesisOf, limit?: number): readonly Verdict[] {
  const { nodes } = nemesis.topology;
  const judged = limit === undefined ? given : withoutSeveralFailures(given, run, nodes, limit);
  const verdicts = withoutCutOffs(judged, run, nodes);
  if (!verdicts.some(({ status }) => status === 'violated')) return verdicts;
  const origins: Layout['origins'] = (scope) =>
    nemesis.origins(scope) ?? originsFromLinks(run.clients(), run.links(), nodes);
  const layout: Layout = { nodes, origins, spare: nemesis.limits.spare ?? [] };
  return withoutTotalOutages(withoutPartialFailures(verdicts, run, layout), run, layout);
}

/** `nemesis` belongs to `params`. Shrinking also tries other values, which can change the nodes. */
export const withReview = (
  scenario: Scenario,
  params: FinishedRun['params'],
  nemesis: NemesisOf,
  maxSloFailures?: number,
): Scenario => ({
  ...scenario,
  review(verdicts, run) {
    if (run.faults.length === 0 || verdicts.every(({ status }) => status === 'held')) return verdicts;
    return review(
      verdicts,
      run,
      isSameData(run.params, params) ? nemesis : nemesisOf(scenario, run.params),
      maxSloFailures,
    );
  },
});

/** Recovery depends on the load, so a run with these parameters, which lower it, has no verdict about that. */
export const withoutRecoveryAt = (scenario: Scenario, lowered: FinishedRun['params']): Scenario => ({
  ...scenario,
  review(verdicts, run) {
    const isLowered = Object.entries(lowered).every(([name, value]) => run.params[name] === value);
    const kept = isLowered ? verdicts.filter(({ kind }) => kind !== 'slo') : verdicts;
    return scenario.review?.(kept, run) ?? kept;
  },
});
