/**
 * The jobs with which newer releases of Node read or write a whole file. Their system calls stay separate events, because
 * other code or a crash can come between them on a real machine too.
 */
import type { Path } from '../../os/files/errno.ts';
import type { Thread } from '../runtime/thread.ts';
import { FSReqCallback } from './requests.ts';

type Done = (error: Error | null, ...results: unknown[]) => void;

/** The position of the size in the result of `fstat`. */
const SIZE = 8;

export function wholeFileJobs(thread: Thread): object {
  const call = (name: string, args: readonly unknown[], oncomplete: Done): void =>
    Reflect.get(thread.binding('fs'), name)(...args, Object.assign(new FSReqCallback(), { oncomplete }));

  class Job {
    declare ondone: Done;
    readonly run: () => void;

    constructor(path: Path, flags: number, mode: number, use: (fd: unknown, done: Done) => void) {
      const done: Done = (...outcome) => this.ondone(...outcome);
      this.run = () => call('open', [path, flags, mode], (error, fd) => (error ? done(error) : use(fd, done)));
    }
  }

  /** It returns the open file, as the native job does for a large one, and Node's library reads it. */
  class ReadFileJob extends Job {
    constructor(path: Path, flags: number) {
      super(path, flags, 0o666, (fd, done) =>
        call('fstat', [fd, false], (error, stats) =>
          done(error, undefined, fd, (stats as Float64Array | undefined)?.[SIZE]),
        ),
      );
    }
  }

  class WriteFileJob extends Job {
    constructor(path: Path, flags: number, mode: number, data: ArrayBufferView) {
      super(path, flags, mode, (fd, done) => {
        const close: Done = (error) => call('close', [fd], (closeError) => done(error ?? closeError));
        const writeFrom = (at: number): void => {
          if (at === data.byteLength) return close(null);
          call('writeBuffer', [fd, data, at, null, null], (error, count) =>
            error ? close(error) : writeFrom(at + Number(count)),
          );
        };
        writeFrom(0);
      });
    }
  }

  return { ReadFileJob, WriteFileJob };
}
