/**
 * How people write quantities in a document. Each word knows what it expects, how an editor can check it, and how to read it, so that the
 * three cannot disagree. Letter case, spaces and a decimal comma do not matter.
 */
import { parseDuration, type Distribution } from '../../sim/index.ts';

export interface Word<T = unknown> {
  /** What is expected, as in "expected …". */
  readonly says: string;
  /** For the JSON Schema of documents. */
  readonly schema: object;
  /** It reads names, so a parameter may give a list without brackets: `east,west`. */
  readonly isList?: true;
  /** The value; undefined when it cannot be read so. */
  read(given: unknown): T | undefined;
}

const NUMBER = String.raw`\d+(?:[.,]\d+)?`;
const SPAN = String.raw`${NUMBER} ?(?:us|µs|ms|s|sec|min|m|h)`;

/** A list of one value stands for that value. Other lists and maps have no text. */
const scalarText = (given: unknown): string =>
  Array.isArray(given) && given.length === 1 ? scalarText(given[0]) : typeof given === 'object' ? '' : String(given);

/** As typed, with plain spaces, and the decimal comma as a point. Thousands are not grouped: 1,000 could be either. */
export const tidy = (given: unknown): string =>
  scalarText(given)
    .normalize('NFKC')
    .replaceAll(/[\s\u00a0\u202f]+/g, ' ')
    .trim()
    .toLowerCase()
    .replaceAll(/(\d),(\d{1,2})(?!\d)/g, '$1.$2');

/** Text of a form, such as `after 5s`. Schemas have no flag for letter case, so theirs is the exact form. */
function phrase<T>(says: string, pattern: string, make: (found: readonly string[]) => T | undefined): Word<T> {
  const whole = new RegExp(`^(?:${pattern})$`, 'i');
  return {
    says,
    schema: { type: ['string', 'number'], pattern: `^(?:${pattern})$` },
    read(given) {
      if (typeof given !== 'string' && typeof given !== 'number') return undefined;
      const found = whole.exec(tidy(given));
      return found === null ? undefined : make(found.slice(1));
    },
  };
}

function span(text: string | undefined): number | undefined {
  if (text === undefined) return undefined;
  try {
    return parseDuration(text.replaceAll(' ', '').replace(/sec$/, 's'), 'duration');
  } catch {
    return undefined;
  }
}

const above0 = (value: number | undefined): number | undefined =>
  value === undefined || value <= 0 ? undefined : value;

export const duration = phrase('a duration such as 20ms or 5m', `(${SPAN}|0)`, ([text]) =>
  span(text === '0' ? '0s' : text),
);
export const period = phrase('a duration above 0, such as 20ms or 5m', `(${SPAN})`, ([text]) => above0(span(text)));
export const after = phrase('a duration such as `after 3s`', `(?:after )?(${SPAN})`, ([text]) => above0(span(text)));
export const every = phrase('a duration such as `every 99h`', `(?:every )?(${SPAN})`, ([text]) => above0(span(text)));
export const soon = phrase('a duration such as `within 5s`', `(?:within )?(${SPAN})`, ([text]) => above0(span(text)));

const PER: Readonly<Record<string, number>> = {
  s: 1,
  sec: 1,
  second: 1,
  m: 60,
  min: 60,
  minute: 60,
  h: 3600,
  hour: 3600,
};
const RATE = String.raw`(${NUMBER}) ?(?:\/|per) ?(s|sec|second|m|min|minute|h|hour)`;
const ratePerSecond = (amount = '', unit = ''): number => Number(amount) / (PER[unit] as number);

/** So many requests in each stretch of time. */
export interface Allowance {
  readonly rate: number;
  /** µs. */
  readonly per: number;
}
export const allowance = phrase<Allowance>('a whole number of requests such as 400/s', RATE, ([amount, unit]) => {
  const rate = Number(amount);
  return Number.isSafeInteger(rate) && rate >= 1 ? { rate, per: (PER[unit ?? ''] as number) * 1_000_000 } : undefined;
});

export const percent = phrase('a share such as 80%', `(${NUMBER}) ?%`, ([amount]) =>
  Number(amount) <= 100 ? Number(amount) / 100 : undefined,
);
export const times = phrase('a factor such as 10x', `(${NUMBER}) ?x`, ([factor]) => above0(Number(factor)));
/** How much slower: a factor of the work, or a delay. */
export const slowness = phrase(
  'a factor such as 10x, or a delay such as 20s',
  `(${NUMBER}) ?x|(${SPAN})`,
  ([amount, text]) => {
    const [factor, delay] = [above0(Number(amount ?? 0)), above0(span(text))];
    if (factor !== undefined) return { factor };
    return delay === undefined ? undefined : { delay };
  },
);
export const shift = phrase('a duration such as 200ms or -3s', `([+-]?)(${SPAN})`, ([sign, text]) => {
  const by = span(text);
  return by === undefined ? undefined : sign === '-' ? -by : by;
});
export const bytesPerSecond = phrase('a rate such as 10 MB/s', `(${NUMBER}) ?(kb|mb|gb|b)\\/s`, ([amount, unit]) =>
  above0(Number(amount) * ({ b: 1, kb: 1e3, mb: 1e6, gb: 1e9 }[unit ?? 'b'] as number)),
);
export const number: Word<number> = {
  says: 'a number',
  schema: { type: 'number' },
  read: (given) => (typeof given === 'number' && Number.isFinite(given) ? given : undefined),
};

