/**
 * Decides which callees the `cache`, `sql database` and `kv store` types describe. These have one service time and no
 * error rate, and treat writes differently from reads. A queue ignores reads, so the requests that reach one are writes.
 */
import { mean } from '../base/statistics.ts';
import { countOf } from '../base/collections.ts';
import { allRequests, durationOf, type Request } from '../traces/request.ts';
import type { Component, Operation, Topology } from './components.ts';

export interface Access {
  /** The operations that reach a queue. */
  readonly publishes: ReadonlySet<Operation>;
  /** The operations that only get reads in the design. */
  readonly isReadOnly: (operation: Operation) => boolean;
  /** The databases that can have the type of a store. */
  readonly stores: ReadonlySet<Component>;
}

const CACHES = /redis|memcache|valkey|hazelcast|ehcache|geode|coherence/;
const SQL = /sql|postgres|maria|oracle|db2|cockroach|h2|derby|spanner|hana|redshift|tidb/;
const DOCUMENTS = /mongo|cassandra|dynamo|couch|hbase|cosmos|elastic|opensearch|etcd/;

export const isCache = ({ system = '' }: Component): boolean => CACHES.test(system);
export const isSql = ({ system = '' }: Component): boolean => SQL.test(system);
export const isDatabase = (one: Component): boolean => isSql(one) || DOCUMENTS.test(one.system ?? '');

/** Returns whether one service time without errors describes all operations of a component. */
export function isUniform({ operations }: Component): boolean {
  const means = operations.map(({ requests }) => mean(requests.map(durationOf)));
  const requests = operations.flatMap((one) => one.requests);
  const isReliable = countOf(requests, ({ isError }) => isError) <= requests.length / 1_000;
  return isReliable && Math.max(...means) <= 1.25 * Math.min(...means) + 500;
}

export function accessOf({ components, entries, operationOf, targetOf }: Topology): Access {
  const operations = components.flatMap((one) => one.operations);
  const callees = new Map(
    operations.map((one) => [one, [...new Set(one.requests.flatMap(({ calls }) => calls.map(targetOf)))]]),
  );
  const reachedFrom = (first: Iterable<Operation>, next = (one: Operation) => callees.get(one)): Set<Operation> => {
    const reached = new Set(first);
    for (const one of reached) for (const callee of next(one) ?? []) reached.add(callee);
    return reached;
  };
  const publishes = new Set<Operation>();
  for (const one of operations.toReversed())
    if (one.component.role === 'consumer' || callees.get(one)?.some((callee) => publishes.has(callee)))
      publishes.add(one);
  const entered = [...new Set(entries.map(({ request }) => operationOf(request)))];
  const written = reachedFrom(entered.filter((one) => publishes.has(one)));
  const stores = new Set(
    components.filter((one) => isDatabase(one) && isUniform(one) && !one.operations.some((op) => written.has(op))),
  );
  // Clients send only commands if their component waits for a queue and for no store, whichever endpoint they name.
  const sendsCommands = (first: Operation): boolean => {
    const awaited = reachedFrom([first], (one) =>
      one.component.role === 'consumer' ? [] : [...one.component.operations, ...(callees.get(one) ?? [])],
    );
    const reached = [...awaited].map(({ component }) => component);
    return reached.some(({ role }) => role === 'consumer') && !reached.some((one) => stores.has(one));
  };
  const commanded = reachedFrom(entered.filter(sendsCommands));
  return { publishes, stores, isReadOnly: (one) => !written.has(one) && !commanded.has(one) };
}

/**
 * Returns the workers to whose queue several requests of one trace publish. Their messages can have the same idempotency
 * key in a run, whereas the messages of one request never do.
 */
export function sharedQueues({ components, entries, targetOf }: Topology): ReadonlySet<Component> {
  const shared = new Set<Component>();
  for (const entry of components.some(({ role }) => role === 'consumer') ? entries : []) {
    const publishers = new Map<Component, Request>();
    for (const request of allRequests([entry]))
      for (const { component } of request.calls.map(targetOf))
        if (component.role === 'consumer' && publishers.getOrInsert(component, request) !== request)
          shared.add(component);
  }
  return shared;
}
