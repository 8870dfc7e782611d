/** The calls on open files. They can throw an `Errno`. */
import { fail } from '../../os/files/errno.ts';
import { Directory } from '../../os/files/inode.ts';
import { statFieldsOf } from '../../os/files/stats.ts';
import { ERRNO, FileType } from '../abi.ts';
import type { Call, Descriptor } from '../descriptor.ts';
import { gather, scatter } from '../streams.ts';
import { Preopen, type FileSystem } from './file-system.ts';
import { FileDescriptor, fileTypeOf, STAT_SIZE, storeStat, type Listed } from './open-file.ts';

type Calls = Readonly<Record<string, Call>>;

export const Right = { read: 1 << 1, seek: 1 << 2, tell: 1 << 5, write: 1 << 6, list: 1 << 14 } as const;
const ALL_RIGHTS = 2 ** 30 - 1;
const DIRENT_SIZE = 24;

const offsetOf = (value: bigint): number => (value < 0n ? fail('EINVAL') : Number(value));

/** The C library derives the access mode from the rights. */
function rightsOf(descriptor: Descriptor): number {
  if (descriptor.type === FileType.directory) return ALL_RIGHTS & ~Right.write;
  if (!(descriptor instanceof FileDescriptor)) return ALL_RIGHTS & ~(Right.seek | Right.tell);
  const { isReadable, isWritable } = descriptor.file;
  return ALL_RIGHTS & ~(isReadable ? 0 : Right.read | Right.list) & ~(isWritable ? 0 : Right.write);
}

function statusCalls(fs: FileSystem): Calls {
  const { memory, descriptors } = fs.context;
  const preopenAt = (fd: number): Preopen => {
    const descriptor = descriptors.get(fd);
    return descriptor instanceof Preopen ? descriptor : fail('EBADF');
  };
  return {
    fd_prestat_get(fd: number, result: number) {
      // Each program ends its search for these directories with this error.
      if (!(descriptors.get(fd) instanceof Preopen)) return ERRNO.EBADF;
      return memory.setU32(result, 0) || memory.setU32(result + 4, preopenAt(fd).name.length);
    },
    fd_prestat_dir_name(fd: number, at: number, length: number) {
      const { name } = preopenAt(fd);
      return memory.range(at, length).write(name) < name.length ? ERRNO.ENAMETOOLONG : 0;
    },
    fd_fdstat_get(fd: number, result: number) {
      const descriptor = descriptors.get(fd) ?? fail('EBADF');
      memory.setU64(result, descriptor.type + descriptor.flags * 65_536);
      return memory.setU64(result + 8, rightsOf(descriptor)) || memory.setU64(result + 16, ALL_RIGHTS);
    },
    fd_fdstat_set_flags(fd: number, flags: number) {
      (descriptors.get(fd) ?? fail('EBADF')).flags = flags & 0xffff;
      return 0;
    },
    fd_filestat_get(fd: number, result: number) {
      const descriptor = descriptors.get(fd) ?? fail('EBADF');
      if (!(descriptor instanceof FileDescriptor || descriptor instanceof Preopen)) {
        memory.range(result, STAT_SIZE).fill(0);
        return memory.setU64(result + 16, descriptor.type) || memory.setU64(result + 24, 1);
      }
      const { node } = fs.file(fd, 'EINVAL').file;
      return storeStat(memory, result, node, statFieldsOf(node));
    },
    fd_filestat_set_times: (fd: number, accessed: bigint, modified: bigint, flags: number) =>
      fs.setTimes(fs.file(fd, 'EINVAL').file.node, accessed, modified, flags),
  };
}

function dataCalls(fs: FileSystem, transferred: () => void): Calls {
  const { memory } = fs.context;
  const sync = (fd: number): number => fs.sync(fs.file(fd, 'EINVAL').syncable());
  return {
    fd_sync: sync,
    fd_datasync: sync,
    fd_pread(fd: number, vectors: number, count: number, offset: bigint, result: number) {
      const file = fs.file(fd, 'ESPIPE');
      const done = scatter(memory, vectors, count, (bytes, at, length) =>
        file.read(bytes, at, length, offsetOf(offset)),
      );
      if (done > 0) transferred();
      return done < 0 ? -done : memory.setU32(result, done);
    },
    fd_pwrite(fd: number, vectors: number, count: number, offset: bigint, result: number) {
      const file = fs.file(fd, 'ESPIPE');
      const done = gather(memory, vectors, count, (bytes, at, length) =>
        file.write(bytes, at, length, offsetOf(offset)),
      );
      if (done > 0) transferred();
      return done < 0 ? -done : memory.setU32(result, done) || fs.written(file);
    },
    fd_seek(fd: number, offset: bigint, whence: number, result: number) {
      const { file } = fs.file(fd, 'ESPIPE');
      const base = [0, file.position, file.node.content.size][whence] ?? fail('EINVAL');
      const position = base + Number(offset);
      if (position < 0 || !Number.isSafeInteger(position)) fail('EINVAL');
      return memory.setU64(result, (file.position = position));
    },
    fd_tell: (fd: number, result: number) => memory.setU64(result, fs.file(fd, 'ESPIPE').file.position),
    fd_advise: (fd: number) => (fs.file(fd, 'ESPIPE'), 0),
    fd_allocate(fd: number, offset: bigint, length: bigint) {
      fs.file(fd, 'ESPIPE').allocate(offsetOf(offset), offsetOf(length));
      return 0;
    },
    fd_filestat_set_size: (fd: number, size: bigint) => (fs.file(fd, 'EINVAL').truncate(offsetOf(size)), 0),
  };
}

function listingOf(directory: Directory): Listed[] {
  const entries = directory.sorted().flatMap(([name]) => {
    const node = directory.get(name);
    return node === undefined ? [] : [{ name, node }];
  });
  return [{ name: '.', node: directory }, { name: '..', node: directory.parent }, ...entries];
}

/** The last entry is truncated if it does not fit, which shows the program that there are more. */
function readDirectory(fs: FileSystem, fd: number, at: number, length: number, cookie: bigint, result: number): number {
  const { memory } = fs.context;
  const descriptor = fs.file(fd, 'ENOTDIR');
  const { node: directory } = descriptor.file;
  if (!(directory instanceof Directory)) fail('ENOTDIR');
  if (cookie === 0n || descriptor.listing === undefined) descriptor.listing = listingOf(directory);
  const target = memory.range(at, length);
  let done = 0;
  for (let i = offsetOf(cookie); i < descriptor.listing.length && done < target.length; i++) {
    const { name, node } = descriptor.listing[i] as Listed;
    const entry = Buffer.alloc(DIRENT_SIZE + name.length);
    entry.writeUInt32LE(i + 1, 0);
    entry.writeBigUInt64LE(BigInt(node.number), 8);
    entry.writeUInt32LE(name.length, 16);
    entry.writeUInt8(fileTypeOf(node.type), 20);
    entry.write(name, DIRENT_SIZE, 'latin1');
    done += entry.copy(target, done);
  }
  return memory.setU32(result, done);
}

/** `transferred` is called after data has been read or written. */
export const descriptorCalls = (fs: FileSystem, transferred: () => void): Calls => ({
  ...statusCalls(fs),
  ...dataCalls(fs, transferred),
  fd_readdir: readDirectory.bind(undefined, fs),
});
