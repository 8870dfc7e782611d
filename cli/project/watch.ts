/** `orrery run --watch`: reruns the scenarios that a file change affects, until Ctrl-C. */
import { existsSync } from 'node:fs';
import { dirname, relative } from 'node:path';
import { ConfigError } from '../../sim/index.ts';
import { Exit, ExitCode } from '../host/exit-codes.ts';
import { parseFileArgument, resolveScenarios } from '../load/load-scenario.ts';
import type { LoadedScenario } from '../../harness/load/loaded-scenario.ts';
import { printError } from '../host/print-error.ts';
import type { Terminal } from '../host/terminal.ts';
import { FolderWatch } from './folder-watch.ts';
import { ScenarioCache } from './scenario-cache.ts';
import { rescanProject, type Project } from './project.ts';

export interface Watched {
  /** The scenario arguments as typed. If empty, the whole project is watched. */
  readonly words: readonly string[];
  readonly project: Project | undefined;
  /** Runs the scenarios. `of` is the heading of the first output line. */
  readonly run: (loaded: readonly LoadedScenario[], of?: string) => Promise<ExitCode>;
}

/** A file to watch, optionally limited to some of its scenarios. */
interface Target {
  readonly path: string;
  readonly names?: ReadonlySet<string>;
}

/** The result of checking the files for changes. */
interface Look {
  readonly touched: readonly LoadedScenario[];
  /** A description such as `changed shop.ts`. */
  readonly why: string;
  /** The load errors that have not been reported yet. */
  readonly failures: readonly Error[];
}

/** Returns the exit code of the last run or error. Ctrl-C during a run interrupts that run. */
export async function watchScenarios(watched: Watched, terminal: Terminal): Promise<ExitCode> {
  const { words, project, run } = watched;
  if (words.length === 0 && project === undefined)
    throw new Exit(ExitCode.nothingMatched, '--watch found no scenario files here. Create one with orrery init');
  const files = new WatchedFiles(project ?? (await targetsOf(words)));
  const interruption = new Interruption();
  let code: ExitCode = ExitCode.asExpected;
  let beginning = project === undefined ? '' : `project ${project.root}`;
  try {
    for (;;) {
      const { touched, why, failures } = await files.look();
      const heading = why || beginning;
      beginning = '';
      const isAlone = failures.length > 0 || touched.length === 0;
      if (heading !== '' && isAlone) terminal.err(heading);
      for (const failure of failures) code = printError(failure, terminal);
      if (touched.length > 0) {
        const of = isAlone || heading === '' ? undefined : heading;
        const ended = await interruption.leftAlone(() =>
          run(touched, of).catch((error) => printError(error, terminal)),
        );
        if (failures.length === 0) code = ended;
      }
      if (heading !== '' || touched.length + failures.length > 0)
        terminal.err('watching for changes · press Ctrl-C to stop');
      if (await interruption.before(files.change())) return code;
    }
  } finally {
    files.close();
    interruption.close();
  }
}

/** Resolves each name to its file once. Later reloads use the file. */
async function targetsOf(words: readonly string[]): Promise<readonly Target[]> {
  const targets: Target[] = [];
  for (const word of words) {
    const place = parseFileArgument(word);
    if (place !== undefined) {
      targets.push({ path: place.path, ...(place.name === undefined ? {} : { names: new Set([place.name]) }) });
      continue;
    }
    for (const { scenario, given } of await resolveScenarios([word])) {
      if (given === undefined)
        throw new ConfigError('--watch', word, 'a scenario file or project scenario, not a bundled one');
      targets.push({ path: given, names: new Set([scenario.name]) });
    }
  }
  return targets;
}

const wantedOf = (
  source: Project | readonly Target[],
): { readonly targets: readonly Target[]; readonly folders: Set<string> } =>
  'root' in source
    ? { targets: source.files.map((file) => ({ path: relative('.', file) })), folders: new Set(source.folders) }
    : { targets: source, folders: new Set() };

class WatchedFiles {
  #source: Project | readonly Target[];
  readonly #fresh = new ScenarioCache();
  readonly #folders = new FolderWatch();
  #before: ReadonlySet<LoadedScenario> = new Set();
  #paths: ReadonlySet<string> | undefined;
  #reported: ReadonlySet<string> = new Set();

  constructor(source: Project | readonly Target[]) {
    this.#source = source;
  }

  change(): Promise<void> {
    return this.#folders.next();
  }

  close(): void {
    this.#folders.close();
  }

  async look(): Promise<Look> {
    if ('root' in this.#source) this.#source = rescanProject(this.#source);
    const { targets, folders } = wantedOf(this.#source);
    const all: Set<LoadedScenario> = new Set();
    const failures: Error[] = [];
    const changed: Set<string> = new Set();
    const present: Target[] = [];
    for (const target of targets) {
      const { path, names } = target;
      const fresh = await this.#fresh.load(path);
      // A file of the project can be deleted after the scan.
      if (fresh.failure !== undefined && 'root' in this.#source && !existsSync(path)) continue;
      present.push(target);
      for (const input of fresh.inputs) folders.add(dirname(input));
      for (const input of fresh.changed) changed.add(relative('.', input));
      for (const one of fresh.loaded) if (names?.has(one.scenario.name) ?? true) all.add(one);
      if (fresh.failure !== undefined) failures.push(fresh.failure);
    }
    this.#folders.follow(folders);
    const touched = [...all].filter((one) => !this.#before.has(one));
    const unreported = failures.filter(({ message }) => !this.#reported.has(message));
    this.#before = all;
    this.#reported = new Set(failures.map(({ message }) => message));
    return {
      touched,
      failures: unreported,
      why: [...this.#additionsAndRemovals(present), ...listed('changed', changed)].join(' · '),
    };
  }

  /** Describes the files that were added or removed since the last check. */
  #additionsAndRemovals(targets: readonly Target[]): readonly string[] {
    const before = this.#paths;
    const now = new Set(targets.map(({ path }) => path));
    this.#paths = now;
    if (before === undefined) return [];
    const without = (some: ReadonlySet<string>, others: ReadonlySet<string>): string[] =>
      [...some].filter((path) => !others.has(path));
    return [...listed('gone', without(before, now)), ...listed('new', without(now, before))];
  }
}

const listed = (what: string, paths: Iterable<string>): readonly string[] => {
  const names = [...paths];
  return names.length === 0 ? [] : [`${what} ${names.join(', ')}`];
};

/** Handles Ctrl-C between runs. */
class Interruption {
  #notify: () => void = () => undefined;
  readonly #asked = new Promise<boolean>((notify) => (this.#notify = () => notify(true)));

  constructor() {
    process.on('SIGINT', this.#notify);
  }

  /** Resolves to true if Ctrl-C arrives before `other` resolves. */
  before(other: Promise<void>): Promise<boolean> {
    return Promise.race([this.#asked, other.then(() => false)]);
  }

  /**
   * Runs `work` with the default Ctrl-C behaviour. A run can block this thread, which would keep a signal handler from
   * running.
   */
  async leftAlone<T>(work: () => Promise<T>): Promise<T> {
    this.close();
    try {
      return await work();
    } finally {
      process.on('SIGINT', this.#notify);
    }
  }

  close(): void {
    process.off('SIGINT', this.#notify);
  }
}
