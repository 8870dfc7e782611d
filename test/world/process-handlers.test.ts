/** The life cycle of a process on a machine that keeps running. */
import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { ms } from '../../sim/base/time.ts';
import { crash, pause, restart, resume } from '../../sim/world/nodes/lifecycle.ts';
import { closeSockets, exit, processOf, resetSockets, restartProcess, signal } from '../../sim/world/nodes/process.ts';
import { Supervisor } from '../../sim/world/nodes/supervisor.ts';
import { drive, newWorld } from '../support/bare-world.ts';

const ACTIONS = {
  crash,
  resume,
  start: restartProcess,
  stop: (world, node) => signal(world, node, 'SIGTERM'),
  exit: (world, node) => exit(world, node, 'done'),
  pause: (world, node) => pause(world, node, { count: 0 }),
  hold: (_, node) => (node.isHeld = true),
  free: (_, node) => (node.isHeld = false),
  finish: (_, node) => (node.state.mayRestart = false),
  hurry: (_, node) => (node.restartsAtOnce = () => true),
};

/** Plays actions such as `stop@10`. The state has the start times of new processes. Times are in ms. */
function machine(script, options = {}) {
  const world = newWorld();
  const process = {
    signal: (_state, name, ctx) => ctx.exit(name),
    start: (state) => void state.starts.push(world.now / 1_000),
    mayRestart: (state) => state.mayRestart,
  };
  const actor = { role: 'machine', init: () => ({ starts: [], mayRestart: true }), process };
  world.node('n', { actor, bootTime: ms(100), ...options });
  const node = world.named('n');
  const results = script.split(' ').map((step) => {
    const [action, at] = step.split('@');
    drive(world, ms(Number(at)));
    return ACTIONS[action](world, node);
  });
  return { world, node, results };
}

function startsOf(script, options) {
  const { world, node } = machine(script, options);
  drive(world, ms(5_000));
  return node.state.starts;
}

describe('a process with a boot time of 100 ms', () => {
  test.each([
    ['stop@10', [110], [110]],
    ['exit@10', [], [1_110]],
    ['start@10', [], []],
    ['exit@10 start@20', [], [120]],
    ['stop@10 exit@200', [110], [110, 1_300]],
    ['stop@10 start@50 exit@120', [110], [110, 1_220]],
    ['finish@0 exit@10', [], []],
    ['finish@0 stop@10', [110], [110]],
    ['finish@0 hurry@0 exit@10', [110], [110]],
    ['stop@10 crash@50', [], []],
    ['stop@10 hold@50', [], []],
    ['hold@0 stop@10 free@50 start@500', [600], [600]],
  ])('after %s starts at %j, or at %j with a backoff of 1 s', (script, alone, supervised) => {
    expect(startsOf(script)).toEqual(alone);
    expect(startsOf(script, { supervisor: { first: '1s' } })).toEqual(supervised);
  });

  test('is not started by the backoff of an earlier process', () => {
    expect(startsOf('exit@10 start@20 exit@200', { supervisor: { first: '1s' } })).toEqual([120, 2_300]);
  });

  test('starts only when its machine has resumed', () => {
    const starts = startsOf('stop@10 pause@50 resume@700');
    expect(starts.map((at) => at >= 700 && at <= 810)).toEqual([true]);
  });

  test.each([
    ['free', true],
    ['pause', true],
    ['exit', false],
    ['crash', false],
  ])('receives a signal after %s: %s', (action, isReceived) => {
    expect(machine(`${action}@0 stop@10`).results[1]).toBe(isReceived);
  });

  test('shows its new state to checks as soon as it starts', () => {
    const { world, node } = machine('stop@10');
    const seen = [];
    node.watched = true;
    world.observers.push({ handled: ({ state }) => seen.push([world.now, state.starts.length]) });
    drive(world, ms(500));
    expect(seen).toEqual([[ms(110), 1]]);
  });
});

test('the handle of a process kills it during a pause, but never its successor', () => {
  const world = newWorld();
  world.node('n', { actor: { role: 'plain', init: () => ({}) } });
  world.start();
  const node = world.named('n');
  const handle = processOf(world, node);
  ACTIONS.pause(world, node);
  expect(handle.status()).toBe('paused');
  handle.kill('unresponsive');
  drive(world, 1);
  expect(restart(world, node)).toBe(true);
  drive(world, ms(500));
  handle.kill('unresponsive');
  drive(world, ms(501));
  expect([handle.status(), node.status]).toEqual(['ended', 'up']);
});

test('a reset affects both ends of a link and a close only the server, unless the machine is down', async () => {
  const names = ['a', 'b', 'c'];
  const pairs = names.flatMap((from) => names.map((to) => from + to));
  const conditions = fc.tuple(...names.map(() => fc.constantFrom('free', 'pause', 'crash')));
  await fc.assert(
    fc.property(fc.subarray(pairs), conditions, (links, actions) => {
      const world = newWorld();
      const process = {
        start() {},
        signal() {},
        resetConnections: (_, isAffected) => names.filter(isAffected).length,
        closeConnection: (_, isAffected) => names.some(isAffected),
      };
      for (const name of names) world.node(name, { actor: { role: 'machine', init: () => ({}), process } });
      world.start();
      actions.forEach((action, i) => ACTIONS[action](world, world.nodes[i]));
      const applies = (from, to) => links.includes(from.id + to.id);
      const isRunning = (name) => actions[names.indexOf(name)] !== 'crash';
      const ends = new Set(links.flatMap(([from, to]) => (from === to ? [] : [from + to, to + from])));
      expect(resetSockets(world, applies)).toBe([...ends].filter(([owner]) => isRunning(owner)).length);
      expect(closeSockets(world, applies)).toBe(new Set(links.map(([, to]) => to).filter(isRunning)).size);
    }),
    { numRuns: 30 },
  );
});

test.each([
  [false, [10, 30, 50, 50, 10, 30]],
  [true, [0, 10, 30, 50, 0, 10]],
])('a supervisor resets its backoff after exactly forgetAfter (immediate: %s)', (immediate, expected) => {
  const supervisor = new Supervisor({ first: 10, factor: 3, max: 50, forgetAfter: 100, immediate }, 'supervisor');
  const waits = [1, 1, 1, 99, 100, 1].map((uptime, i) => {
    supervisor.started(i * 1_000);
    return supervisor.exited(i * 1_000 + uptime);
  });
  expect(waits).toEqual(expected);
});
