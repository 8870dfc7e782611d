/** Interprets databases, caches and brokers: which nodes form a cluster, who uses them, and what a Redis is used for. */
import { formatList, groupByEach, unique } from '../../../project/base/data.ts';
import { anyWord, BACKING, dashed, isBacking, productIn } from '../../../project/base/products.ts';
import { workloadOf } from '../../../project/base/system.ts';
import { FRONT_NAME } from './evidence.ts';
import { addMentions, calleesOf, guessCall, isStore, type Graph, type Mention, type Service } from './graph.ts';
import { primariesByVariable } from './replicas.ts';

const REPLICA = anyWord('replicas? slaves? secondary standby followers? read(?:only)?');
const NODE_WORD = /^(?:replicas?|slaves?|secondary|standby|followers?|read(?:only)?|primary|master|leader|main|node|)$/;

const clusterName = ({ name }: Service): string =>
  dashed(name)
    .replaceAll(/\d+/g, '')
    .split('-')
    .filter((word) => !NODE_WORD.test(word))
    .join('-');

const isReplica = ({ name }: Service): boolean => REPLICA.test(dashed(name));

/** Merges the services that are nodes of one cluster. Similar names are not enough, because `db1` and `db2` can be unrelated. */
export function mergeClusters(graph: Graph): void {
  const primaries = new Map<Service, Service>();
  for (const similar of groupByEach(graph.withRole(...BACKING), (one) => [
    `${one.role} ${clusterName(one)}`,
  ]).values()) {
    const members = similar.filter(
      (one) =>
        one.role === 'broker' ||
        /replset|cluster-enabled/i.test(one.workload.command) ||
        similar.some((other) => isReplica(other) || one.calls.has(other) || other.calls.has(one)),
    );
    const primary = members.find((one) => !isReplica(one));
    if (primary === undefined || members.length < 2) continue;
    for (const member of members) if (member !== primary) primaries.set(member, primary);
  }
  mergeNodes(graph, primaries);
  mergeNodes(graph, primariesByVariable(graph));
}

/** Replaces each key of `primaries` with its value. */
function mergeNodes(graph: Graph, primaries: ReadonlyMap<Service, Service>): void {
  for (const [primary, others] of groupByEach(primaries.keys(), (one) => [primaries.get(one) as Service])) {
    primary.nodes += others.reduce((sum, { nodes }) => sum + nodes, 0);
    primary.guesses.push(`${formatList([primary, ...others].map(({ name }) => name))} are one cluster`);
  }
  for (const service of graph.services) {
    const { calls, mentions } = service;
    for (const [callee, call] of [...calls]) {
      const primary = primaries.get(callee);
      if (primary === undefined) continue;
      const known = calls.get(primary);
      if (known === undefined || (known.evidence === 'start order' && call.evidence === 'address'))
        calls.set(primary, call);
      const moved = (mentions.get(callee) ?? []).map((one) => ({ ...one, isReplica: isReplica(callee) }));
      addMentions(service, primary, moved);
      mentions.delete(callee);
    }
  }
  graph.remove([...primaries.keys()], (one) => `nodes of ${primaries.get(one)?.name}`);
}

/** Returns the words of a name that are not generic: `carts` for both `carts-db` and `carts-service`. */
const ownerName = ({ name }: Service): string =>
  dashed(name)
    .split('-')
    .filter(
      (word) =>
        !/^(?:db|database|cache|store|service|svc|api|app|server|v\d+)$/.test(word) && productIn(word) === undefined,
    )
    .join('')
    .replace(/(?:service|s)$/, '');

/** Connects the stores that nothing refers to: to the service that they are named after, or to the only application. */
export function connectUnusedStores(graph: Graph): void {
  const callersOf = graph.callers();
  const programs = graph.withRole('app', 'worker');
  const owners = groupByEach(programs, (one) => [ownerName(one)]);
  const backends = programs.filter(({ name }) => !FRONT_NAME.test(dashed(name)));
  const users = backends.some(({ role }) => role === 'app') ? backends : programs;
  const isOneApplication = unique(users.map(({ workload }) => workload.code)).length === 1;
  for (const store of graph.withRole(...BACKING, 'pooler').filter((one) => callersOf(one).length === 0)) {
    const named = ownerName(store) === '' ? [] : (owners.get(ownerName(store)) ?? []);
    for (const owner of named) guessCall(owner, store, 'it is named after this service');
    if (named.length > 0 || !isOneApplication) continue;
    for (const program of users.filter((one) => calleesOf(one).every(({ role }) => role !== store.role)))
      guessCall(program, store, 'there is no other application that could use it');
  }
}

