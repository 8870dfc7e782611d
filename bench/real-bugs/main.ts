/**
 * Measures how soon the default search finds bugs from the public trackers of npm packages.
 *
 * Usage: npm run bench:real-bugs -- [options] [case | tuning | held-out]...
 * - `--seeds <a,b>`: the seeds, `1,2,3,4,5` by default. The fixed version uses the first.
 * - `--most <n>`: the maximum number of schedules per search, 200 by default.
 * - `--base <folder>`: another built copy of Orrery to compare with.
 * - `--parts <a,b>`: some of `affected`, `fixed` and `base`. All by default.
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
import { HALVES, readCases, type Case } from './cases.ts';
import { measureOrReuse } from './results.ts';
import { measure, type Measurement, type Search } from './search.ts';
import { halfTable } from './table.ts';

const PARTS = ['affected', 'fixed', 'base'] as const;
type Part = (typeof PARTS)[number];
const ROOT = fileURLToPath(new URL('../..', import.meta.url));

interface Options {
  readonly cases: readonly Case[];
  readonly seeds: readonly string[];
  readonly parts: readonly string[];
  readonly most: number;
  readonly base: string;
  readonly results: string | undefined;
}

function readOptions(): Options {
  const text = { type: 'string' } as const;
  const options = { seeds: text, most: text, base: text, parts: text, results: text };
  const { values, positionals: names } = parseArgs({ options, allowPositionals: true });
  const { seeds = '1,2,3,4,5', most = '200', base, results } = values;
  const all = readCases();
  for (const name of names) oneOf(name, [...HALVES, ...all.map((bug) => bug.name)], 'case');
  const parts = values.parts?.split(',') ?? PARTS.filter((part) => part !== 'base' || base !== undefined);
  for (const part of parts) oneOf(part, PARTS, '--parts');
  if (parts.includes('base') && (base === undefined || !existsSync(join(base, 'dist/cli/orrery.js'))))
    throw new ConfigError('--base', base, 'the folder of a built copy of Orrery');
  if (!/^[1-9]\d*$/.test(most)) throw new ConfigError('--most', most, 'a positive integer');
  const cases = all.filter(({ name, half }) => names.length === 0 || names.includes(name) || names.includes(half));
  return { cases, seeds: seeds.split(','), parts, most: Number(most), base: resolve(base ?? ''), results };
}

function measurePart(bug: Case, part: Part, { seeds, parts, most, base, results }: Options): Measurement[] {
  if (!parts.includes(part)) return [];
  const isFixed = part === 'fixed';
  return (isFixed ? seeds.slice(0, 1) : seeds).map((seed) => {
    const search: Search = { build: part === 'base' ? base : ROOT, version: isFixed ? part : 'affected', seed, most };
    const result = results === undefined ? measure(bug, search) : measureOrReuse(bug, search, results);
    const { schedules, seconds, found, others } = result;
    process.stderr.write(`${bug.name}, ${part}, seed ${seed}: ${schedules} schedules, ${seconds.toFixed(1)} s\n`);
    if (found !== undefined) process.stderr.write(`  found: ${found}\n`);
    for (const other of others) process.stderr.write(`  other finding: ${other}\n`);
    if (isFixed && others.length > 0) process.exitCode = 1;
    return result;
  });
}

try {
  const options = readOptions();
  for (const half of HALVES) {
    const rows = options.cases
      .filter((bug) => bug.half === half)
      .map((bug) => ({
        name: bug.name,
        affected: measurePart(bug, 'affected', options),
        fixed: measurePart(bug, 'fixed', options),
        base: measurePart(bug, 'base', options),
      }));
    if (rows.length > 0) process.stdout.write(`\n${halfTable(half, rows)}`);
  }
} catch (error) {
  const { code, message } = error as NodeJS.ErrnoException;
  if (!(error instanceof ConfigError) && !code?.startsWith('ERR_PARSE_ARGS')) throw error;
  process.stderr.write(`${message}\n`);
  process.exitCode = 2;
}
