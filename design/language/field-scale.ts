/** Numeric scales for the fields that `capacity` can search: rates, counts, durations, percentages and factors. */
import { compile, ms, type Distribution, type ParamScale } from '../../sim/index.ts';
import { LIMITS } from '../core/limits.ts';
import { laterLimit, steppedLimit } from '../core/rate-limits.ts';
import { isShaped, peakRate, rateSchedule, scaledText, stepsOf, type RateSchedule } from '../core/rate-schedule.ts';
import { FOREVER } from '../core/special-values.ts';
import { distributionText, timeText } from '../core/uncertainty.ts';
import { distribution, duration, type RateLimit, type ValueType } from '../core/value-types.ts';
import { parseValue } from '../core/yaml-tree.ts';

type Unit = Omit<ParamScale, 'start'>;

const suffixed = (unit: string, isWhole: boolean): Unit => ({
  unit,
  isWhole,
  valueAt: (amount) => `${amount}${unit}`,
  amountOf(text) {
    const amount = text.endsWith(unit) ? text.slice(0, text.length - unit.length) : text;
    return /^\d+(?:\.\d+)? ?$/.test(amount) ? Number(amount) : undefined;
  },
});

const RATE: Unit = {
  ...suffixed('/s', false),
  amountOf(text) {
    const schedule = rateSchedule.parse(/^[[{]/.test(text) ? parseValue(text) : text);
    return schedule === undefined ? suffixed('/s', false).amountOf(text) : peakRate(schedule);
  },
};
const TIME: Unit = {
  unit: 'us',
  isWhole: true,
  valueAt: timeText,
  amountOf: (text) => duration.parse(text),
};

/** A distribution keeps its shape: the amount is its mean, or the median of a lognormal one. */
function distributionScale(written: unknown): ParamScale {
  const { kind, value, mean, min = 0, max = 0, median = 1, p99 = 1 } = (written ?? {}) as Shape;
  const time = (amount: number): string => TIME.valueAt(Math.round(amount));
  const middle = (min + max) / 2;
  if (kind === 'exponential') return { ...TIME, start: mean as number, valueAt: (n) => `exponential ${time(n)}` };
  if (kind === 'logNormal')
    return { ...TIME, start: median, valueAt: (n) => `lognormal median ${time(n)} p99 ${time((n * p99) / median)}` };
  if (kind === 'uniform' && middle > 0) {
    const valueAt = (n: number): string => `between ${time((n * min) / middle)} and ${time((n * max) / middle)}`;
    return { ...TIME, start: Math.round(middle), valueAt };
  }
  const average = kind === 'empirical' ? compile(written as Distribution).mean : 0;
  if (average >= 1)
    return {
      ...TIME,
      start: Math.round(average),
      valueAt: (n) => distributionText(written as Distribution, n / average),
    };
  return { ...TIME, start: value || ms(1) };
}

type Shape = { readonly kind?: string } & Partial<Record<'value' | 'mean' | 'min' | 'max' | 'median' | 'p99', number>>;

/** A schedule with ramps, spikes or cycles keeps its shape, and the amount is its peak. Plain steps are replaced by one rate. */
function scheduleScale(written: RateSchedule): ParamScale {
  const steps = stepsOf(written);
  const peak = peakRate(written);
  if (!isShaped(steps) && peak > 0 && peak < 1)
    return { ...RATE, start: peak, valueAt: (amount) => `${Number((60 * amount).toPrecision(12))}/min` };
  if (!isShaped(steps)) return { ...RATE, start: peak || 10 };
  return { ...RATE, start: peak, valueAt: (amount) => scaledText(steps, amount / peak) };
}

/** Returns the scale of a field, starting at the value `written` in the file. Undefined if the field is not a quantity. */
export function scaleOf(type: ValueType, written: unknown): ParamScale | undefined {
  if (type === distribution) return distributionScale(written);
  if (type === rateSchedule) return scheduleScale((written ?? []) as RateSchedule);
  if (type === laterLimit || type === steppedLimit) {
    const { rate = 10, per = 1e6 } = (written ?? {}) as Partial<RateLimit>;
    return { ...RATE, isWhole: true, start: Math.ceil((rate * 1e6) / per) };
  }
  const { factor, delay } = (written ?? {}) as { readonly factor?: number; readonly delay?: number };
  if (delay !== undefined) return { ...TIME, start: delay };
  const amount = typeof written === 'number' && written > 0 ? written : factor;
  // The unit is found by trying a value in each unit, which also covers value types that a component defines.
  const accepts = (text: string): boolean => type.parse(text) !== undefined;
  if (accepts('any text')) return undefined;
  if (accepts('2x')) return { ...suffixed('x', false), start: amount ?? 1 };
  if (accepts('2%')) return { ...suffixed('%', false), start: (amount ?? 0.01) * 100 };
  if (accepts('2ms')) return { ...TIME, start: amount !== undefined && amount < FOREVER ? amount : ms(100) };
  if (accepts('2/s')) return { ...RATE, start: amount ?? 10 };
  if (accepts('0.5')) return { ...suffixed('', false), start: amount ?? 1 };
  if (accepts('2')) return { ...suffixed('', true), start: amount !== undefined && amount < LIMITS.count ? amount : 1 };
  return undefined;
}
