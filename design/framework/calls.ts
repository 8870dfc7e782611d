/** What the builders of a document's parts share: where they build, and the calls that parts make. */
import { ms, s, type Micros, type NodeOptions, type NodeRef, type WorldBuilder } from '../../sim/index.ts';
import { type CacheServerProtocol } from '../../models/cache/cache-server.ts';
import type { EngineState, StorageEngine } from '../../models/engines/engine.ts';
import type { ReplicaProtocol } from '../../models/replication/replica-protocol.ts';
import type { Policy } from '../../models/resilience/policy.ts';
import type { DownstreamCall } from '../../models/server/server-options.ts';
import type { CallDesign, ComponentDesign, Place } from '../language/topology.ts';
import type { CustomComponent } from './custom-component.ts';
import type { Breaker, Replicas } from '../core/value-types.ts';
import type { Models } from '../models.ts';

/** What a builder may use. */
export interface Site {
  readonly world: WorldBuilder;
  readonly duration: Micros;
  readonly parts: ReadonlyMap<string, ComponentDesign>;
  readonly nodes: ReadonlyMap<string, readonly NodeRef[]>;
  readonly own: Readonly<Record<string, CustomComponent>>;
  readonly use: Models;
  /** Where things stand in the document, by path. */
  readonly places: Readonly<Record<string, Place>>;
}

export type AnyOptions = NodeOptions<never, never>;

/** Before that the groups elect their first leaders. */
export const WARM = s(1);
/** The default TTL of a CDN. */
export const CDN_TTL = s(10);
/** A provider serves many at once. */
export const MANY = 1_000;

/** A value of a part, where the form has checked its type. */
export const valueOf = <T>({ values }: { readonly values: ComponentDesign['values'] }, field: string): T | undefined =>
  values[field] as T | undefined;

export const nodesNamed = ({ nodes }: Site, name: string): readonly NodeRef[] => nodes.get(name) ?? [];

/** Several nodes of a store or a lock service are one service under several addresses. */
export const isGroup = (part: ComponentDesign | undefined): boolean =>
  part?.is === 'lock service' || (part !== undefined && part.values['replicas'] !== undefined);

/** Callers of a replicated component leave a silent primary, as they would follow a DNS name or a virtual IP address. */
export function routingTo(callee: ComponentDesign | undefined): Pick<DownstreamCall, 'routing'> {
  if (!isGroup(callee)) return {};
  return { routing: callee?.is === 'lock service' ? 'sticky' : 'failover' };
}

/** Of a store that names one. */
export function engineOf(part: ComponentDesign, use: Models): StorageEngine<EngineState> | undefined {
  const name = valueOf<'lsm' | 'btree'>(part, 'engine');
  return name && (use[name]() as unknown as StorageEngine<EngineState>);
}

/** The replication options of a component with `replicas`. */
export function replicationOf(part: ComponentDesign, site: Site) {
  const { mode } = valueOf<Replicas>(part, 'replicas') as Replicas;
  return {
    nodes: nodesNamed(site, part.name) as readonly NodeRef<ReplicaProtocol>[],
    replication: mode,
    onReplicaLoss: mode !== 'async' && valueOf<boolean>(part, 'strict') === true ? 'read-only' : 'continue',
    ...(mode === 'async' ? { lag: valueOf<Micros>(part, 'lag') ?? ms(1) } : {}),
  } as const;
}

export function backoffOf(call: CallDesign, site: Site) {
  const retries = valueOf<number>(call, 'retries') ?? 0;
  return retries === 0 ? undefined : retriesOf(call, retries, site);
}

export function retriesOf(call: CallDesign, retries: number, { use }: Site) {
  const backoff = valueOf<Micros>(call, 'backoff');
  const attempts = retries + 1;
  return backoff === undefined
    ? use.fullJitter({ attempts, base: ms(50) })
    : use.fixedBackoff({ attempts, base: backoff, cap: backoff });
}

/** What stands around each attempt. */
export function policiesOf(call: CallDesign, site: Site): readonly Policy[] {
  const { use } = site;
  const breaker = valueOf<Breaker>(call, 'breaker');
  const addresses = nodesNamed(site, call.to).length;
  return [
    ...(breaker === undefined
      ? []
      : [
          use.circuitBreaker({
            trip: use.consecutiveFailures({ failures: breaker.failures }),
            openFor: breaker.openFor,
          }),
        ]),
    ...(isGroup(site.parts.get(call.to)) && addresses > 1 ? [use.nextAddress({ addresses })] : []),
  ] as readonly Policy[];
}

const OPS = { reads: ['read'], writes: ['write', 'do'] } as const;

/** Which requests make it. */
export function onlyOf(call: CallDesign): Pick<DownstreamCall, 'only'> {
  const requests = valueOf<keyof typeof OPS>(call, 'for');
  const shard = valueOf<{ nth: number; of: number }>(call, 'shard');
  if (requests === undefined && shard === undefined) return {};
  return { only: { ...(requests && { ops: OPS[requests] }), ...(shard && { shard }) } };
}

/** If one cache is in front of several components, each gets its own keys in it. */
function cachePrefixOf({ to }: CallDesign, cache: string, { parts }: Site): Pick<DownstreamCall, 'cachePrefix'> {
  const componentOf = (name: string): string => parts.get(name)?.of ?? name;
  const isShared = [...parts.values()].some(({ calls }) =>
    calls.some((other) => other.values['cached in'] === cache && componentOf(other.to) !== componentOf(to)),
  );
  return isShared ? { cachePrefix: `${componentOf(to)}:` } : {};
}

/** The calls of a part, as every caller makes them. */
export function callsOf(part: ComponentDesign, site: Site): readonly DownstreamCall[] {
  return part.calls
    .filter(({ to }) => part.is !== 'workers' || site.parts.get(to)?.is !== 'lock service')
    .map((call) => {
      const target = nodesNamed(site, call.to);
      const backoff = backoffOf(call, site);
      const retries = backoff === undefined ? [] : [site.use.retryPolicy({ backoff }) as Policy];
      const policies = [...retries, ...policiesOf(call, site)];
      const cache = valueOf<string>(call, 'cached in');
      const [node] = cache === undefined ? [] : nodesNamed(site, cache);
      return {
        target: target.length === 1 ? (target[0] as NodeRef) : target,
        deadline: valueOf<Micros>(call, 'timeout') ?? s(1),
        optional: valueOf<boolean>(call, 'optional') ?? false,
        ...onlyOf(call),
        ...(policies.length === 0 ? {} : { policies }),
        ...routingTo(site.parts.get(call.to)),
        ...(node === undefined ? {} : { cached: { tier: site.use.singleCache(node as NodeRef<CacheServerProtocol>) } }),
        ...(cache === undefined ? {} : cachePrefixOf(call, cache, site)),
      };
    });
}

/** `nth`: of its copies, from 0 on. */
export type Builder = (part: ComponentDesign, site: Site, nth: number) => AnyOptions;
export const node = <S, P>(options: NodeOptions<S, P>): AnyOptions => options as unknown as AnyOptions;
/** A small managed database: four vCPUs and PostgreSQL's `max_connections`. */
export const DATABASE = { cores: 4, work: ms(1), connections: 100 } as const;

export const coresOf = (part: ComponentDesign): number =>
  valueOf<number>(part, 'cores') ?? (part.is === 'database' ? DATABASE.cores : 1);
export const cpuOf = (part: ComponentDesign) => ({ cpu: { servers: coresOf(part) } });
