/**
 * The one registry of a run's secrets. Every input adds a source to it, and it masks everything that leaves the run: its result,
 * its errors and its logs. Nodes and checks see the real values, so masking changes neither verdicts nor digests.
 *
 * Most runs of a search pass, and show nothing. So a source is examined only when there is something to mask.
 */
import { isRecord } from '../base/objects.ts';
import type { World } from '../world/world.ts';
import { hostMask } from './host-variables.ts';
import { Mask, unmaskedBytes } from './mask.ts';
import type { Secret } from './values.ts';
import { RequestSecrets } from './credentials.ts';
import { Attachment } from '../base/attachment.ts';

/** Returns the secrets that it has found since its last call. */
export type Source = () => readonly Secret[];

export class Secrets {
  /** Runs the examination. Programs replace it, because their machines have other globals. */
  escape: <T>(work: () => T) => T = (work) => work();
  readonly #world: World;
  readonly #mask = new Mask();
  /** The masks that all runs of a scenario have. */
  readonly #shared: Mask[] = [];
  readonly #sources: Source[] = [];
  #hasHost = false;

  constructor(world: World) {
    this.#world = world;
  }

  watch(source: Source): void {
    this.#sources.push(source);
  }

  add(secrets: readonly Secret[]): void {
    const pending = [...secrets];
    this.watch(() => pending.splice(0));
  }

  share(mask: Mask): void {
    this.#shared.push(mask);
  }

  mask<T>(data: T): T {
    const masks = this.escape(() => this.#masks()).filter(({ isEmpty }) => !isEmpty);
    return masks.reduce((masked, mask) => mask.data(masked, this.#names), data);
  }

  /** Restores the secrets in JSON data that an earlier run of the same scenario has masked. */
  unmask<T>(data: T): T {
    const json = JSON.stringify(data);
    if (!json.includes('[masked ')) return data;
    const masks = this.escape(() => this.#masks());
    const unmasked = (text: string): string | number =>
      masks.reduce<string | number>((one, mask) => (typeof one === 'string' ? mask.unmasked(one) : one), text);
    const restore = (_key: string, one: unknown): unknown => {
      if (typeof one === 'string') return unmaskedBytes(one, unmasked) ?? unmasked(one);
      return isRecord(one)
        ? Object.fromEntries(Object.entries(one).map(([key, value]) => [unmasked(key), value]))
        : one;
    };
    return JSON.parse(json, restore) as T;
  }

  /** The names of nodes stay readable. */
  get #names(): string[] {
    return this.#world.nodes.flatMap(({ id, component }) => [id, component?.name ?? id]);
  }

  #masks(): Mask[] {
    if (!this.#hasHost) this.#shared.push(hostMask());
    this.#hasHost = true;
    const found = this.#sources.flatMap((source) => source());
    const names = found.length === 0 ? [] : this.#names;
    this.#mask.add(found.filter(({ value }) => !names.some((name) => name.includes(value))));
    return [this.#mask, ...this.#shared];
  }
}

const byWorld = new Attachment<World, Secrets>();

/** Returns the secrets of a run, and turns its masking on. */
export function registryOf(world: World): Secrets {
  const secrets = byWorld.getOrInsertComputed(world, () => new Secrets(world));
  world.mask ??= secrets.mask.bind(secrets);
  return secrets;
}

/** Returns a function that makes a run mask the credentials of a request, or of a list of them. */
export function credentialMasker(world: World, sender: string): (requests: object) => void {
  const secrets = new RequestSecrets(sender);
  registryOf(world).watch(() => secrets.take());
  return (requests) => void secrets.pending.push(requests);
}
