/** Compares the end of a run with its start, to find a slowdown that outlasts its fault, and a release that makes the service worse. */
import { sum } from '../../sim/base/collections.ts';
import { instantText, ms, type Micros, type RunView } from '../../sim/index.ts';
import { RELEASE } from '../components/release.ts';
import type { Topology } from '../framework/site.ts';
import { foldRequests, LEAST_FAILURES, type Finder } from './finder.ts';

/** The final latency or share of failures is a regression if it is this factor above the earlier one. */
const FACTOR = 3;
const LEAST_SLOWDOWN = ms(20);
/** A load that has risen by more than this factor explains a higher latency. */
const SAME_LOAD = 1.25;
/** The requests are counted in this many equal periods. */
const PERIODS = 64;
const LEAST_REQUESTS = 20;
/** The replacement of an instance fails requests for a moment. A bad version fails them in this many of the last periods. */
const LEAST_FAILING_PERIODS = 4;

interface Period {
  succeeded: number;
  failed: number;
  /** The sum for the requests that succeeded. */
  latency: Micros;
}

const median = (values: number[]): number => values.sort((a, b) => a - b)[values.length >> 1] as number;

/** Returns the medians over the periods, which a few slow requests do not move. */
function typicalOf(periods: readonly Period[]): Omit<Period, 'failed'> | undefined {
  const used = periods.filter(({ succeeded }) => succeeded > 0);
  if (sum(used.map(({ succeeded }) => succeeded)) < LEAST_REQUESTS) return undefined;
  return {
    succeeded: median(used.map(({ succeeded }) => succeeded)),
    latency: median(used.map(({ succeeded, latency }) => latency / succeeded)),
  };
}

function slowdownOf(start: readonly Period[], end: readonly Period[]): string | undefined {
  const before = typicalOf(start);
  const after = typicalOf(end.slice(-PERIODS / 8));
  if (before === undefined || after === undefined) return undefined;
  if (after.succeeded > SAME_LOAD * before.succeeded + Math.sqrt(before.succeeded) + 1) return undefined;
  if (after.latency < Math.max(FACTOR * before.latency, before.latency + LEAST_SLOWDOWN)) return undefined;
  const text = (latency: Micros): string => `${Number((latency / ms(1)).toPrecision(2))} ms`;
  return `latency has risen from ${text(before.latency)} to ${text(after.latency)}`;
}

function newFailuresOf(start: readonly Period[], end: readonly Period[]): string | undefined {
  const [before, after] = [start, end].map((periods) => ({
    failed: sum(periods.map(({ failed }) => failed)),
    total: sum(periods.map(({ failed, succeeded }) => failed + succeeded)),
  }));
  if (before === undefined || after === undefined || before.total < LEAST_REQUESTS) return undefined;
  const isLasting = end.filter(({ failed }) => failed > 0).length >= LEAST_FAILING_PERIODS;
  const expected = ((before.failed + 1) * after.total) / before.total;
  return isLasting && after.failed >= Math.max(LEAST_FAILURES, FACTOR * expected)
    ? `${after.failed} of the last ${after.total} requests failed, against ${before.failed} of the first ${before.total}`
    : undefined;
}

export function regressions({ components }: Topology, view: RunView): Finder {
  const periodOf = (at: Micros): number => Math.min(PERIODS - 1, Math.floor((at * PERIODS) / view.end));
  const periodsAtEnd = foldRequests(
    view,
    () => Array.from({ length: PERIODS }, (): Period => ({ succeeded: 0, failed: 0, latency: 0 })),
    (periods, { outcome, invokedAt, completedAt }) => {
      const period = periods[periodOf(invokedAt)] as Period;
      if (outcome !== 'ok') return void period.failed++;
      period.succeeded++;
      period.latency += completedAt - invokedAt;
    },
  );
  const releases = [...components.values()].flatMap(({ type, values }) =>
    type === RELEASE ? (values['at'] as Micros) : [],
  );
  return () => {
    const { firstFaultAt = Infinity, healedAt, end, nodes } = view;
    const changedAt = Math.min(firstFaultAt, ...releases);
    const lastQuarter = (3 * end) / 4;
    if (healedAt === undefined || Math.max(healedAt, changedAt) > lastQuarter) return [];
    // Another region or fewer instances can be slower by design.
    if (firstFaultAt < Infinity && nodes.some(({ status }) => status !== 'up')) return [];
    const periods = periodsAtEnd();
    const start = periods.slice(0, periodOf(changedAt));
    const last = periods.slice(periodOf(lastQuarter));
    const isRelease = changedAt < firstFaultAt;
    const harm = slowdownOf(start, last) ?? (isRelease ? newFailuresOf(start, last) : undefined);
    if (harm === undefined) return [];
    return [
      isRelease
        ? `after the release at ${instantText(changedAt)}, ${harm}`
        : `${harm}, although the faults healed at ${instantText(healedAt)}`,
    ];
  };
}
