/** A limit on any metric of a run, measured as a capacity search measures it. */
import { unevaluated } from '../../sim/base/diagnostics/undecided.ts';
import {
  durationText,
  isWithin,
  nearest,
  runMetrics,
  type Check,
  type RunResult,
  type RunView,
  type Verdict,
} from '../../sim/internal.ts';
import { isDuration, isRatio, objectiveText, type Objective } from '../../sim/slo/metric-limit.ts';

/** Checks that a metric of the whole run is within a limit. It is undecided if the run does not produce the metric. */
export const metricSlo = (name: string, objective: Objective): Check => ({
  name,
  kind: 'slo',
  promise: objectiveText(objective),
  begin: (view) => ({
    finish: () => {
      const measurements = view.measurements?.() ?? { metrics: view.metrics.toJSON() };
      const verdict: Verdict = { check: name, kind: 'slo', ...evaluate(objective, view, measurements) };
      if (verdict.status !== 'held') return verdict;
      return view.steadyState?.judgeMetric(verdict, objective, measurements.metrics.gauges) ?? verdict;
    },
  }),
});

function evaluate(
  objective: Objective,
  view: RunView,
  measurements: Pick<RunResult, 'metrics' | 'neverBegun'>,
): Omit<Verdict, 'check' | 'kind'> {
  const { figure, relation, limit, exclusive } = objective;
  const run = { ...measurements, operations: view.operations, engine: { reached: view.end } };
  const metrics = runMetrics(run, { forObjectives: true });
  const value = metrics.get(figure) ?? NaN;
  if (Number.isNaN(value)) {
    const similar = metrics.has(figure) ? undefined : nearest(figure, [...metrics.keys()]);
    const advice = similar === undefined ? '' : `; did you mean "${similar}"?`;
    return unevaluated(`the run has no value for "${figure}"${advice}`);
  }
  const unit = isDuration(figure) ? 'us' : isRatio(figure) ? 'ratio' : 'count';
  const measured = {
    metric: figure,
    value,
    comparison: relation,
    threshold: limit,
    unit,
    ...(exclusive && { exclusive }),
  } as const;
  const amount = unit === 'us' ? durationText(Math.round(value)) : Number(value.toFixed(6));
  const message = `${figure} was ${amount} (required: ${objectiveText(objective)})`;
  if (isWithin(objective, value)) return { status: 'held', message, measured };
  return {
    status: 'violated',
    message,
    measured,
    witness: { sentence: message, at: view.end, operations: [], isFinalState: true },
  };
}
