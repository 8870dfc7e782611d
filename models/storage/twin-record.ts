/**
 * A versioned record stored in two copies, of which the readable one with the higher version wins. A crash tears at
 * most the copy written last, and the new version was then not durable yet. Only bit rot can damage both.
 */
import type { Context, DiskView } from '../../sim/index.ts';

/** The names of the two files. */
export type Copies = readonly [string, string];

interface Numbered {
  readonly serial: number;
}

/**
 * Writes both copies, starting with `first`. They are durable after the next fsync.
 * @throws CallError if the disk is full.
 */
export function writeTwin({ disk }: Pick<Context, 'disk'>, [a, b]: Copies, record: Numbered, first: 0 | 1): void {
  for (const file of first === 0 ? [a, b] : [b, a]) disk.write(file, record);
}

/**
 * Returns the copy to write first. It is never the only copy with the latest version, because a crash could tear it.
 * The other copy may be damaged, or older if a crash kept only the first write.
 */
export function copyToWriteFirst(disk: DiskView, copies: Copies): 0 | 1 {
  const [a, b] = copies.map((file) => disk.read<Numbered>(file)?.serial ?? 0) as [number, number];
  return b < a ? 1 : 0;
}

/** Returns the record, `none` if it was never written, or `damaged` if both copies are unreadable. */
export function readTwin<T extends Numbered>(disk: DiskView, copies: Copies): T | 'none' | 'damaged' {
  const readable = copies.flatMap((file) => disk.read<T>(file) ?? []);
  const latest = readable.reduce<T | undefined>(
    (best, copy) => (copy.serial > (best?.serial ?? 0) ? copy : best),
    undefined,
  );
  if (latest !== undefined) return latest;
  const damaged = disk.damage().filter((name) => copies.some((file) => file === name));
  // A single damaged copy is a torn first write, which was never durable.
  return damaged.length === copies.length ? 'damaged' : 'none';
}
