/** `assertHolds` with a scenario object, which searches in the test's process. */
import { existsSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, beforeEach, expect, jest, test } from '@jest/globals';
import * as fc from 'fast-check';
import { assertHolds } from '../../entries/test.ts';
import { client, kvStore, openLoop, replayTrace } from '../../models/index.ts';
import { bundledScenarios } from '../../scenarios/index.ts';
import { always, asyncNodes, ConfigError, defineScenario, holds, inOwnTurn, run } from '../../sim/index.ts';
import { expectRun, faultSchedules, workloads } from '../../testing/index.ts';
import { temporaryFolder } from '../support/folders.ts';
import { runOrrery } from '../support/command.ts';
import { requireNode } from '../../sim/base/runtime.ts';
import { runDetails } from '../support/run-details.ts';

const folder = temporaryFolder('assert-holds-object');
const quick = { seed: '1', schedules: 20, out: folder };

const keeping = (recovered) =>
  defineScenario({
    name: 'forgetful',
    question: 'Does the value survive?',
    duration: '1s',
    recovery: false,
    nemesis: { profiles: ['crashes'] },
    build: ({ world }) => ({
      node: world.node('n1', {
        actor: { role: 'store', init: () => ({ value: 1 }), recover: () => ({ value: recovered }) },
      }),
    }),
    checks: ({ node }) => [always('the value is kept', (view) => view.state(node)?.value !== 0)],
    expect: holds(),
  });

function messageOf(scenario, options) {
  try {
    assertHolds(scenario, { ...quick, ...options });
  } catch (error) {
    return error.message;
  }
  throw new Error('the search passed');
}

beforeEach(() => void jest.spyOn(console, 'warn').mockImplementation(() => {}));
afterEach(() => void jest.useRealTimers().restoreAllMocks());

test('passes a correct scenario, and prints its warnings', () => {
  assertHolds(keeping(1), quick);
  expect(console.warn).not.toHaveBeenCalled();
  assertHolds({ ...keeping(1), warnings: () => ['a caveat'] }, quick);
  expect(console.warn).toHaveBeenCalledWith(expect.stringContaining('a caveat'));
});

test('fails with steps, a report, and a call that replays the failure until it is fixed', () => {
  const message = messageOf(keeping(0));
  expect(message).toContain('value: 1 → 0');
  expect(existsSync(/report +(\S+\.html)/.exec(message)[1])).toBe(true);
  const from = JSON.parse(/assertHolds\(scenario, \{ from: (".*") \}\)/.exec(message)[1]);
  expect(messageOf(keeping(0), { from, seed: 'other', profile: 'pauses' })).toContain('value: 1 → 0');
  expect(assertHolds(keeping(1), { ...quick, from })).toBeUndefined();
});

test('shows the code of the deciding step in its message and its report', () => {
  const actor = {
    role: 'store',
    init: () => ({ value: 1 }),
    start: (_state, ctx) => ctx.setTimer('expire', '10ms'),
    timers: { expire: (state) => void (state.value = 0) },
  };
  const message = messageOf({ ...keeping(1), build: ({ world }) => ({ node: world.node('n1', { actor }) }) });
  expect(message).toMatch(/> \d+ \| .*state\.value = 0/);
  const report = readFileSync(/report +(\S+\.html)/.exec(message)[1], 'utf8');
  expect(report.includes('id="source-files"')).toBe(true);
});

test('finds what the command finds @slow', () => {
  const scenario = bundledScenarios.find(({ name }) => name === 'double-charge');
  const [own, other] = ['own', 'other'].map((name) => join(folder, name));
  messageOf(scenario, { out: own });
  runOrrery(['search', 'double-charge', '--bail', '--seed=1', '--schedules=20', '--jobs=1', `--out=${other}`]);
  const [a, b] = [own, other].map((out) => JSON.parse(readFileSync(join(out, 'last.repro.json'), 'utf8')));
  expect(a).toEqual(b);
});

test('keeps its time limit under fake timers', () => {
  jest.useFakeTimers();
  expect(assertHolds(keeping(1), { seed: '1', time: '200ms', out: folder })).toBeUndefined();
  expect(messageOf(keeping(0))).toContain('value: 1 → 0');
});

