/**
 * Prints the slowest test files of Jest's reports, and the time of each folder beside its budget. An exceeded budget
 * fails nothing, because the time depends on the machine. `--update` also records the durations.
 *
 * Usage: node test/runner/report-durations.mjs [--update] REPORT...
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { parseArgs } from 'node:util';
import { DURATIONS, DURATIONS_FILE, nameOf } from './durations.mjs';

/**
 * The seconds that a folder's `*.test.ts` files may take if `./.ci/run` is to end within 35 minutes on two cores. Four
 * workers share those cores, so a file takes about twice as long as it does alone.
 */
const BUDGETS = {
  cli: 1400,
  design: 800,
  programs: 450,
  services: 350,
  reports: 300,
  models: 300,
  search: 225,
  scenarios: 150,
  testing: 100,
  go: 100,
  check: 75,
  others: 650,
};
const MIN_RECORDED_SECONDS = 10;

const { values, positionals } = parseArgs({ options: { update: { type: 'boolean' } }, allowPositionals: true });
const files = {};
for (const report of positionals)
  for (const { name, startTime, endTime } of JSON.parse(readFileSync(report, 'utf8')).testResults)
    // A file that also runs on other versions of Node counts once.
    files[nameOf(name)] = Math.max(files[nameOf(name)] ?? 0, (endTime - startTime) / 1000);

const folders = {};
for (const name of Object.keys(files).filter((one) => one.endsWith('.test.ts'))) {
  const folder = Object.keys(BUDGETS).find((one) => name.startsWith(`${one}/`)) ?? 'others';
  folders[folder] = (folders[folder] ?? 0) + files[name];
}

const longestFirst = (times) => Object.entries(times).sort(([, a], [, b]) => b - a);
const print = (seconds, text) => console.log(`${seconds.toFixed(0).padStart(6)} s  ${text}`);

console.log('\nSlowest test files:');
for (const [name, seconds] of longestFirst(files).slice(0, 20)) print(seconds, name);
if (Object.keys(folders).length > 0) console.log('\nFolders:');
for (const [name, seconds] of longestFirst(folders))
  print(seconds, `${name}: ${seconds > BUDGETS[name] ? 'OVER' : 'within'} its budget of ${BUDGETS[name]} s`);

if (values.update) {
  const foreign = Object.keys(files).find((name) => name.startsWith('..'));
  if (foreign !== undefined) throw new Error(`${foreign} is not in this checkout. Update from its own reports.`);
  const long = longestFirst({ ...DURATIONS, ...files }).filter(([, seconds]) => seconds >= MIN_RECORDED_SECONDS);
  const rounded = Object.fromEntries(long.map(([name, seconds]) => [name, Math.round(seconds)]));
  writeFileSync(DURATIONS_FILE, `${JSON.stringify(rounded, null, 2)}\n`);
}
