import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { ms, NEVER } from '../../sim/base/time.ts';
import { assertConserved } from '../../sim/world/conservation.ts';
import { crash, destroy, pause, restart, resume, wipe } from '../../sim/world/nodes/lifecycle.ts';
import { waitingAt } from '../../sim/world/clients/load-backlog.ts';
import { exit } from '../../sim/world/nodes/process.ts';
import { drive, newWorld } from '../support/bare-world.ts';

/** Returns a node that has run for 10 ms. */
function started(actor = {}, options = {}) {
  const world = newWorld();
  const disk = { crashKeeps: 'nothing' };
  world.node('n', { actor: { role: 'idle', init: () => ({}), ...actor }, disk, ...options });
  const losses = [];
  world.observers.push({ handled() {}, crashed: (_, loss) => losses.push(loss) });
  drive(world, ms(10));
  return { world, node: world.named('n'), losses };
}

function sync(node) {
  node.disk.fsync().begin({ node, opSettled() {} });
  drive(node.world, ms(100));
}

/** The status after each action. An action that a status does not list has no effect. */
const TRANSITIONS = {
  up: { pause: 'paused', crash: 'crashed', destroy: 'gone' },
  paused: { pause: 'paused', crash: 'crashed', destroy: 'gone' },
  crashed: { restart: 'restarting', destroy: 'gone' },
  restarting: { wait: 'up', crash: 'crashed', destroy: 'gone' },
  gone: {},
};

test('a node follows its state machine, and only a pause of the current process can end', async () => {
  const action = fc.constantFrom('pause', 'resume', 'crash', 'restart', 'wait', 'destroy');
  await fc.assert(
    fc.property(fc.array(action, { minLength: 4 }), (actions) => {
      const { world, node } = started();
      const pauses = [];
      let status = 'up';
      for (const name of actions) {
        const next = TRANSITIONS[status][name];
        const effect = { count: 0, isActive: next === 'paused' };
        if (name === 'wait') drive(world, world.now + node.bootTime);
        else if (name === 'resume') resume(world, node, pauses.shift());
        else expect({ pause, crash, restart, destroy }[name](world, node, effect)).toBe(next !== undefined);
        if (name === 'pause') pauses.push(effect);
        if (name === 'crash') for (const one of pauses) one.isActive = false;
        status = next ?? status;
        if (status === 'paused' && !pauses.some(({ isActive }) => isActive)) status = 'up';
        expect(node.status).toBe(status);
      }
    }),
    { numRuns: 50, examples: [[['pause', 'crash', 'restart', 'wait', 'pause', 'resume', 'resume', 'resume']]] },
  );
});

test('unsynced writes survive an exit, but not a power loss after it', () => {
  const { world, node, losses } = started();
  node.disk.write('file', 1);
  exit(world, node, 'done');
  expect(node.disk.read('file')).toBe(1);
  expect([crash(world, node, { id: 'power' }), crash(world, node)]).toEqual([true, false]);
  expect(node.disk.read('file')).toBeUndefined();
  expect(losses).toEqual([
    { lostSince: NEVER, diskFaults: [], crashFaults: [] },
    { lostSince: ms(10), diskFaults: [], crashFaults: ['power'] },
  ]);
});

test.each([
  ['a program without fsync', { process: {} }, () => {}, ['n']],
  ['a program with fsync', { process: {} }, sync, []],
  [
    'a program whose disk lies',
    { process: {} },
    (node) => node.disk.faults.lying.push({ id: 'lie' }) && sync(node),
    [],
  ],
  ['an actor without fsync', {}, () => {}, []],
])('a crash blames a missing fsync only where it is the cause: %s', (_, actor, afterWrite, blamed) => {
  const { world, node } = started(actor);
  const effect = { count: 0 };
  node.disk.write('file', 1);
  afterWrite(node);
  crash(world, node, effect);
  expect([...(effect.lostWritesOn ?? [])]).toEqual(blamed);
});

test.each([
  [{ id: 'wipe' }, ['wipe']],
  [undefined, []],
])('a wipe by %j loses durable data, once', (effect, faults) => {
  const { world, node, losses } = started();
  node.disk.append('log', 1);
  sync(node);
  crash(world, node);
  expect(node.disk.scan()).toEqual([['log', [{ value: 1, condition: 'intact' }]]]);
  expect([wipe(world, node, effect), wipe(world, node, effect)]).toEqual([true, false]);
  expect(node.disk.scan()).toEqual([]);
  expect(losses.slice(1)).toEqual([{ lostSince: 0, diskFaults: faults, crashFaults: faults }]);
});

const STATUSES = [
  ['up', () => {}, true],
  ['paused', pause, true],
  ['crashed', crash, false],
  ['gone', destroy, false],
];

test.each(STATUSES)('a backlog counts only while its client has a state: %s', (_, change, hasState) => {
  // The local clock shows 20 ms, so the requests have waited for 15 ms and 1 ms.
  const { world, node } = started({ waiting: () => [ms(5), ms(19)] }, { clock: { driftPpm: 1_000_000 } });
  change(world, node, { count: 0 });
  expect(waitingAt(world.nodes, world.now).get('n')).toEqual(hasState ? [0, ms(9)] : []);
});

test.each(STATUSES)('a conservation rule applies only while its node has a state: %s', (_, change, hasState) => {
  const { world, node } = started({ conservation: { came: ['in'], left: ['out'], open: () => 1 } });
  change(world, node, { count: 0 });
  const out = { scope: 'n', name: 'out', value: 2 };
  const check = (value) => () => assertConserved(world, { counters: [{ scope: 'n', name: 'in', value }, out] });
  for (const value of [2, 3, 4]) {
    if (hasState && value !== 3) expect(check(value)).toThrow(expect.objectContaining({ rule: 'books' }));
    else expect(check(value)).not.toThrow();
  }
});

test.each(STATUSES)('a machine that waits for a new process is out of service: %s', (status, change, isRunning) => {
  const { world, node } = started({ process: {} }, { supervisor: {} });
  expect(node.servicePhase).toBe('idle');
  exit(world, node, 'done');
  change(world, node, { count: 0 });
  expect(node.servicePhase).toBe(isRunning ? 'restarting' : status);
  node.isHeld = true;
  expect(node.servicePhase).toBe(isRunning ? 'down' : status);
});

test.each([
  ['node n.throttles', {}, { throttles: 'yes' }],
  ['node n.multiplexed', {}, { multiplexed: 'db' }],
  ['node n.multiplexed', {}, { multiplexed: ['db'] }],
  ['node n.component.owner', {}, { component: { name: 'api', owner: '' } }],
  ['node n.component.endpoints', {}, { component: { name: 'api', endpoints: 'get' } }],
  ['node n.component.waitsFor', {}, { component: { name: 'api', waitsFor: ['db', 1] } }],
  ['actor idle: flow get', { flows: { async get() {} } }, {}],
  ['actor idle: flow get', { optionalFlows: { get: 1 } }, {}],
])('a node with an invalid %s does not start', (field, actor, options) => {
  expect(() => started(actor, options)).toThrow(expect.objectContaining({ field }));
});

test.each([
  ['reads ctx.state', (ctx) => ctx.state, { rule: 'step' }],
  ['spawns a flow that yields a number', (ctx) => ctx.spawn([1].values()), { rule: 'flow' }],
  ['spawns a plain function', (ctx) => ctx.spawn(() => {}), { message: expect.stringContaining('ctx.spawn') }],
])('a boot fails if its step %s', (_, start, error) => {
  expect(() => started({ start: (_state, ctx) => start(ctx) })).toThrow(expect.objectContaining(error));
});
