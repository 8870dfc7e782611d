/** The broadcast and g-set workloads. Both add distinct integers to an eventually consistent set, and read it. */
import { toPlain } from '../protocol/json.ts';
import { anyValue, listOf } from '../protocol/schema.ts';
import { replyChecks } from './reply-checks.ts';
import { complete, FINAL_READ, once, operation, rpc } from './rpc.ts';
import { setChecks, setMetrics } from './set-checks.ts';
import { topologyOf } from './topologies.ts';
import type { ClientOperation, Workload, WorkloadFactory } from './workload.ts';

/** `field` is the field of `read_ok` that lists the values. */
function setWorkload(concurrency: number, field: string, add: (value: number) => ClientOperation): Workload {
  const read = (f: string): ClientOperation =>
    operation({ f }, 'any error', function* () {
      return toPlain((yield* rpc({ type: 'read' }, { [field]: listOf(anyValue) }))[field] ?? []);
    });
  return {
    hasFinalPhase: true,
    clients(random) {
      let count = 0;
      return Array.from({ length: concurrency }, () => ({
        next: () => (random.chance(0.5) ? add(count++) : read('read')),
        final: once(() => read(FINAL_READ)),
      }));
    },
    checks: () => [...setChecks(), ...replyChecks()],
    metrics: setMetrics,
  };
}

export const broadcast: WorkloadFactory = ({ nodes, concurrency, topology: name = 'grid' }) => {
  const topology = topologyOf(name, nodes);
  return {
    ...setWorkload(concurrency, 'messages', (message) =>
      operation({ f: 'broadcast', input: message }, 'definite errors', function* () {
        yield* rpc({ type: 'broadcast', message });
      }),
    ),
    setup: () => complete(rpc({ type: 'topology', topology }), 'any error'),
  };
};

/** Maelstrom's g-set client treats every error of an add as indefinite. */
export const gSet: WorkloadFactory = ({ concurrency }) =>
  setWorkload(concurrency, 'value', (element) =>
    operation({ f: 'add', input: element }, 'no error', function* () {
      yield* rpc({ type: 'add', element });
    }),
  );
