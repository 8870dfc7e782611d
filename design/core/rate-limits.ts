/** The value types of a rate limit, and of a limit that changes in steps. */
import { durationText, s, type Micros } from '../../sim/index.ts';
import type { Keywords } from './field.ts';
import { LIMITS } from './limits.ts';
import { either } from './record-types.ts';
import { unlimited } from './special-values.ts';
import { phrase, RATE, rateLimit, span, SPAN, type RateLimit, type ValueType } from './value-types.ts';

/** The first limit, and the later ones with the times from which they apply. */
export interface SteppedLimit extends RateLimit {
  readonly later?: readonly (readonly [at: Micros, limit: RateLimit])[];
}

const NO_LIMIT: RateLimit = { rate: LIMITS.rateLimit, per: s(1) };

export const limitKeywords: Keywords = { off: NO_LIMIT, ...unlimited(NO_LIMIT) };

const BLOCKED = phrase<RateLimit>('0/s', RATE, ([amount]) =>
  Number(amount) === 0 ? { rate: 0, per: s(1) } : undefined,
);

/** A limit that an operator sets later can also block all requests. */
export const laterLimit = either(rateLimit, BLOCKED);

const LATER_STEP = phrase('a step', `(${RATE}|unlimited|no limit) (?:from|at) (${SPAN})`, ([text, , , from]) => {
  const limit = laterLimit.parse(text) ?? (limitKeywords[text ?? ''] as RateLimit | undefined);
  const at = span(from);
  return limit === undefined || at === undefined ? undefined : ([at, limit] as const);
});

export const steppedLimit: ValueType<SteppedLimit> = {
  expected: `${rateLimit.expected}, or steps in order of time such as [100/s, 400/s from 10s, unlimited from 20s]`,
  schema: {
    anyOf: [
      rateLimit.schema,
      { type: 'array', items: { anyOf: [rateLimit.schema, LATER_STEP.schema, { enum: ['unlimited'] }] }, minItems: 1 },
    ],
  },
  parse(given) {
    if (!Array.isArray(given) || given.length < 2) return rateLimit.parse(given);
    const [start, ...rest] = given as readonly unknown[];
    const first = start === 'unlimited' ? NO_LIMIT : rateLimit.parse(start);
    const later = rest.map((step) => LATER_STEP.parse(step)).filter((step) => step !== undefined);
    const ascends = later.every(([at], i) => at > (later[i - 1]?.[0] ?? 0));
    return first !== undefined && later.length === rest.length && ascends ? { ...first, later } : undefined;
  },
};

export const highestLimit = ({ rate, later = [] }: SteppedLimit): number =>
  later.reduce((max, [, limit]) => Math.max(max, limit.rate), rate);

export const limitText = ({ rate, per }: RateLimit): string =>
  rate === NO_LIMIT.rate ? 'unlimited' : `${rate}/${durationText(per).replace(/^1(?=[a-z]+$)/, '')}`;
