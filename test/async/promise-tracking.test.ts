/** A run does not make Node track its promises. The test runner does, so these tests need a process of their own. */
import { execFileSync } from 'node:child_process';
import { expect, test } from '@jest/globals';

function printedBy(main, flags = [], after = 'console.log(JSON.stringify(notes));') {
  const script = `
    import { AsyncLocalStorage } from 'node:async_hooks';
    import { always, asyncNodes, defineScenario, holds, inOwnTurn, run } from './dist/sim/index.js';
    const notes = [];
    const scenario = defineScenario({
      name: 'probe', question: 'What does the node see?', duration: '1s', recovery: false, expect: holds(),
      build: ({ world }) => ({ nodes: asyncNodes(world, 'peer', ['a'], ${main}) }),
      checks: () => [always('nothing', () => true)],
    });
    await inOwnTurn(() => run(scenario));
    ${after}`;
  return JSON.parse(
    execFileSync(process.execPath, [...flags, '--input-type=module', '-e', script], { encoding: 'utf8' }),
  );
}

test('the promises of a node have no async context @slow', () => {
  expect(printedBy('() => notes.push(Object.getOwnPropertySymbols(Promise.resolve()).length)')).toEqual([0]);
});

test('the first store of a process does not reach the jobs of older promises @slow', () => {
  const main = `async () => {
    const storage = new AsyncLocalStorage();
    const gate = new Promise((resolve) => setTimeout(resolve, 1));
    void gate.then(async () => {
      storage.enterWith('own');
      await null;
      notes.push(storage.getStore());
    });
    void gate.then(() => notes.push(storage.getStore() ?? 'none'));
  }`;
  expect(printedBy(main)).toEqual(['none', 'own']);
});

test('finished worlds are collected in the young generation @slow', () => {
  const main = `async ({ show }) => {
    const state = { ballast: new Array(12_000).fill(0.5) };
    show(() => ({ size: state.ballast.length }));
    await process.getBuiltinModule('node:timers/promises').setTimeout(5_000);
  }`;
  const after = `
    const { searchSchedules, profileNamed } = await import('./dist/sim/index.js');
    const spaces = () => process.getBuiltinModule('node:v8').getHeapSpaceStatistics();
    const used = () => spaces().find((one) => one.space_name === 'old_space').space_used_size;
    const search = () => [...searchSchedules(scenario, { seed: '1', profile: profileNamed('crashes'), count: 100 })].length;
    await inOwnTurn(search);
    gc();
    const before = used();
    await inOwnTurn(search);
    console.log((used() - before) / 100);`;
  const flags = ['--expose-gc', '--no-opt', '--initial-old-space-size=512', '--min-semi-space-size=16'];
  // Each boot has a ballast of 96 KB.
  expect(printedBy(main, flags, after)).toBeLessThan(30_000);
});
