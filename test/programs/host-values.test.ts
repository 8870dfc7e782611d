import { execFileSync } from 'node:child_process';
import { expect, test } from '@jest/globals';
import { NODE_FLAGS } from '../../programs/node/realm/internals.ts';
import { temporaryProjects } from './project.ts';
import { inPlainNode, simulate } from './simulate.ts';

const project = temporaryProjects();
const linesOf = async (folder) => (await simulate(folder, { a: { main: 'main.js' } })).lines();

test('histograms and their clones measure virtual time', async () => {
  const main = `const { createHistogram } = require('perf_hooks');
    const all = [createHistogram(), structuredClone(createHistogram()), createHistogram()];
    all.forEach((one) => one.recordDelta());
    all[2].reset();
    setTimeout(() => console.log(all.map((one) => (one.recordDelta(), Math.round(one.max / 1e7))).join()), 700);`;
  expect(await linesOf(project({ 'main.js': main }))).toEqual(['70,70,0']);
});

test("the host's locale, time zone and clock reach no part of Intl or perf_hooks @slow", () => {
  const folder = project({
    'main.js': `
      for (const locale of [undefined, [], 'zz']) {
        for (const name of Object.getOwnPropertyNames(Intl).filter((one) => Intl[one].supportedLocalesOf))
          console.log(JSON.stringify(new Intl[name](locale, name === 'DisplayNames' ? { type: 'region' } : {}).resolvedOptions()));
        const values = [1234.5, 12345n, new Date(), [1234.5], new Float64Array([0.5]), globalThis.Temporal?.Now.instant()];
        console.log(...values.map((one) => one?.toLocaleString(locale)), new Date().toLocaleTimeString(locale), Date());
        console.log('i'.toLocaleUpperCase(locale), 'I'.toLocaleLowerCase(locale), 'ı'.localeCompare('i', locale));
      }
      console.log(require('vm').runInNewContext('new Intl.PluralRules().resolvedOptions().locale'));
      const hooks = require('perf_hooks');
      const [histogram, delay] = [hooks.createHistogram(), hooks.monitorEventLoopDelay()];
      delay.enable();
      performance.timerify(() => new Promise((done) => setTimeout(done, 50)), { histogram })().then(() => {
        delay.disable();
        console.log(JSON.stringify([histogram, delay, performance, performance.mark('a'), performance.measure('b')]));
        console.log('done');
      });`,
  });
  const script = `
    import { defineScenario, holds, run, always } from './dist/sim/index.js';
    import { inOwnTurn, machinesIn } from './dist/programs/index.js';
    const build = ({ world }) => machinesIn(${JSON.stringify(folder)})(world, { a: { main: 'main.js' } });
    const checks = () => [always('runs', () => true)];
    const scenario = defineScenario({ name: 'a', question: 'Same?', duration: '1s', recovery: false, build, checks, expect: holds() });
    const { output, digest } = await inOwnTurn(() => run(scenario, { seed: '1' }));
    console.log(digest, output.lines.map(({ text }) => text).join('\\n'));`;
  const [one, other] = [
    { LC_ALL: 'en_US.UTF-8', TZ: 'UTC' },
    { LC_ALL: 'tr_TR.UTF-8', TZ: 'Asia/Kathmandu' },
  ].map((env) =>
    execFileSync(process.execPath, [...NODE_FLAGS, '--input-type=module', '-e', script], { env, encoding: 'utf8' }),
  );
  expect(one).toMatch(/done\n$/);
  expect(other).toBe(one);
});

test('error, signal and flag numbers are those of Linux on x86-64', async () => {
  const folder = project({
    'main.js': `const [os, fs, util] = ['os', 'fs', 'util'].map(require);
      console.log(os.constants.signals.SIGUSR2, require('constants').O_DIRECTORY, util.getSystemErrorName(-111));
      console.log(JSON.stringify([os.constants, fs.constants, [...util.getSystemErrorMap()], require('dns').ADDRCONFIG]));`,
  });
  const lines = await linesOf(folder);
  expect(lines[0]).toBe('12 65536 ECONNREFUSED');
  if (process.platform === 'linux' && process.arch === 'x64')
    expect(lines).toEqual(await inPlainNode(`${folder}/main.js`));
});
