import { expect, test } from '@jest/globals';
import { always, sometimes, unreachable } from '../../programs/assert/index.ts';
import { crash, violates } from '../../sim/index.ts';
import { compareExpectation } from '../../sim/run/expectation-outcome.ts';
import { coverageOf, mergeCoverage, neverFired } from '../../sim/search/coverage/coverage.ts';
import { temporaryProjects } from './project.ts';
import { simulate } from './simulate.ts';

const project = temporaryProjects();
const NAMES = '{ always, sometimes, unreachable }';

function resultOf(code, options = {}, main = 'main.mjs') {
  const head = main.endsWith('.cjs')
    ? `const ${NAMES} = require('orrery/assert');`
    : `import ${NAMES} from 'orrery/assert';`;
  return simulate(project({ [main]: `${head}\n${code}` }), { app: { main } }, options);
}

const assertionsOf = ({ verdicts }) => verdicts.filter(({ check }) => /^(\w+: |assertions)/.test(check));
const statusesOf = (result) => Object.fromEntries(assertionsOf(result).map(({ check, status }) => [check, status]));

test('assertions do nothing outside a simulation', () => {
  expect([always(false, 'a'), sometimes(false, 'b'), unreachable('c')]).toEqual([undefined, undefined, undefined]);
});

test.each(['main.mjs', 'main.cjs', 'main.ts'])('the first violation in %s has its line and details', async (main) => {
  const code = `always(1, 'fine');\n\nfor (const n of [1, 2, 3, 0]) always(n < 2, 'small', { n });
    unreachable('the end', new Error('why')); console.log('continues');`;
  const result = await resultOf(code, { explain: true, evidence: true }, main);
  expect(statusesOf(result)).toEqual({
    'always: fine': 'held',
    'always: small': 'violated',
    'unreachable: the end': 'violated',
  });
  expect(assertionsOf(result)[1].message).toContain(`${main}:4, with { n: 2 }`);
  expect(assertionsOf(result)[2].message).toMatch(/:5, with Error: why$/);
  expect(result.evidence.focus).toMatchObject({ file: main, line: 4 });
  expect(result.lines()).toEqual(['continues']);
});

test('a sometimes is a step when it is first met, and does not fail a run that misses it', async () => {
  const code = `let n = 0; setInterval(() => { sometimes(++n > 1, 'later'); sometimes(false, 'never'); }, 1000);`;
  const result = await resultOf(code, { watch: true });
  expect(statusesOf(result)).toEqual({ 'sometimes: later': 'held' });
  expect(result.status).toBe('held');
  expect(result.notApplicable).toContainEqual(expect.objectContaining({ check: 'sometimes: never', unmet: true }));
  const steps = result.pilot.steps.filter(({ actions }) => actions.some(([verb]) => verb === 'reaches'));
  expect(steps.map(({ at }) => Math.round(at / 1e6))).toEqual([2]);
});

test('a violation survives a crash, but code after an unfinished sync or an exit has not run', async () => {
  const code = `import fs from 'node:fs'; unreachable('before');
    const fd = fs.openSync('a', 'w'); fs.writeSync(fd, 'a'); fs.fsyncSync(fd); unreachable('synced');
    try { process.exit(0); } catch { unreachable('exited'); }`;
  expect(Object.keys(statusesOf(await resultOf(code)))).toEqual(['unreachable: before', 'unreachable: synced']);
  const crashed = await resultOf(code, { faults: [crash({ node: 'app', at: 1 })] });
  expect(statusesOf(crashed)).toEqual({ 'unreachable: before': 'violated' });
});

test.each([
  `always('swapped', false)`,
  `always(() => false, 'a')`,
  `sometimes(Promise.resolve(false), 'a')`,
  `for (let i = 0; i < 2000; i++) always(true, 'item ' + i)`,
])('%s makes the run undecided', async (code) => {
  const { status, verdicts } = await resultOf(code);
  expect(status).toBe('undecided');
  expect(verdicts.find(({ check }) => check === 'assertions are valid').message).toContain('main.mjs:2');
});

test('a scenario may expect the violation of an assertion that a run does not reach', () => {
  expect(compareExpectation(violates('unreachable: a'), [], []).met).toBe(false);
});

test('a search reports only the sometimes that no run meets', async () => {
  const [first, second] = await Promise.all(
    [false, true].map(async (isMet) =>
      coverageOf(await resultOf(`sometimes(${isMet}, 'a'); sometimes(false, 'b');`), []),
    ),
  );
  expect(neverFired(first)).toEqual(['sometimes: a', 'sometimes: b']);
  expect(neverFired(mergeCoverage(first, second))).toEqual(['sometimes: b']);
});
