/** The steps at which a search can aim faults. */
import { expect, test } from '@jest/globals';
import { ms } from '../../sim/base/time.ts';
import { crash } from '../../sim/world/nodes/lifecycle.ts';
import { StepWatcher } from '../../sim/world/recording/steps.ts';
import { newWorld } from '../support/bare-world.ts';

function watched() {
  const world = newWorld();
  const actor = { role: 'peer', init: () => ({ phase: 'idle' }), phase: (state) => state.phase };
  for (const name of ['a', 'b']) world.node(name, { actor });
  const steps = [];
  const watcher = new StepWatcher(world, (step) => steps.push(step));
  world.steps = watcher;
  world.start();
  const flush = () => {
    steps.length = 0;
    watcher.flush();
    return steps.map(({ node, actions }) => [node.id, ...actions.map(({ verb, name }) => `${verb} ${name}`)]);
  };
  return { world, watcher, steps, flush, a: world.named('a'), b: world.named('b') };
}

test('interleaved actions of one event form one step for each node', () => {
  const { watcher, flush, a, b } = watched();
  [a, b, a, a, b].forEach((node, i) => watcher.note(node, 'marks', `${i}`));
  expect(flush()).toEqual([
    ['a', 'marks 0', 'marks 2', 'marks 3'],
    ['b', 'marks 1', 'marks 4'],
  ]);
});

test('a node without actions takes a step only if it is running and its phase has changed', () => {
  const { world, watcher, steps, flush, a, b } = watched();
  b.state.phase = 'draining';
  for (const node of [a, b]) watcher.touch(node);
  expect(flush()).toEqual([['b', 'becomes draining']]);
  expect(steps[0].from).toBe('idle');
  crash(world, a);
  for (const node of [a, b]) watcher.touch(node);
  expect(flush()).toEqual([]);
});

test('the step of a program omits segments and ticks, and merges consecutive writes to a file', () => {
  const { watcher, flush, a, b } = watched();
  a.nameOfFile = (record) => record[0];
  watcher.note(a, 'fires', 'tick');
  watcher.note(a, 'sends', 'segment', b);
  for (const record of ['x1', 'x2', 'y1', 'x3']) watcher.note(a, 'writes', record);
  watcher.note(a, 'syncs', 'x3');
  watcher.note(a, 'reaches', 'goal');
  watcher.report(a, { verb: 'sends', name: 'GET', peer: b });
  expect(flush()).toEqual([['a', 'writes x', 'writes y', 'writes x', 'syncs x', 'reaches goal', 'sends GET']]);
});

test('a masked action keeps its real name for faults to match', () => {
  const { world, watcher, steps, flush, a } = watched();
  world.mask = (name) => name.replace('secret', '*');
  for (const name of ['/secret', '/open', '/secret']) watcher.note(a, 'sends', name);
  expect(flush()).toEqual([['a', 'sends /*', 'sends /open', 'sends /*']]);
  expect(steps[0].actions.map(({ unmasked }) => unmasked)).toEqual(['/secret', undefined, '/secret']);
});

test('a timer length counts from 100 ms, unless a known one is within a quarter of it', () => {
  const { watcher, a, b } = watched();
  for (const length of [99, 100, Infinity, 300, 399, 400, 241]) watcher.noteTimer(a, length * 1_000);
  expect(watcher.timersOf(a)).toEqual([ms(100), ms(300), ms(400)]);
  expect(watcher.timersOf(b)).toEqual([]);
});
