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
import { isRecord } from '../../sim/base/objects.ts';
import { field, valueOf, type Field } from '../core/field.ts';
import { either, mapped } from '../core/record-types.ts';
import { ABSENT, none } from '../core/special-values.ts';
import { term } from '../core/terms.ts';
import { count, nameList, oneOf, type ValueType } from '../core/value-types.ts';
import { positivePercent } from './call-fields.ts';
import type { Component } from './component-type.ts';
import { initialInstances, isControlled } from './controller.ts';
import { hasLocalSessions } from './server-fields.ts';
import { refsOf, type Site } from './site.ts';
import { noEffectIf, pathTo, problemIf, type Inconsistency, type Validation } from './validation.ts';

export const POLICY = field(
  'policy',
  oneOf(
    term('round robin', { synonyms: ['weighted round robin'] }),
    term('least connections', { synonyms: ['least conn'] }),
    'random',
    term('power of two choices', { synonyms: ['power of two', 'p2c'] }),
    term('least response time', { synonyms: ['peak ewma'] }),
    term('hash by key', { synonyms: ['consistent hash', 'consistent hashing'] }),
    term('hash by client', { synonyms: ['ip hash'] }),
  ),
  'The algorithm that chooses a backend. Hashing is consistent, and a client is a client group. The policy is `hash by key` if a backend keeps its sessions in memory.',
  { default: 'round robin', synonyms: ['algorithm'] },
);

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
      count,
      mapped(positivePercent, (share) => 100 * share),
    ),
    'a positive weight for each callee, such as { big: 3, small: 1 } or { old: 95%, new: 5% }',
  ),
  'The relative share of the requests for each callee, which its instances divide among themselves.',
  { absent: 'equal for all instances', keywords: none(ABSENT) },
);

export const ROUTES = field(
  'routes',
  mapOf(nameList, 'the callees of each endpoint, such as { order: orders, find: [east, west] }'),
  'Sends each endpoint to its own callees, as an API gateway does. Other requests go to the callees that no route names, and are rejected if there are none.',
  { absent: 'none', keywords: none(ABSENT) },
);

export function isRouted(balancer: Component, endpoint: string, callee: string): boolean {
  const routes = valueOf(balancer, ROUTES) ?? [];
  return (
    routes.find(([name]) => name === endpoint)?.[1].includes(callee) ??
    !routes.some(([, names]) => names.includes(callee))
  );
}

export function choiceProblems(balancer: Component, design: Validation): readonly Inconsistency[] {
  if (!design.knowsCalleesOf(balancer)) return [];
  const callees = balancer.calls.map(({ to }) => to);
  const endpoints = ['', ...(valueOf(balancer, ROUTES) ?? []).map(([name]) => name)];
  const compete = (...pair: readonly string[]): boolean =>
    endpoints.some((endpoint) => pair.every((name) => isRouted(balancer, endpoint, name)));
  const unknown = (one: Field, names: readonly string[]): readonly Inconsistency[] =>
    names.flatMap((name) =>
      problemIf(!callees.includes(name), pathTo(balancer, one), `"${name}" is not a backend; add it to \`calls\``),
    );
  return [
    ...design.valuesOf(balancer, ROUTES).flatMap((routes) =>
      unknown(
        ROUTES,
        routes.flatMap(([, names]) => names),
      ),
    ),
    ...design.valuesOf(balancer, WEIGHTS).flatMap((weights) => {
      const names = weights.map(([name]) => name);
      const missing = callees.find((name) => !names.includes(name) && names.some((other) => compete(name, other)));
      return [
        ...unknown(WEIGHTS, names),
        ...problemIf(missing !== undefined, pathTo(balancer, WEIGHTS), `"${missing}" has no weight; list every callee`),
        ...noEffectIf(
          callees.length === 1,
          pathTo(balancer, WEIGHTS),
          'there is only one callee; give unequal instances their own components',
        ),
      ];
    }),
  ];
}

export function choiceOptions(
  balancer: Component,
  site: Site,
  hasSlowStart: boolean,
): Pick<
  LoadBalancerOptions<ComponentProtocol, unknown>,
  'policy' | 'keyOf' | 'weights' | 'pools' | 'poolOf' | 'fallback'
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
  const callees = balancer.calls.map(({ to }) => site.components.get(to) as Component);
  const shares = new Map(valueOf(balancer, WEIGHTS));
  const weights = callees.flatMap((one) =>
    refsOf(site, one.name).map(
      (_, _i, { length }) => (shares.get(one.name) ?? 1) / (isControlled(one) ? initialInstances(one) : length),
    ),
  );
  const lightest = Math.min(...weights);
  const policies = {
    'round robin': hasSlowStart || shares.size > 0 ? use.smoothWeightedRoundRobin : use.roundRobin,
    'least connections': use.leastConnections,
    random: use.randomBackend,
    'power of two choices': use.powerOfChoices,
    'least response time': () => use.peakEwma({ choices: Infinity }),
    'hash by key': use.consistentHash,
    'hash by client': use.consistentHash,
  };
  const name = callees.some(hasLocalSessions) ? 'hash by key' : valueOf(balancer, POLICY);
  const pools = valueOf(balancer, ROUTES)?.map(([endpoint, names]) => [
    endpoint,
    [...new Set(names)].flatMap((one) => refsOf(site, one)),
  ]);
  return {
    policy: policies[name]() as BalancerPolicy<unknown>,
    ...(name === 'hash by key' && { keyOf: use.requestKey() }),
    ...(name === 'hash by client' && { keyOf: use.requestKey('client') }),
    ...(shares.size > 0 && { weights: weights.map((weight) => weight / lightest) }),
    ...(pools && { pools: Object.fromEntries(pools), poolOf: use.requestKey('endpoint'), fallback: 'others' }),
  };
}
