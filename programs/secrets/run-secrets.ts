/**
 * Collects the secrets of the env files that a run reads, and masks them in everything that leaves the run: its result,
 * its errors and its logs. Programs and checks see the real values, so masking changes neither verdicts nor digests.
 */
import { readFileSync, statSync } from 'node:fs';
import { basename, resolve } from 'node:path';
import { isRecord } from '../../sim/base/objects.ts';
import type { World } from '../../sim/internal.ts';
import { asHost } from '../os/base/as-host.ts';
import { ifReadable, isInPackages } from '../os/base/host-paths.ts';
import type { Program } from '../os/base/program.ts';
import { decodedLeniently } from '../os/base/text-encoding.ts';
import { isEnvFile, originalOf, startsLikeEnvFile } from './env-text.ts';
import { Mask } from './mask.ts';
import { secretsIn, type Secret } from './values.ts';

const MAX_BYTES = 5_000_000;
const SOURCE = /\.(?:[cm]?[jt]sx?|json|map|go|mod|sum|wasm|sql|html?|css|md|ya?ml|lock|proto|har|zip)$/;

/** Returns undefined unless the path is a text file of a reasonable size. */
export const textOfFile = (path: string): string | undefined =>
  ifReadable(() => {
    const stats = statSync(path, { throwIfNoEntry: false });
    return stats?.isFile() === true && stats.size <= MAX_BYTES ? decodedLeniently(readFileSync(path)) : undefined;
  });

class RunSecrets {
  /** The folder of the scenario file, at which the paths in `world.uses` start. */
  folder = '.';
  readonly #world: World;
  readonly #mask = new Mask();
  readonly #seen = new Set<string>();
  /** The files that have not been examined yet. The content is given if the file is known to hold secrets. */
  #pending: (readonly [path: string, text?: string])[] = [];
  readonly #known: Secret[] = [];
  #usesSeen = 0;

  constructor(world: World) {
    this.#world = world;
  }

  add(path: string, text: string): void {
    this.#pending.push([path, text]);
  }

  /** Adds secrets that are not from an env file, such as the credentials of a load. */
  addSecrets(secrets: readonly Secret[]): void {
    this.#known.push(...secrets);
  }

  /** Returns the program with a hook that notices the files that it reads. */
  watching(program: Program): Program {
    const onHostRead: Program['onHostRead'] = (read, path) => {
      program.onHostRead?.(read, path);
      if (read === 'content') this.#notice(path);
    };
    return { ...program, onHostRead };
  }

  mask<T>(data: T): T {
    const { uses, nodes } = this.#world;
    // Node reads the files of `--env-file` before the program starts, and a cached set-up step does not run again.
    if (uses.size !== this.#usesSeen) asHost(() => uses.forEach((_, path) => this.#notice(resolve(this.folder, path))));
    this.#usesSeen = uses.size;
    if (this.#pending.length + this.#known.length > 0) asHost(() => this.#examine());
    if (this.#mask.isEmpty) return data;
    const names = nodes.flatMap(({ id, component }) => [id, component?.name ?? id]);
    return this.#mask.data(data, names);
  }

  /** Restores the secrets in JSON data that an earlier run of the same scenario has masked. */
  unmask<T>(data: T): T {
    const json = JSON.stringify(data);
    if (!json.includes('[masked ')) return data;
    // This reads the files that are still pending.
    this.mask('');
    const restore = (_key: string, one: unknown): unknown => {
      if (typeof one === 'string') return this.#mask.unmasked(one);
      if (!isRecord(one)) return one;
      return Object.fromEntries(Object.entries(one).map(([key, value]) => [this.#mask.unmasked(key), value]));
    };
    return JSON.parse(json, restore) as T;
  }

  #notice(path: string): void {
    if (this.#seen.has(path) || SOURCE.test(path) || isInPackages(path)) return;
    this.#seen.add(path);
    this.#pending.push([path]);
  }

  #examine(): void {
    const machines = this.#world.nodes.flatMap(({ id, component }) => [id, component?.name ?? id]);
    const secrets = this.#pending.splice(0).flatMap(([path, given]) => {
      const name = basename(path);
      if (given !== undefined) return secretsIn(name, given);
      const text = originalOf(name) === undefined ? textOfFile(path) : undefined;
      return text !== undefined && (isEnvFile(name) || startsLikeEnvFile(text)) ? secretsIn(name, text) : [];
    });
    secrets.push(...this.#known.splice(0));
    this.#mask.add(secrets.filter(({ value }) => !machines.some((name) => name.includes(value))));
  }
}

const byWorld = new WeakMap<object, RunSecrets>();

/** Returns the secrets of a run, and turns its masking on. */
export function secretsOf(world: World): RunSecrets {
  const secrets = byWorld.get(world) ?? new RunSecrets(world);
  byWorld.set(world, secrets);
  world.mask ??= (data) => secrets.mask(data);
  return secrets;
}
