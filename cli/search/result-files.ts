/**
 * The small files of a search: for each finding what runs it again, and the search file. They are written as soon as a finding is made and
 * again in the end, so that whatever becomes of the search and of its pages, no finding is lost.
 */
import { rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Finding } from '../../sim/index.ts';
import { changedParams, commandFor, quoted, replayCommandFor } from '../load/command-text.ts';
import { writeWhole } from '../host/files.ts';
import type { LoadedScenario } from '../load/load-scenario.ts';
import { nameIn, type SearchFile } from './search-file.ts';

export interface KeptFinding {
  readonly finding: Finding;
  /** Name of its files without their endings. */
  readonly base: string;
  readonly replayCommand: string;
}

export class SmallFiles {
  /** Of the search file; the others go beside it. */
  readonly path: string;
  private readonly one: LoadedScenario | undefined;
  /** What is there, by path. */
  private readonly written = new Map<string, string>();

  /** `one` absent: the scenario is not at hand. */
  constructor(path: string, one: LoadedScenario | undefined) {
    this.path = path;
    this.one = one;
  }

  /** Writes what has changed, and removes what another example has replaced. */
  write(file: SearchFile): readonly KeptFinding[] {
    const folder = dirname(this.path);
    const taken = new Set<string>();
    const current = new Set([this.path]);
    const keep = (path: string, value: unknown): void => {
      const text = `${JSON.stringify(value, null, 2)}\n`;
      current.add(path);
      if (this.written.get(path) === text) return;
      writeWhole(path, text);
      this.written.set(path, text);
    };
    const kept = file.findings.map((finding): KeptFinding => {
      const base = freeName(`${nameIn(file)}_${finding.index}`, taken);
      const { repro, schedule } = finding;
      const path = join(folder, `${base}.${repro === undefined ? 'faults' : 'repro'}.json`);
      keep(path, repro ?? schedule);
      if (repro === undefined)
        return { finding, base, replayCommand: runCommand(finding, path, this.one, file.params) };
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

/** Two properties may fail in one run. */
function freeName(name: string, taken: Set<string>): string {
  let free = name;
  for (let i = 2; taken.has(free); i++) free = `${name}-${i}`;
  taken.add(free);
  return free;
}

/** Runs again what has no repro: its seed, its parameters and its schedule. `faults`: a path, or JSON. `asked`: parameters of the search. */
export function runCommand(
  { seed: drawn, broken }: Finding,
  faults: string,
  one: LoadedScenario | undefined,
  asked: SearchFile['params'],
): string {
  const { seed, params } = broken ?? { seed: drawn, params: asked };
  if (one === undefined) return `orrery run … --seed ${seed} --faults ${quoted(faults)}`;
  return commandFor(one, { seed, params: changedParams(one.scenario, params), faults });
}
