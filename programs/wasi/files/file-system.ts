/** A WASI process's view of the machine's volume. */
import { Descriptors, type Devices } from '../../os/files/descriptors.ts';
import type { Files } from '../../os/files/disk.ts';
import { fail } from '../../os/files/errno.ts';
import { Directory, pathOf, type Inode } from '../../os/files/inode.ts';
import { childPath } from '../../os/files/names.ts';
import { SystemCalls } from '../../os/files/system-calls.ts';
import type { Syncable } from '../../os/files/volume.ts';
import { ERRNO, FileType } from '../abi.ts';
import type { Descriptor, WasiContext } from '../descriptor.ts';
import { FileDescriptor } from './open-file.ts';
import { OPEN_FLAGS } from '../../os/base/linux.ts';

const UMASK = 0o022;
const ACCESSED = 1;
const ACCESSED_NOW = 2;
const MODIFIED = 4;
const MODIFIED_NOW = 8;

/** A directory that is open when the program starts. It is looked up on first use, because mounting takes time. */
export class Preopen implements Descriptor {
  readonly type: number = FileType.directory;
  flags = 0;
  /** The name by which the program knows it. */
  readonly name: string;
  opened: FileDescriptor | undefined;

  constructor(name: string) {
    this.name = name;
  }

  read(): number {
    return -ERRNO.EISDIR;
  }
  write(): number {
    return -ERRNO.EBADF;
  }
  isReadable(): boolean {
    return true;
  }
  isWritable(): boolean {
    return true;
  }
  close(): void {}
}

export class FileSystem {
  readonly context: WasiContext;
  private readonly files: Files;
  private readonly devices: Devices;
  private readonly canWait: boolean;
  private mounted: SystemCalls | undefined;

  constructor(context: WasiContext, files: Files, devices: Devices, canWait: boolean) {
    this.context = context;
    this.files = files;
    this.devices = devices;
    this.canWait = canWait;
  }

  /** They throw an `Errno`. */
  get calls(): SystemCalls {
    if (this.mounted !== undefined) return this.mounted;
    const { volume } = this.files;
    const descriptors = new Descriptors(volume, this.devices);
    return (this.mounted = new SystemCalls(volume, { descriptors, cwd: () => '/', umask: () => UMASK }));
  }

  open(path: string | Buffer, how: number, flags: number): FileDescriptor {
    const { calls } = this;
    return new FileDescriptor(calls.descriptors, calls.open(path, how), flags);
  }

  /** Returns an open file or directory. For a pipe or socket, it fails with `otherwise`. */
  file(fd: number, otherwise: 'EINVAL' | 'ENOTDIR' | 'ESPIPE'): FileDescriptor {
    const descriptor = this.context.descriptors.get(fd) ?? fail('EBADF');
    if (descriptor instanceof Preopen)
      return (descriptor.opened ??= this.open(descriptor.name, OPEN_FLAGS.O_RDONLY, 0));
    return descriptor instanceof FileDescriptor ? descriptor : fail(otherwise);
  }

  /** Returns the absolute path for a name in the program's memory, which is relative to an open directory. */
  path(fd: number, at: number, length: number): Buffer {
    const { node } = this.file(fd, 'ENOTDIR').file;
    if (!(node instanceof Directory)) fail('ENOTDIR');
    const name = this.context.memory.range(at, length).toString('latin1');
    if (name.includes('\0')) fail('EINVAL');
    const [entry] = node.links;
    if (name === '' || (entry === undefined && node !== this.calls.volume.root)) fail('ENOENT');
    return Buffer.from(name[0] === '/' ? name : childPath(entry === undefined ? '/' : pathOf(entry), name), 'latin1');
  }

  /** Stops the process until the file is durable, and returns the result of the call. */
  sync(file: Syncable): number {
    const { volume } = this.calls;
    if (!this.canWait) {
      volume.syncNow(file);
      return 0;
    }
    let result: number | undefined;
    volume.sync(file, (succeeded) => (result = succeeded ? 0 : ERRNO.EIO));
    return this.context.wait(
      () => result !== undefined,
      () => result as number,
    );
  }

  /** Completes a write that has succeeded. */
  written(descriptor: Descriptor): number {
    return descriptor instanceof FileDescriptor && descriptor.syncs ? this.sync(descriptor.file) : 0;
  }

  /** The times are in nanoseconds, and `flags` says which of them to set. */
  setTimes(node: Inode, accessed: bigint, modified: bigint, flags: number): 0 {
    const { calls } = this;
    const secondsOf = (old: number, given: bigint, explicit: number, now: number): number => {
      if ((flags & explicit) === 0) return ((flags & now) === 0 ? old : calls.volume.now()) / 1e6;
      return (flags & now) === 0 ? Number(given / 1_000n) / 1e6 : fail('EINVAL');
    };
    const atime = secondsOf(node.atime, accessed, ACCESSED, ACCESSED_NOW);
    calls.utimes(node, atime, secondsOf(node.mtime, modified, MODIFIED, MODIFIED_NOW));
    return 0;
  }
}
