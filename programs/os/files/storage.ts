/** What a file system can use of its node. */
import type { Context, Op } from '../../../sim/index.ts';
import type { SharedVolumes } from './mount-table.ts';

export interface Storage {
  readonly disk: Context['disk'];
  /** The path that each log of the disk stands for, which names it in steps and traces. */
  readonly paths?: Map<string, string> | undefined;
  /** Called for each file that is recovered with a torn write or a flipped bit. */
  foundDamage?(path: string, isTorn: boolean): void;
  /** The volumes that the machines of the run share, by name. */
  readonly shared?: SharedVolumes | undefined;
  /** Lets the machine run the tasks that a change by another machine has caused. */
  wake?(): void;
  /** Whether the machine has crashed since it mounted this storage. */
  hasCrashed?(): boolean;
  /** Calls `done`, outside any turn, when `op` has settled. */
  wait(op: Op<unknown>, done: (succeeded: boolean) => void): void;
  /**
   * Blocks the process until `op` has settled. The current callback still runs to its end, but what it sends is held
   * back, and no other callback runs. `done` is called before the process continues.
   */
  block(op: Op<unknown>, done?: (succeeded: boolean) => void): void;
}

export interface StoredRecord {
  readonly value: unknown;
  readonly condition: 'intact' | 'torn' | 'corrupt';
}

/** A node's disk with the operations that are not part of the public interface. sim/world/disk/disk.ts documents them. */
export type Device = Context['disk'] & {
  writesBackAfter: number;
  appendAllocated(file: string, value: unknown): void;
  journal(file: string, value: unknown): void;
  fsyncFiles(files: readonly string[], blocks: boolean): { readonly op: Op<void>; readonly fails: boolean };
  scan(): readonly (readonly [file: string, records: readonly StoredRecord[]])[];
  isFull(): boolean;
};

export const deviceOf = ({ disk }: Storage): Device => disk as Device;
