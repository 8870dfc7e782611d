/** The arbitraries work with an installed fast-check, also if a linked Orrery loads another copy for itself. */
import { globSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { expect } from '@jest/globals';
import { temporaryFolder } from '../support/folders.ts';
import { command, pack } from './commands.ts';
import { oneIn } from '../support/one-in.ts';

const scratch = temporaryFolder('fast-check');

const PROPERTIES = `import * as fc from 'fast-check';
  import { always, asyncNodes, defineScenario, holds, inOwnTurn, run } from 'orrery';
  import { faultSchedules, scenarioRuns, seeds, workloads } from 'orrery/testing';

  const keeping = (isDurable) => defineScenario({
    name: 'keeping', question: 'Is the value kept?', duration: '2s', expect: holds(),
    build: ({ world }) => void asyncNodes(world, 'store', ['a'], async ({ show, storage }) => {
      const hasBooted = await storage.get('hasBooted');
      show(() => ({ isLost: hasBooted === true && !isDurable }));
      await storage.put('hasBooted', true);
    }),
    checks: () => [always('it is kept', (view) => view.state('a')?.isLost !== true)],
  });

  async function counterexampleOf(...parts) {
    let found;
    const plugins = [() => ({ onAllRunsComplete: (details) => void (found = details.counterexample) })];
    await inOwnTurn(() => fc.assert(fc.property(...parts), { seed: 1, numRuns: 50, noDefaultPlugins: true, plugins }));
    return found;
  }

  const [broken, correct] = [keeping(false), keeping(true)];
  const passes = (scenario) => (faults, seed) => run(scenario, { faults, seed }).status !== 'violated';
  const [faults, seed] = await counterexampleOf(faultSchedules(broken), seeds(), passes(broken));
  const [options] = await counterexampleOf(scenarioRuns(broken), (one) => run(broken, one).status !== 'violated');
  const [planned] = await counterexampleOf(workloads(), (some) => some.length < 3);
  console.log(JSON.stringify({
    version: Number.parseInt(fc.__version),
    sizes: [faults.length, seed.length, options.faults.length, planned.length],
    ofCorrect: await counterexampleOf(faultSchedules(correct), seeds(), passes(correct)),
  }));`;

oneIn(2, [
  ['tarball', () => pack(scratch)],
  ['folder', () => resolve('.')],
])('with Orrery from a %s, failures shrink, and the test from init passes', (name, source) => {
  const folder = join(scratch, name);
  mkdirSync(folder);
  writeFileSync(join(folder, 'package.json'), '{ "type": "module" }');
  writeFileSync(join(folder, 'properties.js'), PROPERTIES);
  const install = ['install', '--no-audit', '--no-fund', '--prefer-offline', '--ignore-scripts'];
  command(folder, 'npm', ...install, source(), 'fast-check@5');
  expect(JSON.parse(command(folder, process.execPath, 'properties.js'))).toEqual({
    version: 5,
    sizes: [1, 1, 1, 3],
    ofCorrect: null,
  });
  command(folder, join(folder, 'node_modules/.bin/orrery'), 'init', '--typescript');
  for (const file of globSync(`${folder}/*.test.*`))
    writeFileSync(file, readFileSync(file, 'utf8').replace('numRuns: 1000', 'numRuns: 25'));
  expect(command(folder, process.execPath, '--test', '--test-reporter=tap')).toContain('# pass 2\n# fail 0');
});
