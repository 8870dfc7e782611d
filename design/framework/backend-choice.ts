/** How a load balancer chooses a backend: its policy, weights and routes. */
import { consistentHash } from '../../models/balancer/consistent-hash.ts';
import { leastConnections } from '../../models/balancer/least-connections.ts';
import type { LoadBalancerOptions } from '../../models/balancer/load-balancer.ts';
import { peakEwma } from '../../models/balancer/peak-ewma.ts';
import type { BalancerPolicy } from '../../models/balancer/policy.ts';
import { powerOfChoices } from '../../models/balancer/power-of-choices.ts';
import { randomBackend } from '../../models/balancer/random-backend.ts';
import { requestKey } from '../../models/balancer/request-key.ts';
import { roundRobin } from '../../models/balancer/round-robin.ts';
import { smoothWeightedRoundRobin } from '../../models/balancer/smooth-weighted-round-robin.ts';
import type { ComponentProtocol } from '../../models/base/component-request.ts';
import { phaseOf } from '../../models/client/routing.ts';
import { sum } from '../../sim/base/collections.ts';
import { isRecord } from '../../sim/base/objects.ts';
import { field, valueOf, type Field } from '../core/field.ts';
import { either, mapped } from '../core/record-types.ts';
import { ABSENT, none } from '../core/special-values.ts';
import { term } from '../core/terms.ts';
import { countFromZero, nameList, oneOf, percent, type ValueType } from '../core/value-types.ts';
import type { Component } from './component-type.ts';
import { initialInstances, isControlled } from './controller.ts';
import { sourcesOf } from './priorities.ts';
import { groupSize } from './replication.ts';
import { hasLocalSessions } from './server-fields.ts';
import { refsOf, type Site } from './site.ts';
import { harmless, noEffectIf, pathTo, problemIf, type Inconsistency, type Validation } from './validation.ts';

export const POLICY = field(
  'policy',
  oneOf(
    term('round robin', { synonyms: ['weighted round robin'] }),
    term('least connections', { synonyms: ['least conn'] }),
    'random',
    term('power of two choices', { synonyms: ['power of two', 'p2c'] }),
    'least response time',
    'peak ewma',
    term('hash by key', { synonyms: ['consistent hash', 'consistent hashing'] }),
    term('ip hash', { synonyms: ['hash by user'] }),
    'hash by client',
  ),
  'The algorithm that chooses a backend. `peak ewma` compares the response times of two random backends. Hashing is consistent: `ip hash` hashes the user, and `hash by client` the client group. The policy is `hash by key` if a backend keeps its sessions in memory.',
  { default: 'round robin', synonyms: ['algorithm'] },
);

export const hashesUsers = (component: Component): boolean => valueOf(component, POLICY) === 'ip hash';

/** A map is stored as a list of pairs, because its keys are the user's names. */
const mapOf = <T>(entry: ValueType<T>, expected: string): ValueType<readonly (readonly [string, T])[]> => ({
  expected,
  schema: { type: 'object', minProperties: 1, additionalProperties: entry.schema },
  parse(given) {
    const pairs = Object.entries(isRecord(given) ? given : {}).map(
      ([name, value]) => [name, entry.parse(value) as T] as const,
    );
    return pairs.length > 0 && pairs.every(([name, value]) => name !== '' && value !== undefined) ? pairs : undefined;
  },
});

export const WEIGHTS = field(
  'weights',
  mapOf(
    either(
      countFromZero,
      mapped(percent, (share) => 100 * share),
    ),
    'a weight for each callee, such as { big: 3, small: 1 } or { old: 95%, new: 5% }',
  ),
  'The relative share of the requests for each callee, which its instances divide among themselves. A policy that compares load or response times departs from these shares. A callee with weight 0 gets no requests.',
  { absent: 'equal for all instances', keywords: none(ABSENT) },
);

export const ROUTES = field(
  'routes',
  mapOf(nameList, 'the callees of each endpoint, such as { order: orders, find: [east, west] }'),
  'Sends each endpoint to its own callees, as an API gateway does. Other requests go to the callees that no route names, and are rejected if there are none.',
  { absent: 'none', keywords: none(ABSENT) },
);

