/**
 * The kafka workload: clients send messages to logs, and poll the logs that they have been assigned.
 *
 * Like Maelstrom's client, this one requests the committed offsets when it is assigned keys but does not use them: it
 * reads a new key from offset 0. Unlike it, this one does not advance past messages whose commit failed, because the
 * history omits them and the next poll would seem to skip them.
 */
import { ms, s, type Micros, type RandomStream } from '../../../sim/index.ts';
import { integerOf, toPlain, type Json } from '../protocol/json.ts';
import { anyValue, integer, listOf, mapOf, tupleOf } from '../protocol/schema.ts';
import { kafkaChecks } from './kafka-checks.ts';
import type { Assignment, Offset } from './kafka-logs.ts';
import { keyPools, type KeyPool } from './micro-operations.ts';
import { replyChecks } from './reply-checks.ts';
import { operation, rpc } from './rpc.ts';
import type { ClientOperation, Completion, Exchange, WorkloadClient, WorkloadFactory } from './workload.ts';

/** The fraction of operations that assign keys. */
const ASSIGN_SHARE = 1 / 64;
/** The fraction of assignments that also include every key with messages that no client has polled. */
const CATCH_UP_SHARE = 1 / 3;
/** The mean time between two crashes of one client. */
const CRASH_INTERVAL = s(30);
/** The mean time between a client's final polls. */
const FINAL_POLL_INTERVAL = ms(200);

const MESSAGES = mapOf(listOf(tupleOf('[offset, message]', integer, anyValue)));

type Offsets = Map<string, Offset>;

function raise(offsets: Offsets, key: string, offset: Offset): void {
  if (offset >= (offsets.get(key) ?? offset)) offsets.set(key, offset);
}

// oxlint-disable-next-line require-yield
function* crashed(): Exchange<Completion> {
  return { outcome: 'info', output: 'the client restarted' };
}

/** The state that the clients of a run share. */
interface Shared {
  readonly random: RandomStream;
  readonly pool: KeyPool;
  readonly concurrency: number;
  /** The highest offset of each key that any operation returned. */
  readonly highest: Offsets;
  /** The highest offset of each key that a poll returned. */
  readonly polled: Offsets;
  nextCrashAt?: Micros;
}

class KafkaClient implements WorkloadClient {
  private readonly shared: Shared;
  /** The next offset to poll for each assigned key. */
  private positions: Offsets = new Map();
  private finalOperations: Iterator<ClientOperation & { delay?: Micros }, undefined> | undefined;

  constructor(shared: Shared) {
    this.shared = shared;
  }

  next(now: Micros): ClientOperation {
    const { shared } = this;
    const { random, pool, highest, polled } = shared;
    const isCrashDue = shared.nextCrashAt !== undefined && now >= shared.nextCrashAt;
    if (isCrashDue || shared.nextCrashAt === undefined)
      shared.nextCrashAt = now + Math.round((random.next() * 2 * CRASH_INTERVAL) / shared.concurrency);
    if (isCrashDue) return this.crash();
    if (random.chance(ASSIGN_SHARE)) {
      const keys = new Set([String(pool.key())]);
      if (random.chance(CATCH_UP_SHARE))
        for (const [key, offset] of highest) if (polled.get(key) !== offset) keys.add(key);
      return this.assign({ keys: [...keys] });
    }
    const { key, value } = pool.access();
    return value === null ? this.poll() : this.send(String(key), value);
  }

  final(): (ClientOperation & { delay?: Micros }) | undefined {
    return (this.finalOperations ??= this.readEverything()).next().value;
  }

  /** Restarts the client, and polls every key from its beginning up to its highest known offset. */
  private *readEverything(): Generator<ClientOperation & { delay?: Micros }, undefined> {
    let targets = [...this.shared.highest];
    if (targets.length === 0) return;
    yield this.crash();
    for (let delay = 0; ; delay = this.shared.random.int(2 * FINAL_POLL_INTERVAL)) {
      // An indefinite poll restarts the client, which then has no keys.
      if (this.positions.size === 0) yield this.assign({ keys: targets.map(([key]) => key), rewinds: true });
      yield { ...this.poll(), delay };
      // A poll of every key can be too much for one timeout, so the next asks only for those with unread messages.
      if (this.positions.size === 0)
        targets = targets.filter(([key, offset]) => this.shared.polled.get(key) !== offset);
      if (targets.every(([key, offset]) => (this.positions.get(key) ?? offset) > offset)) return;
    }
  }

  private crash(): ClientOperation {
    return this.restarting({ invocation: { f: 'crash' }, exchange: crashed(), isCrash: true });
  }

  /**
   * After an indefinite result, Jepsen replaces the client with a new one. The state changes only when the exchange runs,
   * because the shrinker may withhold an operation.
   */
  private restarting(original: ClientOperation): ClientOperation {
    return { ...original, exchange: this.resetIfIndefinite(original.exchange) };
  }

  private *resetIfIndefinite(exchange: Exchange<Completion>): Exchange<Completion> {
    const completion = yield* exchange;
    if (completion.outcome === 'info') this.positions = new Map();
    return completion;
  }

  private assign(input: Assignment): ClientOperation {
    return operation({ f: 'assign', input }, 'any error', () => this.assignRequests(input));
  }

  private *assignRequests({ keys, rewinds }: Assignment): Exchange<undefined> {
    if (rewinds !== true) yield* rpc({ type: 'list_committed_offsets', keys }, { offsets: mapOf(integer) });
    this.positions = new Map(keys.map((key) => [key, this.positions.get(key) ?? 0]));
  }

  private send(key: string, msg: number): ClientOperation {
    const { highest } = this.shared;
    return this.restarting(
      operation({ f: 'send', key, input: msg }, 'definite errors', function* () {
        const offset = (yield* rpc({ type: 'send', key, msg }, { offset: integer })).offset as Offset;
        raise(highest, key, offset);
        return toPlain(offset);
      }),
    );
  }

  private poll(): ClientOperation {
    const offsets = Object.fromEntries(this.positions);
    return this.restarting(
      operation({ f: 'poll', input: toPlain(offsets) }, 'definite errors', () => this.pollRequests(offsets)),
    );
  }

  private *pollRequests(offsets: Readonly<Record<string, Offset>>): Exchange<unknown> {
    const { msgs } = yield* rpc({ type: 'poll', offsets }, { msgs: MESSAGES });
    const last: Offsets = new Map();
    for (const [key, pairs] of Object.entries(msgs as Record<string, [Offset, Json][] | null>))
      for (const [offset] of pairs ?? []) raise(last, key, offset);
    if (last.size > 0) yield* rpc({ type: 'commit_offsets', offsets: Object.fromEntries(last) });
    for (const [key, offset] of last) {
      raise(this.positions, key, integerOf(BigInt(offset) + 1n));
      raise(this.shared.highest, key, offset);
      raise(this.shared.polled, key, offset);
    }
    return toPlain(msgs);
  }
}

export const kafka: WorkloadFactory = (options) => {
  const { concurrency } = options;
  const poolOf = keyPools(options);
  return {
    hasFinalPhase: true,
    clients(random) {
      const shared: Shared = { random, pool: poolOf(random), concurrency, highest: new Map(), polled: new Map() };
      return Array.from({ length: concurrency }, () => new KafkaClient(shared));
    },
    checks: () => [...kafkaChecks(), ...replyChecks()],
    metrics: () => ({}),
  };
};
