/** Finds a bad period that an SLO over the whole run hides: a total outage, and a slowdown that outlasts its fault. */
import { sum } from '../../sim/base/collections.ts';
import { instantText, ms, s, type Micros, type RunView } from '../../sim/index.ts';
import { eachTarget } from '../../sim/slo/scoped-target.ts';
import type { Design } from '../core/design.ts';
import { foldRequests, LEAST_FAILURES, type Finder } from './finder.ts';

const SHORTEST_OUTAGE = s(1);
/** A fault may cause an outage. It is hidden if it is longer than a usual failover, but a negligible share of the run. */
const USUAL_FAILOVER = s(3);
const NEGLIGIBLE_SHARE = 0.01;
/** The final latency is a slowdown if it is this factor and this time above the one before the faults. */
const SLOWDOWN_FACTOR = 3;
const LEAST_SLOWDOWN = ms(20);
/** A load that has risen by more than this factor explains a higher latency. */
const SAME_LOAD = 1.25;
/** The requests are counted in this many equal periods, of which the last eighth are the end of the run. */
const PERIODS = 64;
const LEAST_REQUESTS = 20;

/** Consecutive requests that all failed. */
interface Outage {
  readonly from: Micros;
  until: Micros;
  count: number;
}

const lengthOf = ({ from, until }: Outage): Micros => until - from;

export function hiddenOutage({ checks }: Design, view: RunView): Finder {
  const hasWindow = ([, target]: readonly [string, unknown]): boolean =>
    (target as { window?: Micros }).window !== undefined;
  if (checks.some(({ name, value }) => name === 'recovery' || eachTarget(value).some(hasWindow))) return () => [];
  const outages = foldRequests(
    view,
    (): { current?: Outage | undefined; readonly long: Set<Outage> } => ({ long: new Set() }),
    (state, { outcome, invokedAt }) => {
      if (outcome === 'ok') return void (state.current = undefined);
      const outage = (state.current ??= { from: invokedAt, until: invokedAt, count: 0 });
      outage.until = Math.max(outage.until, invokedAt);
      if (++outage.count >= LEAST_FAILURES && lengthOf(outage) >= SHORTEST_OUTAGE) state.long.add(outage);
    },
  );
  return () => {
    const isUnexplained = ({ until }: Outage): boolean => until < (view.firstFaultAt ?? Infinity);
    const isDiluted = (one: Outage): boolean =>
      lengthOf(one) > USUAL_FAILOVER && lengthOf(one) < NEGLIGIBLE_SHARE * view.end;
    const [outage] = [...outages().long]
      .filter((one) => isUnexplained(one) || isDiluted(one))
      .sort((a, b) => lengthOf(b) - lengthOf(a));
    if (outage === undefined) return [];
    const period = `from ${instantText(outage.from)} to ${instantText(outage.until)}`;
    const remark = isUnexplained(outage) ? 'without any fault' : 'which the length of the run hides';
    return [`every request failed ${period}, ${remark}; add \`recovery\`, or a window such as \`in every 10s\``];
  };
}

interface Period {
  count: number;
  latency: Micros;
}

/** Returns the median of the mean latencies, which a few slow requests do not move, and the median number of requests. */
function typicalOf(periods: readonly Period[]): Period | undefined {
  const used = periods.filter(({ count }) => count > 0);
  if (sum(used.map(({ count }) => count)) < LEAST_REQUESTS) return undefined;
  const median = (values: number[]): number => values.sort((a, b) => a - b)[values.length >> 1] as number;
  return {
    count: median(used.map(({ count }) => count)),
    latency: median(used.map(({ count, latency }) => latency / count)),
  };
}

export function lastingSlowdown(view: RunView): Finder {
  const periodOf = (at: Micros): number => Math.min(PERIODS - 1, Math.floor((at * PERIODS) / view.end));
  const periodsAtEnd = foldRequests(
    view,
    () => Array.from({ length: PERIODS }, (): Period => ({ count: 0, latency: 0 })),
    (periods, { outcome, invokedAt, completedAt }) => {
      if (outcome !== 'ok') return;
      const period = periods[periodOf(invokedAt)] as Period;
      period.count++;
      period.latency += completedAt - invokedAt;
    },
  );
  return () => {
    const { firstFaultAt, healedAt, end } = view;
    if (firstFaultAt === undefined || healedAt === undefined || healedAt > (3 * end) / 4) return [];
    if (view.nodes.some(({ status }) => status !== 'up')) return [];
    const periods = periodsAtEnd();
    const before = typicalOf(periods.slice(0, periodOf(firstFaultAt)));
    const after = typicalOf(periods.slice(-PERIODS / 8));
    if (
      before === undefined ||
      after === undefined ||
      after.count > SAME_LOAD * before.count + Math.sqrt(before.count) + 1
    )
      return [];
    if (after.latency < Math.max(SLOWDOWN_FACTOR * before.latency, before.latency + LEAST_SLOWDOWN)) return [];
    const text = ({ latency }: Period): string => `${Number((latency / ms(1)).toPrecision(2))} ms`;
    return [
      `latency has not returned to ${text(before)} since the faults healed at ${instantText(healedAt)}: it ends at ${text(after)}`,
    ];
  };
}