const counting = (isSaved) =>
  defineScenario({
    name: 'counting',
    question: 'Does the count only rise?',
    duration: '2s',
    nemesis: { profiles: ['crashes'] },
    build: ({ world }) =>
      void asyncNodes(world, 'counter', ['a'], async (node) => {
        const state = { boots: isSaved ? 0 : ((await node.storage.get('boots')) ?? 0) + 1 };
        node.show(() => state);
        await node.storage.put('boots', state.boots);
      }),
    checks: () => [always('it boots once', (view) => !(view.state('a')?.boots > 1))],
    expect: holds(),
  });

test('searches async nodes synchronously in a turn of their own', async () => {
  expect(await inOwnTurn(() => [assertHolds(counting(true), quick)])).toEqual([undefined]);
  expect(await inOwnTurn(() => messageOf(counting(false)))).toContain('it boots once');
});

test('otherwise returns a promise for async nodes, whose error has the stack of the call', async () => {
  await expect(assertHolds(counting(true), quick)).resolves.toBeUndefined();
  const { message, stack } = await assertHolds(counting(false), quick).catch((error) => error);
  expect(message).toContain('it boots once');
  expect(stack).toContain('assert-holds-object.test.ts');
});

test.each([
  ['bun', 'Bun', () => assertHolds(keeping(1), quick)],
  ['bun', 'Bun', () => assertHolds('examples/own-suite/store.ts', quick)],
  ['deno', 'Deno', () => requireNode('async nodes')],
])('names the runtime %s, in which it cannot work', (key, value, act) => {
  process.versions[key] = '1.0.0';
  try {
    expect(act).toThrow(expect.objectContaining({ constructor: ConfigError, field: 'runtime', value }));
    if (key === 'deno') assertHolds(keeping(1), quick);
  } finally {
    delete process.versions[key];
  }
});

test.each([
  ['a scenario object', () => assertHolds(keeping(1), quick)],
  ['a file', () => assertHolds('examples/own-suite/store.ts', quick)],
])('rejects an older version of Node for %s', (_, act) => {
  const real = Object.getOwnPropertyDescriptor(process.versions, 'node');
  Object.defineProperty(process.versions, 'node', { value: '24.9.0' });
  try {
    expect(act).toThrow(expect.objectContaining({ constructor: ConfigError, field: 'runtime', value: 'Node 24.9.0' }));
  } finally {
    Object.defineProperty(process.versions, 'node', real);
  }
});

test.each([{ scenario: 'other' }])('rejects %j, which cannot apply', (options) => {
  expect(() => assertHolds(keeping(1), options)).toThrow(
    expect.objectContaining({ constructor: ConfigError, field: `assertHolds.${Object.keys(options)[0]}` }),
  );
});

test('fast-check shrinks a workload and its faults together', async () => {
  const store = (planned) =>
    defineScenario({
      name: 'store',
      question: 'Does every write to k1 succeed?',
      duration: '3s',
      recovery: false,
      nemesis: { profiles: ['crashes'], limits: { spare: ['c'] } },
      build({ world }) {
        const target = world.node('store', { actor: kvStore() });
        const operation = (_ctx, n, _draws, { entry }) => {
          const { key } = planned[entry];
          return { message: 'put', payload: { key, value: n }, f: 'write', key, input: n };
        };
        world.node('c', {
          actor: client({ target, operation, workload: openLoop({ arrivals: replayTrace({ recording: planned }) }) }),
        });
      },
      checks: () => [
        always(
          'k1 is available',
          (view) => !view.operations.some(({ key, outcome }) => key === 'k1' && outcome === 'info'),
        ),
      ],
      expect: holds(),
    });
  const operations = workloads({ within: '2s' });
  const [sample] = await fc.sample(operations, { numRuns: 1, seed: 1 });
  const property = fc.property(operations, faultSchedules(store(sample)), (planned, faults) => {
    expectRun(() => run(store(planned), { faults })).toHold();
  });
  const [planned, faults] = (await runDetails(property, { seed: 1 })).counterexample;
  expect([planned.map(({ key }) => key), faults.length]).toEqual([['k1'], 1]);
});
