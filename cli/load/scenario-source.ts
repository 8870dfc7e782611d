/**
 * Locates the scenario of a repro. A repro stores the path relative to itself, so that both files can move together,
 * and also as the user typed it, so that the repro can move alone.
 */
import { existsSync, statSync } from 'node:fs';
import { basename, dirname, relative, resolve } from 'node:path';
import { printable } from '../../explain/base/printable.ts';
import { ConfigError, type ReproSource } from '../../sim/index.ts';
import { currentScenarioName } from '../../sim/migration/index.ts';
import {
  bundledFallback,
  loadFile,
  nameIn,
  parseFileArgument,
  resolveScenarios,
  withProjectScenarios,
} from './load-scenario.ts';
import { type LoadedScenario, isYamlFile, isComposeFile } from '../../harness/load/loaded-scenario.ts';
import { isNewNotice } from '../host/node-flags.ts';
import { readDesign } from './yaml-designs.ts';
import type { Terminal } from '../host/terminal.ts';
import { pathFrom } from '../../programs/os/base/host-paths.ts';

export interface StoredScenario extends ReproSource {
  /** The name of the scenario. */
  readonly scenario: string;
}

/**
 * Loads the scenario of the repro or search file at `path`. `instead` is a file or bundled name that overrides the
 * stored one. Loading a file runs its code, so every file that the stored data selects is printed first.
 * @throws ConfigError if the scenario is not found.
 */
export async function scenarioFrom(
  wanted: StoredScenario,
  path: string,
  instead: string | undefined,
  terminal: Terminal,
): Promise<LoadedScenario> {
  if (instead !== undefined) return named(await resolveScenarios([instead]), wanted.scenario, '--scenario', instead);
  if (wanted.file === undefined) {
    // resolveScenarios would load a path, and a stored file may only select code through `file`.
    if (parseFileArgument(wanted.scenario) !== undefined)
      throw new ConfigError(`${path}: scenario`, wanted.scenario, 'the name of a scenario, not a path');
    const bundled = await withProjectScenarios(undefined, () => resolveScenarios([wanted.scenario]));
    return named(bundled, wanted.scenario, path, path);
  }
  const places = placesOf(wanted, path);
  let others: string | undefined;
  for (const place of places.filter((candidate) => existsSync(candidate) && statSync(candidate).isFile())) {
    await announce(relative('.', place), path, terminal);
    const loaded = await loadFile(relative('.', place));
    const one = loaded.find(({ scenario }) => scenario.name === wanted.scenario);
    if (one !== undefined) return one;
    others ??= `${relative('.', place)} defines ${loaded.map(({ scenario }) => scenario.name).join(', ')}`;
  }
  // The file may be that of a bundled scenario in a checkout of Orrery.
  const mayBeBundled = basename(dirname(wanted.file)) === 'scenarios' || nameIn(wanted.file) === wanted.scenario;
  const [bundled] = mayBeBundled ? await bundledFallback(wanted.file, currentScenarioName(wanted.scenario)) : [];
  if (bundled !== undefined) return bundled;
  const shown = places.map((place) => pathFrom('.', place)).join(', ');
  const what = `a file that defines the scenario ${wanted.scenario}: ${others ?? `found none at ${shown}`}`;
  throw new ConfigError(`${path}: file`, wanted.file, `${what}; specify it with --scenario`);
}

/**
 * Prints the file that is about to run. For a YAML design, also prints its custom components, which are its only code.
 */
async function announce(file: string, storedFile: string, terminal: Terminal): Promise<void> {
  const notify = (code: string, source: string): void => {
    const line = printable(`running ${code} (named in ${source})`);
    if (isNewNotice(line)) terminal.err(line);
  };
  notify(file, storedFile);
  if (!isYamlFile(file) || isComposeFile(file)) return;
  const { uses } = await readDesign(file);
  for (const used of Object.values(uses)) notify(relative('.', resolve(dirname(file), used)), file);
}

function named(loaded: readonly LoadedScenario[], name: string, field: string, value: string): LoadedScenario {
  const one = loaded.find(({ scenario }) => scenario.name === name);
  if (one !== undefined) return one;
  const found = loaded.map(({ scenario }) => scenario.name).join(', ');
  throw new ConfigError(field, value, `the scenario ${name}, not ${found}`);
}

/**
 * Returns the distinct candidate paths: relative to the repro, as originally typed, and each suffix of the path
 * relative to the current folder.
 */
function placesOf({ file = '', given }: ReproSource, path: string): readonly string[] {
  const steps = file.split('/').filter((step) => step !== '..' && step !== '.');
  return [
    ...new Set([
      resolve(dirname(path), file),
      ...(given === undefined ? [] : [resolve(given)]),
      ...steps.map((_, i) => resolve(steps.slice(i).join('/'))),
    ]),
  ];
}
