/** The fields that several component types share. */
import type { Distribution, Micros } from '../../sim/index.ts';
import { field, valueOf, type Field } from '../core/field.ts';
import { LIMITS, upTo } from '../core/limits.ts';
import { ABSENT, FOREVER, noLimit, none, unlimited } from '../core/special-values.ts';
import { term, type Aliases } from '../core/terms.ts';
import {
  after,
  anyText,
  coreCount,
  count,
  countFromZero,
  distribution,
  every,
  keyCount,
  nameList,
  oneOf,
  period,
  type ValueType,
} from '../core/value-types.ts';
import type { Component } from './component-type.ts';
import type { AnyNodeOptions } from './site.ts';

export const ZONES = field('zones', nameList, 'The availability zones, which are assigned to the instances in turn.', {
  absent: 'one zone for all',
  synonyms: ['zone'],
  keywords: { none: ABSENT },
});
/** One region is stored as its name, and several as a list. */
const regionNames: ValueType<string | readonly string[]> = {
  ...nameList,
  parse(given) {
    const names = nameList.parse(given)?.map((name) => name.trim());
    return names?.length === 1 ? names[0] : names;
  },
};

export const REGION = field(
  'region',
  regionNames,
  'The region of all instances, or a list of regions that are assigned to the instances in turn.',
  {
    absent: 'one region for all',
    synonyms: ['regions'],
    keywords: { none: ABSENT },
  },
);
export const MTBF = field('mtbf', every, 'The mean time between failures of each node, for `orrery journey`.', {
  absent: 'never',
  key: 'fails',
});
export const MTTR = field('mttr', after, 'The mean time to repair a failed node, for `orrery journey`.', {
  default: '1h',
  key: 'repaired',
});
export const COST = field('cost', countFromZero, 'The cost of each node in arbitrary units, for `orrery journey`.', {
  absent: 'one per core',
  key: 'costs',
  limit: upTo(LIMITS.freeCount),
});

/** The fields that every component has. */
export const PLACEMENT: readonly Field[] = [ZONES, REGION, MTBF, MTTR, COST];

export const instancesField = (description: string, { usual = 1, max = 10_000 } = {}): Field<number> =>
  field('instances', count, description, {
    default: String(usual),
    key: 'copies',
    synonyms: ['replicas'],
    limit: upTo(max),
  });

export const coresField = (description: string, usual = 1): Field<number> =>
  field('cores', coreCount, description, {
    default: String(usual),
    synonyms: ['cpu', 'cpus', 'vcpus'],
    keywords: unlimited(LIMITS.count),
    isCapacity: true,
  });

const SERVICE_TIME_ALIASES: Aliases = { key: 'work', synonyms: ['processing time'] };

export const serviceTimeField = (description: string, usual = '1ms'): Field<Distribution> =>
  field('service time', distribution, description, { ...SERVICE_TIME_ALIASES, default: usual });

export const optionalServiceTimeField = (description: string, absent = 'none'): Field<Distribution | undefined> =>
  field('service time', distribution, description, { ...SERVICE_TIME_ALIASES, absent });

export const CLOCK = field(
  'clock',
  oneOf('monotonic', 'wall'),
  'The clock by which TTLs, visibility timeouts or leases expire. Only `wall`, as in Redis, is affected by `clock offset` and `clock step` faults.',
  { default: 'monotonic' },
);

/** Returns the model's `clock` option, unless the component uses the default. */
export const clockOptionOf = (component: Component): { readonly clock?: 'wall' } =>
  valueOf(component, CLOCK) === 'wall' ? { clock: 'wall' } : {};

/** Among the shortest defaults of real clients. Go's net/http, gRPC and most database drivers have none. */
const CLIENT_TIMEOUT = { default: '10s', source: 'OkHttp: readTimeout' };

export const timeoutField = (
  description: string,
  usual = CLIENT_TIMEOUT.default,
  source = CLIENT_TIMEOUT.source,
): Field<Micros> => field('timeout', period, description, { default: usual, source, keywords: noLimit(FOREVER) });

export const concurrencyField = (description: string, usual: number): Field<number> =>
  field('concurrency', count, description, {
    default: String(usual),
    key: 'at once',
    keywords: unlimited(LIMITS.concurrency),
    limit: upTo(LIMITS.concurrency),
    isCapacity: true,
  });

/** Defines the field that names the event store, stream or log that a component consumes. */
export const sourceField = (description: string, refersTo: string): Field<string> =>
  field('source', anyText, description, { isRequired: true, key: 'follows', refersTo });

export const SOURCE_TIMEOUT = field(
  'source timeout',
  period,
  'The time after which a request to the event store is repeated. A poll for events has it in addition to its wait.',
  CLIENT_TIMEOUT,
);

export const INSTANCES = instancesField('The number of instances.');
export const CORES = coresField('The number of CPU cores of each node. Each core processes one request at a time.');
export const SERVICE_TIME = serviceTimeField('The CPU time of one request.');

export const CAPACITY = field(
  'capacity',
  keyCount,
  'The number of keys that each node holds. By default, the least recently used key is evicted first (LRU).',
  {
    default: '10000',
    key: 'holds',
    keywords: unlimited(LIMITS.freeCount),
    limit: upTo(LIMITS.freeCount),
  },
);

export const SHARDS = field(
  'shards',
  count,
  'The number of shards that the keys are spread over. Each shard has its own replicas.',
  {
    default: '1',
    keywords: none(1),
    limit: upTo(1_000),
  },
);

export const CONSISTENT_HASH = term('consistent hash', { synonyms: ['consistent hashing', 'hash ring'] });

export const SHARDING = field(
  'sharding',
  oneOf(term('modulo', { synonyms: ['hash'] }), 'range', CONSISTENT_HASH),
  'How keys are assigned to shards. `range` gives each an equal run of consecutive keys. The popular keys are the first ones, so it makes a hot shard unless `skew` is `uniform`.',
  { default: 'modulo' },
);

/** Returns the value of a shared field, with the default that the component's type gives it. */
const sharedValue = <T>(component: Component, shared: Field<T>): T =>
  valueOf(component, (component.type.fields.find(({ key }) => key === shared.key) ?? shared) as Field<T>);

export const instancesOf = (component: Component): number => sharedValue(component, INSTANCES);
export const coresOf = (component: Component): number => sharedValue(component, CORES);

/** Returns the node option that gives a component its cores. */
export const cpuOf = (component: Component): Pick<AnyNodeOptions, 'cpu'> => ({ cpu: { servers: coresOf(component) } });
