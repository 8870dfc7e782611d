/**
 * The types of values in a YAML design, such as durations, rates and distributions. Each type holds its description, its JSON Schema and its
 * parser, so that the three agree. Letter case and spaces do not matter, and a decimal comma is accepted.
 */
import { s, type Distribution } from '../../sim/index.ts';
import { normalise, NUMBER, phrase, SPAN, span, TIME_UNIT, type Syntax } from '../../sim/slo/syntax.ts';
import { findTerm, namesOf, term, type Term } from './terms.ts';

export { normalise, NUMBER, phrase, SPAN, span };
export type { LatencyTarget } from '../../sim/slo/slo-targets.ts';

export interface ValueType<T = unknown> extends Syntax<T> {
  /** The value is a list of names, so a parameter may omit the brackets: `east,west`. */
  readonly isList?: true;
  /** For an enum, its values. */
  readonly choices?: readonly Term[];
}

const positive = (value: number | undefined): number | undefined =>
  value === undefined || value <= 0 ? undefined : value;

export const duration = phrase('a duration such as 20ms or 5m', `(${SPAN}|0)`, ([text]) =>
  span(text === '0' ? '0s' : text),
);
export const period = phrase('a duration above 0, such as 20ms or 5m', `(${SPAN})`, ([text]) => positive(span(text)));
export const after = phrase('a duration such as 3s', `(?:after )?(${SPAN})`, ([text]) => positive(span(text)));
export const every = phrase('an interval such as 1s or `every 1s`', `(?:every )?(${SPAN})`, ([text]) =>
  positive(span(text)),
);
export const within = phrase(
  'a duration such as 5s or `within 5s`',
  `(?:(?:within|under|at most) |<=? ?)?(${SPAN})`,
  ([text]) => positive(span(text)),
);

/** A number of things, such as `250`, `1,500`, `10k` or `2M`. */
const AMOUNT = String.raw`[\d.,_]+[kKmM]?`;

/** Converts normalised text that matches `AMOUNT`. Returns undefined if its separators are misplaced. */
function amountOf(text = ''): number | undefined {
  const [, digits, suffix] = /^((?:[1-9]\d{0,2}(?:[,_]\d{3})+|\d+)(?:\.\d+)?)([km])?$/.exec(text) ?? [];
  const exponent = suffix === undefined ? 0 : { k: 3, m: 6 }[suffix];
  return digits === undefined ? undefined : Number(`${digits.replaceAll(/[,_]/g, '')}e${exponent}`);
}

/** Captures an amount, and the words for its period: `/s`, `per 15 minutes` or `rpm`. */
export const RATE = String.raw`(${AMOUNT}) ?(?:(?:request|req|message|msg|op|r)s? ?)?((?:\/|per) ?(?:${NUMBER} ?)?${TIME_UNIT}|[rqt]p[sm])`;

function periodOf(words = ''): number | undefined {
  const text = words.replace(/^(?:\/|per|[rqt]p) ?/, '');
  return positive(span(/^\d/.test(text) ? text : `1${text}`));
}

/** Converts the two groups that `RATE` captures to requests per second. */
export function ratePerSecond(amount?: string, words?: string): number | undefined {
  const requests = amountOf(amount);
  const per = periodOf(words);
  return requests === undefined || per === undefined ? undefined : requests / (per / s(1));
}

/** A limit of `rate` requests per period. */
export interface RateLimit {
  readonly rate: number;
  /** The period, in microseconds. */
  readonly per: number;
}
export const rateLimit = phrase<RateLimit>('an integer rate such as 400/s or 5/15min', RATE, ([amount, words]) => {
  const rate = amountOf(amount) ?? 0;
  const per = periodOf(words);
  return Number.isSafeInteger(rate) && rate >= 1 && per !== undefined ? { rate, per } : undefined;
});

