/** Moves the numeric parameters of faults towards their harmless values, and rounds them for readability. */
import { isAccepted } from '../../base/errors.ts';
import type { DistributionSpec } from '../../random/distribution-spec.ts';
import { toDistribution } from '../../random/parse-distribution.ts';

/**
 * The meaning of a parameter, with its harmless value: a probability or fraction (0), a factor (1), a clock shift in µs
 * (0), a drift in ppm (0), a duration in µs (0), a rate (higher is milder), or a distribution of durations (`law`).
 */
export type Measure = 'share' | 'factor' | 'shift' | 'ppm' | 'duration' | 'rate' | 'law';

/** Below these values a fault is considered harmless. */
const LEAST = { share: 0.02, factor: 0.1, shift: 1_000, ppm: 10, duration: 1_000 } as const;
const FASTEST = 1e9;

/** Scales a value's distance from harmless by `by` (0…1). Returns undefined if the result is practically harmless. */
export function weakerNumber(value: number, measure: Measure, by: number): number | undefined {
  if (measure === 'law') return undefined;
  if (measure === 'rate') return value >= FASTEST ? undefined : Math.min(FASTEST, twoDigits(value / by));
  const neutral = measure === 'factor' ? 1 : 0;
  const impact = (value - neutral) * by;
  if (Math.abs(impact) < LEAST[measure]) return undefined;
  const rounded = twoDigits(impact);
  const next =
    measure === 'shift' || measure === 'duration' ? Math.round(rounded) : Number((neutral + rounded).toPrecision(6));
  return next === value ? undefined : next;
}

/**
 * Scales every duration of a distribution by `by`. Returns undefined if all are then below a millisecond, or if
 * rounding makes the distribution invalid.
 */
export function weakerDistribution(spec: DistributionSpec, by: number): DistributionSpec | undefined {
  const scaled = scale(spec, by);
  return longest(scaled) < LEAST.duration || !isAccepted(() => toDistribution(scaled, 'law')) ? undefined : scaled;
}

const twoDigits = (x: number): number => Number(x.toPrecision(2));

/** The fields of a distribution that are not durations. */
const PLAIN: ReadonlySet<string> = new Set(['kind', 'alpha', 'sigma', 'k', 'weight']);

function scale(spec: DistributionSpec, by: number): DistributionSpec {
  const scaled: Record<string, unknown> = {};
  for (const [field, value] of Object.entries(spec) as [string, unknown][]) scaled[field] = part(field, value, by);
  return scaled as unknown as DistributionSpec;
}

function part(field: string, value: unknown, by: number): unknown {
  if (PLAIN.has(field)) return value;
  if (typeof value === 'number') return Math.round(value * by);
  if (field === 'points') return (value as [number, number][]).map(([quantile, at]) => [quantile, Math.round(at * by)]);
  if (Array.isArray(value)) return value.map((item) => scale(item as DistributionSpec, by));
  return typeof value === 'object' && value !== null ? scale(value as DistributionSpec, by) : value;
}

/** Returns the largest duration among a distribution's parameters. */
function longest(spec: DistributionSpec): number {
  let most = 0;
  for (const [field, value] of Object.entries(spec) as [string, unknown][]) {
    if (PLAIN.has(field)) continue;
    if (typeof value === 'number') most = Math.max(most, value);
    else if (field === 'points') for (const [, at] of value as [number, number][]) most = Math.max(most, at);
    else if (Array.isArray(value)) for (const item of value) most = Math.max(most, longest(item as DistributionSpec));
    else if (typeof value === 'object' && value !== null) most = Math.max(most, longest(value as DistributionSpec));
  }
  return most;
}
