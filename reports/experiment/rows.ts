/** Builds the table cells of experiments. The terminal output and the HTML reports share them. */
import { CHECK_METRIC } from '../../sim/metrics/check-metric.ts';
import { counted } from '../../explain/base/quantity.ts';
import type { Probe } from '../../sim/experiment/capacity.ts';
import type { Comparison } from '../../sim/experiment/compare.ts';
import type { Replicated } from '../../sim/experiment/replications.ts';
import type { SweepPoint } from '../../sim/experiment/sweep.ts';
import { isWithin } from '../../sim/metrics/within-limit.ts';
import type { Objective } from '../../sim/slo/metric-limit.ts';
import { formatVerdictCounts, formatMetric, metricText, metricTitle, paramText } from './metric-text.ts';

export interface Cells {
  readonly head: readonly string[];
  readonly rows: readonly (readonly string[])[];
}

/**
 * Returns one row for each parameter combination: the parameters, the means with 95 % confidence intervals, and the
 * verdicts.
 */
export function sweepCells(places: readonly SweepPoint[]): Cells {
  const varied = Object.keys(places[0]?.at ?? {});
  return {
    head: [...varied, ...Object.keys(places[0]?.figures ?? {}).map(metricTitle), 'verdicts'],
    rows: places.map((place) => [
      ...varied.map((name) => paramText(name, place.at[name], place)),
      ...metricCells(place),
      formatVerdictCounts(place.answers),
    ]),
  };
}

/** Formats a parameter combination: `rate=100, on=true`. */
export const formatConfiguration = (place: SweepPoint): string =>
  Object.entries(place.at)
    .map(([name, value]) => `${name}=${paramText(name, value, place)}`)
    .join(', ');

/** Returns one row for each metric. `names` are the names of the two designs. */
export function comparisonCells({ first, figures }: Comparison, names: readonly [string, string]): Cells {
  return {
    head: ['metric', ...names, 'difference', `${names[1]} is`],
    rows: figures.map(({ name, first: a, second: b, difference, secondIs, tooFewRuns }) => [
      metricTitle(name),
      ...[a, b].map((one) => metricText(name, one, first)),
      name.startsWith(CHECK_METRIC) && difference.n > 0
        ? counted(Math.round(difference.mean * difference.n), 'run')
        : metricText(name, difference, first),
      tooFewRuns ? 'unknown: too few runs, use -n 3 or more' : secondIs,
    ]),
  };
}

/** Formats the load of a probe, with its unit if it has one. */
export const loadText = ({ value, load }: Probe): string => value ?? formatMetric(load, false);

/** Names a missed objective, with the reason if its mean alone would meet it. */
function missedText(objective: Objective, { figures }: Probe): string {
  const name = objective.figure.replace(CHECK_METRIC, '');
  const estimate = figures[objective.figure];
  const isMeanWithin = estimate !== undefined && estimate.n > 0 && isWithin(objective, estimate.mean);
  return isMeanWithin ? `${name} (its interval crosses the target)` : name;
}

/** Returns one row for each probe, in order of load. */
export function capacityCells(load: string, probes: readonly Probe[]): Cells {
  return {
    head: [load, ...Object.keys(probes[0]?.figures ?? {}).map(metricTitle), 'objectives'],
    rows: probes
      .toSorted((a, b) => a.load - b.load)
      .map((probe) => [
        loadText(probe),
        ...metricCells(probe),
        probe.met
          ? 'met'
          : `missed: ${probe.missed.map((one) => missedText(one, probe)).join(', ') || `overload at ${probe.overloaded}`}`,
      ]),
  };
}

const metricCells = (place: Replicated): string[] =>
  Object.entries(place.figures).map(([name, estimate]) => metricText(name, estimate, place));
