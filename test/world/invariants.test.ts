/** Each assertion about the disk and the network fires on a corrupted structure, and only then. */
import { expect, test } from '@jest/globals';
import { assertConserved } from '../../sim/world/conservation.ts';
import { drive, newWorld, runner } from '../support/bare-world.ts';

const assertion = (text) => expect.objectContaining({ name: 'AssertionError', message: expect.stringContaining(text) });

function usedWorld() {
  const world = newWorld();
  const actor = runner(function* ({ disk }) {
    disk.write('record', 1);
    disk.append('log', 1);
    yield* disk.fsync();
    disk.append('log', 2);
    disk.append('log', 3);
  });
  for (const id of ['a', 'b']) world.node(id, { actor });
  drive(world, 1_000_000);
  return world;
}

test.each([
  ['reordered writes', (disk) => disk.pending.list().reverse(), 'out of order'],
  ['a reused serial number', (disk) => disk.serial--, 'out of order'],
  ['a stranded fsync', (disk) => disk.nextGroup.push({}), 'no flush'],
  ['a discarded write', (disk) => disk.pending.clear(), 'to log'],
  ['a changed log', (disk) => (disk.durable.get('log').entries[0].value = 7), 'to log'],
  ['unreported damage', (disk) => (disk.durable.get('record').record.condition = 'torn'), 'to record'],
  ['a file that the cache lacks', (disk) => disk.cached.delete('log'), 'to log'],
])('a crash detects %s', (_name, corrupt, text) => {
  const { disk } = usedWorld().named('a');
  corrupt(disk);
  expect(() => disk.crash()).toThrow(assertion(text));
});

test('a rejected truncation leaves the disk consistent', () => {
  const { disk } = usedWorld().named('a');
  expect(() => disk.truncate('new', -1)).toThrow();
  expect(() => disk.crash()).not.toThrow();
});

test.each([
  ['a vanished message', 1, () => {}, 'not conserved'],
  ['a message that no clog holds', 1, (link) => link.hold({}), 'without a clog'],
  ['a backlog of datagrams', 1, (link) => link.stall([{}]), 'datagrams'],
  ['a retransmitted datagram', 1, (link) => (link.retransmitting = new Set([{}])), 'datagrams'],
  ['a miscounted stall', 0, (_link, network) => network.stalled++, 'mayIntercept'],
  [
    'an uncounted partition',
    0,
    (_link, { conditions }) => conditions.push({ disturbance: { kind: 'drop' } }),
    'mayIntercept',
  ],
])('the end of a run detects %s', (_name, sent, corrupt, text) => {
  const world = usedWorld();
  const { network } = world;
  const finish = () => assertConserved(world, { counters: [] });
  finish();
  network.sent += sent;
  corrupt(network.link(...world.nodes), network);
  expect(finish).toThrow(assertion(text));
});
