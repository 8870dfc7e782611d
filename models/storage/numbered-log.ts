import { LogFile } from './log-file.ts';

/** Creates a log file whose records are numbered from 0, so that recovery can detect gaps. */
export const numberedFile = <R extends { readonly n: number }>(file: string): LogFile<R> =>
  new LogFile<R>(file, ({ n }, before) => n === (before?.n ?? -1) + 1);
