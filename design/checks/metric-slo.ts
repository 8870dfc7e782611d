/** A limit on any metric of a run, measured as a capacity search measures it. */
import { durationText, nearest, runMetrics, type Check, type RunView, type Verdict } from '../../sim/index.ts';
import { isDuration, isRatio, isWithin, objectiveText, type Objective } from '../../sim/slo/metric-limit.ts';
import { inSteadyState } from '../../sim/check/steady-state/in-steady-state.ts';
import { SloCourse } from '../../sim/check/steady-state/slo-course.ts';
import { isBacklogGauge } from '../../sim/check/steady-state/backlog-trend.ts';
import type { MeasuredRun } from '../../sim/experiment/request-metrics.ts';
import { clientGroups, userRequests } from '../../sim/history/client-groups.ts';
import { latencyStart } from '../../sim/metrics/latency-start.ts';
import { unevaluated } from '../../models/base/end-check.ts';

/** Checks that a metric of the whole run is within a limit. It is undecided if the run does not produce the metric. */
export const metricSlo = (name: string, objective: Objective): Check => ({
  name,
  kind: 'slo',
  promise: objectiveText(objective),
  begin: (view) => ({
    finish: () => {
      const measurements = view.measurements?.() ?? { metrics: view.metrics.toJSON() };
      const verdict: Verdict = { check: name, kind: 'slo', ...evaluate(objective, view, measurements) };
      return verdict.status === 'held' ? withForecast(verdict, objective, view, measurements.metrics) : verdict;
    },
  }),
});

function evaluate(
  objective: Objective,
  view: RunView,
  measurements: Pick<MeasuredRun, 'metrics' | 'neverBegun'>,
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

/** The metrics of a node that grow with its backlog, such as `cpu.queue.max` and `queue.delay.p99`. */
const OF_BACKLOG = /(^|\.)(queue|waiting|wait|delay|lag|undelivered)\.[^.]+$/;
const OF_REQUESTS = /^(ok|fail|info|availability|goodput|throughput|latency\..*)$/;

/** Leaves a limit undecided if a longer run would miss it. */
function withForecast(held: Verdict, objective: Objective, view: RunView, { gauges }: MeasuredRun['metrics']): Verdict {
  const { figure, relation, limit } = objective;
  const slash = figure.indexOf('/');
  const scope = figure.slice(0, Math.max(0, slash));
  const metric = figure.slice(slash + 1);
  if (view.steadyState === undefined) return held;
  if (OF_BACKLOG.test(metric) && relation === '<=') {
    const backlogs = gauges.filter((one) => (scope === '*' || one.scope === scope) && isBacklogGauge(one.name));
    return view.steadyState.judgeBacklog(held, backlogs, (held.measured?.value ?? 0) / limit);
  }
  const isUpperLimit = /^(fail|info|latency)/.test(metric);
  if (!OF_REQUESTS.test(metric) || isUpperLimit !== (relation === '<=')) return held;
  const all = userRequests(view.operations);
  const within = isDuration(figure) ? limit : undefined;
  const budget = budgetOf(objective);
  const course = new SloCourse(view.end);
  for (const request of scope === '' ? all : (clientGroups(all).get(scope) ?? [])) {
    const { outcome, completedAt } = request;
    const from = latencyStart(request);
    const hasFailed =
      metric === 'fail' || metric === 'info' ? outcome === metric : outcome === 'fail' || outcome === 'info';
    const isLate = Math.min(completedAt, view.end) - from > (within ?? Infinity);
    course.add(from, completedAt, budget !== undefined && (hasFailed || isLate));
  }
  return inSteadyState(view, held, course, { budget: budget ?? 0, within });
}

/** Returns the share of requests that may fail or be late. A rate, a mean and a maximum have none. */
function budgetOf({ figure, relation, limit }: Objective): number | undefined {
  if (isRatio(figure)) return relation === '<=' ? limit : 1 - limit;
  const [, percentile] = /latency\.p(\d+)$/.exec(figure) ?? [];
  return percentile === undefined ? undefined : 1 - Number(percentile) / 100;
}
