/** Warns about the fields of components and of the network that have no effect without some other part of the design. */
import { expires } from '../components/cache.ts';
import * as types from '../components/index.ts';
import { releaseOf } from '../components/release.ts';
import type { ComponentDesign, Design, Values } from '../core/design.ts';
import { givenValue, isSet, valueOf, type Field } from '../core/field.ts';
import { findTerm } from '../core/terms.ts';
import { actionsOn, SCALE } from '../framework/actions.ts';
import { CALL_ENDPOINT, TIMES, UPDATE } from '../framework/call-fields.ts';
import type { Component, ComponentType } from '../framework/component-type.ts';
import { initialInstances, isControlled } from '../framework/controller.ts';
import { prioritiesAt } from '../framework/priorities.ts';
import { hasLocalSessions } from '../framework/server-fields.ts';
import { INSTANCES, MTBF, REGION, ZONES } from '../framework/standard-fields.ts';
import { ENDPOINTS, noEffectIf, pathTo, type Inconsistency } from '../framework/validation.ts';
import { fieldsOfType, isBuiltIn } from '../language/component-types.ts';
import { BETWEEN_REGIONS, BETWEEN_ZONES, NETWORK } from '../language/top-level.ts';
import { nodeIdsOf } from '../language/topology.ts';

type Components = ReadonlyMap<string, Component>;

interface Rule {
  /** By default, the rule applies to every type. */
  readonly types?: readonly ComponentType[];
  readonly fields: readonly string[];
  readonly when: (component: Component, all: Components) => boolean;
  /** The reason and a suggestion. */
  readonly because: string;
  /** Replaces "has no effect" if the field still has some. */
  readonly effect?: string;
  readonly isHarmless?: true;
}

const fieldOf = ({ type }: Component, name: string): Field | undefined => findTerm(fieldsOfType(type), name);

/** Returns the value that the design gives the field with this name. */
export const settingOf = (component: Component, name: string): unknown =>
  component.values[fieldOf(component, name)?.key ?? name];

/** Returns the number of connections that a component accepts. */
export function connectionLimitOf(component: Component): number {
  const setting = fieldOf(component, 'max connections');
  return ((setting && valueOf(component, setting)) ?? Infinity) as number;
}

const lacks =
  (...names: readonly string[]) =>
  (component: Component): boolean =>
    names.every((name) => settingOf(component, name) === undefined);

export const takesLock = (component: Component): boolean => settingOf(component, 'lock') !== undefined;
const isCustom = ({ is }: Component): boolean => !isBuiltIn(is);
const noneOf = (all: Components, test: (one: Component) => boolean): boolean => ![...all.values()].some(test);
const calls = (component: Component, all: Components, test: (callee: Component) => boolean): boolean =>
  component.calls.flatMap(({ to }) => all.get(to) ?? []).some(test);
const hasOnePriority = (one: Component, all: Components): boolean =>
  noneOf(all, isCustom) && prioritiesAt(one, all).size <= 1;
const ONE_PRIORITY = 'all requests that arrive here have the same priority; give some clients another `priority`';

export const hasOneBackend = (balancer: Component, all: Components): boolean =>
  balancer.calls.flatMap(({ to }) => all.get(to) ?? []).flatMap(nodeIdsOf).length === 1;
export const ONE_BACKEND =
  'a load balancer retries only on another backend, and has just one; add an instance, or retry in its caller';

function runsTransactions(one: Component, { name }: Component): boolean {
  if (one.type === types.PAGINATOR) return settingOf(one, 'source') === name;
  if (one.calls.some((call) => call.to === name && isSet(call, UPDATE))) return true;
  const hasInbox = one.type === types.WORKERS && Boolean(settingOf(one, 'inbox'));
  const isOutbox = one.type === types.OUTBOX_SERVICE || one.type === types.OUTBOX_RELAY;
  return isCustom(one) || ((hasInbox || isOutbox) && one.calls.some(({ to }) => to === name));
}

const isOneNode = (one: Component): boolean =>
  ['instances', 'replicas', 'replication factor'].every((name) => fieldOf(one, name) === undefined);

