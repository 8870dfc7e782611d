/** Lets a scenario use the values of an env file without containing them. */
import { createHash } from 'node:crypto';
import { basename, resolve } from 'node:path';
import { ConfigError, type World, type WorldBuilder } from '../../sim/internal.ts';
import { pathFrom } from '../os/base/host-paths.ts';
import { variablesIn, withChanges, secretsIn } from './env-text.ts';
import { secretsOf, textOfFile } from './run-secrets.ts';

/** An env file, or a file that is one secret. Its methods throw a ConfigError if the file or the value is missing. */
export interface EnvFile {
  /** Returns a variable's value, or the secret part of it that a mask names, such as the `password` of a URL. */
  get(name: string, part?: string): string;
  /** Returns the file's text, with the lines of the variables in `changes` replaced. */
  text(changes?: Readonly<Record<string, string>>): string;
}

/**
 * Reads an env file in Compose's syntax, and masks its secrets in the run's results: `envFile(world, '.env',
 * import.meta.dirname).get('API_KEY')`. `path` is relative to `folder`, which defaults to the working directory.
 */
export function envFile(world: WorldBuilder, path: string, folder = '.'): EnvFile {
  for (const [name, value] of Object.entries({ path, folder }))
    if (typeof value !== 'string')
      throw new ConfigError(`envFile.${name}`, value, "a path, as in envFile(world, '.env')");
  const file = resolve(folder, path);
  const content = textOfFile(file);
  if (content !== undefined) {
    secretsOf(world as World).add(file, content);
    (world as World).uses.set(pathFrom(folder, file), createHash('sha256').update(content).digest('hex').slice(0, 16));
  }
  const variables = variablesIn(content ?? '');
  const text: EnvFile['text'] = (changes = {}) => {
    if (content === undefined) throw new ConfigError('envFile.path', path, `a text file; there is no ${file}`);
    return withChanges(content, changes);
  };
  const get: EnvFile['get'] = (name, part) => {
    const value =
      part === undefined
        ? variables.get(name)
        : secretsIn(basename(file), text()).find((one) => one.name === name && one.part === part)?.value;
    if (value !== undefined) return value;
    // A missing file is the more likely cause.
    text();
    throw new ConfigError(path, name, `a variable that the file sets${part === undefined ? '' : `, with a ${part}`}`);
  };
  return { get, text };
}
