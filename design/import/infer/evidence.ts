/** Adds the calls for which the files hold evidence: routes of proxies, addresses, and the start order. */
import { formatList, groupByEach, unique } from '../../../project/base/data.ts';
import {
  anyWord,
  dashed,
  isAuxiliary,
  isBacking,
  productIn,
  productOfImage,
  type Role,
} from '../../../project/base/products.ts';
import { workloadOf, type System } from '../../../project/base/system.ts';
import { addressesOf, type Address } from '../../../project/base/addresses.ts';
import { mentionsIn, referencesIn } from '../source/references.ts';
import {
  addMentions,
  groupKey,
  calleesOf,
  guessCall,
  servesRequests,
  type Graph,
  type Mention,
  type Service,
} from './graph.ts';
import { routesOf } from '../../../project/base/proxy-routes.ts';

const LOCAL = /^(?:localhost|127\.[\d.]+|0\.0\.0\.0|host\.docker\.internal)$|\.localhost$/;
const ONLY_PRODUCTS = /^(?:amqps?|rediss?|postgres|postgresql|mysql|mongodb|nats|kafka)$/;

/** A key of several words, such as `CART_ADDR`, is unlikely to appear in code by chance. */
const DISTINCT_KEY = /[a-z][A-Z]|_/;

export const FRONT_NAME = anyWord(
  'front(?:-?end)? web(?:app|site)? ui client www gateway edge(?:-router)? productpage storefront',
);

export class Evidence {
  private readonly graph: Graph;
  private readonly system: System;
  private readonly byWorkload: ReadonlyMap<unknown, Service>;
  private readonly external = new Map<string, Service>();

  constructor(graph: Graph, system: System) {
    this.graph = graph;
    this.system = system;
    this.byWorkload = new Map(graph.services.map((one) => [one.workload, one]));
  }

  collect(): void {
    const all = this.graph.services;
    const found = new Map(all.map((one) => [one, addressesOf(one.workload)]));
    const directories = this.directories(found);
    const lookedUp = lookedUpAddresses(found);
    for (const service of all) {
      if (service.role === 'proxy' && this.addRoutes(service)) continue;
      const addresses = found.get(service) ?? [];
      const directory = [...(directories.get(service) ?? []), ...(service.code?.isShared === false ? lookedUp : [])];
      this.addAddresses(service, addresses, new Set(directory));
      this.addReferences(service);
      const reason = this.system.format === 'Compose' ? 'depends_on' : 'an init container waits for it';
      for (const callee of service.workload.waitsFor.flatMap((host) => this.resolve(host, service)))
        if (callee !== service && !service.calls.has(callee))
          service.calls.set(callee, { evidence: 'start order', reason });
    }
  }

  private resolve(host: string, from: Service): readonly Service[] {
    return this.system.resolve(host, from.workload).flatMap((workload) => this.byWorkload.get(workload) ?? []);
  }

  /** Returns whether the proxy has a route to an application. */
  private addRoutes(proxy: Service): boolean {
    const routes = routesOf(proxy.workload).map((route) => {
      const unknown = route.hosts.filter(
        (host) => !LOCAL.test(host) && this.resolve(host, proxy).length === 0 && !this.isExpectedAbsent(host),
      );
      if (unknown.length > 0)
        this.graph.warn(
          `${proxy.name}: ${route.source} routes to ${formatList(unknown)}, which is not a known service.`,
        );
      const members = unique(route.hosts.flatMap((host) => this.resolve(host, proxy))).filter(
        (one) => one !== proxy && !isAuxiliary(one.role),
      );
      const active = route.hosts.flatMap((host) => (route.backups?.includes(host) ? [] : this.resolve(host, proxy)));
      const backups = members.filter((one) => !active.includes(one));
      return { route, members, backups: backups.length < members.length ? backups : [] };
    });
    const distinct = [
      ...groupByEach(routes, ({ members, backups }) =>
        members.length === 0 ? [] : [groupKey(members, backups)],
      ).values(),
    ];
    for (const { route, members, backups } of distinct.flatMap((same) => same.slice(0, 1))) {
      const policy = route.leastConnections === true ? 'least connections' : 'round robin';
      const name = route.name ?? route.hosts[0]?.split('.')[0] ?? '';
      const callees =
        distinct.length === 1
          ? members
          : [this.graph.balancerOf(members, name, `a group of backends in ${route.source}`, policy, backups)];
      for (const callee of callees)
        proxy.calls.set(callee, { evidence: 'route', reason: route.source, isBackup: backups.includes(callee) });
      if (distinct.length === 1) proxy.balances = policy;
    }
    return distinct.length > 0;
  }

  /** Telemetry and inactive services are often configured but not started. */
  private isExpectedAbsent(host: string): boolean {
    return this.system.inactive.has(host) || isAuxiliary(productIn(host) ?? 'app');
  }

