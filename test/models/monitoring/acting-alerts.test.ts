/** Tests the nodes that act on a monitor's alerts. */
import { describe, expect, test } from '@jest/globals';
import { s, type NodeRef } from '../../../sim/index.ts';
import type { World } from '../../../sim/world/world.ts';
import {
  autoscaledPool,
  failoverOperator,
  primaryReplica,
  serverNode,
  type AlertNotification,
  type AutoscaledPoolOptions,
  type AutoscaledPoolState,
  type FailoverOperatorState,
  type ReplicaProtocol,
  type ReplicaState,
} from '../../../models/index.ts';
import { drive, newWorld, runner } from '../../support/bare-world.ts';

/** Sends alerts to a node at the given seconds. */
function tells(
  world: World,
  to: NodeRef,
  alerts: readonly (readonly [second: number, told: AlertNotification])[],
): void {
  const actor = runner(function* (ctx) {
    for (const [second, told] of alerts) {
      yield* ctx.sleep(s(second) - ctx.clock.monotonic);
      ctx.send(to as NodeRef<{ alert(one: AlertNotification): void }>, 'alert', told);
    }
  });
  world.node('watch', { actor });
}

const firing = (name: string): AlertNotification => ({ name, isFiring: true });

describe('an autoscaled pool that scales on alerts', () => {
  /**
   * Returns the desired replica count at these seconds. The pool evaluates every second, and a replica starts in half a
   * second.
   */
  function wanted(seconds: readonly number[], own: Partial<AutoscaledPoolOptions<unknown>>): readonly number[] {
    const world = newWorld();
    const replicas = [1, 2, 3, 4, 5, 6].map((i) => world.node(`r${i}`, serverNode()) as NodeRef);
    const times = { every: s(1), startUp: s(0.5), stabilise: s(2) };
    const pool = world.node('pool', { actor: autoscaledPool({ replicas, target: 1, ...times, ...own }) });
    tells(world, pool as NodeRef, [
      [1.5, firing('slow')],
      [3.5, { name: 'slow', isFiring: false }],
    ]);
    return seconds.map((second) => {
      drive(world, s(second));
      return (world.named('pool').state as AutoscaledPoolState).wanted;
    });
  }

  test('grows at each evaluation while an alert fires, and shrinks afterwards', () => {
    expect(wanted([1.9, 2.1, 3.1, 4.1, 5.1], { scaleOnAlert: 2 })).toEqual([1, 3, 5, 5, 1]);
  });

  test('keeps growing while an alert fires for another instance', () => {
    const world = newWorld();
    const replicas = [1, 2, 3, 4].map((i) => world.node(`r${i}`, serverNode()) as NodeRef);
    const times = { every: s(1), startUp: 0, stabilise: s(1) };
    const pool = world.node('pool', { actor: autoscaledPool({ replicas, target: 1, scaleOnAlert: 1, ...times }) });
    const of = (instance: string, isFiring: boolean): AlertNotification => ({
      name: 'slow',
      isFiring,
      labels: { instance },
    });
    tells(world, pool as NodeRef, [
      [0.1, of('a', true)],
      [0.2, of('b', true)],
      [0.3, of('a', false)],
    ]);
    drive(world, s(3.5));
    expect((world.named('pool').state as AutoscaledPoolState).wanted).toBe(4);
  });

  test('shrinks again when an alert expires without being repeated', () => {
    const world = newWorld();
    const replicas = [1, 2, 3, 4].map((i) => world.node(`r${i}`, serverNode()) as NodeRef);
    const times = { every: s(1), startUp: 0, stabilise: s(1) };
    const pool = world.node('pool', { actor: autoscaledPool({ replicas, target: 1, scaleOnAlert: 1, ...times }) });
    tells(world, pool as NodeRef, [[0.5, { ...firing('slow'), lasts: s(4) }]]);
    const wanted = [s(4.2), s(9)].map((at) => {
      drive(world, at);
      return (world.named('pool').state as AutoscaledPoolState).wanted;
    });
    expect(wanted).toEqual([4, 1]);
  });

  test('ignores alerts that are not in its list', () => {
    expect(wanted([3.1], { scaleOnAlert: 2, alerts: ['errors'] })).toEqual([1]);
  });
});

describe('a failover operator', () => {
  test('promotes another node when it receives an alert', () => {
    const world = newWorld();
    const nodes = world.refs<ReplicaProtocol>('n', 3);
    const actor = primaryReplica({ nodes, failover: 'operator', replication: 'semi-sync' });
    for (const node of nodes) world.node(node, { actor });
    const operator = world.node('o', {
      actor: failoverOperator({ nodes, failoverAfter: 'never', alerts: ['slow disk'] }),
    });
    tells(world, operator as NodeRef, [
      [2, firing('something else')],
      [4, firing('slow disk')],
    ]);
    const primary = (): unknown =>
      nodes.find(({ id }) => (world.named(id).state as ReplicaState).role === 'primary')?.id;
    const promoted = (): number => (world.named('o').state as FailoverOperatorState).promoted;
    drive(world, s(3.9));
    const before = [primary(), promoted()];
    drive(world, s(6));
    expect([before, promoted()]).toEqual([['n1', 0], 1]);
    expect(primary()).not.toBe('n1');
  });
});
