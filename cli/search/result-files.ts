/**
 * Writes the search file and a repro for each finding. They are written as soon as a finding is made and again at the
 * end, so that a crash or a failed report loses no finding.
 */
import { rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Finding } from '../../sim/index.ts';
import { strategyOf } from '../../sim/search/summary.ts';
import { changedParams, commandFor, nameOnCommandLine, quoted, replayCommandFor } from '../load/command-text.ts';
import { writeAtomically } from '../host/files.ts';
import type { LoadedScenario } from '../load/load-scenario.ts';
import { nameIn, type SearchFile } from './search-file.ts';

export interface KeptFinding {
  readonly finding: Finding;
  /** The base name of the finding's files. */
  readonly base: string;
  readonly replayCommand: string;
}

export class ResultFiles {
  /** The path of the search file. The other files go in the same folder. */
  readonly path: string;
  private readonly one: LoadedScenario | undefined;
  /** The content already written, by path. */
  private readonly written = new Map<string, string>();

  /** `one` is undefined if the scenario is not available. */
  constructor(path: string, one: LoadedScenario | undefined) {
    this.path = path;
    this.one = one;
  }

  /** Writes the files that changed, and deletes those of examples that were replaced. */
  write(file: SearchFile): readonly KeptFinding[] {
    const folder = dirname(this.path);
    const taken = new Set<string>();
    const current = new Set([this.path]);
    const keep = (path: string, value: unknown): void => {
      const text = `${JSON.stringify(value, null, 2)}\n`;
      current.add(path);
      if (this.written.get(path) === text) return;
      writeAtomically(path, text);
      this.written.set(path, text);
    };
    const kept = file.findings.map((finding): KeptFinding => {
      const base = freeName(`${nameIn(file)}_${finding.index}`, taken);
      const { repro, schedule } = finding;
      const path = join(folder, `${base}.${repro === undefined ? 'faults' : 'repro'}.json`);
      keep(path, repro ?? schedule);
      if (repro === undefined) return { finding, base, replayCommand: runCommand(finding, path, this.one, file) };
      keep(join(folder, 'last.repro.json'), repro);
      return { finding, base, replayCommand: replayCommandFor(path) };
    });
    keep(this.path, file);
    for (const path of this.written.keys()) {
      if (current.has(path)) continue;
      rmSync(path, { force: true });
      this.written.delete(path);
    }
    return kept;
  }
}

/** Returns an unused name. Two checks can fail in the same run. */
function freeName(name: string, taken: Set<string>): string {
  let free = name;
  for (let i = 2; taken.has(free); i++) free = `${name}-${i}`;
  taken.add(free);
  return free;
}

/**
 * Returns the command that repeats a finding without a repro, from its seed, parameters and schedule. `faults` is a
 * path or inline JSON.
 */
export function runCommand(
  finding: Finding,
  faults: string,
  one: LoadedScenario | undefined,
  file: SearchFile,
): string {
  if (finding.faultsUnknown === true) return searchCommand(finding, one, file);
  const { seed, params } = finding.broken ?? { seed: finding.seed, params: file.params };
  if (one === undefined) return `orrery run … --seed ${seed} --faults ${quoted(faults)}`;
  return commandFor(one, { seed, params: changedParams(one.scenario, params), faults });
}

/** Returns the command for a shard that consists of the finding's schedule alone. */
function searchCommand({ index }: Finding, one: LoadedScenario | undefined, file: SearchFile): string {
  const words = [
    ['--seed', file.seed, '--strategy', strategyOf(file)],
    file.profile.split('+').flatMap((name) => ['--profile', name]),
    Object.entries(file.changed ?? {}).flatMap(([name, value]) => ['--param', `${name}=${value}`]),
    ['--schedules', `${index + 1}`, '--shard', `${index + 1}/${index + 1}`],
  ].flat();
  return `orrery search ${one === undefined ? '…' : quoted(nameOnCommandLine(one))} ${words.map(quoted).join(' ')}`;
}
