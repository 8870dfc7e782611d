import type { DiskView } from '../../sim/index.ts';
import { LogFile } from './log-file.ts';

/** A log whose records are numbered from 0. */
export const numberedFile = <R extends { readonly n: number }>(file: string): LogFile<R> =>
  new LogFile<R>(file, ({ n }, before) => n === (before?.n ?? -1) + 1);

/** Its records up to the first gap: later ones may rest on what is missing. */
export const numberedLog = <R extends { readonly n: number }>(disk: DiskView, file: string): R[] =>
  numberedFile<R>(file).recovered(disk);