export const percent = phrase('a percentage such as 80%', `(${NUMBER}) ?%`, ([amount]) =>
  Number(amount) <= 100 ? Number(amount) / 100 : undefined,
);
export const factor = phrase('a factor such as 10x', `(${NUMBER}) ?x`, ([amount]) => positive(Number(amount)));
/** A slowdown is either a factor or an added delay. */
export const slowdown = phrase(
  'a factor such as 10x, or a delay such as 20s',
  `(${NUMBER}) ?x|(${SPAN})`,
  ([amount, text]) => {
    const multiplier = positive(Number(amount ?? 0));
    const delay = positive(span(text));
    if (multiplier !== undefined) return { factor: multiplier };
    return delay === undefined ? undefined : { delay };
  },
);
export const signedDuration = phrase('a duration such as 200ms or -3s', `([+-]?)(${SPAN})`, ([sign, text]) => {
  const by = span(text);
  return by === undefined ? undefined : sign === '-' ? -by : by;
});
export const bytesPerSecond = phrase('a rate such as 10 MB/s', `(${NUMBER}) ?(kb|mb|gb|b)\\/s`, ([amount, unit]) =>
  positive(Number(amount) * ({ b: 1, kb: 1e3, mb: 1e6, gb: 1e9 }[unit ?? 'b'] as number)),
);
export const anyNumber: ValueType<number> = {
  expected: 'a number',
  schema: { type: 'number' },
  parse: (given) => (typeof given === 'number' && Number.isFinite(given) ? given : undefined),
};

/** The strings that stand for an integer, for the JSON Schema. */
export const LARGE_COUNT = String.raw`^[1-9][\d.,_]*(?:[kKmM]|[,_]\d{3})$`;

const integer = (least: number): ValueType<number> => ({
  expected: `an integer of at least ${least}`,
  schema: { type: 'integer', minimum: least },
  parse(given) {
    const n = typeof given === 'string' ? amountOf(normalise(given)) : given;
    return Number.isSafeInteger(n) && (n as number) >= least ? (n as number) : undefined;
  },
});
export const count = integer(1);
export const countFromZero = integer(0);

/** In a number of cores, `m` is Kubernetes' suffix for thousandths. */
export const coreCount: ValueType<number> = {
  ...count,
  parse: (given) => (normalise(given).endsWith('m') ? undefined : count.parse(given)),
  expectedFor(text) {
    const cores = text.endsWith('m') ? Number(text.slice(0, -1)) / 1_000 : Number(text);
    if (!Number.isFinite(cores) || cores <= 0) return undefined;
    const whole = Math.ceil(cores);
    const scaling = whole === cores ? '' : `, and multiply \`service time\` by ${Number((whole / cores).toFixed(2))}`;
    return `whole cores, not millicores or fractions: write ${whole}${scaling}`;
  },
};

export const anyText: ValueType<string> = {
  expected: 'a string',
  schema: { type: 'string', minLength: 1 },
  parse: (given) => (typeof given === 'string' && given.trim() !== '' ? given.trim() : undefined),
};

export const nameList: ValueType<readonly string[]> = {
  expected: 'a name or a list of names',
  isList: true,
  schema: { anyOf: [{ type: 'string' }, { type: 'array', items: { type: 'string' }, minItems: 1 }] },
  parse(given) {
    const all = (Array.isArray(given) ? given : [given]).map((name) =>
      typeof name === 'number' ? String(name) : name,
    );
    return all.length > 0 && all.every((name) => typeof name === 'string' && name.trim() !== '') ? all : undefined;
  },
};

const BOOLEANS: Readonly<Record<string, boolean>> = {
  yes: true,
  true: true,
  on: true,
  no: false,
  false: false,
  off: false,
};
/** YAML 1.2 parses `yes` as a string, and editors that follow YAML 1.1 parse it as true. */
export const yesOrNo: ValueType<boolean> = {
  expected: 'yes or no',
  schema: { enum: ['yes', 'no', true, false] },
  parse: (given) => (Object.hasOwn(BOOLEANS, normalise(given)) ? BOOLEANS[normalise(given)] : undefined),
};

/** Accepts any spelling of one of the choices, and returns its stored key. */
export function oneOf<const K extends string>(...given: readonly (K | Term<K>)[]): ValueType<K> {
  const choices = given.map((choice) => (typeof choice === 'string' ? term(choice) : choice) as Term<K>);
  const names = namesOf(choices);
  const aliases = choices.flatMap(({ synonyms }) => synonyms);
  // Editors that follow YAML 1.1 read `yes` and `no` as booleans.
  const preferred = { enum: names.includes('yes') ? [...names, true, false] : names };
  return {
    expected: names.map((name) => `\`${name}\``).join(' or '),
    schema:
      aliases.length === 0
        ? preferred
        : { anyOf: [preferred, { type: 'string', pattern: `^(?:${aliases.join('|')})$` }] },
    choices,
    parse: (value) => findTerm(choices, normalise(value))?.key,
  };
}

const neverStale = oneOf(term('never stale', { synonyms: ['linearizable'] }));
const boundedStaleness = phrase('`at most 5s stale`', `at most (${SPAN}) stale`, ([text]) => positive(span(text)));

