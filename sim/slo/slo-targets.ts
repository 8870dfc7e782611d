/** The targets of service level objectives, such as `p99 < 200ms`, `99.9%` and `below 1% in every 10s`. */
import { durationText } from '../base/time.ts';
import { normalise, NUMBER, phrase, SPAN, span, type Syntax } from './syntax.ts';

/** A target type of which one check can have several values. */
export interface Combinable<T> extends Syntax<T> {
  /** Returns the target that requires both, or undefined if they exclude each other. */
  combine(a: T, b: T): T | undefined;
}

export interface LatencyTarget {
  readonly share: number;
  readonly within: number;
  /** The length of the windows, if the target applies to each. */
  readonly window?: number;
}

/** One percentile, or several in ascending order. */
export type LatencyTargets = LatencyTarget | readonly LatencyTarget[];

export const ABOVE = '>|above|over|more than';
export const AT_LEAST = '>=|≥|at least';
export const BELOW = '<|below|under|less than';
export const AT_MOST = '<=|≤|at most|within|up to';
const UPPER_BOUND = `(?:${AT_MOST}|${BELOW})`;
const PERCENTILE = `p${NUMBER}|median|max`;
/** The suffix that applies a target to every window. It captures their length. */
export const WINDOW = ` (?:(?:(?:in|over|for) )?(?:every|any|each)|per|over) (?:window of )?(${SPAN})(?: window)?`;

interface Windowed {
  readonly window?: number;
}

/** Creates a target that may name a window. A check can have one such target for each window. */
function windowed<T extends Windowed>(
  expected: string,
  pattern: string,
  make: (found: readonly string[]) => T | undefined,
): Combinable<T | readonly T[]> {
  return {
    ...phrase(`${expected}, with an optional window such as \`in every 10s\``, `${pattern}(?:${WINDOW})?`, (found) => {
      const target = make(found);
      const window = span(found.at(-1)) ?? 0;
      if (target === undefined || found.at(-1) === undefined) return target;
      return window > 0 ? { ...target, window } : undefined;
    }),
    combine(a, b) {
      const all = [a, b].flat() as T[];
      return new Set(all.map(({ window }) => window)).size === all.length ? all : undefined;
    },
  };
}

/** Returns the percentage of a percentile. Monitoring tools write p99.9 as `p999`. */
function percentageOf(text: string): number {
  if (text === 'median') return 50;
  if (text === 'max') return 100;
  const digits = text.replace(/^p| ?%$/g, '');
  return Number(/^p99\d+$/.test(text) ? `99.${digits.slice(2)}` : digits);
}

function targetOf(percentage: number, limit: string | undefined): LatencyTarget | undefined {
  const within = span(limit) ?? 0;
  return within > 0 && percentage > 0 && percentage <= 100 ? { share: percentage / 100, within } : undefined;
}

/** Returns the name that distinguishes a target from the others of its check, such as `p99.9` or `p99 in every 10s`. */
export function percentileName({ share, within, window }: RatioTarget & Partial<LatencyTarget>): string {
  const period = window === undefined ? undefined : `every ${durationText(window)}`;
  if (within === undefined) return period ?? 'whole run';
  const percentile = share === 1 ? 'max' : `p${Number((100 * share).toFixed(6))}`;
  return period === undefined ? percentile : `${percentile} in ${period}`;
}

export const isPercentile = (name: string): boolean => new RegExp(`^(?:${PERCENTILE})$`).test(normalise(name));

/** The target of a check that is named after its percentile, as in `p99: 200ms`. */
export const percentileLimit = (percentile: string): Syntax<LatencyTargets> =>
  windowed('a duration such as 200ms or `< 200ms`', `(?:${UPPER_BOUND} ?)?(${SPAN})`, ([limit]) =>
    targetOf(percentageOf(percentile), limit),
  );

/** Keeps the stricter limit if both name the same percentile and window. */
function combine(a: LatencyTargets, b: LatencyTargets): LatencyTargets {
  const sorted = [a, b]
    .flat()
    .toSorted((x, y) => x.share - y.share || (x.window ?? 0) - (y.window ?? 0) || x.within - y.within);
  const all = sorted.filter(
    ({ share, window }, i) => share !== sorted[i - 1]?.share || window !== sorted[i - 1]?.window,
  );
  return all.length === 1 ? (all[0] as LatencyTarget) : all;
}

const SEPARATOR = ' ?[,;] ?| and ';

/** Accepts percentiles in one string, in a list, or as a map such as `{ p50: 50ms, p99: 200ms }`. */
function percentiles(expected: string, isPercentileOptional: boolean): Combinable<LatencyTargets> {
  const percentile = `(?:(${PERCENTILE}|${NUMBER} ?%)(?: latency)?(?: ?${UPPER_BOUND} ?| ))`;
  const pattern = `${isPercentileOptional ? `(?:${percentile}|${UPPER_BOUND} ?)?` : percentile}(${SPAN})`;
  const one = windowed(expected, pattern, ([name = 'max', limit]) => targetOf(percentageOf(name), limit));
  const target = `${pattern}(?:${WINDOW})?`;
  const text = { type: 'string', pattern: `^${target}(?:(?:${SEPARATOR})${target})*$` };
  const map = {
    type: 'object',
    minProperties: 1,
    propertyNames: { pattern: `^(?:${PERCENTILE})$` },
    additionalProperties: { type: 'string' },
  };
  const textsOf = (given: unknown): readonly string[] => {
    if (Array.isArray(given)) return given.flatMap(textsOf);
    if (typeof given !== 'object' || given === null) return normalise(given).split(new RegExp(SEPARATOR));
    return Object.entries(given).map(([name, limit]) => (isPercentile(name) ? `${name} ${normalise(limit)}` : ''));
  };
  return {
    expected: one.expected,
    schema: { anyOf: [text, map] },
    combine,
    parse(given) {
      const all: readonly (LatencyTargets | undefined)[] = textsOf(given).map((item) => one.parse(item));
      return all.length === 0 || all.includes(undefined) ? undefined : (all as LatencyTargets[]).reduce(combine);
    },
  };
}

export const latencyTargets = percentiles('`p99 <= 250ms` or `99% within 250ms`', false);
/** A limit without a percentile applies to the maximum. */
export const delayTargets = percentiles('`p99 <= 5s`, `99% within 5s` or, for the maximum, `< 5s`', true);

/** A bound on a fraction of the requests. */
export interface RatioTarget extends Windowed {
  readonly share: number;
  /** The bound itself is a violation. */
  readonly exclusive?: true;
}

function ratioOf(share: number, isExclusive: boolean, trivial: 0 | 1): RatioTarget | undefined {
  const isValid = share <= 1 && share !== trivial && !(isExclusive && share === 1 - trivial);
  return isValid ? { share, ...(isExclusive && { exclusive: true }) } : undefined;
}

export const availabilityTarget = windowed(
  'a percentage above 0, such as 99.9% or `at least 99.9%`',
  `(?:(?:${AT_LEAST}|(${ABOVE})) ?)?(${NUMBER}) ?%`,
  ([above, amount]) => ratioOf(Number(amount) / 100, above !== undefined, 0),
);

export const errorRateTarget = windowed(
  'a percentage below 100, such as `< 1%`, `at most 0.1%` or 0%',
  `(?:(?:${AT_MOST}|(${BELOW})) ?)?(?:(${NUMBER}) ?%|0)`,
  ([below, amount = '0']) => ratioOf(Number(amount) / 100, below !== undefined, 1),
);
