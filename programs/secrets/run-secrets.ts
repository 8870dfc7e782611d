/** Finds the env files that a run of programs reads, and adds their secrets to its registry. */
import { readFileSync, statSync } from 'node:fs';
import { basename, resolve } from 'node:path';
import type { World } from '../../sim/internal.ts';
import { asHost } from '../os/base/as-host.ts';
import { ifReadable, isInPackages } from '../os/base/host-paths.ts';
import type { Program } from '../os/base/program.ts';
import { decodedLeniently } from '../os/base/text-encoding.ts';
import { isEnvFile, originalOf, startsLikeEnvFile, secretsIn } from './env-text.ts';
import { type Secret } from '../../sim/secrets/values.ts';
import { registryOf, type Secrets } from '../../sim/secrets/registry.ts';
import { secretsOfVariables } from '../../sim/secrets/credentials.ts';

const MAX_BYTES = 5_000_000;
const SOURCE = /\.(?:[cm]?[jt]sx?|json|map|go|mod|sum|wasm|sql|html?|css|md|ya?ml|lock|proto|har|zip)$/;

/** Returns undefined unless the path is a text file of a reasonable size. */
export const textOfFile = (path: string): string | undefined =>
  ifReadable(() => {
    const stats = statSync(path, { throwIfNoEntry: false });
    return stats?.isFile() === true && stats.size <= MAX_BYTES ? decodedLeniently(readFileSync(path)) : undefined;
  });

class ProgramSecrets {
  /** The folder of the scenario file, at which the paths in `world.uses` start. */
  folder = '.';
  readonly registry: Secrets;
  readonly #world: World;
  readonly #seen = new Set<string>();
  /** The files that have not been examined yet. The content is given if the file is known to hold secrets. */
  readonly #pending: (readonly [path: string, text?: string])[] = [];
  readonly #environments: NonNullable<Program['env']>[] = [];
  #usesSeen = 0;

  constructor(world: World) {
    this.#world = world;
    this.registry = registryOf(world);
    this.registry.escape = asHost;
    this.registry.watch(() => this.#examine());
  }

  add(path: string, text: string): void {
    this.#pending.push([path, text]);
  }

  /** Returns the program with a hook that notices the files that it reads. */
  watching(program: Program): Program {
    if (program.env !== undefined) this.#environments.push(program.env);
    const onHostRead: Program['onHostRead'] = (read, path) => {
      program.onHostRead?.(read, path);
      if (read === 'content') this.#notice(path);
    };
    return { ...program, onHostRead };
  }

  #notice(path: string): void {
    if (this.#seen.has(path) || SOURCE.test(path) || isInPackages(path)) return;
    this.#seen.add(path);
    this.#pending.push([path]);
  }

  #examine(): Secret[] {
    const { uses } = this.#world;
    // Node reads the files of `--env-file` before the program starts, and a cached set-up step does not run again.
    if (uses.size !== this.#usesSeen) uses.forEach((_, path) => this.#notice(resolve(this.folder, path)));
    this.#usesSeen = uses.size;
    const inFiles = this.#pending.splice(0).flatMap(([path, given]) => {
      const name = basename(path);
      if (given !== undefined) return secretsIn(name, given);
      const text = originalOf(name) === undefined ? textOfFile(path) : undefined;
      return text !== undefined && (isEnvFile(name) || startsLikeEnvFile(text)) ? secretsIn(name, text) : [];
    });
    return [...inFiles, ...this.#environments.splice(0).flatMap(secretsOfVariables)];
  }
}

const byWorld = new WeakMap<object, ProgramSecrets>();

export const secretsOf = (world: World): ProgramSecrets =>
  byWorld.getOrInsertComputed(world, () => new ProgramSecrets(world));
