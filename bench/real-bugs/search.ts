/** Runs a build's `orrery search` on a case, and measures it. */
import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import type { SearchSummary } from '../../sim/index.ts';
import type { Case } from './cases.ts';
import { contentsOf, type Contents } from './contents.ts';

export const FINDINGS = ['symptom', 'all'] as const;

export interface Search {
  /** The root folder of a built copy of Orrery. */
  readonly build: string;
  readonly version: 'affected' | 'fixed';
  /** With `symptom`, the search ignores all failures but the case's bug. */
  readonly findings: (typeof FINDINGS)[number];
  readonly seed: string;
  readonly most: number;
  /** The only fault profile. By default, all take turns. */
  readonly profile?: string;
}

export interface Measurement {
  readonly schedules: number;
  /** The processor time of the whole command, including its start-up and report. */
  readonly seconds: number;
  /** The finding that is the case's bug, in the affected version. */
  readonly found?: string | undefined;
  readonly others: readonly string[];
  readonly contents?: Contents | undefined;
}

/** The exit code of a search if no fault of its profile applies. */
const NOTHING_MATCHED = 4;

/** Node cannot read the processor time of a child process, but the shell can. */
const TIMED = '"$@"; code=$?; times >&3; exit $code';

const secondsIn = (times: string): number =>
  [...times.matchAll(/(\d+)m([\d.]+)s/g)].reduce((sum, [, min, sec]) => sum + 60 * Number(min) + Number(sec), 0);

function searchOnce(bug: Case, { build, version, findings: only, seed, most, profile }: Search): Measurement {
  const out = mkdtempSync(join(tmpdir(), 'orrery-real-bugs-'));
  const command = [process.execPath, join(build, 'dist/cli/orrery.js'), 'search', 'scenario.mjs', '--json'];
  command.push(`--seed=${seed}`, `--schedules=${most}`, '--jobs=1', '--no-shrink', '--pages=quick', `--out=${out}`);
  command.push('-p', `version=${version}`, '-p', `findings=${only}`, ...(version === 'affected' ? ['--bail'] : []));
  if (profile !== undefined) command.push(`--profile=${profile}`);
  const { status, stdout, stderr, output } = spawnSync('sh', ['-c', TIMED, 'sh', ...command], {
    cwd: bug.folder,
    encoding: 'utf8',
    maxBuffer: Infinity,
    stdio: ['ignore', 'pipe', 'pipe', 'pipe'],
  });
  rmSync(out, { recursive: true });
  const seconds = secondsIn(output[3] ?? '');
  if (profile !== undefined && status === NOTHING_MATCHED) return { schedules: most, seconds, others: [] };
  const summary = stdout.startsWith('{') ? (JSON.parse(stdout) as Partial<SearchSummary>) : {};
  const { schedules = 0, findings = [], coverage } = summary;
  if (schedules < most && (findings.length === 0 || version === 'fixed'))
    throw new Error(`${bug.name}: the search ended after ${schedules} schedules with code ${status}\n${stderr}`);
  const texts = findings.map(({ property, message, seed: run, drawn }) => ({
    isBug: version === 'affected' && new RegExp(bug.symptom).test(`${property}: ${message}`),
    text: `${property}: ${message}\n    --seed ${run} --faults '${JSON.stringify(drawn)}'`,
  }));
  const found = texts.find(({ isBug }) => isBug)?.text;
  const others = found === undefined ? texts.map(({ text }) => text) : [];
  return { schedules, seconds, found, others, contents: coverage && contentsOf(coverage) };
}

/** If another failure of the affected version comes first, the search is repeated for the symptom alone. */
export function measure(bug: Case, search: Search): Measurement {
  const first = searchOnce(bug, search);
  if (search.version === 'fixed' || search.findings === 'symptom' || first.others.length === 0) return first;
  const second = searchOnce(bug, { ...search, findings: 'symptom' });
  return { ...second, others: [...new Set([...first.others, ...second.others])] };
}
