/** A restarted broker may have lost records that its followers have, so it must never lead in its old epoch again. */
import { expect, test } from '@jest/globals';
import { constant, ms } from '../../../sim/index.ts';
import { crash, restart } from '../../../sim/world/nodes/lifecycle.ts';
import type { World } from '../../../sim/world/world.ts';
import { drive } from '../../support/bare-world.ts';
import { cluster } from './small-cluster.ts';

function reboot(world: World, name: string) {
  crash(world, world.named(name));
  restart(world, world.named(name));
}

/** Reboots b1, whose registration is synced from 601 to 621 ms, and `other`. Returns the epochs in which b1 then leads. */
function epochsAfterReboots(other: string, at: number, seed?: string) {
  const { world, replica } = cluster({}, {}, 1, { seed, disk: { fsync: constant(ms(20)), crashKeeps: 'subset' } });
  drive(world, ms(500));
  expect(replica('b1').role).toBe('leader');
  reboot(world, 'b1');
  drive(world, ms(at));
  reboot(world, other);
  const epochs = new Set<number | undefined>();
  for (let now = 610; now < 2_000; now += 5) {
    drive(world, ms(now));
    if (replica('b1').role === 'leader') epochs.add(replica('b1').metadata?.leaderEpoch);
  }
  expect(replica('b1').role).not.toBe('offline');
  return [...epochs];
}

test('a broker does not lead before it has registered', () => {
  const { world, replica } = cluster({ sessionTimeout: '5s' }, { heartbeatEvery: '2s' });
  world.start();
  // The controller misses the first registrations, and b1 retries only after 2 s.
  crash(world, world.named('controller'));
  drive(world, ms(10));
  restart(world, world.named('controller'));
  // The second registration of b3 changes the partition, which the controller announces.
  for (const until of [200, 400]) {
    reboot(world, 'b3');
    drive(world, ms(until));
  }
  expect(replica('b3').role).toBe('follower');
  expect(replica('b1').role).toBe('offline');
});

test('a registration does not return the old epoch when the partition changes again during its fsync', () => {
  expect(epochsAfterReboots('b3', 505)).not.toContain(1);
});

test('a registration does not survive a crash of the controller without its election', () => {
  for (let seed = 0; seed < 12; seed++) expect(epochsAfterReboots('controller', 605, `${seed}`)).not.toContain(1);
});
