/**
 * The lin-kv workload: reads, writes and compare-and-sets on linearizable registers.
 *
 * As in Jepsen, clients form groups of two for each node. A group works on one key, and its first half only reads.
 * Maelstrom rejects a concurrency that leaves a group incomplete, but here the last group may be smaller.
 */
import { s, type Micros, type RandomStream } from '../../../sim/index.ts';
import { toPlain } from '../protocol/json.ts';
import { anyValue } from '../protocol/schema.ts';
import { registerCheck } from './register-check.ts';
import { replyChecks } from './reply-checks.ts';
import { operation, rpc } from './rpc.ts';
import type { ClientOperation, Exchange, Completion, WorkloadClient, WorkloadFactory } from './workload.ts';

const VALUES = 5;
/**
 * A group moves to a new key after this many clients have used its key, counting a client again after each indefinite
 * operation. This bounds the checker's search.
 */
const CLIENTS_PER_KEY = 20;

const read = (key: number, timeout: Micros): ClientOperation =>
  operation({ f: 'read', key: String(key) }, 'any error', function* () {
    return toPlain((yield* rpc({ type: 'read', key }, { value: anyValue }, timeout)).value);
  });

function update(key: number, timeout: Micros, random: RandomStream): ClientOperation {
  const value = random.int(VALUES);
  if (random.chance(1 / 3))
    return operation({ f: 'write', key: String(key), input: value }, 'definite errors', function* () {
      yield* rpc({ type: 'write', key, value }, {}, timeout);
    });
  const from = random.int(VALUES);
  return operation({ f: 'cas', key: String(key), input: [from, value] }, 'definite errors', function* () {
    yield* rpc({ type: 'cas', key, from, to: value }, {}, timeout);
  });
}

function groupOf(size: number, newKey: () => number, timeout: Micros, random: RandomStream): WorkloadClient[] {
  let key = newKey();
  let users = size;
  function* counted(exchange: Exchange<Completion>, used: number): Exchange<Completion> {
    const completion = yield* exchange;
    if (completion.outcome === 'info' && used === key && ++users > CLIENTS_PER_KEY) [key, users] = [newKey(), size];
    return completion;
  }
  return Array.from({ length: size }, (_, i) => ({
    next() {
      if (size === 1 ? random.chance(0.5) : i < Math.floor(size / 2)) return read(key, timeout);
      const { invocation, exchange } = update(key, timeout, random);
      return { invocation, exchange: counted(exchange, key) };
    },
  }));
}

export const linKv: WorkloadFactory = ({ nodes, concurrency, latency }) => ({
  hasFinalPhase: false,
  clients(random) {
    const timeout = Math.max(10 * latency, s(1));
    const clients: WorkloadClient[] = [];
    let keys = 0;
    while (clients.length < concurrency)
      clients.push(...groupOf(Math.min(2 * nodes.length, concurrency - clients.length), () => keys++, timeout, random));
    return clients;
  },
  // An error says only that the operation had no effect: a node may pass on the error of a service that it called.
  checks: () => [registerCheck(), ...replyChecks()],
  metrics: () => ({}),
});
