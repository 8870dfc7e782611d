/**
 * An engine's root record, such as a manifest, written alternately to two files. While one file is being written, the
 * other still holds the previous version. Files that the previous version refers to are only deleted once the new one
 * is durable, so a crash always leaves a valid version.
 */
import type { EngineDisk } from './engine.ts';

interface Numbered {
  /** The version number, counting from 1. */
  readonly serial: number;
}

const fileFor = (name: string, serial: number): string => `${name}-${serial % 2}`;

/**
 * Writes a new version, which is durable after the next fsync.
 * @throws CallError if the disk is full.
 */
export const writeCurrent = <R extends Numbered>(disk: Pick<EngineDisk, 'write'>, name: string, record: R): void =>
  disk.write(fileFor(name, record.serial), record);

/** Returns the latest readable version, or undefined if there is none. */
export function readCurrent<R extends Numbered>(disk: Pick<EngineDisk, 'read'>, name: string): R | undefined {
  const even = disk.read<R>(fileFor(name, 0));
  const odd = disk.read<R>(fileFor(name, 1));
  return (even?.serial ?? 0) > (odd?.serial ?? 0) ? even : odd;
}

/** Returns whether either file is damaged, which proves that a record was written. */
export const isDamaged = (disk: Pick<EngineDisk, 'damage'>, name: string): boolean =>
  disk.damage().some((file) => file === fileFor(name, 0) || file === fileFor(name, 1));
