/** Uncertain values: a count with a range, as in `4 (3 to 6)`, and a distribution with a margin of error, as in `25ms ±4%`. */
import { ConfigError, durationText, ms, type Distribution, type DistributionSpec } from '../../sim/index.ts';
import type { Design, UncertainField } from './design.ts';
import type { Field } from './field.ts';
import { distribution, MARGIN, normalise } from './value-types.ts';

export const COUNT_RANGE = String.raw`^(\d+|unlimited) ?\( ?(\d+) to (\d+|unlimited) ?\)$`;

type Bounds = Omit<UncertainField, 'param'>;

/** Splits a count with a range. Returns undefined for any other value. */
export function countBounds(given: unknown): Bounds | undefined {
  const [, value, pessimistic = '', optimistic = ''] = new RegExp(COUNT_RANGE).exec(normalise(given)) ?? [];
  return value === undefined ? undefined : { value, optimistic, pessimistic };
}

/** Returns the estimate and the bounds of a valid value of a field, or undefined if the value is certain. */
export function boundsOf({ type, isCapacity }: Field, given: unknown): Bounds | undefined {
  if (isCapacity === true) return countBounds(given);
  const [, value, percentage] = (type === distribution && new RegExp(`^(.*?)${MARGIN}$`).exec(normalise(given))) || [];
  if (value === undefined) return undefined;
  const margin = Number(percentage) / 100;
  return {
    value,
    optimistic: scaledDistribution(value, 1 - margin),
    pessimistic: scaledDistribution(value, 1 + margin),
  };
}

/** Returns the fields that a design gives with a range or a margin of error, in the order of the file. */
export const uncertainFields = (design: Design): readonly UncertainField[] => design.uncertain ?? [];

/** Formats microseconds as a duration of a YAML design. */
export const timeText = (time: number): string =>
  time > ms(1) && time % ms(1) !== 0 ? `${time / ms(1)}ms` : durationText(time);

/** Returns the text of a distribution that a design holds, with all times multiplied by `factor`. */
export function distributionText(parsed: Distribution, factor: number): string {
  const spec = parsed as DistributionSpec;
  const scaled = (time: unknown, least = 0): number => Math.max(least, Math.round(Number(time) * factor));
  const text = (time: unknown, least = 0): string => timeText(scaled(time, least));
  if (spec.kind === 'exponential') return `exponential ${text(spec.mean, 1)}`;
  if (spec.kind === 'uniform') return `between ${text(spec.min)} and ${text(spec.max)}`;
  if (spec.kind === 'empirical') {
    const points = spec.points.map(([quantile, time]) => `p${Number((quantile * 100).toPrecision(12))} ${text(time)}`);
    return `percentiles ${points.join(' ')}`;
  }
  if ('median' in spec && 'p99' in spec)
    return `lognormal median ${text(spec.median, 1)} p99 ${text(spec.p99, scaled(spec.median, 1) + 1)}`;
  return text((spec as { readonly value: number }).value);
}

/**
 * Returns the text of a distribution whose times are `factor` times as long. A margin of error is dropped.
 *
 * @param text A distribution as a design writes it, such as `exponential 25ms`.
 * @throws ConfigError if the text is not a distribution, or the factor is negative or not finite.
 */
export function scaledDistribution(text: string, factor: number): string {
  const parsed = distribution.parse(text);
  if (parsed === undefined) throw new ConfigError('scaledDistribution.text', text, distribution.expected);
  if (!(factor >= 0 && factor < Infinity))
    throw new ConfigError('scaledDistribution.factor', factor, 'a finite number of at least 0');
  return distributionText(parsed, factor);
}