/** Returns the names of the callees, except those with weight 0. */
export const activeCallees = (balancer: Component): readonly string[] =>
  balancer.calls.map(({ to }) => to).filter((name) => !isDrained(balancer, name));

const isDrained = (balancer: Component, callee: string): boolean =>
  valueOf(balancer, WEIGHTS)?.some(([name, weight]) => name === callee && weight === 0) === true;

export const isRouted = (balancer: Component, endpoint: string, callee: string): boolean =>
  isOnRoute(balancer, endpoint, callee) && !isDrained(balancer, callee);

function isOnRoute(balancer: Component, endpoint: string, callee: string): boolean {
  const routes = valueOf(balancer, ROUTES) ?? [];
  return (
    routes.find(([name]) => name === endpoint)?.[1].includes(callee) ??
    !routes.some(([, names]) => names.includes(callee))
  );
}

/** Weights that add up to 100 are meant as shares. Other weights can be capacities, which comparing connections respects. */
function shareWarnings(balancer: Component): readonly Inconsistency[] {
  const policy = valueOf(balancer, POLICY);
  const weights = (valueOf(balancer, WEIGHTS) ?? []).map(([, weight]) => weight).filter((weight) => weight > 0);
  const comparesTimes = policy === 'least response time' || policy === 'peak ewma';
  const comparesLoad = policy === 'least connections' || policy === 'power of two choices';
  if (weights.length < 2 || !(comparesTimes || (comparesLoad && Math.round(sum(weights)) === 100))) return [];
  const reason = comparesTimes ? 'divides response times by them' : 'prefers an idle backend whatever its weight';
  const capacities = comparesTimes ? '' : ', or write capacities such as 3 and 1';
  const message = `weights are not shares of the requests, because \`${policy}\` ${reason}; use \`policy: round robin\` for fixed shares${capacities}`;
  return [{ path: pathTo(balancer, WEIGHTS), message, isWarning: true }];
}

function clientHashWarnings(balancer: Component, { components }: Validation): readonly Inconsistency[] {
  if (valueOf(balancer, POLICY) !== 'hash by client') return [];
  const groups = sourcesOf(balancer, components).length;
  const backends = sum(activeCallees(balancer).map((name) => groupSize(components.get(name) as Component)));
  const message = `a client group is one client, so requests go to at most ${groups} of ${backends} backends; use \`ip hash\` to spread its users`;
  return groups > 0 && groups < backends ? [{ path: pathTo(balancer, POLICY), message, isWarning: true }] : [];
}

export function choiceProblems(balancer: Component, design: Validation): readonly Inconsistency[] {
  if (!design.knowsCalleesOf(balancer)) return [];
  const callees = balancer.calls.map(({ to }) => to);
  const endpoints = ['', ...(valueOf(balancer, ROUTES) ?? []).map(([name]) => name)];
  const compete = (...pair: readonly string[]): boolean =>
    endpoints.some((endpoint) => pair.every((name) => isOnRoute(balancer, endpoint, name)));
  const unknown = (one: Field, names: readonly string[]): readonly Inconsistency[] =>
    names.flatMap((name) =>
      problemIf(!callees.includes(name), pathTo(balancer, one), `"${name}" is not a backend; add it to \`calls\``),
    );
  return [
    ...shareWarnings(balancer),
    ...clientHashWarnings(balancer, design),
    ...design.valuesOf(balancer, ROUTES).flatMap((routes) =>
      unknown(
        ROUTES,
        routes.flatMap(([, names]) => names),
      ),
    ),
    ...design.valuesOf(balancer, WEIGHTS).flatMap((weights) => {
      const names = weights.map(([name]) => name);
      const missing = callees.find((name) => !names.includes(name) && names.some((other) => compete(name, other)));
      const drained = weights.filter(([, weight]) => weight === 0).map(([name]) => name);
      const pools = endpoints.map((endpoint) => callees.filter((name) => isOnRoute(balancer, endpoint, name)));
      const empty = pools.find((pool) => pool.length > 0 && pool.every((name) => drained.includes(name)));
      return [
        ...unknown(WEIGHTS, names),
        ...problemIf(
          empty !== undefined,
          pathTo(balancer, WEIGHTS),
          `no backend is left for the requests to "${empty?.[0]}"; give one callee a weight above 0`,
        ),
        ...problemIf(missing !== undefined, pathTo(balancer, WEIGHTS), `"${missing}" has no weight; list every callee`),
        ...harmless(
          noEffectIf(
            callees.length === 1,
            pathTo(balancer, WEIGHTS),
            'there is only one callee; give unequal instances their own components',
          ),
        ),
      ];
    }),
  ];
}

