/** The sentences that explain a counterexample appear for the right events, and name their subjects. */
import { expect, test } from '@jest/globals';
import { queueWorker, workQueue } from '../../../models/index.ts';
import { Rig } from '../rig.ts';

test.each([
  ['always', 1],
  ['never', 2],
])('with fsync %s, a publish has %i sentences, which name the idempotency key', (fsync, count) => {
  const rig = new Rig({ narrated: true });
  const queue = rig.node('queue', workQueue({ fsync, deduplication: false }));
  const said = rig.narrate(() => rig.call(queue, 'ask', { op: 'do', operation: 'order-7' }));
  expect(said).toEqual(Array(count).fill(expect.stringMatching(/order-7(?!\/)/)));
});

test('only a redelivery has the number of its attempt', () => {
  const rig = new Rig({ narrated: true });
  const queue = rig.node('queue', workQueue());
  rig.call(queue, 'publish', { id: 'm' });
  const receive = () => rig.narrate(() => rig.call(queue, 'receive', { consumer: 'c', wait: 0 })).join();
  expect([receive(), (rig.wait(1_000), receive())].map((text) => /\d+/.exec(text)?.[0])).toEqual([undefined, '2']);
});

test('a failed job is reported with its code', () => {
  const rig = new Rig({ narrated: true });
  rig.node('w', queueWorker({ poison: 1, until: 1 }));
  expect(rig.narrate(() => rig.wait(10))).toEqual([
    expect.stringContaining('w.1'),
    expect.stringMatching(/w\.1.*poison-message/),
  ]);
});
