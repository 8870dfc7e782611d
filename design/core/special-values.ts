/**
 * The meaning of `none`, `off`, `never`, `unlimited` and printed defaults, for each field. A field that the tables below do not list gets
 * its meanings from its documented default and from the type of its value.
 */
import { hours } from '../../sim/index.ts';
import type { FaultDesign } from '../language/topology.ts';
import type { FieldKey } from './field.ts';
import { LIMITS } from './limits.ts';
import * as words from './value-types.ts';

/** A duration that outlasts every run. */
export const FOREVER = hours(10_000);

/** The field is treated as if it were not written. */
const ABSENT = null;

/** The value of a fault's field that switches the fault off. */
const DISABLED = '(disabled)';

export const isDisabled = ({ on, values }: FaultDesign): boolean =>
  on.length === 0 || Object.values(values).includes(DISABLED);

/** Whether a whole section or list is given as `none`. */
export const isNone = (given: unknown): boolean => ['none', 'off'].includes(words.tidy(given));

type Meanings = Readonly<Record<string, unknown>>;

const none = (value: unknown): Meanings => ({ none: value, off: value });
const never = (value: unknown): Meanings => ({ ...none(value), never: value });
const unlimited = (value: unknown): Meanings => ({ unlimited: value, 'no limit': value });
const forever = (value: unknown): Meanings => ({ ...unlimited(value), forever: value });
/** For a time or a count after which something happens: without a limit, it never does. */
const noLimit = (value: unknown): Meanings => ({ ...never(value), ...unlimited(value) });

const NO_TIME = { kind: 'constant', value: 0 };
const NO_REQUESTS: words.RateSteps = [
  [0, 0],
  [1, 0],
];

/** By `kind.field`, or by the name of the field alone. */
const MEANINGS: Readonly<Record<string, Meanings>> = {
  timeout: noLimit(FOREVER),
  retries: { ...never(0), ...forever(LIMITS.count) },
  'balancer.retries': { ...never(0), ...unlimited(ABSENT), 'at every other backend': ABSENT },
  'call.backoff': { ...none(0), '50ms doubling with jitter': ABSENT },
  'call.for': { all: ABSENT, 'all requests': ABSENT },
  'clients.rate': never(NO_REQUESTS),
  'clients.until': { ...noLimit(FOREVER), ...forever(FOREVER) },
  'clients.keys': unlimited(LIMITS.freeCount),
  'balancer.probes': never(ABSENT),
  'lets in': { off: { rate: LIMITS.allowance, per: 1e6 }, ...unlimited({ rate: LIMITS.allowance, per: 1e6 }) },
  holds: unlimited(LIMITS.freeCount),
  stock: unlimited(LIMITS.freeCount),
  rows: unlimited(LIMITS.freeCount),
  cores: unlimited(LIMITS.count),
  'at once': unlimited(LIMITS.concurrency),
  'cache.expires': noLimit(ABSENT),
  'cdn.expires': noLimit(FOREVER),
  shards: none(1),
  replicas: { ...none(ABSENT), '0': ABSENT },
  engine: none(ABSENT),
  'give up': noLimit(LIMITS.freeCount),
  redeliver: noLimit(FOREVER),
  lease: { ...noLimit(FOREVER), ...forever(FOREVER) },
  lateness: { ...none(0), ...unlimited(FOREVER) },
  slides: never(ABSENT),
  repairs: never(ABSENT),
  'release.at': never(FOREVER),
  'release.starts': { none: 0, never: FOREVER },
  'relay.every': never(FOREVER),
  'workers.inbox': { none: ABSENT },
  appends: { none: ABSENT, 'no event': ABSENT },
  ...Object.fromEntries(['zones', 'region', 'locks'].map((name) => [name, { none: ABSENT }])),
  ...Object.fromEntries(['takes from', 'heeds', 'cached in'].map((name) => [name, never(ABSENT)])),
  // `for: never` could mean "never happens" or "never ends", so it is not accepted.
  'faults.for': { ...none(DISABLED), ...forever(ABSENT) },
  'faults.bytes per second': { off: DISABLED, ...unlimited(DISABLED) },
  'faults.mttr': { never: FOREVER },
  'faults.errors': none(0),
  'faults.dies after': never(ABSENT),
  ...Object.fromEntries(
    ['latency', 'recovery', 'queue delay'].map((name) => [
      `promises.${name}`,
      { ...none(ABSENT), ...unlimited(ABSENT) },
    ]),
  ),
};

/** The default as the field's documentation gives it. */
const documentedDefault = ({ field }: FieldKey): string => /\bdefault:? (.+)$/.exec(field.doc)?.[1] ?? '';

function derivedMeanings(key: FieldKey): Meanings {
  const { kind, field } = key;
  const { word, isRequired } = field;
  if (kind === 'promises') return none(ABSENT);
  if (isRequired === true) return kind !== 'faults' ? {} : word.isList === true ? none([]) : never(DISABLED);
  const usual = documentedDefault(key);
  if (/^(?:no limit|unlimited)\b/.test(usual)) return { ...none(ABSENT), ...unlimited(ABSENT) };
  if (/^(?:none|never|off)\b/.test(usual) || word === words.times) return never(ABSENT);
  if (word === words.every || word === words.after) return never(FOREVER);
  if (word === words.distribution) return none(NO_TIME);
  if (word === words.yes) return never(false);
  return word === words.duration || word === words.countOrNone || word === words.percent ? none(0) : {};
}

/** Whether any text is a value of the field, so that a special word has to be looked for first. */
export const takesAnyText = ({ field }: FieldKey): boolean => field.word.read('any text') !== undefined;

/** The special words of a field, each with the value that it stands for; `null` means that the field is absent. */
export function specialValues(key: FieldKey): ReadonlyMap<string, unknown> {
  const { kind, name, field } = key;
  const listed = [`${kind}.${name}`, name].find((one) => Object.hasOwn(MEANINGS, one));
  const meanings = listed === undefined ? derivedMeanings(key) : (MEANINGS[listed] as Meanings);
  // `default` may well be the name of a zone.
  if (field.isRequired === true || takesAnyText(key)) return new Map(Object.entries(meanings));
  const usual = words.tidy(documentedDefault(key));
  const printed = usual === '' || field.word.read(usual) !== undefined ? {} : { [usual]: ABSENT };
  return new Map(Object.entries({ ...printed, ...meanings, default: ABSENT }));
}
