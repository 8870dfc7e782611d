/** The orders that a director is offered, and the fingerprints by which a search skips some of them. */
import { expect, test } from '@jest/globals';
import { finished } from '../../sim/kernel/engine.ts';
import { limitsFrom } from '../../sim/kernel/limits.ts';
import { DirectedRun } from '../../sim/world/directed/directed-run.ts';
import { orderRules } from '../../sim/world/directed/director.ts';
import { pause, resume } from '../../sim/world/nodes/lifecycle.ts';
import { OrderState } from '../../sim/world/directed/order-state.ts';
import { drive, newWorld } from '../support/bare-world.ts';

/** Runs the nodes `a` and `b`, which log the labels of their messages and timers. */
function directed(setUp, director) {
  const world = newWorld();
  const log = [];
  const actor = {
    role: 'peer',
    init: () => ({}),
    on: { take: (_, { label }) => void log.push(label) },
    timers: { x: () => void log.push('x'), y: () => void log.push('y'), z: () => void log.push('z') },
  };
  for (const name of 'ab') world.node(name, { actor });
  world.start();
  const [a, b] = world.nodes;
  setUp({ world, a, b, log, send: (label) => a.ctx.send(b.ref, 'take', { label }) });
  const run = new DirectedRun(world, director);
  finished(run.slicesUntil(1_000_000, limitsFrom(), () => world.dispatch()));
  return log.join('');
}

function ordersOf(setUp, options) {
  const orders = new Set();
  const prefixes = [[]];
  for (const prefix of prefixes) {
    const taken = [...prefix];
    const choose = (alternatives, { choices }) => {
      if (choices < prefix.length) return prefix[choices];
      for (let i = 1; i < alternatives.length; i++) prefixes.push([...taken, i]);
      taken.push(0);
      return 0;
    };
    orders.add(directed(setUp, { rules: orderRules(options), choose }));
  }
  return [...orders].sort().join(' ');
}

test.each([
  ['clock', 'xsz'],
  ['node', 'xsz xzs zxs'],
  ['any', 'sxz szx xsz xzs zsx zxs'],
])('with timers: %s, a timer and a sleep of one node and a timer of another have the orders %s', (timers, orders) => {
  const setUp = ({ world, a, b, log }) => {
    a.ctx.spawn(function* () {
      yield* a.ctx.sleep(20);
      log.push('s');
    });
    world.drain();
    a.ctx.setTimer('x', 10);
    b.ctx.setTimer('z', 30);
  };
  expect(ordersOf(setUp, { timers })).toBe(orders);
});

test.each([
  [{}, 'mxy xmy xym'],
  [{ atLeast: 10, atMost: 20 }, 'mxy xmy xym'],
  [{ atLeast: 11 }, 'xmy xym'],
  [{ atMost: 19 }, 'mxy xmy'],
  [{ atLeast: 11, atMost: 19 }, 'xmy'],
])('a message with the latency %j and timers at 10 and 20 µs have the orders %s', (latency, orders) => {
  const setUp = ({ b, send }) => {
    send('m');
    b.ctx.setTimer('x', 10);
    b.ctx.setTimer('y', 20);
  };
  expect(ordersOf(setUp, { latency })).toBe(orders);
});

test.each([
  ['datagram', 'm mn n nm'],
  ['stream', 'mn'],
])('with one drop, two messages on a %s link have the orders %s', (transport, orders) => {
  const setUp = ({ world, send }) => {
    world.links({ transport });
    for (const label of 'mn') send(label);
  };
  expect(ordersOf(setUp, { drops: 1 })).toBe(orders);
});

test.each([
  [true, []],
  [false, ['latency/a→b']],
])('the seed fixes the latency to a paused node only on an exempt link (may delay: %s)', (mayDelay, expected) => {
  const fixed = [];
  const setUp = ({ world, b, send }) => {
    world.links({ latency: { kind: 'exponential', mean: 1_000 } });
    world.topology.mayDelay = () => mayDelay;
    pause(world, b, { count: 0 });
    world.at(500_000, { fire: () => resume(world, b) });
    send('m');
  };
  expect(directed(setUp, { rules: orderRules(), choose: () => 0, fixedBySeed: (name) => fixed.push(name) })).toBe('m');
  expect(fixed).toEqual(expected);
});

/** A step such as `0x5` means that node 0 handles the event x at time 5. `w` is the engine, and `-` a drop. */
function fingerprintOf(script) {
  const world = newWorld();
  for (const name of 'ab') world.node(name, { actor: { role: 'peer', init: () => ({}) } });
  drive(world, 0);
  const state = new OrderState(world);
  state.booted();
  const open = [];
  for (const [node, event, at = 0] of script.split(' ')) {
    if (node === '-') {
      state.dropped(event);
      continue;
    }
    state.begin(event);
    if (event === '(') open[node] = world.nodes[node].ctx.invoked({ f: 'read' });
    if (event === ')') world.nodes[node].ctx.completed(open[node], 'ok');
    state.handled(node === 'w' ? -1 : Number(node), Number(at));
  }
  return state.fingerprint(9);
}

test.each([
  ['0x 1y', '1y 0x', true],
  ['0x 0y', '0y 0x', false],
  ['0x', '1x', false],
  ['0x1', '0x2', false],
  ['1x wy', 'wy 1x', false],
  ['-x -y', '-y -x', true],
  ['-x', '-y', false],
  ['0( 1( 0) 1)', '0( 1( 1) 0)', true],
  ['0( 1( 0) 1)', '0( 0) 1( 1)', false],
  ['0( 1(', '1( 0(', false],
])('the orders "%s" and "%s" have one fingerprint: %s', (one, other, isSame) => {
  expect(fingerprintOf(one) === fingerprintOf(other)).toBe(isSame);
});
