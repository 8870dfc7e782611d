/** Runs a workload against a synchronous server, with a random interleaving and lost messages, and checks the history. */
import { History } from '../../../../sim/history/history.ts';
import { ms, RandomStream, s } from '../../../../sim/index.ts';
import { formatJson, parseJson } from '../../../../programs/maelstrom/protocol/json.ts';
import { WORKLOADS } from '../../../../programs/maelstrom/workloads/index.ts';
import { FINAL_PHASE_LIMIT } from '../../../../programs/maelstrom/workloads/workload.ts';

export const NODES = ['n0', 'n1', 'n2'];

export const workloadOf = (name, options = {}) =>
  WORKLOADS[name]({ nodes: NODES, concurrency: 6, latency: 0, ...options });

export function verdictsOf(workload, operations, view = {}) {
  const verdicts = workload.checks().map((check) => check.begin({ operations, ...view }).finish());
  const violations = verdicts.filter(({ status }) => status === 'violated');
  return { verdicts, violations, kinds: violations.map(({ witness }) => witness.facts?.kind) };
}

/**
 * `createServer(random)` returns `(body, { node, now, isFinal }) => reply`. With probability `trouble`, a request of
 * the main phase is lost, loses its reply, or gets a definite or an indefinite error, and an operation
 * is withheld as the shrinker would.
 */
export function drive(name, createServer, { seed = 0, count = 300, trouble = 0, ...options } = {}) {
  const workload = workloadOf(name, options);
  const random = new RandomStream(String(seed), 'test');
  const server = createServer(random);
  const history = new History();
  const requests = [];
  let now = 0;
  function* exchange(slot, operation, isFinal) {
    if (!isFinal && random.chance(trouble)) return;
    const id = history.invoke(`c${slot.index}.${slot.life}`, now, operation.invocation);
    let step = operation.exchange.next();
    while (!step.done) {
      yield;
      const fate = !isFinal && random.chance(trouble) ? random.int(5) : -1;
      const body = parseJson(formatJson(step.value.body));
      requests.push(body);
      let reply = fate === 0 || fate === 1 ? undefined : server(body, { node: slot.node, now, isFinal });
      if (fate >= 0) reply = fate % 2 === 0 ? undefined : { type: 'error', code: fate === 1 ? 11 : 13 };
      reply &&= parseJson(formatJson(reply));
      yield;
      step = operation.exchange.next(reply);
    }
    history.complete(id, now, step.value.outcome, step.value.output, slot.node);
    if (step.value.outcome === 'info') slot.life++;
  }
  const slots = workload
    .clients(new RandomStream(String(seed), 'clients'))
    .map((client, index) => ({ client, index, life: 0, node: NODES[index % NODES.length] }));
  function interleave(flowOf) {
    const flows = slots.map(flowOf);
    while (flows.length > 0) {
      now += random.int(ms(20));
      const i = random.int(flows.length);
      if (flows[i].next().done) flows.splice(i, 1);
    }
  }
  interleave(function* (slot) {
    while (history.operations.length < count) yield* exchange(slot, slot.client.next(now), false);
  });
  const end = (now += s(10)) + FINAL_PHASE_LIMIT;
  const isOpen = () => workload.hasFinalPhase && now < end;
  interleave(function* (slot) {
    for (let operation; isOpen() && (operation = slot.client.final(now));) yield* exchange(slot, operation, true);
  });
  const { operations } = history;
  const view = trouble > 0 ? { firstFaultAt: 0 } : {};
  return { workload, operations, requests, ...verdictsOf(workload, operations, view) };
}

/** Builds a history from `[f, input, output, outcome]` rows that run one after another, a second apart. */
export function sequentialHistory(rows) {
  const history = new History();
  for (const [i, [f, input, output, outcome = 'ok']] of rows.entries())
    history.complete(history.invoke('c0', s(i), { f, input }), s(i) + ms(100), outcome, output, 'n0');
  return history.operations;
}

/** Runs the first operation named `f` with the given replies, and returns its completion. */
export function completionOf(name, f, ...replies) {
  const clients = workloadOf(name).clients(new RandomStream('seed', 'clients'));
  for (let i = 0; ; i++) {
    const { invocation, exchange } = clients[i % clients.length].next(0);
    if (invocation.f !== f) continue;
    let step = exchange.next();
    for (const reply of replies) step = exchange.next(typeof reply === 'function' ? reply(step.value.body) : reply);
    return step.value;
  }
}