/** The first rule that matches a field explains it. */
const RULES: readonly Rule[] = [
  {
    types: [types.CLIENTS],
    fields: ['mtbf', 'mttr', 'cost'],
    when: () => true,
    because: 'clients are not machines of the system; set it on another component',
  },
  {
    types: [types.CLIENTS],
    fields: ['zones'],
    when: (one, all) => isSet(one, REGION) && calls(one, all, ({ type }) => type.locator !== undefined),
    because: 'the clients of a DNS name are near their region, and in none of its zones; remove it',
  },
  {
    types: [types.CLIENTS],
    fields: ['skew'],
    when: (one) => settingOf(one, 'keys') === 1,
    isHarmless: true,
    because: 'there is only one key; raise `keys`',
  },
  {
    types: [types.CACHE],
    fields: ['clock'],
    when: (one) => !expires(one),
    isHarmless: true,
    because: 'nothing expires; set `ttl`',
  },
  { types: [types.CACHE], fields: ['ttl jitter'], when: lacks('ttl'), because: 'nothing expires; set `ttl`' },
  {
    types: [types.CACHE],
    fields: ['sharding'],
    when: lacks('instances'),
    because: 'there is only one node; set `instances`',
  },
  {
    types: [types.CACHE],
    fields: ['flush interval'],
    when: (one) => settingOf(one, 'write policy') !== 'write back',
    because: 'no write is held back; set `write policy: write back`',
  },
  {
    types: [types.KV_STORE, types.RAFT_STORE, types.SQL_DATABASE],
    fields: ['sharding'],
    when: lacks('shards'),
    because: 'there is only one shard; set `shards`',
  },
  {
    types: [types.RATE_LIMITER],
    fields: ['on failure'],
    when: (one) => settingOf(one, 'counters') !== 'shared',
    because: 'local counters cannot fail; set `counters: shared`',
  },
  ...[ZONES, REGION].map((place): Rule => ({
    fields: [place.name],
    when: (one) => new Set([valueOf(one, place)].flat()).size > 1 && isOneNode(one),
    because:
      'this type has a single node, which fails with the first of them; name one, or none for a managed service that survives such outages',
    effect: 'does not replicate the component',
  })),
  { fields: ['mttr'], when: lacks('mtbf'), because: 'the nodes never fail; set `mtbf`' },
  {
    fields: ['cores', 'threads', 'service time'],
    when: isCustom,
    because: 'a custom component sets its own CPU and service time; pass the value to its module under `with`',
  },
  {
    types: [types.CACHE, types.KV_STORE, types.QUEUE, types.QUORUM_STORE, types.RAFT_STORE],
    fields: ['cores'],
    when: lacks('service time', 'apply time', 'engine'),
    isHarmless: true,
    because: 'operations take no CPU time; set `service time`',
  },
  {
    types: [types.KV_STORE, types.SQL_DATABASE],
    fields: ['failover', 'failover policy'],
    when: lacks('replicas'),
    because: 'there is no replica to promote; set `replicas`',
  },
  {
    types: [types.SQL_DATABASE],
    fields: ['isolation'],
    when: (database, all) => noneOf(all, (one) => runsTransactions(one, database)),
    isHarmless: true,
    because:
      'each call reads or writes one key; only a call with `update`, an outbox, workers with an `inbox` and a paginator run longer transactions',
  },
  {
    types: [types.KV_STORE],
    fields: ['fencing'],
    when: (_store, all) => noneOf(all, (one) => takesLock(one) || isCustom(one)),
    because: 'only the writes of lock holders carry a fencing token; set `lock` on the workers that write here',
  },
  {
    types: [types.LOAD_BALANCER],
    fields: ['policy', 'slow start'],
    when: (one, all) => calls(one, all, hasLocalSessions),
    because: 'a backend keeps its sessions in memory, so each user stays on one instance; use `sessions: shared`',
  },
  { types: [types.LOAD_BALANCER], fields: ['retries', 'retry on'], when: hasOneBackend, because: ONE_BACKEND },
  {
    types: [types.LOAD_BALANCER],
    fields: ['retry on'],
    when: (one) => settingOf(one, 'retries') === 0,
    because: 'requests are never retried; set `retries` to at least 1',
  },
  {
    types: [types.CDN],
    fields: ['retry on'],
    when: hasOneBackend,
    because: 'a CDN retries only on another instance of its origin, which has just one; add an instance',
  },
  {
    types: [types.MONITOR],
    fields: ['repair time'],
    when: (_monitor, all) => noneOf(all, (one) => isSet(one, MTBF)),
    because: 'it applies to the random failures of `orrery journey`, and not to faults; set `mtbf` on a component',
  },
  { types: [types.QUEUE], fields: ['priorities'], when: hasOnePriority, because: ONE_PRIORITY },
  {
    types: [types.SERVER],
    fields: ['queue discipline'],
    when: (one, all) => settingOf(one, 'queue discipline') === 'priority' && hasOnePriority(one, all),
    because: ONE_PRIORITY,
  },
  {
    types: [types.SERVER],
    fields: ['parallel'],
    when: (one) => one.calls.reduce((sum, call) => sum + valueOf(call, TIMES), 0) < 2,
    isHarmless: true,
    because: 'a request makes at most one call; use `cores` to process several requests at once',
  },
  {
    types: [types.SERVER],
    fields: ['memory'],
    when: lacks('memory per request'),
    isHarmless: true,
    because: 'requests use no memory; set `memory per request`',
  },
  {
    types: [types.SERVER],
    fields: ['restart backoff', 'first restart'],
    when: lacks('liveness probe', 'memory per request'),
    because:
      'it follows only a kill by a `liveness probe` or for lack of `memory`; use `for` to set the downtime of a crash',
  },
  {
    types: [types.SERVER],
    fields: ['endpoint delay'],
    when: (one) => !isControlled(one),
    because: 'the server has no controller; add a `readiness probe` or `autoscale`',
  },
  {
    types: [types.SERVER],
    fields: ['drain', 'grace period'],
    when: (one, all) =>
      lacks('autoscale', 'liveness probe')(one) &&
      actionsOn(one, SCALE).length === 0 &&
      releaseOf(one, all.values()) === undefined,
    isHarmless: true,
    because: 'no instance is stopped gracefully; add a release, `autoscale`, a `liveness probe` or a `scale` action',
  },
  {
    fields: ['sessions'],
    when: (one, all) =>
      isCustom(one) &&
      hasLocalSessions(one) &&
      noneOf(all, (other) => other.type === types.LOAD_BALANCER && other.calls.some(({ to }) => to === one.name)),
    because: 'for a custom component it only makes a load balancer sticky; put one in front of it',
  },
];