  /**
   * Finds the addresses that a service has only because it shares a list of all services, such as one ConfigMap.
   * The sign is that the list also names the service itself, and that a service which it does not name has it too.
   */
  private directories(found: ReadonlyMap<Service, readonly Address[]>): ReadonlyMap<Service, ReadonlySet<string>> {
    const holders = groupByEach(this.graph.withRole('app'), (one) => (found.get(one) ?? []).map(keyOf));
    const own = new Map(
      [...found].map(([one, all]) => [one, all.filter(({ host }) => this.resolve(host, one).includes(one))]),
    );
    return new Map(
      [...own].map(([service, addresses]) => {
        const sharing = addresses
          .flatMap((address) => holders.get(keyOf(address)) ?? [])
          .filter((one) => one !== service);
        const files = new Set(
          sharing.length > 0 ? addresses.filter(({ isInFile }) => isInFile).map(({ source }) => source) : [],
        );
        const sharingVariables = addresses
          .filter(({ isInFile }) => isInFile !== true)
          .flatMap((address) => holders.get(keyOf(address)) ?? []);
        const front = sharingVariables.find((one) => own.get(one)?.length === 0);
        const listed = [
          ...((front && found.get(front)) ?? []).filter(({ host }) =>
            this.resolve(host, service).every(servesRequests),
          ),
          ...(found.get(service) ?? []).filter(({ source }) => files.has(source)),
        ];
        return [service, new Set(listed.map(keyOf))];
      }),
    );
  }

  private addAddresses(service: Service, addresses: readonly Address[], directory: ReadonlySet<string>): void {
    const isReported = !isAuxiliary(service.role) && !isBacking(service.role);
    const listed = addresses.filter(
      (one) =>
        directory.has(keyOf(one)) &&
        this.resolve(one.host, service).some((to) => to !== service && !isAuxiliary(to.role)),
    );
    this.addListed(service, listed);
    if (listed.length > 0 && isReported && service.code?.isShared !== false)
      this.graph.warn(
        `${service.name} shares a list of addresses (${formatList(unique(listed.map(({ source }) => source)), 4)}) with other services, which does not show whom it calls. Add its calls.`,
      );
    for (const address of addresses.filter((one) => !directory.has(keyOf(one)))) {
      const members = this.resolve(address.host, service);
      if (members.includes(service)) continue;
      if (members.length === 0) {
        if (isReported && address.isInFile !== true) this.addUnresolved(service, address);
        continue;
      }
      // The name `user-db` suggests SQL, but MONGO_HOST=user-db shows better.
      for (const member of members)
        if (
          member.role === 'sql' &&
          productOfImage(member.workload.image) === undefined &&
          externalRole(address) === 'kv'
        )
          member.role = 'kv';
      this.addCall(service, members, address);
    }
  }

  private addCall(service: Service, members: readonly Service[], mention: Mention): void {
    const { host, source: reason } = mention;
    const isGroup = !isAuxiliary(service.role) && !isBacking(service.role) && members.every(servesRequests);
    const callees = isGroup
      ? [this.graph.balancerOf(members, host.split('.')[0] ?? '', `the address ${host}`)]
      : members;
    for (const callee of callees) {
      addMentions(service, callee, [mention]);
      // The name of a variable such as CELERY_BROKER_URL shows what a Redis is used for.
      if (service.calls.get(callee)?.evidence !== 'address' || /^\w*(?:broker|queue)/i.test(reason))
        service.calls.set(callee, { evidence: 'address', reason });
    }
  }

  /** Adds the entries of a shared list of addresses that the code of the service looks up. */
  private addListed(service: Service, listed: readonly Address[]): void {
    if (service.code?.isShared !== false) return;
    const byKey = groupByEach(listed, ({ key }) => (key === undefined ? [] : [key]));
    const keys = [...byKey].filter(([key, all]) => all.length === 1 && DISTINCT_KEY.test(key)).map(([key]) => key);
    for (const [key, place] of mentionsIn(service.code.files, new Set(keys)))
      for (const { host } of byKey.get(key) ?? [])
        this.addCall(service, this.resolve(host, service), { host, key, source: place });
  }

  /** Adds the services that its source code names. Code that several programs share shows only their stores and brokers. */
  private addReferences(service: Service): void {
    const { code, workload } = service;
    for (const { host, place } of referencesIn(code?.files ?? [], workload)) {
      // A name in a service registry often has a prefix that the host lacks.
      const name = this.resolve(host, service).length > 0 ? host : host.replace(/^(?:srv|svc)-/, '');
      const members = this.resolve(name, service);
      const isPlausible = (callee: Service): boolean =>
        callee !== service &&
        !isAuxiliary(callee.role) &&
        callee.role !== 'worker' &&
        (code?.isShared === false || !servesRequests(callee));
      if (members.length > 0 && members.every(isPlausible))
        this.addCall(service, members, { host: name, source: place });
    }
  }