/** Returns the number of load balancer instances that the design lists earlier, and that share a callee with this one. */
function earlierInstances(balancer: Component, { components }: Site): number {
  const all = [...components.values()];
  const callees = activeCallees(balancer);
  const peers = all
    .slice(0, all.indexOf(balancer))
    .filter(({ type, calls }) => type.key === balancer.type.key && calls.some(({ to }) => callees.includes(to)));
  return sum(peers.map(groupSize));
}

export function choiceOptions(
  balancer: Component,
  site: Site,
  index: number,
  hasSlowStart: boolean,
): Pick<
  LoadBalancerOptions<ComponentProtocol, unknown>,
  'policy' | 'phase' | 'keyOf' | 'weights' | 'pools' | 'poolOf' | 'fallback'
> {
  const use = site.use({
    consistentHash,
    leastConnections,
    peakEwma,
    powerOfChoices,
    randomBackend,
    requestKey,
    roundRobin,
    smoothWeightedRoundRobin,
  });
  const callees = activeCallees(balancer).map((name) => site.components.get(name) as Component);
  const shares = new Map(valueOf(balancer, WEIGHTS));
  // A weight belongs to a callee as a whole, so its instances divide it. Instances that an autoscaler adds bring more.
  const weights = callees.flatMap((one) =>
    refsOf(site, one.name).map(
      (_, _i, { length }) => (shares.get(one.name) ?? 1) / (isControlled(one) ? initialInstances(one) : length),
    ),
  );
  const lightest = Math.min(...weights);
  // Slow start works by lowering a backend's weight, so it needs a policy that reads weights.
  const isWeighted = hasSlowStart || shares.size > 0;
  const policies = {
    'round robin': isWeighted ? use.smoothWeightedRoundRobin : use.roundRobin,
    'least connections': isWeighted ? () => use.leastConnections('weighted') : use.leastConnections,
    random: use.randomBackend,
    'power of two choices': isWeighted ? () => use.powerOfChoices({ weighted: true }) : use.powerOfChoices,
    'least response time': () => use.peakEwma({ choices: Infinity }),
    'peak ewma': use.peakEwma,
    'ip hash': use.consistentHash,
    'hash by key': use.consistentHash,
    'hash by client': use.consistentHash,
  };
  // A session that lives in one instance's memory is found only if its key always leads there, whatever the policy.
  const name = callees.some(hasLocalSessions) ? 'hash by key' : valueOf(balancer, POLICY);
  // Balancers that all start at the first backend would send their requests to the same one in step.
  const rotates = name === 'round robin' && weights.length > 1;
  const nth = rotates ? earlierInstances(balancer, site) + index : 0;
  const pools = valueOf(balancer, ROUTES)?.map(([endpoint, names]) => [
    endpoint,
    [...new Set(names)].filter((one) => !isDrained(balancer, one)).flatMap((one) => refsOf(site, one)),
  ]);
  return {
    policy: policies[name]() as BalancerPolicy<unknown>,
    ...(nth > 0 && { phase: Number(phaseOf(nth).toFixed(4)) }),
    ...(name === 'ip hash' && { keyOf: use.requestKey('user') }),
    ...(name === 'hash by key' && { keyOf: use.requestKey() }),
    ...(name === 'hash by client' && { keyOf: use.requestKey('client') }),
    // The lightest backend gets weight 1, so that the others read as multiples of it.
    ...(shares.size > 0 && { weights: weights.map((weight) => weight / lightest) }),
    ...(pools && { pools: Object.fromEntries(pools), poolOf: use.requestKey('endpoint'), fallback: 'others' }),
  };
}
