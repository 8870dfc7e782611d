/** Transactions across partitions: either all messages of a transaction are visible, or none. */
import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { CallError, constant, defineActor, ms, s, type Context, type Flow, type NodeRef } from '../../../sim/index.ts';
import {
  committedMessages,
  ephemeralSubscriber,
  groupCoordinator,
  logConsumer,
  logProcessor,
  logProducer,
  partitionsOf,
  transactionalProducer,
  transactionCoordinator,
  type EphemeralSubscriberState,
  type GroupCoordinatorProtocol,
  type LogConsumerOptions,
  type LogConsumerState,
  type LogProcessorOptions,
  type LogProducerState,
  type LogRecord,
  type TransactionalProducerOptions,
  type TransactionalProducerState,
  type TransactionCoordinatorOptions,
  type TransactionCoordinatorProtocol,
  type TransactionCoordinatorState,
} from '../../../models/index.ts';
import { LogTransaction, newInstance } from '../../../models/log/log-transaction.ts';
import { emptyLeaderCache, type LeaderCache } from '../../../models/log/partition-leaders.ts';
import { isAborted, lastStableOffset, noteTransaction } from '../../../models/log/partition-transactions.ts';
import { emptyReplica } from '../../../models/log/replica-state.ts';
import { crash, pause, restart, resume } from '../../../sim/world/nodes/lifecycle.ts';
import type { World } from '../../../sim/world/world.ts';
import { drive } from '../../support/bare-world.ts';
import { cluster, type Cluster } from './small-cluster.ts';

type Nothing = Record<never, never>;

interface TransactionCluster extends Cluster {
  readonly transactions: NodeRef<TransactionCoordinatorProtocol>;
  readonly groups: NodeRef<GroupCoordinatorProtocol>;
  readonly partitions: readonly string[];
}

function transactionCluster(options: Partial<TransactionCoordinatorOptions> = {}): TransactionCluster {
  const base = cluster({}, {}, 4);
  const { world, brokers } = base;
  const groups: NodeRef<GroupCoordinatorProtocol> = world.node('groups', {
    actor: groupCoordinator({ topics: { t: 2 } }),
  });
  const transactions: NodeRef<TransactionCoordinatorProtocol> = world.node('transactions', {
    actor: transactionCoordinator({ brokers, groups, ...options }),
    disk: { fsync: constant(0), crashKeeps: 'nothing' },
  });
  return { ...base, groups, transactions, partitions: partitionsOf('t', 2) };
}

const producing = (
  { world, brokers, transactions, partitions }: TransactionCluster,
  name: string,
  options: Partial<TransactionalProducerOptions> = {},
): NodeRef =>
  world.node<TransactionalProducerState, Nothing>(name, {
    actor: transactionalProducer({ brokers, transactions, partitions, until: s(5), ...options }),
  });

const consuming = (
  { world, brokers, groups }: TransactionCluster,
  group: string,
  options: Partial<LogConsumerOptions> = {},
): NodeRef =>
  world.node<LogConsumerState, Nothing>(group, {
    actor: logConsumer({ brokers, coordinator: groups, group, topics: ['t'], work: constant(0), ...options }),
  });

/** Runs `body` as a client on its own node. */
function client(world: World, name: string, body: (ctx: Context<LeaderCache>) => Flow): void {
  const actor = defineActor<LeaderCache, object>({
    role: 'client',
    init: emptyLeaderCache,
    start: (_state, ctx) => ctx.spawn(body(ctx)),
  });
  world.node(name, { actor });
}

function* codeOf(flow: Flow<unknown>): Flow<string> {
  try {
    yield* flow;
    return 'ok';
  } catch (error) {
    if (error instanceof CallError) return error.code;
    throw error;
  }
}

const processed = (world: World, group: string): unknown[] =>
  world.history.operations
    .filter(({ f, key, outcome }) => f === 'process' && key === group && outcome === 'ok')
    .map(({ input }) => input);

const published = (world: World, outcome: string): unknown[] =>
  world.history.operations.filter((op) => op.f === 'publish' && op.outcome === outcome).map(({ input }) => input);

