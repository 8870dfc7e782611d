/** Node's `fs`, which runs on the machine's simulated file system. */
import type * as buffer from 'node:buffer';
import type * as fs from 'node:fs';
import { replaceMethod } from '../realm/replace.ts';
import type { Feature, ProcessServices, Thread } from '../runtime/thread.ts';
import { fsBinding } from './binding.ts';
import { Descriptors } from '../../os/files/descriptors.ts';
import { directoryBinding } from './directory-binding.ts';
import type { Files } from '../../os/files/disk.ts';
import { attempt, Errno, type Path } from '../../os/files/errno.ts';
import { SystemCalls } from '../../os/files/system-calls.ts';
import { eventBinding } from './watchers.ts';

/** Other features reach the file system through this binding, which Node does not have. */
const SYSTEM_CALLS = 'orrery_files';

/** Returns the system calls of a thread. They throw an `Errno`. */
export const systemCallsOf = (thread: Thread): SystemCalls => thread.binding(SYSTEM_CALLS) as SystemCalls;

/** The threads of a process share its descriptors. */
const tables = new WeakMap<ProcessServices, Descriptors>();

function newSystemCalls(thread: Thread, { volume }: Files): SystemCalls {
  const { owner, machine } = thread;
  const process = thread.process as unknown as Pick<NodeJS.Process, 'cwd' | 'umask'>;
  const descriptors =
    tables.get(owner) ??
    new Descriptors(volume, { print: (fd, text) => owner.write(fd, text), random: () => machine.random() });
  tables.set(owner, descriptors);
  return new SystemCalls(volume, { descriptors, cwd: () => process.cwd(), umask: () => process.umask() });
}

export const filesFeature = (thread: Thread, files: Files): Feature => ({
  bindings: {
    [SYSTEM_CALLS]: () => newSystemCalls(thread, files),
    fs: () => fsBinding(thread, systemCallsOf(thread)),
    fs_dir: () => directoryBinding(thread, systemCallsOf(thread)),
    fs_event_wrap: () => eventBinding(thread, systemCallsOf(thread)),
  },
  loaded: { fs: (exports) => replaceHostFunctions(thread, exports) },
});

/** Replaces the parts of `fs` that come from modules that all machines share, and would use the host's disk. */
function replaceHostFunctions(thread: Thread, exports: Record<string, unknown>): void {
  const open = blobOpener(thread);
  replaceMethod(
    exports,
    'openAsBlob',
    () =>
      (...args: Parameters<typeof open>) =>
        Promise.resolve(open(...args)),
  );
  replaceMethod(exports, 'openAsBlobSync', () => open);
  for (const name of ['Dir', 'opendir', 'opendirSync']) {
    const set = (value: unknown): unknown => {
      Object.defineProperty(exports, name, { value, writable: true, enumerable: true, configurable: true });
      return value;
    };
    const get = (): unknown => set(thread.library('internal/fs/dir')[name]);
    Object.defineProperty(exports, name, { get, set, enumerable: true, configurable: true });
  }
}

/** Node's own function would read the host's disk. This one copies the file, so later changes do not show. */
const blobOpener =
  (thread: Thread) =>
  (path: fs.PathLike, options: fs.OpenAsBlobOptions = {}): buffer.Blob => {
    const { validateObject, validateString } = thread.library('internal/validators') as Validators;
    validateObject?.(options, 'options');
    const type = options.type || '';
    validateString?.(type, 'options.type');
    const valid = (thread.library('internal/fs/utils') as Validators)['getValidatedPath']?.(path) as Path;
    const calls = systemCallsOf(thread);
    const bytes = attempt(() => calls.withFile(valid, 0, 0, (fd) => calls.descriptors.readAll(fd)));
    if (bytes instanceof Errno)
      throw Object.assign(new TypeError('Unable to open file as blob'), { code: 'ERR_INVALID_ARG_VALUE' });
    const { Blob } = thread.library('buffer') as unknown as typeof buffer;
    return new Blob([bytes as Buffer<ArrayBuffer>], { type });
  };

type Validators = Readonly<Record<string, (...given: unknown[]) => unknown>>;
