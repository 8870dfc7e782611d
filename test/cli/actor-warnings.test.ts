import { writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { describe, expect, test } from '@jest/globals';
import { buildSync } from 'esbuild';
import { unusedFlows } from '../../cli/load/unused-flows.ts';
import { assertHolds } from '../../entries/test.ts';
import { runOrrery } from '../support/command.ts';
import { temporaryFolder } from '../support/folders.ts';

const folder = temporaryFolder('warnings');
const careless = (name, statement) => {
  const file = join(folder, `${name}.js`);
  writeFileSync(
    file,
    `import { defineScenario, finalState, holds } from 'orrery';
function* save(ctx) { yield* ctx.disk.fsync(); }
function start(state, ctx) {
  ${statement};
}
const actor = { role: 'server', init: () => ({ list: [] }), start, on: { take() {} } };
export default defineScenario({
  name: 'careless', question: 'Does it hold?', duration: '1s', recovery: false, expect: holds(),
  build: ({ world }) => ({ node: world.node('n', { actor }) }),
  checks: () => [finalState('anything', () => true)],
});`,
  );
  return file;
};

describe.each([
  ['wait', 'ctx.sleep(1)', 2],
  ['flow', 'save(ctx)', 2],
  ['promise', 'Promise.resolve().then(() => {})', 3],
])('a careless %s @slow', (name, statement, code) => {
  const file = careless(name, statement);

  test.each([[['run']], [['search', '--seed=1', '--schedules=4', '--jobs=1']]])('ends %j with its line', (args) => {
    const { status, stdout, stderr } = runOrrery([...args, file], { cwd: folder });
    expect([status, stdout + stderr]).toEqual([code, expect.stringContaining(`${name}.js:4`)]);
  });

  test('fails assertHolds with its line', () => {
    expect(() => assertHolds(file, { seed: '1', schedules: 4, jobs: 1, out: folder })).toThrow(`${name}.js:4`);
  });
});

test.each([
  ['save(ctx, ")")', 1],
  ['if (ctx.ok()) save(ctx, {\na: 1,\n})', 1],
  ['if (ctx.ok()) yield* save(ctx)', 0],
  ['yield* ctx.all([\nsave(ctx),\nsave(ctx)\n])', 0],
  ['ctx.spawn(\nsave(ctx))', 0],
  ['save(ctx).next()', 0],
  ['const save = ctx.f; save(ctx)', 0],
  ['return `\n  save(ctx);\n`', 0],
])('%j has %d unused flows', (code, count) => {
  const contents = `export function* save() {}\nexport function* flow(ctx) { ${code} }`;
  const { outputFiles } = buildSync({
    stdin: { contents },
    bundle: true,
    format: 'esm',
    sourcemap: 'inline',
    write: false,
  });
  expect(unusedFlows(outputFiles[0]?.text ?? '')).toHaveLength(count);
});

test('a library gets Node’s modules, the node’s time and the seed, and its output appears once @slow', () => {
  const command = ['run', resolve('test/fixtures/protocols/library.ts')];
  const orrery = (...args) => runOrrery([...command, ...args], { cwd: folder });
  const { status, stdout, stderr } = orrery('-r', 'list', '-r', 'html');
  expect(status).toBe(1);
  expect((stdout + stderr).match(/printed \d+/g)).toEqual([`printed ${Date.UTC(2030, 0) + 1_000}`]);
  expect(JSON.stringify(JSON.parse(orrery('--json').stdout))).toContain('printed');
});