describe('transactional producers', () => {
  test('read-committed consumers get exactly the committed messages, despite crashes of every node', () => {
    const parts = transactionCluster();
    const { world } = parts;
    producing(parts, 'p', { abortShare: 0.3 });
    producing(parts, 'q');
    consuming(parts, 'careful', { isolation: 'committed' });
    consuming(parts, 'hasty');
    drive(world, s(1));
    for (const name of ['p', 'b1', 'transactions', 'careful', 'b2']) {
      crash(world, world.named(name));
      drive(world, world.now + ms(500));
      restart(world, world.named(name));
      drive(world, world.now + ms(300));
    }
    drive(world, s(16));
    const [committed, aborted, unknown] = ['ok', 'fail', 'info'].map((outcome) => published(world, outcome));
    const careful = processed(world, 'careful');
    expect(committed?.length).toBeGreaterThan(100);
    expect(aborted?.length).toBeGreaterThan(20);
    expect(committed?.filter((id) => !careful.includes(id))).toEqual([]);
    expect(careful.filter((id) => aborted?.includes(id))).toEqual([]);
    expect(unknown).toEqual([]);
    expect(processed(world, 'hasty').filter((id) => aborted?.includes(id)).length).toBeGreaterThan(20);
  });

  test('an open transaction blocks later messages, but only for read-committed consumers', () => {
    const parts = transactionCluster();
    const { world, transactions, brokers } = parts;
    const seen: unknown[] = [];
    client(world, 'c', function* (ctx) {
      yield* ctx.sleep(ms(500));
      const own = { transactions, brokers };
      const slow = new LogTransaction(yield* newInstance('slow', own, ctx), own, ctx);
      const quick = new LogTransaction(yield* newInstance('quick', own, ctx), own, ctx);
      yield* slow.write('t-0', { id: 'slow', key: '', body: null });
      yield* quick.write('t-0', { id: 'quick', key: '', body: null });
      yield* quick.end('commit');
      yield* ctx.sleep(ms(700));
      seen.push(processed(world, 'careful').length, processed(world, 'hasty'));
      yield* slow.end('commit');
    });
    consuming(parts, 'careful', { isolation: 'committed' });
    consuming(parts, 'hasty');
    drive(world, s(4));
    expect(seen).toEqual([0, ['slow', 'quick']]);
    expect(processed(world, 'careful')).toEqual(['slow', 'quick']);
  });

  test('an ephemeral subscriber skips transaction markers', () => {
    const parts = transactionCluster();
    const { world, brokers, partitions } = parts;
    producing(parts, 'p', { until: s(2) });
    world.node<EphemeralSubscriberState, Nothing>('e', { actor: ephemeralSubscriber({ brokers, partitions }) });
    drive(world, s(5));
    const got = processed(world, 'e');
    expect(got.length).toBeGreaterThan(20);
    expect(got.filter((id) => !published(world, 'ok').includes(id))).toEqual([]);
  });
});

