/**
 * Detects retry storms: metastable failures (Bronson et al., 2021) in which timeouts cause retries, and the retries
 * cause more timeouts. A storm sustains itself, so a run has collapsed if most calls to a component still fail at its end.
 */
import { valueOf } from '../../design/core/field.ts';
import { RETRIES } from '../../design/framework/calls.ts';
import type { Design } from '../../design/core/design.ts';
import { countOf } from '../base/collections.ts';
import type { Measurement } from './measurement.ts';
import type { Collapse, CurvePoint } from './prediction.ts';
import type { Runner, Sample } from './runner.ts';
import { isDisturbed, peakToMean } from './what-if.ts';

const LIGHT = { utilisation: 0.3, events: 40_000, reduction: 3, maxReductions: 8 };
/** The search for the lowest load that collapses. `highest` is a share of the saturation load. */
const SEARCH = { highest: 0.9, steps: 4, runs: 3, events: 120_000 };

const hasRetries = ({ components }: Design): boolean =>
  components.some(
    (part) => Number(part.values[RETRIES.key]) > 0 || part.calls.some((call) => valueOf(call, RETRIES) > 0),
  );

/** Returns a run at a load at which hardly any request queues, or undefined if the design cannot have a retry storm. */
export function lightRun(design: Design, load: number, runner: Runner): Measurement | undefined {
  if (!hasRetries(design)) return undefined;
  for (let i = 1, lower = load / LIGHT.reduction; ; i++, lower /= LIGHT.reduction) {
    const [run] = runner.shortRuns(design, lower, 1, LIGHT.events) as [Measurement];
    const isLight = [...run.usage.values()].every(({ utilisation }) => utilisation < LIGHT.utilisation);
    if (isLight || i === LIGHT.maxReductions) return run;
  }
}

/** Counts the runs that end with most of the calls failing that succeed in the `light` run. */
export function countCollapsed(runs: readonly Measurement[], light: Measurement | undefined): number {
  const usual = new Map(
    light?.rows.flatMap(({ name, kind, metrics }) => (kind === 'component' ? [[name, metrics.errorRate ?? 0]] : [])),
  );
  return countOf(runs, ({ rows }) =>
    rows.some(({ name, finalErrorRate = 0 }) => finalErrorRate > (1 + (usual.get(name) ?? Infinity)) / 2),
  );
}

/** A few collapsed runs dominate a mean, which then describes no run. */
export const isMinority = (collapsed: number, runs: number): boolean => collapsed > 0 && 2 * collapsed < runs;

/** Bisects the loads up to `from`, which is known to collapse if `isKnown`. Returns Infinity if none collapses. */
function lowestLoad(collapses: (load: number) => boolean, from: number, isKnown: boolean): number {
  if (!isKnown && !collapses(from)) return Infinity;
  let low = from / 3;
  let high = from;
  for (let step = 0; step < SEARCH.steps; step++) {
    const middle = (low + high) / 2;
    if (collapses(middle)) high = middle;
    else low = middle;
  }
  return high;
}

export interface Evidence {
  readonly centre: Sample;
  readonly ends: readonly Sample[];
  readonly curve: readonly CurvePoint[];
  readonly light: Measurement | undefined;
  /** The load at which the first component saturates. */
  readonly limit: number;
}

/** Returns undefined if no run collapses below saturation. Runs with faults do not count, because a fault may last. */
export function collapseOf({ centre, ends, curve, light, limit }: Evidence, runner: Runner): Collapse | undefined {
  if (light === undefined) return undefined;
  const { design, load, runs } = centre;
  // At a higher load the peak rate saturates the system, which needs no retries to fail.
  const overload = limit / peakToMean(design);
  const counts = !isDisturbed(design) && load < overload;
  const collapsedRuns = counts ? countCollapsed(runs, light) : 0;
  const isPossible = counts && ends.some((end) => countCollapsed(end.runs, light) > 0);
  const seen = Math.min(
    collapsedRuns > 0 ? load : Infinity,
    ...curve.flatMap((point) => (point.collapsedRuns > 0 && point.load < overload ? point.load : [])),
  );
  const from = Math.min(seen, SEARCH.highest * overload);
  const collapses = (at: number): boolean =>
    countCollapsed(runner.shortRuns(design, at, SEARCH.runs, SEARCH.events), light) > 0;
  const lowest = from === Infinity ? from : Math.min(seen, lowestLoad(collapses, from, from === seen));
  return lowest === Infinity && !isPossible ? undefined : { lowestLoad: lowest, collapsedRuns, isPossible };
}