/** Cores still set the default cost of a machine, and a database still retries conflicting writes by its isolation level. */
const PARTIAL_EFFECTS: Readonly<Record<string, string>> = {
  cores: 'has no effect on the run',
  isolation: 'affects only the retries of conflicting writes',
};

function componentWarnings(component: Component, all: Components): readonly Inconsistency[] {
  const rules = RULES.filter((rule) => rule.types?.some(({ key }) => key === component.is) ?? true);
  // A feature that is switched off does what the design says.
  const given = fieldsOfType(component.type).filter(({ key }) => Boolean(component.values[key]));
  return given.flatMap((one): readonly Inconsistency[] => {
    const rule = rules.find(({ fields, when }) => fields.includes(one.name) && when(component, all));
    if (rule === undefined) return [];
    const { because, effect = PARTIAL_EFFECTS[one.name] ?? 'has no effect', isHarmless } = rule;
    const message = `${effect}, because ${because}`;
    return [{ path: pathTo(component, one), message, isWarning: true, ...(isHarmless && { isHarmless }) }];
  });
}

function isEmptyEndpoint({ values, calls }: Component, name: string): boolean {
  const fields = (values[ENDPOINTS.key] as Readonly<Record<string, Values>> | undefined)?.[name] ?? {};
  return Object.keys(fields).length === 0 && calls.every(({ endpoint }) => endpoint !== name);
}

function unusedEndpoints(components: readonly Component[]): readonly Inconsistency[] {
  if (components.some(isCustom)) return [];
  const named = new Set(
    components.flatMap((one) => [
      ...(one.type.clients?.endpoints(one) ?? []),
      ...one.calls.map((call) => valueOf(call, CALL_ENDPOINT)),
    ]),
  );
  return components.flatMap((one) =>
    (one.type.endpoints?.(one) ?? [])
      .filter((name) => !named.has(name))
      .map((name) => ({
        path: `${pathTo(one, ENDPOINTS)}.${name}`,
        message: 'no request names this endpoint; set `endpoint` on a client group or on a call',
        isWarning: true,
        ...(isEmptyEndpoint(one, name) && { isHarmless: true }),
      })),
  );
}

function clampedInstances(written: ComponentDesign, all: Components): readonly Inconsistency[] {
  const component = all.get(written.name) as Component;
  if (settingOf(component, 'autoscale') === undefined) return [];
  const initial = initialInstances(component);
  if ((givenValue(written, INSTANCES) ?? initial) === initial) return [];
  const message = `is outside the range of \`autoscale\`, so the run starts with ${initial}; change it, or \`min\` and \`max\``;
  return [{ path: pathTo(written, INSTANCES), message, isWarning: true }];
}

export function ineffectiveFields(
  { network, components: declared }: Design,
  all: Components,
): readonly Inconsistency[] {
  const components = [...all.values()];
  const unusedLatency = (latency: Field, place: Field, isUsed = false): readonly Inconsistency[] =>
    noEffectIf(
      isSet({ values: network }, latency) && !isUsed && noneOf(all, (one) => isSet(one, place) || isCustom(one)),
      `${NETWORK.key}.${latency.key}`,
      `all nodes are in one place; set \`${place.name}\` on the components`,
    );
  return [
    ...components.flatMap((one) => componentWarnings(one, all)),
    ...declared.flatMap((one) => clampedInstances(one, all)),
    ...unusedEndpoints(components),
    // The clients of a DNS name are as far from their region as its zones are from each other.
    ...unusedLatency(
      BETWEEN_ZONES,
      ZONES,
      components.some(({ type }) => type.locator !== undefined),
    ),
    ...unusedLatency(BETWEEN_REGIONS, REGION),
  ];
}