/** `never stale`, or the longest time by which a read may be out of date. */
export const staleness: ValueType<string | number> = {
  ...neverStale,
  expected: `${neverStale.expected} or a limit such as ${boundedStaleness.expected}`,
  schema: { anyOf: [neverStale.schema, boundedStaleness.schema] },
  parse: (value) => neverStale.parse(value) ?? boundedStaleness.parse(value),
};

export const keyCount = phrase('a number of keys such as 1500', `(${AMOUNT})(?: keys?)?`, ([n]) => count.parse(n));
export const deliveryCount = phrase(
  'an integer of at least 1',
  String.raw`(?:after )?(\d+)(?: deliver(?:y|ies))?`,
  ([n]) => positive(Number(n)),
);

export interface ReplicaSet {
  readonly count: number;
  readonly mode: 'async' | 'semi-sync' | 'sync';
}
export const replicaSet = phrase<ReplicaSet>(
  'a count with an optional mode, such as `2`, `1, async`, `1, semi-sync` or `2, sync`',
  String.raw`(\d+)(?: ?, ?(async|semi-sync|sync))?`,
  ([n, mode = 'async']) => (Number(n) < 1 ? undefined : { count: Number(n), mode: mode as ReplicaSet['mode'] }),
);

export interface BreakerRule {
  readonly failures: number;
  readonly openFor: number;
}
export const breakerRule = phrase<BreakerRule>(
  'a rule such as `opens after 5 failures for 5s`',
  String.raw`(?:opens )?after (\d+) failures? for (${SPAN})`,
  ([failures, text]) => {
    const openFor = positive(span(text));
    return openFor === undefined || Number(failures) < 1 ? undefined : { failures: Number(failures), openFor };
  },
);

/** The margin of error that may follow a distribution, as in `25ms ±4%`. It captures the percentage. */
export const MARGIN = String.raw` ?(?:±|\+\/?-) ?(${NUMBER}) ?%`;

/** Parses `p0 1ms p50 4ms p100 9ms`. */
function empiricalOf(text: string): Distribution | undefined {
  const points: [number, number][] = [];
  for (const [, rank, time] of text.matchAll(new RegExp(`p(${NUMBER}) (${SPAN}|0)(?= |$)`, 'gi'))) {
    // Dividing by 100 would turn p99.9 into 0.9990000000000001.
    const quantile = Number(`${rank}e-2`);
    const value = duration.parse(time);
    const [lastQuantile, lastValue] = points.at(-1) ?? [-1, 0];
    if (value === undefined || !(quantile > lastQuantile) || value < lastValue) return undefined;
    points.push([quantile, value]);
  }
  return points[0]?.[0] === 0 && points.at(-1)?.[0] === 1 ? { kind: 'empirical', points } : undefined;
}

const SHAPES = `(${SPAN})|exponential (${SPAN})|between (${SPAN}) and (${SPAN})|lognormal median (${SPAN}) p99 (${SPAN})`;

export const distribution: ValueType<Distribution> = {
  ...phrase<Distribution>(
    'a duration or a distribution: 20ms, `exponential 8ms`, `between 5ms and 20ms` or `lognormal median 8ms p99 60ms`',
    `(?:${SHAPES}|percentiles((?: p${NUMBER} (?:${SPAN}|0))+))(?:${MARGIN})?`,
    (found) => {
      const [fixed, mean, min, max, median, p99] = found.slice(0, 6).map(span);
      const [percentiles, margin = 0] = found.slice(6);
      if (!(Number(margin) < 100)) return undefined;
      if (percentiles !== undefined) return empiricalOf(percentiles);
      if (fixed !== undefined) return { kind: 'constant', value: fixed };
      if (mean !== undefined) return mean > 0 ? { kind: 'exponential', mean } : undefined;
      if (min !== undefined && max !== undefined) return max >= min ? { kind: 'uniform', min, max } : undefined;
      if (median === undefined || p99 === undefined || median <= 0 || p99 <= median) return undefined;
      return { kind: 'logNormal', median, p99 };
    },
  ),
  expectedFor(text) {
    const [estimate = '', margin] = text.split(/±|\+\/?-/);
    if (margin !== undefined && distribution.parse(estimate) !== undefined)
      return `a margin of error below 100%, such as \`${estimate.trim()} ±5%\``;
    return /^p(?:erc|\d)/.test(text)
      ? 'percentiles that ascend from p0 to p100, with durations that do not decrease, such as `percentiles p0 1ms p50 4ms p99 40ms p100 90ms`'
      : undefined;
  },
};