/** A client that reaches a database through a connection pooler also waits for the database to start. */
export function connectPoolers(graph: Graph): void {
  for (const pooler of graph.withRole('pooler')) {
    const databases = graph.withRole('sql');
    const [database] = [
      ...calleesOf(pooler).filter(({ role }) => isBacking(role)),
      ...(databases.length === 1 ? databases : []),
    ];
    for (const callee of calleesOf(pooler)) if (callee !== database) pooler.calls.delete(callee);
    if (database === undefined) {
      pooler.role = 'sql';
      pooler.guesses.push(
        'it stands for the database behind this connection pooler, without a limit from the pool size',
      );
      continue;
    }
    guessCall(pooler, database, 'it is the only SQL database');
    for (const { calls } of graph.services)
      if (calls.has(pooler) && calls.get(database)?.evidence === 'start order') calls.delete(database);
  }
}

const storesOf = (service: Service): readonly Service[] =>
  calleesOf(service).filter((one) => isStore(one) || one.role === 'pooler');

export const isNamedCache = ({ name }: Service): boolean => /cache/i.test(name);

const isForCache = ({ key = '' }: Mention): boolean => /cache/i.test(key) && !/broker|queue/i.test(key);
const OTHER_USE = anyWord('sessions? locks? results? rate-?limit(?:er)?');

/** A component has one type, so a Redis that is both a queue and a cache becomes two. */
export function separateCaches(graph: Graph, redises: readonly Service[]): void {
  const programs = graph.withRole('app', 'worker');
  const users = groupByEach(programs, ({ mentions }) => [...mentions.keys()]);
  for (const queue of redises.filter(({ role }) => role === 'broker')) {
    const consumers = new Set(programs.filter((one) => one.queue === queue).map(({ workload }) => workload.code));
    let cache: Service | undefined;
    for (const program of users.get(queue) ?? []) {
      const mentions = program.mentions.get(queue) ?? [];
      for (const { source } of mentions.filter(({ key = '' }) => OTHER_USE.test(dashed(key))))
        graph.warn(
          `${source} names the queue ${queue.name}, and that use is left out. Add a store if requests wait for it.`,
        );
      const reason = mentions.find(isForCache)?.source;
      if (reason === undefined) continue;
      cache ??= graph.add(workloadOf(`${queue.name}-cache`), 'cache', [
        `the cache on ${queue.name}, which is also a queue; to fail ${queue.name}, fail both`,
      ]);
      program.calls.set(cache, { evidence: 'address', reason });
      const mayPublish = program.messaging !== undefined || consumers.has(program.workload.code);
      if (mentions.every(isForCache) && !mayPublish) program.calls.delete(queue);
    }
  }
}

/** A Redis that is not a queue is a cache if each of its clients also has a database. Otherwise, it holds the only copy of its data. */
export function classifyRedis(graph: Graph): void {
  const callersOf = graph.callers();
  const decided = graph.withRole('redis').map((redis) => {
    const isCache =
      isNamedCache(redis) ||
      (!/session/i.test(redis.name) && callersOf(redis).every((one) => storesOf(one).length > 0));
    return [redis, isCache] as const;
  });
  for (const [redis, isCache] of decided) {
    redis.role = isCache ? 'cache' : 'kv';
    redis.guesses.push(
      isCache
        ? 'this Redis is a cache'
        : 'this Redis is a store, because it is not in front of a database for every client',
    );
  }
}

/** Makes each cache of a service the `cache` of one of its calls to a store. */
export function placeCaches(graph: Graph): void {
  for (const service of graph.services) {
    const stores = storesOf(service)
      .filter((one) => service.calls.get(one)?.only !== 'writes')
      .toSorted((a, b) => Number(b.role !== 'kv') - Number(a.role !== 'kv'));
    const caches = calleesOf(service).filter(({ role }) => role === 'cache');
    for (const [i, cache] of caches.entries()) {
      const call = service.calls.get(stores[i] ?? service);
      if (call === undefined) continue;
      call.cache = cache;
      if (call.only === 'reads')
        service.guesses.push(`its writes do not invalidate ${cache.name}, so entries last for their ttl`);
      service.calls.delete(cache);
    }
  }
}
