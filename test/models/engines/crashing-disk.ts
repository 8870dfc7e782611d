/**
 * A standalone disk for engine tests. It can lose power after any write, and keep any subset of the unsynced writes.
 */
import type { EngineDisk } from '../../../models/index.ts';
import { copyOf } from '../../../sim/base/values/copy-of.ts';

/** Thrown from the write during which the power fails. */
export class PowerLost extends Error {}

interface Entry {
  readonly value: unknown;
  readonly isWhole: boolean;
}

interface File {
  readonly record?: Entry;
  readonly entries: readonly Entry[];
}

type Files = ReadonlyMap<string, File>;
type Change = (files: Map<string, File>, isWhole: boolean) => void;

/** The effect of a crash on an unsynced write. */
export type Fate = 'kept' | 'lost' | 'torn';

const EMPTY: File = { entries: [] };

export class CrashingDisk implements EngineDisk {
  private durable: Files;
  private cached: Map<string, File>;
  private pending: Change[] = [];
  /** The number of writes so far. `power` is the number after which the power fails. */
  writes = 0;
  power = Infinity;

  constructor(files: Files = new Map()) {
    this.durable = files;
    this.cached = new Map(files);
  }

  read<T>(file: string): T | undefined {
    const record = this.cached.get(file)?.record;
    return record?.isWhole === true ? copyOf(record.value as T) : undefined;
  }

  log<T>(file: string): T[] {
    const entries = this.cached.get(file)?.entries ?? [];
    const end = entries.findIndex(({ isWhole }) => !isWhole);
    return entries.slice(0, end < 0 ? entries.length : end).map(({ value }) => copyOf(value as T));
  }

  damage(): string[] {
    return [...this.cached].flatMap(([name, { record, entries }]) => [
      ...(record?.isWhole === false ? [name] : []),
      ...entries.flatMap(({ isWhole }, i) => (isWhole ? [] : [`${name}[${i}]`])),
    ]);
  }

  write(file: string, value: unknown): void {
    const copy = copyOf(value);
    this.change((files, isWhole) =>
      files.set(file, { ...(files.get(file) ?? EMPTY), record: { value: copy, isWhole } }),
    );
  }

  append(file: string, value: unknown): void {
    const copy = copyOf(value);
    this.change((files, isWhole) => {
      const before = files.get(file) ?? EMPTY;
      files.set(file, { ...before, entries: [...before.entries, { value: copy, isWhole }] });
    });
  }

  truncate(file: string, length: number): void {
    this.change((files) => {
      const before = files.get(file) ?? EMPTY;
      files.set(file, { ...before, entries: before.entries.slice(0, length) });
    });
  }

  remove(file: string): void {
    this.change((files) => files.delete(file));
  }

  private change(change: Change): void {
    change(this.cached, true);
    this.pending.push(change);
    if (++this.writes >= this.power) throw new PowerLost();
  }

  sync(): void {
    this.durable = new Map(this.cached);
    this.pending = [];
  }

  /** Returns the disk after a crash. `fate` is called for each unsynced write. */
  crashed(fate: (place: number) => Fate): CrashingDisk {
    const files = new Map(this.durable);
    this.pending.forEach((change, i) => {
      const becomes = fate(i);
      if (becomes !== 'lost') change(files, becomes === 'kept');
    });
    return new CrashingDisk(files);
  }

  /** Corrupts a durable record. */
  rot(file: string, index?: number): CrashingDisk {
    const files = new Map(this.durable);
    const { record, entries } = files.get(file) ?? EMPTY;
    const spoilt = entries.map((entry, i) => (i === index ? { ...entry, isWhole: false } : entry));
    if (index === undefined) files.set(file, { record: { value: null, isWhole: false }, entries });
    else files.set(file, { ...(record === undefined ? {} : { record }), entries: spoilt });
    return new CrashingDisk(files);
  }
}