describe('fencing', () => {
  const message = (id: string): { id: string; key: string; body: null } => ({ id, key: '', body: null });

  test('a new instance of a transactional id fences the old one and aborts its open transaction', () => {
    const parts = transactionCluster();
    const { world, transactions, brokers } = parts;
    const own = { transactions, brokers };
    const seen: unknown[] = [];
    client(world, 'old', function* (ctx) {
      yield* ctx.sleep(ms(500));
      const zombie = new LogTransaction(yield* newInstance('id', own, ctx), own, ctx);
      yield* zombie.write('t-0', message('zombie 1'));
      yield* ctx.sleep(s(1));
      for (const step of [
        () => zombie.write('t-0', message('zombie 2')),
        () => zombie.write('t-1', message('zombie 3')),
        () => zombie.end('commit'),
      ])
        seen.push(yield* codeOf(step()));
    });
    client(world, 'new', function* (ctx) {
      yield* ctx.sleep(s(1));
      const heir = new LogTransaction(yield* newInstance('id', own, ctx), own, ctx);
      yield* heir.write('t-0', message('heir'));
      yield* ctx.sleep(s(1));
      seen.push(yield* codeOf(heir.end('commit')));
    });
    consuming(parts, 'careful', { isolation: 'committed' });
    drive(world, s(4));
    expect(seen).toEqual(['producer-fenced', 'producer-fenced', 'producer-fenced', 'ok']);
    expect(processed(world, 'careful')).toEqual(['heir']);
  });

  test('an open transaction is aborted after the timeout, and readers resume', () => {
    const parts = transactionCluster({ timeout: s(1) });
    const { world, transactions, brokers } = parts;
    const own = { transactions, brokers };
    const seen: unknown[] = [];
    client(world, 'c', function* (ctx) {
      yield* ctx.sleep(ms(500));
      const left = new LogTransaction(yield* newInstance('left', own, ctx), own, ctx);
      yield* left.write('t-0', message('left'));
      const other = new LogTransaction(yield* newInstance('other', own, ctx), own, ctx);
      yield* other.write('t-0', message('other'));
      yield* other.end('commit');
      yield* ctx.sleep(ms(700));
      seen.push(processed(world, 'careful'));
      yield* ctx.sleep(s(1));
      seen.push(processed(world, 'careful'), yield* codeOf(left.end('commit')));
    });
    consuming(parts, 'careful', { isolation: 'committed' });
    drive(world, s(4));
    expect(seen).toEqual([[], ['other'], 'invalid-transaction-state']);
  });

  test('a commit reaches every partition, although the coordinator crashes and leaders are down', () => {
    const parts = transactionCluster();
    const { world, transactions, brokers } = parts;
    const own = { transactions, brokers };
    client(world, 'c', function* (ctx) {
      yield* ctx.sleep(ms(500));
      const both = new LogTransaction(yield* newInstance('id', own, ctx), own, ctx);
      yield* both.write('t-0', message('one'));
      yield* both.write('t-1', message('two'));
      yield* ctx.sleep(s(1) - ctx.clock.monotonic);
      yield* both.end('commit');
    });
    consuming(parts, 'careful', { isolation: 'committed' });
    drive(world, ms(999));
    const leaders = ['b1', 'b2', 'b3'].map((name) => world.named(name));
    for (const leader of leaders) pause(world, leader, { count: 0 });
    drive(world, ms(1_100));
    const decided = world.named('transactions').state as TransactionCoordinatorState;
    expect(decided.ids['id']).toMatchObject({ phase: 'commit', partitions: ['t-0', 't-1'] });
    crash(world, world.named('transactions'));
    restart(world, world.named('transactions'));
    for (const leader of leaders) resume(world, leader);
    drive(world, s(5));
    expect(processed(world, 'careful').toSorted()).toEqual(['one', 'two']);
  });
});

describe('processors', () => {
  /**
   * Counts the inputs by their number of outputs, when one of two processors crashes and the other is paused beyond its
   * session timeout.
   */
  function answers(options: (parts: TransactionCluster) => Partial<LogProcessorOptions>): Record<number, number> {
    const parts = transactionCluster();
    const { world, brokers, groups } = parts;
    world.node<LogProducerState, Nothing>('p', {
      actor: logProducer({ brokers, partitions: partitionsOf('t', 2), every: constant(ms(10)), until: s(6) }),
    });
    for (const name of ['x', 'y']) {
      const actor = logProcessor({
        brokers,
        coordinator: groups,
        group: 'g',
        topics: ['t'],
        output: ['t-2', 't-3'],
        work: constant(ms(3)),
        ...options(parts),
      });
      world.node<LogConsumerState, Nothing>(name, { actor });
    }
    drive(world, s(2));
    for (const away of ['x', 'y', 'x']) {
      crash(world, world.named(away));
      drive(world, world.now + ms(300));
      restart(world, world.named(away));
      drive(world, world.now + ms(700));
      pause(world, world.named(away), { count: 0 });
      drive(world, world.now + ms(1_700));
      resume(world, world.named(away));
    }
    drive(world, s(20));
    const logOf = (partition: string): ReturnType<typeof committedMessages> =>
      committedMessages(parts.replica('b1', partition).log);
    const counts = new Map(['t-0', 't-1'].flatMap(logOf).map(({ id }) => [id, 0]));
    for (const { body } of ['t-2', 't-3'].flatMap(logOf))
      if (typeof body === 'string') counts.set(body, (counts.get(body) ?? 0) + 1);
    const shares: Record<number, number> = {};
    for (const count of counts.values()) shares[count] = (shares[count] ?? 0) + 1;
    return shares;
  }

  test('with transactions each input has exactly one output @slow', () => {
    const counts = answers(({ transactions }) => ({ transactions }));
    expect(counts).toEqual({ 1: expect.any(Number) });
    expect(counts[1]).toBeGreaterThan(200);
  });

  test('committing offsets after the outputs duplicates some outputs', () => {
    const counts = answers(() => ({ commit: 'after' }));
    expect(Object.keys(counts).slice(0, 2)).toEqual(['1', '2']);
  });

  test('committing offsets before the outputs loses some outputs', () => {
    const counts = answers(() => ({ commit: 'before' }));
    expect(Object.keys(counts)).toEqual(['0', '1']);
  });

  test("a committed transaction sets the group's offsets, and offsets that arrive after its end are rejected", () => {
    const { world, groups } = transactionCluster();
    const seen: unknown[] = [];
    client(world, 'c', function* (ctx) {
      const tell = function* (epoch: number, offset: number): Flow<string> {
        const transaction = { transactionalId: 'x', epoch };
        const request = { group: 'g', transaction, offsets: { 't-0': offset }, epochs: { 't-0': 1 } };
        return yield* codeOf(
          (function* () {
            yield* ctx.call(groups, 'commitInTransaction', request);
          })(),
        );
      };
      const end = (epoch: number, outcome: 'commit' | 'abort') =>
        ctx.call(groups, 'transactionEnded', { group: 'g', transaction: { transactionalId: 'x', epoch }, outcome });
      const stands = function* (): Flow<number | undefined> {
        return (yield* ctx.call(groups, 'committed', { group: 'g', partitions: ['t-0'] })).offsets['t-0'];
      };
      seen.push(yield* tell(1, 5), yield* stands());
      yield* end(1, 'commit');
      seen.push(yield* stands(), yield* tell(1, 3));
      seen.push(yield* tell(2, 9));
      yield* end(2, 'abort');
      yield* end(1, 'commit');
      yield* end(3, 'abort');
      seen.push(yield* stands(), yield* tell(3, 11));
      yield* ctx.sleep(s(2));
      seen.push(yield* stands(), yield* tell(3, 11));
    });
    drive(world, s(1));
    crash(world, world.named('groups'));
    restart(world, world.named('groups'));
    drive(world, s(3));
    expect(seen).toEqual([...['ok', 0, 5, 'producer-fenced', 'ok', 5, 'producer-fenced'], ...[5, 'producer-fenced']]);
  });
});

