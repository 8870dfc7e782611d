/**
 * Finds the load at which each component saturates.
 *
 * By the utilisation law (Denning and Buzen, 1978), utilisation is proportional to throughput. It is measured at a load
 * at which nothing is saturated or collapsed, because a saturated component hides the demand on those behind it, and a
 * retry storm inflates it. The law ignores retries that only start under load, and threads that are held longer when
 * their callees slow down.
 */
import { mean } from '../base/statistics.ts';
import { countCollapsed } from './collapse.ts';
import { confidenceInterval, mapRange, spanning } from './interval.ts';
import type { Measurement } from './measurement.ts';
import type { PredictedRow, Range, Saturation } from './prediction.ts';
import type { Runner, Sample } from './runner.ts';
import { isDisturbed } from './what-if.ts';

const MAX_UTILISATION = 0.9;
const MAX_REDUCTIONS = 8;
const REDUCTION = 3;
const RUNS = 4;
const EVENTS_PER_RUN = 150_000;

const isOverloaded = (runs: readonly Measurement[], light: Measurement | undefined): boolean =>
  countCollapsed(runs, light) > 0 ||
  runs.some(({ usage }) => [...usage.values()].some(({ utilisation }) => utilisation > MAX_UTILISATION));

/** Returns the sample itself if it shows the demand, and otherwise one without faults and at a lower load. */
function unsaturated(sample: Sample, runner: Runner, light: Measurement | undefined): Sample {
  const { design } = sample;
  if (!isDisturbed(design) && !isOverloaded(sample.runs, light)) return sample;
  let load = isDisturbed(design) ? sample.load : sample.load / REDUCTION;
  for (let i = 0; i < MAX_REDUCTIONS && isOverloaded(runner.shortRuns(design, load, 1, EVENTS_PER_RUN), light); i++)
    load /= REDUCTION;
  // The first of these runs is the one that was just tested.
  const runs = runner.shortRuns(design, load, RUNS, EVENTS_PER_RUN);
  return { design, load, runs: runs.filter((run, i) => i === 0 || countCollapsed([run], light) === 0) };
}

/** Returns the utilisation that one request per second causes. */
function demandOf({ runs }: Sample, component: string): Range {
  const each = runs.map(({ usage, offered }) => (offered > 0 ? (usage.get(component)?.utilisation ?? 0) / offered : 0));
  return mapRange(confidenceInterval(each), (one) => Math.max(0, one));
}

/** `centre` has the estimates, and `ends` the ends of the uncertain values. All are at the predicted load. */
export function saturationOf(
  centre: Sample,
  ends: readonly Sample[],
  runner: Runner,
  light: Measurement | undefined,
): readonly Saturation[] {
  const usual = unsaturated(centre, runner, light);
  const others = ends.map((end) => unsaturated(end, runner, light));
  const rate = mean(usual.runs.map(({ offered }) => offered)) / usual.load;
  // A resource that is unlimited by its estimate is named after the end at which it is not.
  const usages = [usual, ...others].flatMap(({ runs }) => runs.flatMap(({ usage }) => [...usage]));
  const resources = new Map<string, string>();
  for (const [name, { resource, utilisation }] of usages)
    if (utilisation > 0 && !resources.has(name)) resources.set(name, resource);
  return [...resources]
    .map(([component, resource]): Saturation => {
      const demand = spanning(
        demandOf(usual, component),
        others.map((end) => demandOf(end, component)),
      );
      const ratePerSecond = { value: 1 / demand.value, low: 1 / demand.high, high: 1 / demand.low };
      const utilisation = mapRange(demand, (one) => one * rate * centre.load);
      return { component, resource, utilisation, load: mapRange(ratePerSecond, (one) => one / rate), ratePerSecond };
    })
    .toSorted((a, b) => b.utilisation.value - a.utilisation.value || b.utilisation.high - a.utilisation.high);
}

/** Returns whether the replay of a component is slower than its recording, both typically and in the tail. */
export const queuesTooMuch = ({ kind, recorded, replayed, disagrees }: PredictedRow): boolean =>
  kind === 'component' &&
  disagrees.includes('p95Us') &&
  (['p50Us', 'p95Us', 'p99Us'] as const).every((metric) => (replayed?.[metric] ?? 0) > (recorded?.[metric] ?? 0));

/** A limit that causes queues that the recording does not have is no upper bound of the capacity. */
export function withoutRejectedBounds(
  saturation: readonly Saturation[],
  rows: readonly PredictedRow[],
): readonly Saturation[] {
  const rejected = new Set(rows.filter(queuesTooMuch).map(({ name }) => name));
  return saturation.map((one) =>
    rejected.has(one.component)
      ? {
          ...one,
          utilisation: { ...one.utilisation, low: 0 },
          load: { ...one.load, high: Infinity },
          ratePerSecond: { ...one.ratePerSecond, high: Infinity },
        }
      : one,
  );
}
