/** The fields that describe the requests of a client group: their keys, their priority and their endpoints. */
import type { ShardingRule } from '../../models/hashing/shard-index.ts';
import type { RequestMixOptions } from '../../models/client/request-mix.ts';
import { field, isSet, valueOf, type Field } from '../core/field.ts';
import { LIMITS, upTo } from '../core/limits.ts';
import { either, mapped } from '../core/record-types.ts';
import { shares, type Shares } from '../core/shares.ts';
import { ABSENT, none, unlimited } from '../core/special-values.ts';
import { suggestName } from '../core/suggestions.ts';
import { anyText, count, countFromZero, NUMBER, oneOf, percent, phrase } from '../core/value-types.ts';
import type { Component } from './component-type.ts';
import { consumedBy, sendsCommands } from './routes.ts';
import { componentName, defined, type Topology } from './site.ts';
import { SHARDING } from './standard-fields.ts';
import { ENDPOINTS, pathTo, problemIf, type Inconsistency, type Validation } from './validation.ts';

export const READS = field(
  'reads',
  percent,
  'The percentage of requests that are reads. The others are writes. If it is not set, clients that wait for a queue or another side effect, and for no store, send only writes.',
  {
    default: '100%',
    synonyms: ['read ratio'],
  },
);
export const KEYS = field('keys', count, 'The number of distinct keys. `skew` sets how unevenly they are requested.', {
  default: '100',
  keywords: unlimited(LIMITS.freeCount),
  limit: upTo(LIMITS.freeCount),
});
const SKEW = field(
  'skew',
  phrase('a Zipf exponent such as 1.2, or `uniform`', `(?:zipf )?(${NUMBER})|uniform`, ([exponent = '0']) =>
    Number.isNaN(Number(exponent)) ? undefined : Number(exponent),
  ),
  'The Zipf exponent of key popularity: the key of rank n is requested in proportion to 1 / n^skew.',
  { default: '0.9', synonyms: ['key skew', 'zipf'], keywords: none(0), limit: upTo(10) },
);

const LEVELS = ['critical', 'high', 'normal', 'low'] as const;
export const PRIORITY = field(
  'priority',
  either(
    countFromZero,
    mapped(oneOf(...LEVELS), (level) => LEVELS.indexOf(level)),
  ),
  'The priority of the requests, for load shedding and priority queues. 0 is the most important, and `critical` to `low` stand for 0 to 3.',
  { absent: '0', keywords: none(ABSENT), limit: upTo(1_000) },
);

const ENDPOINT = field('endpoint', anyText, 'The endpoint that every request names.', {
  absent: 'none',
  synonyms: ['route'],
  keywords: { none: ABSENT },
});
const ENDPOINT_MIX = field(
  ENDPOINTS.name,
  shares('{ search: 20%, home: 80% }'),
  'The share of the requests that names each endpoint.',
  {
    absent: 'none',
    synonyms: ENDPOINTS.synonyms,
    keywords: { none: ABSENT },
  },
);

export const REQUEST_FIELDS: readonly Field[] = [READS, KEYS, SKEW, PRIORITY, ENDPOINT, ENDPOINT_MIX];

export const requestedEndpoints = (clients: Component): readonly string[] =>
  valueOf(clients, ENDPOINT_MIX)?.flatMap(([name, share]) => (share > 0 ? [name] : [])) ?? [
    valueOf(clients, ENDPOINT) ?? '',
  ];

export function shardingRuleOf(shard: Component, all: readonly Component[]): ShardingRule {
  const name = valueOf(shard, SHARDING);
  if (name !== 'range') return name === 'modulo' ? name : 'ring';
  return { range: Math.max(1, ...all.flatMap((one) => (one.type.clients === undefined ? [] : valueOf(one, KEYS)))) };
}

/** Returns the shards or partitions of each component that has several, and that a request of `clients` can reach with its key. */
function reachedShards(clients: Component, { components }: Topology): readonly (readonly string[])[] {
  const all = [...components.values()];
  const reached = new Set([clients]);
  for (const { name, type, calls } of reached) {
    if (type.rekeys === true) continue;
    for (const { to } of calls) reached.add(components.get(to) as Component);
    for (const consumer of all.filter((one) => consumedBy(one) === name)) reached.add(consumer);
  }
  const listed = Map.groupBy(
    all.filter((one) => reached.has(one)),
    componentName,
  );
  return [...listed.values()]
    .map((shards) => shards.flatMap((one) => one.type.partitions?.(one) ?? one.name))
    .filter((names) => names.length > 1);
}

export function requestMixOptions(clients: Component, topology: Topology): RequestMixOptions {
  const shards = reachedShards(clients, topology);
  const sharding = shards.map(([first = '']) => {
    const shard = topology.components.get(first);
    return shard === undefined ? 'modulo' : shardingRuleOf(shard, [...topology.components.values()]);
  });
  const only = valueOf(clients, ENDPOINT);
  const endpoints: Shares | undefined = only === undefined ? valueOf(clients, ENDPOINT_MIX) : [[only, 1]];
  return {
    keys: valueOf(clients, KEYS),
    skew: valueOf(clients, SKEW),
    reads: valueOf(clients, READS),
    sideEffects: sendsCommands(clients, topology.components),
    ...(shards.length > 0 && { shards }),
    ...(sharding.some((rule) => rule !== 'modulo') && { sharding }),
    ...defined({ priority: valueOf(clients, PRIORITY), endpoints: endpoints?.filter(([, share]) => share > 0) }),
  };
}

/** Returns the endpoints of all components that the requests of `clients` reach. Undefined if a mistake elsewhere hides some. */
function reachedEndpoints(clients: Component, design: Validation): readonly string[] | undefined {
  const reached = new Set([clients]);
  for (const one of reached) {
    if (!design.knowsCalleesOf(one) || (one !== clients && design.isUnparsed(one, ENDPOINTS))) return undefined;
    for (const { to } of one.calls) reached.add(design.components.get(to) as Component);
    for (const other of design.components.values())
      if (one.type.sharesWork === true && consumedBy(other) === one.name) reached.add(other);
  }
  return [...new Set([...reached].flatMap((one) => one.type.endpoints?.(one) ?? []))];
}

export function endpointProblems(clients: Component, design: Validation): readonly Inconsistency[] {
  if (isSet(clients, ENDPOINT) && isSet(clients, ENDPOINT_MIX))
    return [{ path: pathTo(clients, ENDPOINT), message: '`endpoint` and `endpoints` exclude each other; remove one' }];
  const named = [
    ...design.valuesOf(clients, ENDPOINT).map((name) => [ENDPOINT, name] as const),
    ...design.valuesOf(clients, ENDPOINT_MIX).flatMap((mix) => mix.map(([name]) => [ENDPOINT_MIX, name] as const)),
  ];
  const known = named.length === 0 ? undefined : reachedEndpoints(clients, design);
  if (known === undefined) return [];
  const advice = (name: string): string =>
    known.length === 0 ? '; add it to the `endpoints` of a server that these clients reach' : suggestName(name, known);
  return named.flatMap(([one, name]) =>
    problemIf(!known.includes(name), pathTo(clients, one), `unknown endpoint "${name}"${advice(name)}`),
  );
}
