/** Each assertion about the queue, the nodes, the disk and the network fires on a corrupted structure, and only then. */
import { expect, test } from '@jest/globals';
import { assertConserved } from '../../sim/world/conservation.ts';
import { crash, restart } from '../../sim/world/nodes/lifecycle.ts';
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

test.each([
  ['an event without an entry in the queue', ({ queue }) => queue.slots.take(2e6, 99, 0, 9, {}), 'entries'],
  ['a miscounted cancellation', ({ queue }) => queue.stale++, 'entries'],
  ['a pause that has not begun', ({ nodes }) => nodes[0].pauses++, 'pauses'],
  ['a paused node without a pause', ({ nodes }) => (nodes[0].status = 'paused'), 'pauses'],
  ['an event that a running node holds', ({ nodes }) => nodes[0].held.push({ kind: 9 }), 'holds'],
])('the end of a run detects %s', (_name, corrupt, text) => {
  const world = usedWorld();
  corrupt(world);
  expect(() => assertConserved(world, { counters: [] })).toThrow(assertion(text));
});

test.each([
  ['nothing', () => {}],
  ['a timer', (node) => node.ctx.setTimer('tick', '10s'), 'timers tick'],
  ['a flow', (node) => node.flows.add({}), 'flows'],
])('a restart finds %s of the earlier incarnation', (_name, leave, text = undefined) => {
  const world = newWorld();
  const start = (_state, ctx) => ctx.setTimer('tick', '10s');
  world.node('a', { actor: { role: 'ticker', init: () => ({}), start, timers: { tick() {} } } });
  drive(world, 1_000);
  const node = world.named('a');
  crash(world, node);
  leave(node);
  restart(world, node);
  const boot = expect(() => drive(world, 1_000_000));
  if (text === undefined) boot.not.toThrow();
  else boot.toThrow(assertion(text));
});

test('a clock that is not frozen cannot be unfrozen', () => {
  const { clock } = usedWorld().named('a');
  clock.freeze('wall');
  expect(() => clock.unfreeze('monotonic')).toThrow(assertion('not frozen'));
});
