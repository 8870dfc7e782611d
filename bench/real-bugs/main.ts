/**
 * Measures how soon the default search finds bugs from the public trackers of npm packages.
 *
 * Usage: npm run bench:real-bugs -- [options] [case | shallow | deep | tuning | held-out]...
 * A class and a half together select the cases that are in both.
 * - `--seeds <a,b>`: the seeds, `1,2,3,4,5` by default. The fixed version uses the first.
 * - `--most <n>`: the budget of schedules per search, 150 by default. A miss counts as the whole budget.
 * - `--base <a,b>`: the folders of other built copies of Orrery to compare with.
 * - `--profiles <a,b|all>`: also searches with each of these fault profiles alone, and compares the default with the
 *   best. Name the likeliest first, because a profile stops once it cannot win.
 * - `--parts <a,b>`: some of `affected`, `fixed` and `base`. All by default.
 * - `--findings <symptom|all>`: `all` also lists the failures of the affected version that come before its bug, at
 *   the cost of a second search. The default is `symptom`. The fixed version is always searched for all failures.
 * - `--results <folder>`: keeps each search's result, and reuses it while the build and the case are unchanged.
 *
 * It exits with 1 if a fixed version has a finding, and with 2 for an invalid option.
 */
import { existsSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { ConfigError } from '../../sim/base/errors.ts';
import { oneOf } from '../../sim/base/one-of.ts';
import { profileNamed, USUAL_PROFILES } from '../../sim/faults/nemesis/profiles.ts';
import { bestProfile } from './best-profile.ts';
import { CLASSES, HALVES, readCases, selectCases, type Case } from './cases.ts';
import { measureOrReuse } from './results.ts';
import { FINDINGS, measure, type Measurement, type Search } from './search.ts';
import { contentsTable, groupTable, profileTable, type Row } from './table.ts';

const PARTS = ['affected', 'fixed', 'base'] as const;
type Part = (typeof PARTS)[number];
const ROOT = fileURLToPath(new URL('../..', import.meta.url));

interface Options {
  readonly cases: readonly Case[];
  readonly seeds: readonly string[];
  readonly profiles: readonly string[];
  readonly parts: readonly string[];
  readonly findings: Search['findings'];
  readonly most: number;
  readonly bases: readonly string[];
  readonly results: string | undefined;
}

function readOptions(): Options {
  const text = { type: 'string' } as const;
  const options = { seeds: text, most: text, base: text, profiles: text, parts: text, findings: text, results: text };
  const { values, positionals: names } = parseArgs({ options, allowPositionals: true });
  const { seeds = '1,2,3,4,5', most = '150', base, results } = values;
  const cases = selectCases(readCases(), names);
  const parts = values.parts?.split(',') ?? PARTS.filter((part) => part !== 'base' || base !== undefined);
  for (const part of parts) oneOf(part, PARTS, '--parts');
  const findings = oneOf((values.findings ?? 'symptom') as Search['findings'], FINDINGS, '--findings');
  const bases = parts.includes('base') ? (base ?? '').split(',') : [];
  for (const folder of bases)
    if (folder === '' || !existsSync(join(folder, 'dist/cli/orrery.js')))
      throw new ConfigError('--base', folder, 'the folder of a built copy of Orrery');
  if (!/^[1-9]\d*$/.test(most)) throw new ConfigError('--most', most, 'a positive integer');
  const profiles = values.profiles === 'all' ? [...USUAL_PROFILES, 'shutdowns'] : (values.profiles?.split(',') ?? []);
  for (const name of profiles) profileNamed(name, '--profiles');
  return { cases, seeds: seeds.split(','), profiles, parts, findings, most: Number(most), bases, results };
}

function measureAndLog(bug: Case, search: Search, label: string, { results }: Options): Measurement {
  const result = results === undefined ? measure(bug, search) : measureOrReuse(bug, search, results);
  const { schedules, seconds, found, others } = result;
  process.stderr.write(`${bug.name}, ${label}, seed ${search.seed}: ${schedules} schedules, ${seconds.toFixed(1)} s\n`);
  if (found !== undefined) process.stderr.write(`  found: ${found}\n`);
  for (const other of others) process.stderr.write(`  other finding: ${other}\n`);
  return result;
}

function measurePart(bug: Case, part: Part, build: string, options: Options): Measurement[] {
  const { seeds, parts, findings, most } = options;
  if (!parts.includes(part)) return [];
  const isFixed = part === 'fixed';
  const subject = isFixed
    ? ({ version: part, findings: 'all' } as const)
    : ({ version: 'affected', findings } as const);
  const label = part === 'base' ? `base ${build}` : part;
  return (isFixed ? seeds.slice(0, 1) : seeds).map((seed) => {
    const search: Search = { build: resolve(build), ...subject, seed, most };
    const result = measureAndLog(bug, search, label, options);
    if (isFixed && result.others.length > 0) process.exitCode = 1;
    return result;
  });
}

const measureCase = (bug: Case, options: Options): Row => ({
  name: bug.name,
  affected: measurePart(bug, 'affected', ROOT, options),
  fixed: measurePart(bug, 'fixed', ROOT, options),
  bases: options.bases.map((build) => measurePart(bug, 'base', build, options)),
  best: bestProfile(options, (search) =>
    measureAndLog(
      bug,
      { build: resolve(ROOT), version: 'affected', findings: 'symptom', ...search },
      search.profile,
      options,
    ),
  ),
});

try {
  const options = readOptions();
  const all: Row[] = [];
  for (const depth of CLASSES)
    for (const half of HALVES) {
      const cases = options.cases.filter((bug) => bug.class === depth && bug.half === half);
      const rows = cases.map((bug) => measureCase(bug, options));
      if (rows.length > 0) process.stdout.write(`\n${groupTable(`${depth}, ${half}`, rows, options)}`);
      all.push(...rows);
    }
  if (options.profiles.length > 0) process.stdout.write(`\n${profileTable(all, options)}`);
  process.stdout.write(`\n${contentsTable(all, options)}`);
} catch (error) {
  const { code, message } = error as NodeJS.ErrnoException;
  if (!(error instanceof ConfigError) && !code?.startsWith('ERR_PARSE_ARGS')) throw error;
  process.stderr.write(`${message}\n`);
  process.exitCode = 2;
}
