/**
 * Measures conformance with Node's own tests: the share that passes on a simulated machine. A test that fails there is
 * left out if it fails in plain Node too. Usage: npm run conformance -- FOLDER [--only PATTERN] [--output] [--json FILE]
 *
 * FOLDER is `test/parallel` of a Node checkout. The results of plain Node are cached beside it.
 */
import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { parseArgs } from 'node:util';
import { runInNode } from './baseline.ts';
import { testsIn, type NodeTest } from './select.ts';
import { Simulation } from './simulation.ts';

const TARGET = 0.95;

const { values, positionals } = parseArgs({
  allowPositionals: true,
  options: { only: { type: 'string', default: '' }, output: { type: 'boolean' }, json: { type: 'string' } },
});
const folder = resolve(positionals[0] ?? '');
if (!existsSync(join(folder, '../common/index.js'))) {
  console.error(`${folder} is not the folder test/parallel of Node's sources: ../common/index.js is missing`);
  process.exit(2);
}

async function passingInNode(tests: readonly NodeTest[]): Promise<readonly NodeTest[]> {
  const cache = join(folder, `../baseline-${process.version}.json`);
  const known = (existsSync(cache) ? JSON.parse(readFileSync(cache, 'utf8')) : {}) as Record<string, boolean>;
  const missing = tests.filter(({ name }) => known[name] === undefined);
  if (missing.length > 0) writeFileSync(cache, JSON.stringify(Object.assign(known, await runInNode(missing)), null, 1));
  return tests.filter(({ name }) => known[name]);
}

const all = testsIn(folder).filter(({ name }) => new RegExp(values.only ?? '').test(name));
const eligible = all.filter(({ exclusion }) => exclusion === undefined);
const failures: Record<string, string> = {};
const simulation = new Simulation();
for (const { name, file } of eligible) {
  const { failure, output } = await simulation.run(file);
  if (failure === undefined) continue;
  failures[name] = failure;
  console.log(`${name}: ${failure.slice(0, 200)}`);
  if (values.output) for (const line of output) console.log(`    ${line}`);
}
simulation.end();
const failed = await passingInNode(eligible.filter(({ name }) => name in failures));
const tests = eligible.filter((test) => !(test.name in failures) || failed.includes(test));

const passedOf = (some: readonly NodeTest[]): number => some.filter(({ name }) => !(name in failures)).length;
console.log();
for (const module of new Set(tests.map((test) => test.module))) {
  const own = tests.filter((test) => test.module === module);
  console.log(`${module.padEnd(12)} ${passedOf(own)} of ${own.length}`);
}
for (const reason of new Set(all.flatMap(({ exclusion }) => exclusion ?? [])))
  console.log(`left out: ${all.filter(({ exclusion }) => exclusion === reason).length} (${reason})`);
console.log(`left out: ${eligible.length - tests.length} (fails or is skipped in plain Node too)`);
console.log(`fail only in the simulation: ${failed.map(({ name }) => name).join(' ') || 'none'}`);
const share = passedOf(tests) / Math.max(1, tests.length);
console.log(`Node ${process.versions.node}: ${passedOf(tests)} of ${tests.length} pass, ${(100 * share).toFixed(1)} %`);
if (values.json !== undefined)
  writeFileSync(
    values.json,
    `${JSON.stringify(
      failures,
      failed.map(({ name }) => name),
      1,
    )}\n`,
  );
process.exitCode = share >= TARGET ? 0 : 1;
