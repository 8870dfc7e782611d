/** Finds the folders above the current one that define a project. */
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';

/** The names of configuration files. The nearest one, searching upwards, defines the project. */
export const CONFIGURATIONS = ['ts', 'js', 'mjs', 'json'].map((extension) => `orrery.config.${extension}`);

/** Returns the nearest folder that contains one of the names, searching upwards from `folder`. */
export function findUp(folder: string, names: readonly string[]): string | undefined {
  if (names.some((name) => existsSync(join(folder, name)))) return folder;
  return dirname(folder) === folder ? undefined : findUp(dirname(folder), names);
}
