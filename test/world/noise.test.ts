import { expect, test } from '@jest/globals';
import { ms, s } from '../../sim/base/time.ts';
import { ActiveFault } from '../../sim/faults/inject/active-fault.ts';
import { KeyedRandom } from '../../sim/random/keyed-random.ts';
import { RandomStream } from '../../sim/random/stream.ts';
import { isLost } from '../../sim/world/network/link-fate.ts';
import { NodeClock } from '../../sim/world/nodes/node-clock.ts';
import { nominalLatencies } from '../../sim/world/network/nominal-latency.ts';
import { NtpClient } from '../../sim/world/nodes/ntp.ts';
import { newWorld } from '../support/bare-world.ts';

const fault = ({ world }, fields = {}) => ({
  probability: 0.5,
  random: new ActiveFault(world, { id: 'F1' }, { count: 0 }).stream(),
  draws: new KeyedRandom('test', 'fault'),
  effect: { count: 0 },
  ...fields,
});

function losesMessage(node, index) {
  const { network, nodes } = node.world;
  const link = network.link(node, nodes[1]);
  network.refresh(link);
  return isLost(link, index);
}

const LOSS = { name: 'loss', disturbance: { kind: 'loss', probability: 0.5 }, applies: () => true };

test.each([
  ['NTP', () => {}, (node) => node.ntp.poll()],
  ['a brown-out', (node) => node.brownouts.push(fault(node)), (node) => node.ctx.requestFault()],
  ['a bad version', (node) => node.release.errorInjections.push(fault(node)), (node) => node.ctx.requestFault()],
  [
    'a hot key',
    (node) => node.load.hotKeys.push(fault(node, { key: 'hot', share: 0.5 })),
    (node) => node.load.key('k'),
  ],
  [
    'a fault point',
    (node) => node.faultPoints.active.push(fault(node, { point: 'p' })),
    (node) => node.ctx.faultPoint('p'),
  ],
  ['a lossy link', ({ world }) => world.links({ loss: 0.5 }), losesMessage],
  ['a loss fault', (node) => node.world.network.impose(fault(node, LOSS)), losesMessage],
])('each salt gives %s its own repeatable future', (_, prepare, sample) => {
  const future = (salt) => {
    const world = newWorld();
    const actor = { role: 'idle', init: () => ({}), faultPoints: ['p'] };
    for (const id of ['a', 'b']) world.node(id, { actor, ntp: {} });
    const node = world.named('a');
    prepare(node);
    sample(node, 0);
    if (salt !== undefined) world.redraw(salt);
    return Array.from({ length: 40 }, (_value, i) => sample(node, i + 1)).join();
  };
  const futures = [undefined, 1, 2, 1].map(future);
  expect(futures.map((one) => futures.indexOf(one))).toEqual([0, 1, 2, 1]);
});

test.each([
  [10.6, 11],
  [Infinity, 50],
])('a latency with the mean %d and the median 50 is nominally %i', (mean, expected) => {
  const law = nominalLatencies()({ loss: 0.1, latency: { mean, sample: (random) => 100 * random.next() } });
  expect([law.latency.sample(new RandomStream('test', 'net')), law.loss]).toEqual([expected, 0.1]);
});

// The default slew of 500 ppm corrects 1 ms in 2 s, and 32 ms in the poll interval of 64 s.
test.each([
  [0, undefined, 0],
  [ms(1), s(2), 0],
  [-ms(1), s(2), 0],
  [ms(128), s(64), ms(96)],
  [-ms(128), s(64), -ms(96)],
  [ms(128) + 1, undefined, 0],
  [-ms(128) - 1, undefined, 0],
])('NTP without noise slews an offset of %i µs for %s µs, and leaves %i µs', (offset, duration, left) => {
  const virtual = { now: 0 };
  const clock = new NodeClock(virtual, { offset });
  const ntp = new NtpClient(clock, new RandomStream('test', 'ntp'), { uncertainty: 0 });
  expect(ntp.poll()).toBe(duration);
  virtual.now += duration ?? 0;
  ntp.settle();
  virtual.now += s(10);
  expect(Math.abs(clock.wallError - left)).toBeLessThanOrEqual(1);
  expect([clock.monotonic, clock.trueDelay(7)]).toEqual([virtual.now, 7]);
});

test.each([-1, 1])('the noise of NTP reaches %i ms by default', (sign) => {
  const clock = new NodeClock({ now: 0 }, { offset: s(1) });
  new NtpClient(clock, { between: (low, high) => (sign < 0 ? low : high) }).poll();
  expect(clock.wallError).toBe(-sign * ms(1));
});
