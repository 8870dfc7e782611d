/** The fields under `limits`, which restrict the faults that a search generates, as `nemesis.limits` does in TypeScript. */
import { field, type Field } from '../core/field.ts';
import { FOREVER, unlimited } from '../core/special-values.ts';
import { findTerm, term, type Term } from '../core/terms.ts';
import { count, countFromZero, duration, nameList, oneOf, type ValueType } from '../core/value-types.ts';
import { FAULT_TYPES } from './fault-types.ts';

export const EVERY_KIND = term('all');
/** The values of `must heal`. */
export const HEALING_KINDS: readonly Term[] = [EVERY_KIND, ...FAULT_TYPES];

const KIND = oneOf(...HEALING_KINDS).schema;

/** An unknown name is kept, so that validation can suggest the closest one. */
const faultKinds: ValueType<readonly string[]> = {
  expected: 'a fault type such as `crash`, a list of them, or `all`',
  isList: true,
  schema: { anyOf: [KIND, { type: 'array', items: KIND, minItems: 1 }] },
  parse: (given) => nameList.parse(given)?.map((name) => findTerm(HEALING_KINDS, name)?.key ?? name),
};

export const SPARE = field(
  'spare',
  nameList,
  'The components or instances that no generated fault targets. A partition may still separate other nodes from them. Name a part such as `db.operator` separately.',
  { absent: 'none' },
);
export const MUST_HEAL = field(
  'must heal',
  faultKinds,
  'The types of fault that a search always heals. It may leave any other active on a minority, and require the rest to recover.',
  { absent: 'none' },
);

export const SLO_FAILURES = field(
  'slo failures',
  count,
  'The number of failed machines, links or zones under which a search fails a missed SLO. Under other faults it lists the misses, and checks safety and recovery. With `any`, SLOs apply under all faults, including traffic spikes.',
  { default: '1', keywords: { any: FOREVER, ...unlimited(FOREVER) } },
);

const NO_LIMIT = { absent: 'no limit' };

/** The assumptions about timing, by the limit that each sets. */
export const TIMING_FIELDS = {
  maxClockSkew: field(
    'max clock skew',
    duration,
    'The assumed largest difference between any two wall clocks, including accumulated drift.',
    NO_LIMIT,
  ),
  maxClockDriftPpm: field(
    'max clock drift ppm',
    countFromZero,
    'The assumed largest rate error of one clock, in parts per million. Below a million, no clock freezes.',
    NO_LIMIT,
  ),
  maxPause: field('max pause', duration, 'The assumed longest pause or stall of an instance.', NO_LIMIT),
  maxMessageDelay: field(
    'max message delay',
    duration,
    'The assumed longest time that faults add to one message. With it, no fault limits bandwidth. Partitions and retransmissions are not bounded.',
    NO_LIMIT,
  ),
} as const;

export const SEARCH_LIMIT_FIELDS: readonly Field[] = [SPARE, MUST_HEAL, SLO_FAILURES, ...Object.values(TIMING_FIELDS)];
