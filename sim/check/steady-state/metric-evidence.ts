/** Finds the observations from which a limit on a metric can be extrapolated. */
import { clientGroups, userRequests } from '../../history/client-groups.ts';
import { latencyStart } from '../../metrics/latency-start.ts';
import { isDuration, isRatio, type Objective } from '../../slo/metric-limit.ts';
import type { RunView } from '../core/check.ts';
import { SloCourse, type SloEvidence } from '../core/slo-course.ts';
import { isBacklogGauge } from './backlog-trend.ts';

/** The metrics of a node that grow with its backlog, such as `cpu.queue.max` and `queue.delay.p99`. */
const OF_BACKLOG = /(^|\.)(queue|waiting|wait|delay|lag|undelivered|completion\.time)\.[^.]+$/;
const OF_REQUESTS = /^(ok|fail|info|availability|goodput|throughput|latency\..*)$/;

function partsOf({ figure }: Objective): { readonly scope: string; readonly metric: string } {
  const slash = figure.indexOf('/');
  return { scope: figure.slice(0, Math.max(0, slash)), metric: figure.slice(slash + 1) };
}

/** Returns whether a metric approaches its limit as this gauge rises. */
export function growsWith(objective: Objective, gauge: { readonly scope: string; readonly name: string }): boolean {
  const { scope, metric } = partsOf(objective);
  const isOwn = scope === '*' || scope === gauge.scope;
  return isOwn && objective.relation === '<=' && OF_BACKLOG.test(metric) && isBacklogGauge(gauge.name);
}

/** Returns undefined unless the limit is one that slow or failed requests miss. */
export function requestEvidence(objective: Objective, { operations, end }: RunView): SloEvidence | undefined {
  const { figure, relation, limit } = objective;
  const { scope, metric } = partsOf(objective);
  if (!OF_REQUESTS.test(metric) || /^(fail|info|latency)/.test(metric) !== (relation === '<=')) return undefined;
  const all = userRequests(operations);
  const within = isDuration(figure) ? limit : undefined;
  const budget = budgetOf(objective);
  const failures = metric === 'fail' || metric === 'info' ? [metric] : ['fail', 'info'];
  const course = new SloCourse(end);
  for (const request of scope === '' || scope === '*' ? all : (clientGroups(all).get(scope) ?? [])) {
    const { outcome, completedAt } = request;
    const from = latencyStart(request);
    const isLate = Math.min(completedAt, end) - from > (within ?? Infinity);
    course.addRequest(request, from, budget !== undefined && (failures.includes(outcome) || isLate));
  }
  return { course, items: 'requests', budget: budget ?? 0, within };
}

/** Returns the share of requests that may fail or be late. A rate, a mean and a maximum have none. */
function budgetOf({ figure, relation, limit }: Objective): number | undefined {
  if (isRatio(figure)) return relation === '<=' ? limit : 1 - limit;
  const [, percentile] = /latency\.p(\d+)$/.exec(figure) ?? [];
  return percentile === undefined ? undefined : 1 - Number(percentile) / 100;
}