  private addUnresolved(service: Service, address: Address): void {
    const { host, port, source } = address;
    if (LOCAL.test(host)) {
      const isFront = FRONT_NAME.test(dashed(service.name)) || /api|backend/i.test(source);
      const target = this.graph.withRole('app').find(({ workload }) => workload.published.includes(port ?? 0));
      if (
        isFront &&
        target !== undefined &&
        !service.workload.published.includes(port ?? 0) &&
        !FRONT_NAME.test(dashed(target.name))
      )
        guessCall(service, target, `${source} names its published port, so the browser may make this call`);
      return;
    }
    if (
      this.isExpectedAbsent(host) ||
      (/^(?:true|false|none|null|auto|default|[\d.]*\d[a-z]{0,2})$/.test(host) &&
        address.scheme === undefined &&
        port === undefined)
    )
      return;
    const role = externalRole(address);
    if (
      role !== undefined &&
      (host.includes('.') || this.system.format === 'Kubernetes' || address.scheme !== undefined)
    ) {
      const callee =
        this.external.get(host) ??
        this.graph.add(workloadOf(/^[\d.]+$/.test(host) ? `external-${role}` : (host.split('.')[0] ?? host)), role, [
          `it runs outside these files, at ${host}`,
        ]);
      this.external.set(host, callee);
      this.addCall(service, [callee], address);
      this.graph.warn(`${host} is not a known service, and is added as the external component ${callee.name}.`);
    } else if (address.scheme !== undefined || port !== undefined || /host|addr/i.test(source)) {
      this.graph.warn(
        `${service.name}: ${source} names ${host}, which is not a service that it can reach. Add the call if requests depend on it.`,
      );
    }
  }
}

/** Finds the addresses in the files that several programs share, and in which the code of one looks up a key. */
function lookedUpAddresses(found: ReadonlyMap<Service, readonly Address[]>): readonly string[] {
  const inFiles = (one: Service): readonly Address[] =>
    (found.get(one) ?? []).filter(({ isInFile, key = '' }) => isInFile === true && DISTINCT_KEY.test(key));
  const programs = [...found.keys()].filter(({ code }) => code?.isShared === false);
  const holders = groupByEach(programs, (one) => inFiles(one).map(keyOf));
  return unique(
    programs.flatMap((program) => {
      const shared = inFiles(program).filter((one) => (holders.get(keyOf(one))?.length ?? 0) > 1);
      const mentioned = mentionsIn(program.code?.files ?? [], new Set(shared.map(({ key = '' }) => key)));
      const files = new Set(shared.filter(({ key = '' }) => mentioned.has(key)).map(({ source }) => source));
      return shared.filter(({ source }) => files.has(source)).map(keyOf);
    }),
  );
}

const keyOf = ({ source, host }: Address): string => `${source} ${host}`;

const PORTS: Readonly<Record<number, Role>> = {
  5432: 'sql',
  3306: 'sql',
  27017: 'kv',
  6379: 'redis',
  11211: 'cache',
  5672: 'broker',
  9092: 'broker',
};

/** Recognises a managed database, cache or broker by its scheme, its port or the name of its variable. */
function externalRole({ scheme, port, source }: Address): Role | undefined {
  const protocol = scheme?.split('+')[0] ?? '';
  if (ONLY_PRODUCTS.test(protocol)) return productIn(protocol.replace('rediss', 'redis')) ?? 'broker';
  if (!/host|addr|server|broker/i.test(source)) return undefined;
  const role =
    PORTS[port ?? 0] ?? productIn(source) ?? (anyWord('db database pghost').test(dashed(source)) ? 'sql' : 'app');
  return isBacking(role) && role !== 'mail' ? role : undefined;
}

/** Removes the calls for which the start order is the only evidence, where another explanation is more likely. */
export function dropStartOrder(graph: Graph): void {
  const isShown = (from: Service, to: Service): boolean =>
    (from.calls.get(to)?.evidence ?? 'start order') !== 'start order';
  const addressed = new Set(graph.services.flatMap((from) => calleesOf(from).filter((to) => isShown(from, to))));
  for (const from of graph.services) {
    const hasAddresses = calleesOf(from).some((to) => servesRequests(to) && isShown(from, to));
    const dropped = calleesOf(from).filter((to) => {
      if (isShown(from, to) || !servesRequests(to)) return false;
      const isBehindProxy = to.role === 'proxy' && from.role !== 'proxy' && to.workload.published.length > 0;
      const waitsForMigrations = from.role === 'worker' && from.workload.code === to.workload.code;
      return isShown(to, from) || isBehindProxy || waitsForMigrations || (hasAddresses && addressed.has(to));
    });
    for (const to of dropped) from.calls.delete(to);
    if (dropped.length > 0)
      from.guesses.push(
        `it only starts after ${formatList(dropped.map(({ name }) => name))}, and makes no calls there`,
      );
  }
}
