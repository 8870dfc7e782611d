/** Snapshot storage. A server alternates between two files, so a crash can tear only the one being written. */
import type { Context, DiskView } from '../../sim/index.ts';

const PLACES = ['snapshot-a', 'snapshot-b'] as const;

/** Returns the log position that a snapshot covers, 0 or more. */
type Reach<T> = (snapshot: T) => number;

/**
 * Overwrites the older of the two snapshots. The new one is durable after the next fsync.
 * @throws CallError if the disk is full.
 */
export function writeAlternateSnapshot<T>({ disk }: Pick<Context, 'disk'>, snapshot: T, reach: Reach<T>): void {
  const [a, b] = PLACES.map((file) => {
    const there = disk.read<T>(file);
    return there === undefined ? -1 : reach(there);
  }) as [number, number];
  disk.write(a <= b ? PLACES[0] : PLACES[1], snapshot);
}

/** Returns the newest readable snapshot, or null if there is none. */
export function latestSnapshot<T>(disk: DiskView, reach: Reach<T>): T | null {
  const [a, b] = PLACES.map((file) => disk.read<T>(file)) as [T | undefined, T | undefined];
  if (a === undefined || b === undefined) return a ?? b ?? null;
  return reach(a) >= reach(b) ? a : b;
}
