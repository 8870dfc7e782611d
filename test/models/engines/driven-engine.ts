/** A manually driven engine, and the reference map that it must match. */
import type { EngineChange, EngineHost, EngineState, EngineWork, StorageEngine } from '../../../models/index.ts';
import { canonicalJson } from '../../../sim/base/values/json.ts';
import { CrashingDisk, PowerLost, type Fate } from './crashing-disk.ts';

export interface Driven<S extends EngineState> extends EngineHost<S> {
  readonly engine: StorageEngine<S>;
  readonly disk: CrashingDisk;
}

/** Recovers an engine from a disk until it is ready to serve. */
export function driven<S extends EngineState>(
  engine: StorageEngine<S>,
  disk = new CrashingDisk(),
  // Time advances with each write, and resets at each restart.
  clock = (): number => disk.writes,
): Driven<S> {
  const state = engine.recovered(disk);
  const host: Driven<S> = {
    engine,
    disk,
    state,
    get now() {
      return clock();
    },
    update: (recipe) => recipe(state),
  };
  if (state.refused === undefined) finish(host, engine.settle(host));
  return host;
}

export function finish({ disk }: { readonly disk: CrashingDisk }, work: EngineWork): void {
  for (const wait of work) if (wait === 'sync') disk.sync();
}

/** Runs all background work that is due. */
export function rest<S extends EngineState>(host: Driven<S>): void {
  for (;;) {
    const work = host.engine.due(host);
    if (work === undefined) return;
    finish(host, work);
  }
}

export type Step =
  | { readonly op: 'put'; readonly key: string; readonly value: unknown; readonly with?: string }
  | { readonly op: 'remove'; readonly key: string }
  | { readonly op: 'remove-range'; readonly from: string; readonly before: string }
  /** Waits until all writes are durable. */
  | { readonly op: 'sync' }
  /** Advances the background work to its next wait. */
  | { readonly op: 'work' };

const textOf = (rows: Iterable<readonly [string, unknown]>): string =>
  canonicalJson([...rows].sort(([a], [b]) => (a < b ? -1 : 1)));

/**
 * The result of one incarnation: its disk, and the allowed contents, which are the map after each write from the last
 * durable one on.
 */
export interface Life {
  readonly disk: CrashingDisk;
  readonly possible: readonly ReadonlyMap<string, unknown>[];
}

/** Runs the steps until they are done, or until the power fails after `power` disk writes. */
export function live<S extends EngineState>(
  engine: StorageEngine<S>,
  steps: readonly Step[],
  {
    disk,
    power,
    before,
  }: { readonly disk: CrashingDisk; readonly power: number; readonly before: ReadonlyMap<string, unknown> },
): Life {
  const maps: ReadonlyMap<string, unknown>[] = [before];
  let durable = 0;
  const sync = (): void => {
    disk.sync();
    durable = maps.length - 1;
  };
  disk.power = power;
  try {
    const host = driven(engine, disk);
    let work: EngineWork | undefined;
    for (const step of steps) {
      if (step.op === 'sync') sync();
      else if (step.op === 'work') {
        work ??= engine.due(host);
        const { done, value } = work?.next() ?? { done: true, value: undefined };
        if (done === true) work = undefined;
        else if (value === 'sync') sync();
      } else if (step.op === 'remove-range') {
        const { from, before: end } = step;
        maps.push(new Map([...(maps.at(-1) ?? [])].filter(([key]) => key < from || key >= end)));
        engine.removeRange(host, { from, before: end });
      } else {
        const map = new Map(maps.at(-1));
        const changes: EngineChange[] = [[step.key, step.op === 'put' ? step.value : undefined]];
        // A second change in the same atomic batch.
        if (step.op === 'put' && step.with !== undefined) changes.push([step.with, step.value]);
        for (const [key, value] of changes) {
          if (value === undefined) map.delete(key);
          else map.set(key, value);
        }
        maps.push(map);
        engine.write(host, changes);
      }
    }
  } catch (error) {
    if (!(error instanceof PowerLost)) throw error;
  }
  return { disk, possible: maps.slice(durable) };
}

/** Returns the contents after a crash. Throws unless they are one of the allowed maps. */
export function survivors<S extends EngineState>(
  engine: StorageEngine<S>,
  { disk, possible }: Life,
  fate: (place: number) => Fate,
): { readonly disk: CrashingDisk; readonly map: ReadonlyMap<string, unknown> } {
  const after = disk.crashed(fate);
  const state = engine.recovered(after);
  if (state.refused !== undefined) throw new Error(`refused: ${state.refused}`);
  const host: EngineHost<S> = { disk: after, state, now: 0, update: (recipe) => recipe(state) };
  const found = textOf(engine.scan(host));
  const map = possible.find((one) => textOf(one) === found);
  if (map === undefined)
    throw new Error(`${found} after a crash, expected one of ${possible.map((one) => textOf(one)).join(' ')}`);
  return { disk: after, map };
}
