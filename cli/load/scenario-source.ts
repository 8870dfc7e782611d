/**
 * Where the scenario of a repro lies. A repro says it relative to itself, so that both can move together, and also as it was named
 * when the run was made, so that the repro alone can move.
 */
import { existsSync, statSync } from 'node:fs';
import { dirname, relative, resolve, sep } from 'node:path';
import { printable } from '../../reports/base/markup.ts';
import { ConfigError, type ReproSource } from '../../sim/index.ts';
import {
  bundledInstead,
  loadFile,
  nameIn,
  placeIn,
  resolveScenarios,
  withOwnScenarios,
  type LoadedScenario,
} from './load-scenario.ts';
import { isNewNotice } from '../host/node-flags.ts';
import { isDocument, readDesign } from './yaml-designs.ts';
import type { Terminal } from '../host/terminal.ts';

const posix = (path: string): string => path.split(sep).join('/');

/** The source as it stands in a file in `folder`; nothing for a bundled scenario. */
export function sourceFor({ file, given, code }: LoadedScenario, folder: string): ReproSource {
  if (file === undefined) return {};
  return {
    file: posix(relative(folder, file)),
    ...(given === undefined ? {} : { given: posix(given) }),
    ...(code === undefined ? {} : { code }),
  };
}

/** What stood in a file in `from`, as it has to stand in one in `to`. */
export function movedSource<T extends ReproSource>(source: T, from: string, to: string): T {
  return source.file === undefined ? source : { ...source, file: posix(relative(to, resolve(from, source.file))) };
}

export interface Sought extends ReproSource {
  /** Name of the scenario. */
  readonly scenario: string;
}

/**
 * The scenario of a repro, or of a search file, at `path`. `instead`: a file or a bundled name in place of what it says. Loading a file
 * runs its code, so each file that the stored file selects is named on the terminal first. Throws ConfigError.
 */
export async function scenarioFrom(
  sought: Sought,
  path: string,
  instead: string | undefined,
  terminal: Terminal,
): Promise<LoadedScenario> {
  if (instead !== undefined) return named(await resolveScenarios([instead]), sought.scenario, '--scenario', instead);
  if (sought.file === undefined) {
    // resolveScenarios would load a path, and a stored file may only select code through `file`.
    if (placeIn(sought.scenario) !== undefined)
      throw new ConfigError(`${path}: scenario`, sought.scenario, 'the name of a scenario, not a path');
    const bundled = await withOwnScenarios(undefined, () => resolveScenarios([sought.scenario]));
    return named(bundled, sought.scenario, path, path);
  }
  const places = placesOf(sought, path);
  let others: string | undefined;
  for (const place of places.filter((candidate) => existsSync(candidate) && statSync(candidate).isFile())) {
    await announce(relative('.', place), path, terminal);
    const loaded = await loadFile(relative('.', place));
    const one = loaded.find(({ scenario }) => scenario.name === sought.scenario);
    if (one !== undefined) return one;
    others ??= `${relative('.', place)} holds ${loaded.map(({ scenario }) => scenario.name).join(', ')}`;
  }
  const bundled = nameIn(sought.file) === sought.scenario ? await bundledInstead(sought.file) : undefined;
  if (bundled !== undefined) return bundled;
  const shown = places.map((place) => posix(relative('.', place))).join(', ');
  const what = `a file that holds the scenario ${sought.scenario}: ${others ?? `there is none at ${shown}`}`;
  throw new ConfigError(`${path}: file`, sought.file, `${what}; name it with --scenario`);
}

/** Names the file that is about to run, and the custom components of a YAML design, which are its only code. */
async function announce(file: string, storedFile: string, terminal: Terminal): Promise<void> {
  const tell = (code: string, source: string): void => {
    const line = printable(`running ${code} (named in ${source})`);
    if (isNewNotice(line)) terminal.err(line);
  };
  tell(file, storedFile);
  if (!isDocument(file)) return;
  const { uses } = await readDesign(file);
  for (const used of Object.values(uses)) tell(relative('.', resolve(dirname(file), used)), file);
}

function named(loaded: readonly LoadedScenario[], name: string, field: string, value: string): LoadedScenario {
  const one = loaded.find(({ scenario }) => scenario.name === name);
  if (one !== undefined) return one;
  const found = loaded.map(({ scenario }) => scenario.name).join(', ');
  throw new ConfigError(field, value, `the scenario ${name}, not ${found}`);
}

/** Beside the repro; as it was named; by ever less of its path from here. Each once. */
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
