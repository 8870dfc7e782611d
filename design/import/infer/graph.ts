/** The services of an imported system and the calls between them, which the inference steps refine in place. */
import type { Address } from '../../../project/base/addresses.ts';
import { groupByEach } from '../../../project/base/data.ts';
import type { Role } from '../../../project/base/products.ts';
import { workloadOf, type Warn, type Workload } from '../../../project/base/system.ts';

import type { Code } from '../source/locate.ts';
import type { Messaging } from '../source/messaging.ts';

export interface Call {
  /** A route or an address shows that a call is made. The start order only suggests it. */
  readonly evidence: 'route' | 'address' | 'start order' | 'guess';
  /** Where the evidence was found, or the reason for the guess. */
  readonly reason: string;
  cache?: Service;
  /** Set if a proxy uses the callee only while its other backends are unavailable. */
  readonly isBackup?: boolean;
  /** Where the address of a read replica was found, if reads go to replicas. */
  replicaSource?: string | undefined;
  /** Set if the other requests reach the same store by another call. */
  only?: 'reads' | 'writes';
}

/** One place where a service names another. */
export interface Mention extends Pick<Address, 'host' | 'source' | 'key'> {
  /** Set if the host is a replica that was merged into its primary. */
  readonly isReplica?: boolean;
}

/** A number that the files state, with the variable, flag or file that holds it. */
export interface Setting {
  readonly value: number;
  readonly source: string;
}

export interface Service {
  /** A valid name for a component, which is unique in the graph. */
  readonly name: string;
  readonly workload: Workload;
  role: Role;
  readonly calls: Map<Service, Call>;
  /** All the addresses that it has for each service. A call keeps only one as its reason. */
  readonly mentions: Map<Service, readonly Mention[]>;
  readonly guesses: string[];
  code?: Code | undefined;
  /** The use of a broker that its source code shows. */
  messaging?: Messaging & { readonly broker: Service };
  /** The server in whose process a worker runs. */
  partOf?: Service;
  /** The queue that a worker consumes. */
  queue?: Service;
  /** Set for a broker that is written as a log, each of whose workers receives every message. */
  isLog?: boolean;
  /** The number of jobs that each instance of a worker processes at the same time. */
  concurrency?: Setting;
  /** The number of connections from each instance of a pooler to its database. */
  pool?: Setting;
  /** Set for a worker without a queue, which is written as a server so that it creates no load. */
  isIdle?: boolean;
  /** The number of nodes of a store or broker. */
  nodes: number;
  /** Set if the callees of a proxy are interchangeable. Otherwise, they serve different requests. */
  balances?: 'round robin' | 'least connections';
  /** Set for a load balancer that is no process of its own. */
  isEmbedded?: boolean;
}

/** Names that YAML or a design would read as something else. */
const RESERVED = /^(?:true|false|null|yes|no|on|off|none|never|unlimited|all|forever|no-limit|infinite)$|^\P{L}/iu;

const MAX_MENTIONS = 100;

export class Graph {
  services: readonly Service[] = [];
  /** The services that receive requests from users, with the reason. */
  readonly entries = new Map<Service, string>();
  /** The names of the workloads that are left out, with the reason. */
  readonly omitted: [string, string][] = [];
  readonly warn: Warn;
  private readonly names = new Set<string>();
  private readonly balancers = new Map<string, Service>();

  constructor(warn: Warn) {
    this.warn = warn;
  }

  /** Reserves a valid name that is as close as possible to `wanted`. */
  uniqueName(wanted: string): string {
    const words = [
      ...wanted
        .normalize('NFC')
        .replaceAll(/[^\p{L}\p{N}_-]+/gu, '-')
        .replace(/^[_-]+/, ''),
    ]
      .slice(0, 63)
      .join('')
      .replace(/-+$/, '');
    const stem = words === '' ? 'service' : RESERVED.test(words) ? `service-${words}` : words;
    let name = stem;
    for (let i = 2; this.names.has(name.toLowerCase()); i++) name = `${stem}-${i}`;
    this.names.add(name.toLowerCase());
    return name;
  }

