/**
 * Writes the search file and a repro for each finding. They are written as soon as a finding is made and again at the
 * end, so that a crash or a failed report loses no finding.
 */
import { rmSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Finding } from '../../sim/index.ts';
import type { FindingEntry } from '../../reports/index.ts';
import { failureGroups } from '../../sim/search/results/groups.ts';
import { strategyOf } from '../../sim/search/results/summary.ts';
import {
  changedParams,
  commandFor,
  nameOnCommandLine,
  replayCommandFor,
  remediesCommandFor,
  retestCommandFor,
} from '../load/command-text.ts';
import { quoted } from '../../sim/base/shell-quote.ts';
import { writeAtomically } from '../host/files.ts';
import { isDesign, type LoadedScenario } from '../load/loaded-scenario.ts';
import { nameIn, type SearchFile } from './search-file.ts';
import { proofName } from '../../sim/search/results/experiment-log.ts';
import type { Wanted } from '../../sim/search/results/findings.ts';

/** A failure of a schedule, or one that an experiment has proven. */
export type Failure = Wanted & Pick<Finding, 'experiment'>;

/** Returns the name of a failure's run, which its files carry. */
export const runNameOf = ({ index, experiment }: Failure): string =>
  experiment === undefined ? String(index) : proofName(experiment);

export const failureKey = (failure: Failure): string => `${runNameOf(failure)} ${failure.property}`;

export interface KeptFinding {
  readonly finding: Finding;
  /** The base name of the finding's files. */
  readonly base: string;
  readonly replayCommand: string;
  readonly retestCommand?: string | undefined;
  /** For a YAML design, the command that tries changes under the faults of the finding. */
  readonly remediesCommand?: string | undefined;
}

export class ResultFiles {
  /** The path of the search file. The other files go in the same folder. */
  readonly path: string;
  /** The HTML reports that were written while the search ran, by the base name of their finding. */
  readonly reports: Record<string, Pick<FindingEntry, 'page' | 'evidence' | 'runs' | 'runsByPurpose'>> = {};
  private readonly one: LoadedScenario | undefined;
  /** The content already written, by path. */
  private readonly written = new Map<string, string>();
  /** The base names that cannot change, by `failureKey`. */
  private readonly reserved = new Map<string, string>();
  /** The paths that have been printed, which are never deleted. */
  private readonly announced = new Set<string>();

  /** `one` is undefined if the scenario is not available. */
  constructor(path: string, one: LoadedScenario | undefined) {
    this.path = path;
    this.one = one;
  }

  /** Fixes the base name of a failure's files. `name` is the search's. */
  reserve(name: string, failure: Failure): string {
    const key = failureKey(failure);
    const base = this.reserved.get(key) ?? freeName(`${name}_${runNameOf(failure)}`, new Set(this.reserved.values()));
    this.reserved.set(key, base);
    return base;
  }

  /** Writes one repro. Its replay command stays valid even if a smaller example replaces the finding. */
  announce(finding: Finding, file: SearchFile): KeptFinding {
    this.keepLast([finding], this.announced);
    return this.writeFinding(finding, this.reserve(nameIn(file), finding), file, this.announced);
  }

  /** Writes the files that changed, and deletes those of examples that were replaced. */
  write(file: SearchFile): Record<'findings' | 'warnings', readonly KeptFinding[]> {
    const taken = new Set(this.reserved.values());
    const current = new Set(this.announced);
    const keepFinding = (finding: Finding): KeptFinding => {
      const base = this.reserved.get(failureKey(finding)) ?? freeName(`${nameIn(file)}_${runNameOf(finding)}`, taken);
      return this.writeFinding(finding, base, file, current);
    };
    const warnings = (file.experiments?.warnings ?? []).map(keepFinding);
    const findings = file.findings.map(keepFinding);
    const examples = failureGroups(file.findings).map(({ example }) => example);
    this.keepLast([...examples, ...(file.experiments?.warnings ?? [])], current);
    this.keep(this.path, file, current);
    for (const path of this.written.keys()) {
      if (current.has(path)) continue;
      rmSync(path, { force: true });
      this.written.delete(path);
    }
    return { findings, warnings };
  }

  private writeFinding(finding: Finding, base: string, file: SearchFile, paths: Set<string>): KeptFinding {
    const folder = dirname(this.path);
    const { repro, schedule } = finding;
    const path = join(folder, `${base}.${repro === undefined ? 'faults' : 'repro'}.json`);
    this.keep(path, repro ?? schedule, paths);
    if (repro === undefined) return { finding, base, replayCommand: runCommand(finding, path, this.one, file) };
    const remediesCommand = this.one && isDesign(this.one) ? remediesCommandFor(this.one, path) : undefined;
    const retestCommand = this.one && retestCommandFor(this.one, path);
    return { finding, base, replayCommand: replayCommandFor(path), retestCommand, remediesCommand };
  }

  /** Writes the first repro of these findings as the one that `orrery replay` takes by default. */
  private keepLast(findings: readonly Finding[], paths: Set<string>): void {
    const repro = findings.find((one) => one.repro !== undefined)?.repro;
    if (repro !== undefined) this.keep(join(dirname(this.path), 'last.repro.json'), repro, paths);
  }

  /** Writes a file if it has changed, and adds it to `paths`. */
  private keep(path: string, value: unknown, paths: Set<string>): void {
    const text = `${JSON.stringify(value, null, 2)}\n`;
    paths.add(path);
    if (this.written.get(path) === text) return;
    writeAtomically(path, text);
    this.written.set(path, text);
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
  // Only a search gives a run the request sequences of a schedule, or an experiment.
  const needsSearch = finding.faultsUnknown ?? finding.experiment ?? file.coverage.sessions;
  if (needsSearch !== undefined) return searchCommand(finding, one, file);
  const { seed, params } = finding.broken ?? { seed: finding.seed, params: file.params };
  if (one === undefined) return `orrery run … --seed ${seed} --faults ${quoted(faults)}`;
  return commandFor(one, { seed, params: changedParams(one.scenario, params), faults });
}

/** Returns the command for a shard that consists of the finding's schedule alone, or that repeats the experiments. */
function searchCommand({ index, experiment }: Finding, one: LoadedScenario | undefined, file: SearchFile): string {
  const params = Object.entries(file.changed ?? {}).flatMap(([name, value]) => ['--param', `${name}=${value}`]);
  const words = file.from
    ? ['--seed', file.seed, ...file.from.flatMap((path) => ['--from', path]), ...params]
    : [
        ['--seed', file.seed, '--strategy', strategyOf(file)],
        (experiment === undefined ? file.profile.split('+') : []).flatMap((name) => ['--profile', name]),
        params,
        ['--schedules', `${index + 1}`, '--shard', `${index + 1}/${index + 1}`],
      ].flat();
  return `orrery search ${one === undefined ? '…' : quoted(nameOnCommandLine(one))} ${words.map(quoted).join(' ')}`;
}
