/** Replaces `internalBinding('fs_dir')`, on which `fs.opendir` is built. */
import type { Thread } from '../runtime/thread.ts';
import { likeNative, type Path } from '../../os/files/errno.ts';
import type { Directory } from '../../os/files/inode.ts';
import { encode } from '../../os/files/names.ts';
import { copyingPaths, Requests, type Request } from './requests.ts';
import type { SystemCalls } from '../../os/files/system-calls.ts';
import { direntTypeOf } from './stats.ts';

export function directoryBinding(thread: Thread, calls: SystemCalls): object {
  const requests = new Requests(thread, calls);

  class DirHandle {
    readonly #directory: Directory;
    /** The entries at the time of the first read that have not been returned yet, last first. */
    #left: (readonly [name: string, type: number])[] | undefined;

    constructor(directory: Directory) {
      this.#directory = directory;
    }

    /** Returns names and types in turn, or null at the end. */
    read(encoding: unknown, count: number, request: Request): unknown {
      return requests.run(request, ['readdir'], () => {
        const batch = (this.#left ??= this.#directory.sorted().reverse()).splice(-count).reverse();
        return batch.length === 0
          ? null
          : batch.flatMap(([name, type]) => [encode(name, encoding), direntTypeOf(type)]);
      });
    }

    close(request: Request): unknown {
      return requests.run(request, ['closedir'], () => undefined);
    }
  }

  const opendir = (path: Path, _encoding?: unknown, request?: Request): unknown =>
    requests.run(request, ['opendir', path], () => new DirHandle(calls.opendir(path)));
  return likeNative(copyingPaths({ DirHandle, opendir, opendirSync: opendir }));
}
