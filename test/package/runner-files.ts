/** The files of a user's project, which are the same for every test runner. */

/** It uses the host's functions, and objects that Node creates outside Jest's sandbox. */
export const COUNTER = `
import assert from 'node:assert';
import { randomUUID } from 'node:crypto';
import { always, defineActor, defineScenario, holds } from 'orrery';
import { client, closedLoop } from 'orrery/models';

const INITIAL = { ids: new Set<string>(), times: new Map<string, number[]>(), log: [] as object[] };
type State = typeof INITIAL;

const counter = (limit: number) =>
  defineActor<State, { add(request: { n: number }): State }>({
    role: 'counter',
    init: () => structuredClone(INITIAL),
    on: {
      add(state, { n }) {
        assert.ok(n < limit, 'too many');
        state.ids.add(randomUUID());
        state.times.set(String(n), [Date.now(), new Date().getTime(), performance.now(), Math.random()]);
        state.log.push(structuredClone({ n, seen: new Map([[n, n]]) }));
        console.log('added', n);
        return state;
      },
    },
  });

const scenario = (name: string, limit: number, mayCrash: boolean) =>
  defineScenario({
    name,
    question: 'Is the counter up?',
    duration: '2s',
    nemesis: { profiles: ['crashes'] },
    build({ world }) {
      const target = world.node('counter', { actor: counter(limit) });
      const workload = closedLoop({ users: 1, think: '200ms' });
      world.node('ann', { actor: client({ target, workload, operation: (_, n) => ({ message: 'add', payload: { n } }) }) });
      return { target };
    },
    checks: ({ target }) => [always('it is up', (view) => mayCrash || view.state(target) !== undefined)],
    expect: holds(),
  });

export const correct = scenario('correct', Infinity, true);
export const fragile = scenario('fragile', Infinity, false);
export const throwing = scenario('throwing', 2, true);
export default [correct, fragile];
`;

/** `header` declares `test` and `check`, which is `expect` or `expectRun`. Only the second test fails. */
export const counterTest = (header: string, entryPoints: readonly string[]): string => `
import assert from 'node:assert';
import { writeFileSync } from 'node:fs';
import * as fc from 'fast-check';
import { run } from 'orrery';
import { runFile } from 'orrery/programs';
import { assertHolds } from 'orrery/test';
import { expectRun, faultSchedules, orreryMatchers, seeds } from 'orrery/testing';
import { correct, fragile, throwing } from './counter';
${entryPoints.map((name, i) => `import * as entry${i} from '${name}';`).join('\n')}
${header}

for (const scenario of [correct, fragile])
  test(scenario.name, () => {
    fc.assert(
      fc.property(faultSchedules(scenario), seeds(), (faults, seed) => {
        check(() => run(scenario, { faults, seed })).toHold({ scenario: 'counter.ts' });
      }),
      { seed: 1, numRuns: 10, includeErrorInReport: true },
    );
  });

test('other threads and processes', async () => {
  assertHolds('counter.ts', { scenario: 'correct', schedules: 2, jobs: 1 });
  assertHolds(correct, { schedules: 2 });
  assert.throws(() => assertHolds(fragile, { seed: '1' }), /1\\. .*crash[^]*report .*html/);
  check(await runFile('counter.ts', { seed: 'a' })).toBeIdenticalTo(run(correct, { seed: 'a' }));
});

test('observations', () => {
  const result = run(correct, { seed: 'a', record: true });
  assert.deepStrictEqual(result.schedule, []);
  const thrown = orreryMatchers.toHold(() => run(throwing, { seed: 'a' })).message();
  const names = [${entryPoints.map((_, i) => `entry${i}`).join(', ')}].flatMap((one) => Object.keys(one).sort());
  const observed = { result, thrown, names: names.filter((name) => name !== 'default') };
  const json = JSON.stringify(observed, (_, value) => (value?.has ? [...value] : value));
  writeFileSync('observed.json', json.replace(/counter[.\\w]+:\\d+/g, 'LINE'));
});
`;

/** A node that forgets to handle the rejection of its call, if its config says so. */
export const ASYNC_NODE = `import { setTimeout as sleep } from 'node:timers/promises';
export default async (node, isCareful) => {
  node.listen(() => 'pong');
  node.show(() => ({ pings }));
  let pings = 0;
  for (; ; pings++) {
    const reply = node.call(node.peers[0], 'ping');
    if (isCareful) reply.catch(() => {});
    await sleep(100);
  }
};`;

/** Two of its tests pass, and one fails. */
export const asyncTest = (header) => `${header}
import * as fc from 'fast-check';
import { always, asyncNodes, defineScenario, holds, inOwnTurn, run } from 'orrery';
import { assertHolds } from 'orrery/test';
import { expectRun, faultSchedules } from 'orrery/testing';
const pings = (config) => defineScenario({
  name: 'pings', question: 'Do they ping?', duration: '3s', expect: holds(),
  build: ({ world }) => void asyncNodes(world, 'peer', ['a', 'b'], { main: './peer.mjs', config }),
  checks: () => [always('it is slow', (view) => !(view.state('a')?.pings > 10000))],
});
const holdsAlways = (scenario) => inOwnTurn(() => fc.assert(
  fc.property(faultSchedules(scenario), (faults) => void expectRun(() => run(scenario, { faults })).toHold()),
  { seed: 1, numRuns: 20, includeErrorInReport: true },
));
test('careless', () => holdsAlways(pings(false)));
test('careful', () => holdsAlways(pings(true)));
test('timers run', async () => {
  await inOwnTurn(() => assertHolds(pings(true), { seed: '1', schedules: 5 }));
  const result = await inOwnTurn(() => run(pings(true)));
  if (result.status !== 'held' || result.events < 100) throw new Error(JSON.stringify(result));
});`;

const COUNTING = `import { always, asyncNodes, defineScenario, holds } from 'orrery';
import { assertHolds } from 'orrery/test';
const search = (most) => assertHolds(defineScenario({
  name: 'counting', question: 'Does it stay low?', duration: '1s', expect: holds(),
  build: ({ world }) => void asyncNodes(world, 'counter', ['a'], async (node) => node.show(() => ({ count: 1 }))),
  checks: () => [always('it is low', (view) => !(view.state('a')?.count > most))],
}), { seed: '1', schedules: 3 });`;

/** Five of its tests pass, and one fails. `rejects(promise, pattern)` comes from the header. */
export const awaitingTest = (header) => `${header}
${COUNTING}
test('returned', () => search(1));
test('awaited', async () => void (await search(1)));
test('rejected', () => rejects(search(0), /it is low/));
test('together', () => Promise.all([search(1), search(1)]));
test('after other promise jobs and calls', async () => {
  const first = search(1);
  await null;
  await null;
  await null;
  await Promise.all([search(1), first]);
});
test('violated', () => search(0));`;

/** Its scenario holds, but a test does not wait for that. */
export const forgetfulTest = (header, rest = '') => `${header}
${COUNTING}
test('forgotten', () => {
  search(1);
});
${rest}`;