  add(workload: Workload, role: Role, guesses: readonly string[] = []): Service {
    const name = this.uniqueName(workload.name);
    const service = {
      name,
      workload,
      role,
      calls: new Map(),
      mentions: new Map(),
      guesses: [...guesses, ...workload.guesses],
      nodes: workload.runtime.instances,
    };
    this.services = [...this.services, service];
    return service;
  }

  /** Returns the only member, or a load balancer for members that share an address. */
  balancerOf(
    members: readonly Service[],
    name: string,
    reason: string,
    policy: Service['balances'] = 'round robin',
    backups: readonly Service[] = [],
  ): Service {
    const key = groupKey(members, backups);
    const known = members.length === 1 ? members[0] : this.balancers.get(key);
    if (known !== undefined) return known;
    const balancer = this.add(workloadOf(this.names.has(name) ? `${name}-balancer` : name), 'proxy', [
      `it stands for ${reason}, and is not a separate process`,
    ]);
    balancer.balances = policy;
    balancer.isEmbedded = true;
    for (const member of members)
      balancer.calls.set(member, { evidence: 'route', reason, isBackup: backups.includes(member) });
    this.balancers.set(key, balancer);
    return balancer;
  }

  /** Removes services with the calls to them. Those without a reason are not reported. */
  remove(services: readonly Service[], reasonOf: (service: Service) => string | undefined): void {
    const removed = new Set(services);
    for (const service of removed) {
      const reason = reasonOf(service);
      if (reason !== undefined) this.omitted.push([service.workload.name, reason]);
      this.entries.delete(service);
    }
    this.services = this.services.filter((one) => !removed.has(one));
    for (const { calls } of this.services)
      for (const callee of calls.keys()) if (removed.has(callee)) calls.delete(callee);
  }

  withRole(...roles: readonly Role[]): readonly Service[] {
    return this.services.filter(({ role }) => roles.includes(role));
  }

  /** Returns a function that gives the callers of a service, as they are now. */
  callers(): (service: Service) => readonly Service[] {
    const callers = groupByEach(this.services, calleesOf);
    return (service) => callers.get(service) ?? [];
  }

  /** Returns a function that gives the services to which work flows from a service: its callees, or the workers of a queue. */
  successors(): (service: Service) => readonly Service[] {
    const workers = groupByEach(this.services, ({ queue }) => (queue === undefined ? [] : [queue]));
    return (service) => [...calleesOf(service), ...(workers.get(service) ?? [])];
  }
}

/** Identifies a group of backends, in any order. */
export const groupKey = (members: readonly Service[], backups: readonly Service[]): string =>
  members
    .map((one) => (backups.includes(one) ? `(${one.name})` : one.name))
    .toSorted()
    .join(' ');

export const calleesOf = ({ calls }: Service): readonly Service[] => [...calls.keys()];

export const servesRequests = ({ role }: Service): boolean => role === 'app' || role === 'proxy';

export const isStore = ({ role }: Service): boolean => role === 'sql' || role === 'kv';

/** Returns `starts` and the services that they lead to, nearest first. */
export function reachable(
  starts: Iterable<Service>,
  next: (service: Service) => readonly Service[] = calleesOf,
): Set<Service> {
  const reached = new Set(starts);
  for (const service of reached) for (const other of next(service)) reached.add(other);
  return reached;
}

export function addMentions({ mentions }: Service, callee: Service, added: readonly Mention[]): void {
  if (added.length > 0) mentions.set(callee, [...(mentions.get(callee) ?? []), ...added].slice(0, MAX_MENTIONS));
}

export function guessCall(from: Service, to: Service, reason: string): void {
  if (from !== to && !from.calls.has(to)) from.calls.set(to, { evidence: 'guess', reason });
}
