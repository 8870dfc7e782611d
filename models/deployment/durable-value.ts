/**
 * A value that survives crashes. Each new value is appended to a log, because a torn overwrite would also destroy the
 * previous value.
 */
import { CallError, type Context, type Flow } from '../../sim/index.ts';
import { LogFile } from '../storage/log-file.ts';
import { PAUSE } from './fleet.ts';

type OnDisk = Pick<Context, 'disk'>;

/** Returns the last durable value, or undefined if there is none. Call it from an actor's `recover`. */
export function readDurable<T>({ disk }: OnDisk, file: string): T | undefined {
  const log = new LogFile<T>(file);
  const values = log.recovered(disk);
  log.cut(disk, values.length);
  return values.at(-1);
}

/**
 * Writes a value and waits until it is durable.
 * @throws CallError if the disk fails.
 */
export function* writeDurable({ disk }: OnDisk, file: string, value: unknown): Flow {
  new LogFile(file).append(disk, value);
  yield* disk.fsync();
}

/**
 * Retries until the value is durable or no longer wanted. A failed sync may lose the data, so each attempt writes it
 * again.
 */
export function* writeDurableWithRetry(
  ctx: OnDisk & Pick<Context, 'sleep'>,
  file: string,
  value: unknown,
  isWanted: () => boolean = () => true,
): Flow {
  while (isWanted()) {
    try {
      return yield* writeDurable(ctx, file, value);
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
      yield* ctx.sleep(PAUSE);
    }
  }
}