test("a replica's incremental transaction state matches the whole log", async () => {
  const step = fc.record({
    id: fc.constantFrom('a', 'b', 'c'),
    does: fc.constantFrom('write', 'write', 'commit', 'abort'),
  });
  await fc.assert(
    fc.property(fc.array(step, { maxLength: 40 }), fc.nat(40), (steps, replicated) => {
      const replica = emptyReplica('t-0');
      const epochs: Record<string, number> = { a: 1, b: 1, c: 1 };
      for (const { id, does } of steps) {
        const transaction = { transactionalId: id, epoch: epochs[id] as number };
        const marker = does === 'write' ? {} : { marker: does as 'commit' | 'abort' };
        const offset = replica.log.length;
        const message = { id: `${offset}`, key: '', body: null, stamp: null, transaction, ...marker };
        const record: LogRecord = { offset, epoch: 1, before: 1, message };
        if (does !== 'write') epochs[id] = transaction.epoch + 1;
        replica.log.push(record);
        noteTransaction(replica, record);
      }
      replica.highWatermark = Math.min(replicated, replica.log.length);
      const stable = lastStableOffset(replica);
      const below = replica.log.slice(0, replica.highWatermark);
      const isOpen = ({ message: { transaction, marker } }: LogRecord): boolean =>
        marker === undefined &&
        !below.some(
          ({ message: other }) =>
            other.marker !== undefined &&
            other.transaction?.transactionalId === transaction?.transactionalId &&
            other.transaction?.epoch === transaction?.epoch,
        );
      expect(stable).toBe(below.find(isOpen)?.offset ?? replica.highWatermark);
      const given = replica.log.slice(0, stable).filter((one) => one.message.marker === undefined);
      const counts = given.filter((one) => !isAborted(replica, one)).map(({ message }) => message);
      expect(counts).toEqual(committedMessages(below).filter(({ id }) => Number(id) < stable));
    }),
  );
});

test.each([
  [{ abortShare: 2 }, /transactionalProducer.abortShare/],
  [{ messages: 0 }, /transactionalProducer.messages/],
  [{ partitions: [] }, /transactionalProducer.partitions/],
])("a producer with %j is rejected with the option's name", (wrong, name) => {
  expect(() => producing(transactionCluster(), 'p', wrong)).toThrow(name);
});
