/** Decides which services consume which queue. Deployment files show who connects to a broker, but not in which direction messages flow. */
import { groupByEach } from '../../../project/base/data.ts';
import { isBacking } from '../../../project/base/products.ts';
import { calleesOf, guessCall, isStore, reachable, type Graph, type Service } from './graph.ts';
import { isNamedCache } from './stores.ts';

/** A service that others send requests to is a server, whatever its name. */
export function separateWorkers(graph: Graph): void {
  const callersOf = graph.callers();
  for (const worker of graph.withRole('worker')) {
    const isAddressed = callersOf(worker).some(({ calls, workload }) => {
      const evidence = calls.get(worker)?.evidence;
      return evidence === 'route' || (evidence === 'address' && workload.code !== worker.workload.code);
    });
    if (isAddressed) {
      worker.role = 'app';
      worker.guesses.splice(0, Infinity, ...worker.workload.guesses);
    } else for (const { calls } of callersOf(worker)) calls.delete(worker);
  }
}

const isDatabase = (service: Service): boolean => isStore(service) || service.role === 'pooler';
const isData = ({ role }: Service): boolean => isBacking(role) || role === 'pooler';

export function connectQueues(graph: Graph): void {
  findUnnamedConsumers(graph);
  const byCode = groupByEach(
    graph.withRole('app').toSorted((a, b) => calleesOf(b).filter(isStore).length - calleesOf(a).filter(isStore).length),
    ({ workload }) => [workload.code],
  );
  const twinOf = ({ workload }: Service): Service | undefined => byCode.get(workload.code)?.[0];
  const brokers = graph.withRole('broker');
  const candidates = brokers.length > 0 ? brokers : graph.withRole('redis').filter((one) => !isNamedCache(one));
  for (const worker of graph.withRole('worker')) {
    const twin = twinOf(worker);
    const missing = worker.calls.size === 0 ? isData : calleesOf(worker).some(isDatabase) ? () => false : isDatabase;
    for (const store of twin === undefined ? [] : calleesOf(twin).filter(missing))
      guessCall(worker, store, `it runs the same code as ${twin?.name}`);
    const { code, messaging } = worker;
    // A worker whose own code and configuration show no broker polls something else.
    const isKnown = code?.isShared === false && code.files.some(({ isConfig }) => !isConfig) && twin === undefined;
    const only = candidates.length === 1 && !isKnown ? candidates[0] : undefined;
    const queue = (messaging?.consumes === undefined ? undefined : messaging.broker) ?? queueOf(worker) ?? only;
    if (queue === undefined) {
      worker.role = 'app';
      worker.isIdle = true;
      worker.guesses.push('no queue was found for it, so it is idle');
      continue;
    }
    worker.queue = queue;
    if (messaging?.publishes === undefined) worker.calls.delete(queue);
  }
  const callersOf = graph.callers();
  const consumers = groupByEach(graph.withRole('worker'), ({ queue }) => [queue as Service]);
  for (const [queue, workers] of consumers) {
    if (queue.role === 'redis')
      queue.guesses.push(`this Redis is a job queue, because ${workers[0]?.name} processes jobs and uses it`);
    queue.role = 'broker';
    for (const worker of workers) {
      const twin = twinOf(worker);
      const hasProducer = callersOf(queue).some((one) => one === twin || one.workload.code !== worker.workload.code);
      if (twin !== undefined && !hasProducer && worker.partOf === undefined)
        guessCall(twin, queue, `it runs the same code as the worker ${worker.name}`);
    }
  }
  for (const broker of brokers.filter((one) => !consumers.has(one) && callersOf(one).length > 0))
    graph.warn(
      `No consumer of ${broker.name} was found, so all its clients only publish. Add workers with \`queue: ${broker.name}\`.`,
    );
}

function queueOf(worker: Service): Service | undefined {
  const rank = (callee: Service): number =>
    (/broker|queue/i.test(`${worker.calls.get(callee)?.reason} ${callee.name}`) ? 4 : 0) +
    (callee.role === 'broker' ? 4 : 0) +
    (callee.name.startsWith(worker.name) ? 2 : 0) +
    (isNamedCache(callee) ? 0 : 1);
  return calleesOf(worker)
    .filter(({ role }) => role === 'broker' || role === 'redis')
    .toSorted((a, b) => rank(b) - rank(a))[0];
}

/** A client of a broker that no request can reach must get its work from the broker. */
function findUnnamedConsumers(graph: Graph): void {
  const callersOf = graph.callers();
  const reached = reachable(graph.entries.keys());
  const getsRequests = (one: Service): boolean =>
    one.role === 'app' && (graph.entries.has(one) || callersOf(one).length > 0);
  for (const broker of graph.withRole('broker')) {
    if (!callersOf(broker).some((one) => reached.has(one))) continue;
    for (const client of callersOf(broker).filter((one) => one.role === 'app' && !getsRequests(one))) {
      if (client.messaging !== undefined) continue;
      client.role = 'worker';
      client.guesses.push(`a worker, because it uses ${broker.name} and nothing calls it`);
    }
  }
}
