import type { Context, DiskView } from '../../sim/index.ts';

/** Reads a log after a restart, and truncates a torn record, which would hide all records appended after it. */
export function recoverLog<T>(file: string, disk: DiskView, ctx: Pick<Context, 'disk'>): readonly T[] {
  const records = disk.log<T>(file);
  ctx.disk.truncate(file, records.length);
  return records;
}
