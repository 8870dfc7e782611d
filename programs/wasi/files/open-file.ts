/** A file, directory or device of the machine's volume, as a WASI descriptor. */
import type { Descriptors, OpenFile } from '../../os/files/descriptors.ts';
import { attempt, Errno } from '../../os/files/errno.ts';
import { Type, type Inode } from '../../os/files/inode.ts';
import type { Syncable } from '../../os/files/volume.ts';
import { ERRNO, FileType, Flag } from '../abi.ts';
import type { Descriptor } from '../descriptor.ts';
import type { Memory } from '../memory.ts';

const TYPES: Readonly<Record<number, number>> = {
  [Type.device]: FileType.device,
  [Type.directory]: FileType.directory,
  [Type.file]: FileType.file,
  [Type.link]: FileType.link,
  [Type.socket]: FileType.stream,
};

export const fileTypeOf = (type: number): number => TYPES[type] ?? FileType.unknown;

/** Returns the count that `work` returns, or its negated error. */
function countOf(work: () => number): number {
  const count = attempt(work);
  return count instanceof Errno ? -ERRNO[count.code] : count;
}

/** An entry of a directory, with its name as a latin1 string. */
export interface Listed {
  readonly name: string;
  readonly node: Inode;
}

export class FileDescriptor implements Descriptor {
  readonly type: number;
  flags: number;
  readonly file: OpenFile;
  /** The entries at the start of the current listing, so that removing one does not shift the others. */
  listing: readonly Listed[] | undefined;
  private readonly table: Descriptors;
  private readonly fd: number;

  /** `fd` is the number in `table`, which the program does not see. */
  constructor(table: Descriptors, fd: number, flags: number) {
    this.table = table;
    this.fd = fd;
    this.file = table.get(fd);
    this.type = fileTypeOf(this.file.node.type);
    this.flags = flags;
  }

  /** Whether each write includes an fsync. */
  get syncs(): boolean {
    return this.type === FileType.file && (this.flags & (Flag.sync | Flag.dataSync)) !== 0;
  }

  read(target: Buffer, at: number, length: number, position = -1): number {
    return countOf(() => this.table.read(this.fd, target.subarray(at, at + length), position));
  }

  write(source: Buffer, at: number, length: number, position = -1): number {
    const { file } = this;
    if (position < 0 && length > 0 && (this.flags & Flag.append) !== 0) file.position = file.node.content.size;
    return countOf(() => this.table.write(this.fd, source.subarray(at, at + length), position));
  }

  truncate(size: number): void {
    this.table.truncate(this.fd, size);
  }

  allocate(at: number, length: number): void {
    this.table.allocate(this.fd, at, length);
  }

  syncable(): Syncable {
    return this.table.syncable(this.fd);
  }

  isReadable(): boolean {
    return true;
  }

  isWritable(): boolean {
    return true;
  }

  close(): void {
    this.table.close(this.fd);
  }
}

export const STAT_SIZE = 64;

/** Stores a `filestat`, given the fields of `stat` in libuv's order. */
export function storeStat(memory: Memory, at: number, node: Inode, fields: readonly number[]): 0 {
  const [device = 0, , links = 0, , , , , number = 0, size = 0] = fields;
  for (const [i, value] of [device, number, fileTypeOf(node.type), links, size].entries())
    memory.setU64(at + 8 * i, value);
  for (const [i, time] of [node.atime, node.mtime, node.ctime].entries()) memory.setTime(at + 40 + 8 * i, time);
  return 0;
}