const whole = (least: number): Word<number> => ({
  says: `a whole number of at least ${least}`,
  schema: { type: 'integer', minimum: least },
  read(given) {
    const n = typeof given === 'string' && /^\d+$/.test(given.trim()) ? Number(given) : given;
    return Number.isSafeInteger(n) && (n as number) >= least ? (n as number) : undefined;
  },
});
export const count = whole(1);
export const countOrNone = whole(0);

export const text: Word<string> = {
  says: 'a text',
  schema: { type: 'string', minLength: 1 },
  read: (given) => (typeof given === 'string' && given.trim() !== '' ? given.trim() : undefined),
};

/** One name or a list of them. */
export const names: Word<readonly string[]> = {
  says: 'a name or a list of names',
  isList: true,
  schema: { anyOf: [{ type: 'string' }, { type: 'array', items: { type: 'string' }, minItems: 1 }] },
  read(given) {
    const all = (Array.isArray(given) ? given : [given]).map((name) =>
      typeof name === 'number' ? String(name) : name,
    );
    return all.length > 0 && all.every((name) => typeof name === 'string' && name.trim() !== '') ? all : undefined;
  },
};

const ANSWERS: Readonly<Record<string, boolean>> = {
  yes: true,
  true: true,
  on: true,
  no: false,
  false: false,
  off: false,
};
/** YAML 1.2 reads `yes` as text, editors of YAML 1.1 as true. */
export const yes: Word<boolean> = {
  says: 'yes or no',
  schema: { enum: ['yes', 'no', true, false] },
  read: (given) => (Object.hasOwn(ANSWERS, tidy(given)) ? ANSWERS[tidy(given)] : undefined),
};

export const oneOf = <T extends string>(...choices: readonly T[]): Word<T> => ({
  says: choices.map((choice) => `\`${choice}\``).join(' or '),
  schema: { enum: choices },
  read: (given) => choices.find((choice) => choice === tidy(given).replaceAll(/[-_]/g, ' ')),
});

export const keys = phrase('a number such as 1500 keys', String.raw`(\d+)(?: keys?)?`, ([n]) => above0(Number(n)));
export const deliveries = phrase('`after 5 deliveries`', String.raw`(?:after )?(\d+)(?: deliver(?:y|ies))?`, ([n]) =>
  above0(Number(n)),
);

export interface Replicas {
  readonly count: number;
  readonly mode: 'async' | 'semi-sync' | 'sync';
}
export const replicas = phrase<Replicas>(
  '`1, async`, `1, semi-sync` or `2, sync`',
  String.raw`(\d+) ?, ?(async|semi-sync|sync)`,
  ([n, mode]) => (Number(n) < 1 ? undefined : { count: Number(n), mode: mode as Replicas['mode'] }),
);

export interface Objective {
  readonly share: number;
  readonly within: number;
}
export const objective = phrase<Objective>(
  '`99% within 250ms`',
  `(?:(${NUMBER}) ?% within |p(${NUMBER}) ?<=? ?)(${SPAN})`,
  ([percentage, percentile, text]) => {
    const share = percentage ?? percentile;
    const within = above0(span(text));
    return within === undefined || Number(share) <= 0 || Number(share) > 100
      ? undefined
      : { share: Number(share) / 100, within };
  },
);

export interface Breaker {
  readonly failures: number;
  readonly openFor: number;
}
export const breaker = phrase<Breaker>(
  '`opens after 5 failures for 5s`',
  String.raw`(?:opens )?after (\d+) failures? for (${SPAN})`,
  ([failures, text]) => {
    const openFor = above0(span(text));
    return openFor === undefined || Number(failures) < 1 ? undefined : { failures: Number(failures), openFor };
  },
);

export const distribution = phrase<Distribution>(
  '20ms, `exponential 8ms`, `between 5ms and 20ms` or `lognormal median 8ms p99 60ms`',
  `(${SPAN})|exponential (${SPAN})|between (${SPAN}) and (${SPAN})|lognormal median (${SPAN}) p99 (${SPAN})`,
  (found) => {
    const [fixed, mean, min, max, median, p99] = found.map(span);
    if (fixed !== undefined) return { kind: 'constant', value: fixed };
    if (mean !== undefined) return mean > 0 ? { kind: 'exponential', mean } : undefined;
    if (min !== undefined && max !== undefined) return max >= min ? { kind: 'uniform', min, max } : undefined;
    if (median === undefined || p99 === undefined || median <= 0 || p99 <= median) return undefined;
    return { kind: 'logNormal', median, p99 };
  },
);

/** Operations a second, from when on. */
export type RateSteps = readonly (readonly [at: number, rate: number])[];

const STEP = phrase('`100/s from 10s`', `${RATE}(?: from (${SPAN}))?`, ([amount, unit, from]) => {
  const rate = ratePerSecond(amount, unit);
  const at = span(from ?? '0s');
  return at === undefined ? undefined : ([at, rate] as const);
});

export const rates: Word<RateSteps> = {
  says: '250/s, or steps such as [100/s, 1000/s from 10s]',
  schema: { anyOf: [STEP.schema, { type: 'array', items: STEP.schema, minItems: 1 }] },
  read(given) {
    const read = (Array.isArray(given) ? given : [given]).map((step) => STEP.read(step));
    const steps = read.flatMap((step) => (step === undefined ? [] : [step]));
    const ascends = steps.every(([at], i) => i === 0 || at > (steps[i - 1] as readonly [number, number])[0]);
    const asks = steps.some(([, rate]) => rate > 0);
    return steps.length === read.length && steps.length > 0 && ascends && asks ? steps : undefined;
  },
};
