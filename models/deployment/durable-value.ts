/**
 * A value that survives crashes, whichever writes they lose: each new one is appended, since a record that is written over and torn takes the former one with it.
 */
import { CallError, type Context, type Flow } from '../../sim/index.ts';
import { LogFile } from '../storage/log-file.ts';
import { PAUSE } from './fleet.ts';

type OnDisk = Pick<Context, 'disk'>;

/** For an actor's `recover`: the last value that was kept; undefined when there is none. */
export function lastKept<T>({ disk }: OnDisk, file: string): T | undefined {
  const log = new LogFile<T>(file);
  const values = log.recovered(disk);
  log.cut(disk, values.length);
  return values.at(-1);
}

/** Returns when the value is on disk. Throws CallError when the disk does not take it. */
export function* keep({ disk }: OnDisk, file: string, value: unknown): Flow {
  new LogFile(file).append(disk, value);
  yield* disk.fsync();
}

/** Tries until the value is on disk, or not wanted any more: what a failed sync was for may be lost, so it is written again. */
export function* keepTrying(
  ctx: OnDisk & Pick<Context, 'sleep'>,
  file: string,
  value: unknown,
  isWanted: () => boolean = () => true,
): Flow {
  while (isWanted()) {
    try {
      return yield* keep(ctx, file, value);
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
      yield* ctx.sleep(PAUSE);
    }
  }
}
