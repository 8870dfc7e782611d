/** The value type of a request rate that changes over time: steps, ramps, spikes and daily cycles. */
import { durationText, hours, type Micros } from '../../sim/index.ts';
import type { Values } from './design.ts';
import { field, valueOf } from './field.ts';
import { upTo } from './limits.ts';
import { either, mapped, record } from './record-types.ts';
import { duration, period, phrase, RATE, ratePerSecond, span, SPAN, type ValueType } from './value-types.ts';

/** A sinusoidal rate between `min` and the rate of its step. */
export interface RateCycle {
  readonly kind: 'cycle';
  readonly min: number;
  readonly period: Micros;
  readonly peakAt: Micros;
}

/** A ramp moves linearly from the previous rate. A spike interrupts the other steps, which continue after it. */
type RateChange = RateCycle | { readonly kind: 'ramp' | 'spike'; readonly lasts: Micros };

/** A start time and a number of requests per second. Without a `change`, the rate applies at once and until the next step. */
export type RateStep = readonly [at: Micros, rate: number, change?: RateChange];

/** A list of steps, or the fields of a single cycle. Those are kept as a map, so that each can be a parameter. */
export type RateSchedule = readonly RateStep[] | Values;

export const MAX_RATE = 10_000_000;

const requestRate = phrase('a rate such as 250/s', RATE, ([amount, unit]) => ratePerSecond(amount, unit));

const limit = upTo(MAX_RATE, '/s');
const MIN = field('min', requestRate, 'The lowest rate of the cycle.', { isRequired: true, limit });
const MAX = field('max', requestRate, 'The highest rate of the cycle.', { isRequired: true, limit });
const PERIOD = field('period', period, 'The length of one cycle. Use about 1m to fit a day into a short run.', {
  default: '24h',
});
const PEAK_AT = field('peak at', duration, 'The time of a peak.', { absent: 'half a period after the start' });
const FROM = field('from', duration, 'The time at which the cycle starts.', { default: '0' });
const CYCLE_FIELDS = [MIN, MAX, PERIOD, PEAK_AT, FROM];

function cycleStep(values: Values): RateStep | undefined {
  const cycle = { values };
  const min = valueOf(cycle, MIN);
  const max = valueOf(cycle, MAX);
  const from = valueOf(cycle, FROM);
  const length = valueOf(cycle, PERIOD);
  const peakAt = valueOf(cycle, PEAK_AT) ?? from + Math.round(length / 2);
  return min <= max && max > 0 ? [from, max, { kind: 'cycle', min, period: length, peakAt }] : undefined;
}

const STEP = phrase<RateStep>('a step', `${RATE}(?: (?:from|at) (${SPAN}))?`, ([amount, unit, from = '0s']) => {
  const at = span(from);
  const rate = ratePerSecond(amount, unit);
  return at === undefined || rate === undefined ? undefined : [at, rate];
});

const CHANGE = phrase<RateStep>(
  'a ramp or a spike',
  `(ramp|spike)(?: up| down)? to ${RATE}(?: (?:from|at) (${SPAN}))? (?:over|for|in) (${SPAN})(?: (?:from|at) (${SPAN}))?`,
  ([kind, amount, unit, before, length, after]) => {
    const at = span(before ?? after ?? '0s');
    const lasts = span(length) ?? 0;
    const isValid = at !== undefined && lasts > 0 && (before === undefined || after === undefined);
    const rate = ratePerSecond(amount, unit);
    return isValid && rate !== undefined ? [at, rate, { kind: kind as 'ramp' | 'spike', lasts }] : undefined;
  },
);

const ENTRY = either(STEP, CHANGE, mapped(record(CYCLE_FIELDS), cycleStep));

export const isSpike = ([, , change]: RateStep): boolean => change?.kind === 'spike';

/** Returns the time at which a ramp or a spike ends, and the start of any other step. */
export const endOf = ([at, , change]: RateStep): Micros => at + (change && 'lasts' in change ? change.lasts : 0);

/** Each step must start after the previous one has finished. Only a ramp may start together with the step that it leaves. */
const isInOrder = (steps: readonly RateStep[]): boolean =>
  steps.every((step, i) => {
    const previous = steps[i - 1];
    if (previous === undefined) return true;
    return step[0] >= endOf(previous) && (step[0] > previous[0] || step[2]?.kind === 'ramp');
  });

/** Later times could not be added up exactly. */
const LATEST = hours(1_000_000);

const STEPS: ValueType<RateSchedule> = {
  expected:
    'a rate such as 250/s, or steps in order of time such as [100/s, 300/s from 5s, ramp to 500/s from 10s over 20s, spike to 900/s at 40s for 5s]',
  schema: { anyOf: [STEP.schema, CHANGE.schema, { type: 'array', items: ENTRY.schema, minItems: 1 }] },
  parse(given) {
    const parsed = (Array.isArray(given) ? given : [given]).map((step) => ENTRY.parse(step));
    const steps = parsed.filter((step) => step !== undefined).filter((step) => endOf(step) <= LATEST);
    const isOrdered = isInOrder(steps.filter(isSpike)) && isInOrder(steps.filter((step) => !isSpike(step)));
    const isValid = steps.length === parsed.length && isOrdered;
    return isValid && peakRate(steps) > 0 ? steps : undefined;
  },
};

export const rateSchedule: ValueType<RateSchedule> = record(CYCLE_FIELDS, STEPS as ValueType<Values>);

/** Returns the steps of a schedule. Empty for a cycle whose `min` and `max` are missing or do not fit together. */
export function stepsOf(schedule: RateSchedule): readonly RateStep[] {
  if (Array.isArray(schedule)) return schedule;
  const step = cycleStep(schedule as Values);
  return step === undefined ? [] : [step];
}

export const peakRate = (schedule: RateSchedule): number =>
  stepsOf(schedule).reduce((max, [, rate]) => Math.max(max, rate), 0);

/** Returns whether a schedule has a ramp, a spike or a cycle. */
export const isShaped = (steps: readonly RateStep[]): boolean => steps.some(([, , change]) => change !== undefined);

/** Returns a schedule as YAML, with all its rates multiplied by `factor`. */
export function scaledText(steps: readonly RateStep[], factor: number): string {
  const scaled = (rate: number): string => `${Number((rate * factor).toFixed(6))}/s`;
  const texts = steps.map(([start, rate, change]) => {
    const at = durationText(start);
    if (change === undefined) return start === 0 ? scaled(rate) : `${scaled(rate)} from ${at}`;
    if (change.kind === 'cycle') {
      const times = `period: ${durationText(change.period)}, peak at: ${durationText(change.peakAt)}, from: ${at}`;
      return `{ min: ${scaled(change.min)}, max: ${scaled(rate)}, ${times} }`;
    }
    const [from, over] = change.kind === 'ramp' ? ['from', 'over'] : ['at', 'for'];
    return `${change.kind} to ${scaled(rate)} ${from} ${at} ${over} ${durationText(change.lasts)}`;
  });
  return `[${texts.join(', ')}]`;
}
