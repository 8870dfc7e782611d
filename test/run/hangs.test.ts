/** An endless loop ends the run, the search or the property, and leaves the process usable. */
import { spawnSync } from 'node:child_process';
import { writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { afterEach, describe, expect, jest, test } from '@jest/globals';
import * as fc from 'fast-check';
import { assertHolds } from '../../entries/test.ts';
import { always, asyncNodes, ConfigError, defineScenario, explore, holds, inOwnTurn, run } from '../../sim/index.ts';
import { profileNamed, parseSchedule } from '../../sim/index.ts';
import { NEVER_HANGS } from '../../sim/run/aborted-run.ts';
import { pilotRun } from '../../sim/run/pilot.ts';
import { orderRules } from '../../sim/world/directed/director.ts';
import { scenarioRuns } from '../../testing/index.ts';
import { runOrrery } from '../support/command.ts';
import { temporaryFolder } from '../support/folders.ts';
import { runDetails } from '../support/run-details.ts';

const out = temporaryFolder('hangs');
const LINE = /^hangs\.test\.ts:\d+: w \(worker\)/;
const REBOOT = parseSchedule([{ kind: 'crash', node: 'w', at: '500ms', for: '10ms' }]);

const scenarioOf = (build, eventTimeout = '1s') =>
  defineScenario({
    name: 'loop',
    question: 'Does it end?',
    duration: '1s',
    recovery: false,
    limits: { eventTimeout },
    nemesis: { profiles: ['crashes'] },
    build: ({ world }) => ({ nodes: build(world) }),
    checks: () => [always('it holds', () => true)],
    expect: holds(),
  });

const withActors = (start, { ids = ['w'], eventTimeout } = {}) =>
  scenarioOf(
    (world) => ids.map((id) => world.node(id, { actor: { role: 'worker', init: () => ({}), start } })),
    eventTimeout,
  );

/** It loops after a reboot. `loops` gets an entry for each loop. */
const locking = (loops = []) =>
  scenarioOf((world) =>
    asyncNodes(world, 'worker', ['w'], async ({ storage }) => {
      const isLocked = await storage.get('lock');
      await storage.put('lock', true);
      if (isLocked) loops.push(1);
      // oxlint-disable-next-line no-unmodified-loop-condition -- It is the mistake.
      while (isLocked) await Promise.resolve();
    }),
  );

/** Takes wall-clock time, but no virtual time. */
const block = (ms) => void Atomics.wait(new Int32Array(new SharedArrayBuffer(4)), 0, 0, ms);

function spin() {
  for (;;);
}

function errorOf(act) {
  try {
    act();
  } catch (error) {
    return error;
  }
  throw new Error('nothing was thrown');
}

afterEach(() => void jest.useRealTimers());

test('a loop ends with its line, its node and the seed, under fake timers too', () => {
  jest.useFakeTimers();
  const { rule, message } = errorOf(() => run(withActors(spin), { seed: 'my-seed' }));
  expect(rule).toBe('hang');
  expect(message).toMatch(LINE);
  expect(message).toContain('my-seed');
});

test.each(['soon', 0, -1])('the timeout %p is rejected', (eventTimeout) => {
  expect(() => run(withActors(block), { limits: { eventTimeout } })).toThrow(ConfigError);
});

describe('a correct run @slow', () => {
  test('may take longer than the timeout, in its boots and in its events, with the same result', () => {
    const ids = Array.from({ length: 30 }, (_, i) => `w${i}`);
    const slow = (ms) => withActors(() => (block(ms), void setTimeout(block, 100, ms)), { ids });
    const { digest, engine } = run(slow(0), { limits: { eventTimeout: '1h' } });
    expect(run(slow(50))).toMatchObject({ status: 'held', digest, engine });
  });

  test('needs a longer timeout for a slow event', () => {
    const slow = withActors(() => block(600), { eventTimeout: '200ms' });
    expect(errorOf(() => run(slow)).rule).toBe('hang');
    expect(run(slow, { limits: { eventTimeout: '1m' } }).status).toBe('held');
  });

  test.each([
    ['{}', 0],
    ["{ eventTimeout: '10ms' }", 2],
  ])('has only the limit that its scenario sets on the command line: %s', (limits, status) => {
    const file = join(out, 'slow.orrery.mjs');
    writeFileSync(
      file,
      `import { always, defineScenario, holds } from 'orrery';
      // V8 aborts if it is interrupted just as Atomics.wait begins, which so short a timeout can cause.
      const start = () => { for (let i = 0, x = 1; i < 1e8 && x > 0; i++) x = Math.sqrt(x + i); };
      export default defineScenario({
        name: 'slow', question: 'Does it end?', duration: '1s', limits: ${limits}, expect: holds(),
        build: ({ world }) => ({ node: world.node('w', { actor: { role: 'worker', init: () => ({}), start } }) }),
        checks: () => [always('it holds', () => true)],
      });`,
    );
    expect(runOrrery(['run', file], { cwd: out }).status).toBe(status);
  });

  test('has the whole timeout after a hang at another line', () => {
    let act = spin;
    const scenario = withActors(() => act(), { eventTimeout: '3s' });
    expect(errorOf(() => run(scenario)).rule).toBe('hang');
    act = () => block(300);
    expect(run(scenario).status).toBe('held');
  });
});

describe('a loop @slow', () => {
  test('that occurs only once still fails its run', () => {
    let runs = 0;
    expect(errorOf(() => run(withActors(() => runs++ === 0 && spin()))).rule).toBe('hang');
  });

  test('ends a directed run', () => {
    const director = { rules: orderRules({}), choose: () => 0 };
    const scenario = withActors(() => void setTimeout(spin, 100));
    expect(errorOf(() => run(scenario, { director })).rule).toBe('hang');
  });

  test('ends a pilot run, which returns its faults', async () => {
    const loops = [];
    const pilot = { until: Infinity, begin: (live) => live.add(REBOOT[0]), step() {} };
    expect(await inOwnTurn(() => pilotRun(locking(loops), { seed: '1' }, pilot))).toHaveLength(1);
    expect(loops).toHaveLength(1);
  });

  test('is one finding of a search, which is not shrunk and repeats', () =>
    inOwnTurn(() => {
      const scenario = locking();
      const events = [...explore(scenario, { seed: '1', profile: profileNamed('crashes'), count: 12 })];
      const findings = events.flatMap(({ finding }) => finding ?? []);
      expect(findings).toMatchObject([
        { property: NEVER_HANGS, violation: { code: 'hang' }, identities: [{ check: NEVER_HANGS }] },
      ]);
      const [{ seed, schedule, drawn, message }] = findings;
      expect(schedule).toEqual(drawn);
      expect(message).toMatch(LINE);
      expect(errorOf(() => run(scenario, { seed, faults: parseSchedule(schedule) })).message).toBe(message);
      expect(run(scenario, { seed, faults: [] }).status).toBe('held');
    }));

  test('fails assertHolds', async () => {
    const search = inOwnTurn(() => assertHolds(locking(), { seed: '1', out }));
    await expect(search).rejects.toThrow(/hangs\.test\.ts:\d+: w \(worker\)/);
  });

  test('is shrunk by fast-check', () =>
    inOwnTurn(async () => {
      const scenario = locking();
      const property = fc.property(scenarioRuns(scenario), (options) => void run(scenario, options));
      const { counterexample, errorInstance } = await runDetails(property, { seed: 1 });
      expect(errorInstance.message).toMatch(LINE);
      expect(counterexample[0].faults).toHaveLength(1);
    }));
});

test.each(['node-test.mjs', 'in-thread.mjs'])(
  'every kind of loop leaves the process usable: %s @slow',
  (name) => {
    const file = join(process.cwd(), 'test/fixtures/endless-loops', name);
    const { status, stdout, stderr } = spawnSync(process.execPath, [file], { encoding: 'utf8', timeout: 280_000 });
    expect({ status, output: status === 0 ? '' : stdout + stderr }).toEqual({ status: 0, output: '' });
  },
  300_000,
);
