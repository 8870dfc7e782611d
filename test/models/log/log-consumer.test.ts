import { describe, expect, test } from '@jest/globals';
import { constant, ms, partitionPartial, s, type Duration, type NodeRef } from '../../../sim/index.ts';
import {
  ephemeralSubscriber,
  groupCoordinator,
  logConsumer,
  logProducer,
  type GroupCoordinatorOptions,
  type GroupCoordinatorProtocol,
  type LogBrokerState,
  type LogConsumerOptions,
  type LogControllerOptions,
} from '../../../models/index.ts';
import { Injector } from '../../../sim/faults/inject/injector.ts';
import { schedule } from '../../../sim/faults/core/schedule.ts';
import { crash, pause, restart, resume } from '../../../sim/world/nodes/lifecycle.ts';
import type { World } from '../../../sim/world/world.ts';
import { drive } from '../../support/bare-world.ts';
import { cluster, type Cluster } from './small-cluster.ts';

interface Group extends Cluster {
  /** Adds a member to group `g`. */
  member(name: string, options?: Partial<LogConsumerOptions>): void;
}

/** Builds a log with `count` partitions and a producer that runs until `until`. */
function group(
  count: number,
  until: Duration,
  controlled: Partial<LogControllerOptions> = {},
  coordinated: Partial<GroupCoordinatorOptions> = {},
): Group {
  const log = cluster(controlled, {}, count);
  const { world, brokers } = log;
  const coordinator: NodeRef<GroupCoordinatorProtocol> = world.node('coordinator', {
    actor: groupCoordinator({ topics: { t: count }, ...coordinated }),
  });
  const partitions = Array.from({ length: count }, (_, i) => `t-${i}`);
  world.node('p', { actor: logProducer({ brokers, partitions, until, every: constant(ms(20)) }) });
  const member = (name: string, options: Partial<LogConsumerOptions> = {}): void => {
    const all = { brokers, coordinator, group: 'g', topics: ['t'], work: constant(0), ...options };
    world.node(name, { actor: logConsumer(all) });
  };
  return { ...log, member };
}

/** Returns the messages processed under `key`, in order. */
const processed = (world: World, key = 'g'): unknown[] =>
  world.history.operations
    .filter((op) => op.f === 'process' && op.key === key && op.outcome === 'ok')
    .map(({ input }) => input);
const published = (world: World): unknown[] =>
  world.history.operations.filter(({ f }) => f === 'publish').map(({ input }) => input);

describe('a consumer', () => {
  test("[KIP-320] rewinds to where a new leader's log diverges, and skips nothing", () => {
    const { world, brokers, replica, member } = group(1, s(12), { minInSync: 1, uncleanElection: true });
    member('c');
    world.node('listener', { actor: ephemeralSubscriber({ brokers, partitions: ['t-0'] }) });
    // The leader continues alone and is then lost. Its unreplicated records vanish, and their offsets are reused.
    const cut = partitionPartial({
      at: s(2),
      for: s(3),
      pairs: [
        ['b1', 'b2'],
        ['b1', 'b3'],
      ],
    });
    new Injector(world, schedule([cut])).arm();
    drive(world, s(5));
    pause(world, world.named('c'), { count: 0 });
    crash(world, world.named('b1'));
    drive(world, s(10));
    resume(world, world.named('c'));
    restart(world, world.named('b1'));
    drive(world, s(16));
    const { metadata } = replica('b2');
    expect(metadata?.leaderEpoch).toBeGreaterThan(1);
    const { log } = (world.named(metadata?.leader ?? '').state as LogBrokerState).replicas['t-0'] as { log: unknown[] };
    const held = (log as { message: { id: string } }[]).map(({ message }) => message.id);
    expect(held.length).toBeLessThan(published(world).length - 50);
    const missed = (key: string): unknown[] => {
      const seen = processed(world, key);
      return held.slice(held.indexOf(seen[0] as string)).filter((id) => !seen.includes(id));
    };
    expect([missed('g'), missed('listener')]).toEqual([[], []]);
  });

  test('with a filter processes exactly the matching messages, also across a crash', () => {
    const { world, brokers, member } = group(2, s(6));
    const criteria = { key: [{ prefix: 'k1' }, 'k3'] };
    member('picky', { group: 'picky', criteria });
    world.node('listener', { actor: ephemeralSubscriber({ brokers, partitions: ['t-0', 't-1'], criteria }) });
    drive(world, s(2));
    crash(world, world.named('picky'));
    drive(world, s(3));
    restart(world, world.named('picky'));
    drive(world, s(12));
    const logs = Object.values((world.named('b1').state as LogBrokerState).replicas).flatMap(({ log }) => log);
    const wanted = logs.flatMap(({ message: { id, key } }) => (key.startsWith('k1') || key === 'k3' ? [id] : []));
    expect(wanted.length).toBeGreaterThan(10);
    expect(wanted.length).toBeLessThan(published(world).length);
    expect(new Set(processed(world, 'picky'))).toEqual(new Set(wanted));
    expect(processed(world, 'listener').filter((id) => !wanted.includes(id))).toEqual([]);
    expect(processed(world, 'listener').length).toBeGreaterThan(10);
  });

  test('stays a member while it finishes long work during a rebalance, and the work is not repeated', () => {
    const { world, member } = group(2, s(1), {}, { rebalanceTimeout: '10s' });
    member('a', { work: constant(s(3)), maxPoll: 1 });
    member('b');
    world.start();
    crash(world, world.named('b'));
    drive(world, s(2));
    restart(world, world.named('b'));
    drive(world, s(60));
    const all = processed(world);
    expect(all.length).toBeGreaterThan(20);
    expect(new Set(all).size).toBe(all.length);
  });

  test('[KIP-62] leaves the group when one batch exceeds its poll interval', () => {
    const { world, member } = group(2, s(1));
    member('stuck', { work: constant(s(3600)), maxPollInterval: '2s' });
    member('b');
    drive(world, ms(1900));
    expect(new Set(processed(world)).size).toBeLessThan(published(world).length);
    drive(world, s(6));
    expect(new Set(processed(world)).size).toBe(published(world).length);
  });

  test.each([
    ['earliest', (first: number) => first === 0],
    ['latest', (first: number) => first > 50],
  ] as const)('starts at the %s message if its group has no committed offset', (offsetReset, isThere) => {
    const { world, member } = group(1, s(6));
    member('c', { offsetReset });
    world.start();
    crash(world, world.named('c'));
    drive(world, s(3));
    restart(world, world.named('c'));
    drive(world, s(9));
    const first = published(world).indexOf(processed(world)[0]);
    expect(isThere(first)).toBe(true);
    expect(processed(world)).toEqual(published(world).slice(first));
  });
});
