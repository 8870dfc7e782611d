/** An in-memory file system with Node's interface. It uses memfs, including a few of its internals. */
import type * as fs from 'node:fs';
import { inBuild } from '../node/in-build.ts';
import { nodeRequire } from '../realm/internals.ts';

/** The file system has the interface of `node:fs`. */
export type FileSystem = typeof fs;

export const Change = { create: 0, remove: 1, modify: 2, move: 4 } as const;

export interface FileChange {
  readonly type: number;
  /** The segments of the path. The first one is empty. */
  readonly steps: readonly string[];
  readonly oldSteps?: readonly string[];
  readonly node: { isDirectory(): boolean; getBuffer(): Uint8Array };
}

interface Core {
  readonly changes: { listen(listener: (change: FileChange) => void): void };
  process: object;
  filenameToSteps(name: string): string[];
  readonly constructor: { fd: number };
}

export type Volume = FileSystem & { readonly _core: Core };

interface Memfs {
  readonly Volume: new () => Volume;
  readonly createFsFromVolume: (volume: Volume) => FileSystem;
}

/** The build bundles memfs into one file. */
const load = (): Memfs => nodeRequire(inBuild('programs/memfs.cjs') ?? 'memfs') as Memfs;

let memfs: Memfs | undefined;

const FIRST_DESCRIPTOR = 0x7fffffff;

/** Resets the file descriptor counter, which all volumes share, so that each run starts from the same number. */
export function resetDescriptors(): void {
  memfs ??= load();
  new memfs.Volume()._core.constructor.fd = FIRST_DESCRIPTOR;
}

/** Creates a volume that takes its working directory and user from `process`. */
export function newVolume(process: object): Volume {
  memfs ??= load();
  const volume = new memfs.Volume();
  volume._core.process = process;
  return volume;
}

export const fileSystemOf = (volume: Volume): FileSystem => (memfs ??= load()).createFsFromVolume(volume);
