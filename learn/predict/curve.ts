/** Measures the latency and the errors of the client groups at loads up to the first bottleneck. */
import type { Design } from '../../design/core/design.ts';
import { mean } from '../base/statistics.ts';
import { countCollapsed } from './collapse.ts';
import type { Measurement } from './measurement.ts';
import type { CurvePoint, Metric, Range } from './prediction.ts';
import { eachMetric } from './rows.ts';
import type { Runner } from './runner.ts';
import { clientGroups } from './what-if.ts';

/** The loads, as shares of the highest. They are closer together where the curve is steep. */
const SHARES = [0.15, 0.35, 0.55, 0.7, 0.8, 0.88, 0.95];
const RUNS = 3;
const EVENTS_PER_RUN = 80_000;

/** `ends` are the designs with the ends of the uncertain values. */
export function latencyCurve(
  design: Design,
  ends: readonly Design[],
  highest: number,
  runner: Runner,
  light: Measurement | undefined,
): readonly CurvePoint[] {
  return SHARES.flatMap((share) => {
    const load = share * highest;
    const centre = runner.shortRuns(design, load, RUNS, EVENTS_PER_RUN);
    const all = [...centre, ...ends.flatMap((end) => runner.shortRuns(end, load, 1, EVENTS_PER_RUN))];
    return clientGroups(design).map(({ name: clients }) => {
      const valuesOf = (runs: readonly Measurement[], metric: Metric): readonly number[] =>
        runs.flatMap(({ rows }) => rows.find(({ name }) => name === clients)?.metrics[metric] ?? []);
      const rangeOf = (metric: Metric): Range | undefined => {
        const own = valuesOf(centre, metric);
        const values = valuesOf(all, metric);
        if (own.length === 0) return undefined;
        return { value: mean(own), low: Math.min(...values), high: Math.max(...values) };
      };
      const latency = eachMetric((metric) => (metric.endsWith('Us') ? rangeOf(metric) : undefined));
      return { clients, load, latency, errorRate: rangeOf('errorRate'), collapsedRuns: countCollapsed(centre, light) };
    });
  });
}
