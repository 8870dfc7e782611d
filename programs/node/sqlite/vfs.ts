/**
 * SQLite's interface to the operating system (its VFS), on a thread's `fs` and clock. It follows
 * SQLite's VFS for Unix, but always syncs the directory after it deletes a journal, so a commit is durable at once.
 */
import type * as Fs from 'node:fs';
import { dirname, resolve } from 'node:path/posix';
import { systemCallsOf } from '../files/feature.ts';
import type { Inode } from '../../os/files/inode.ts';
import type { Thread } from '../runtime/thread.ts';
import { OPEN, RESULT } from './codes.ts';
import { vfsOf } from './layout.ts';
import { FileLocks, WalIndex, type Holder } from './locks.ts';
import { Wasm, type Callback } from './webassembly.ts';

/** The offsets of the replaced methods in `sqlite3_vfs`. */
const VFS = { open: 24, delete: 28, access: 32, fullPath: 36, sleep: 60, currentTime: 72 };
/** The open flags of a rollback journal, a super-journal and a WAL. */
const JOURNAL = 0x8_00 | 0x40_00 | 0x8_00_00;
const MAX_LINKS = 40;
const SECTOR_BYTES = 4096;
const POWERSAFE_OVERWRITE = 0x10_00;
/** The start of 1970 in milliseconds of Julian days. */
const UNIX_EPOCH = 210_866_760_000_000;

type Method = readonly [signature: string, callback: Callback];

interface OpenFile {
  readonly path: string;
  readonly fd: number;
  readonly locks: FileLocks;
  readonly holder: Holder;
  /** Whether the file is a journal whose directory entry may not be durable yet. */
  isNew: boolean;
}

/** The locks of each process, by inode: a file can have several paths, and a path can get a new file. */
const locksOf = new WeakMap<object, WeakMap<Inode, FileLocks>>();

/** The locks of the files in volumes, which the processes of several machines share. */
const sharedLocks = new WeakMap<Inode, FileLocks>();

/** Turns an error of the file system into a result code. */
function attempt(failure: number, work: () => number | void): number {
  try {
    return work() ?? RESULT.ok;
  } catch (error) {
    const { code, syscall } = Object(error) as NodeJS.ErrnoException;
    if (syscall === undefined) throw error;
    return code === 'ENOSPC' ? RESULT.full : failure;
  }
}

/** One thread's SQLite. */
export class Vfs {
  readonly wasm: Wasm;
  /** Two words of memory for the results of calls. */
  readonly out: number;
  private readonly thread: Thread;
  private readonly fs: typeof Fs;
  private readonly locks: WeakMap<Inode, FileLocks>;
  private readonly files = new Map<number, OpenFile>();
  private readonly indexes = new Map<FileLocks, WalIndex>();
  private readonly methods: number;

  constructor(thread: Thread) {
    const wasm = (this.wasm = new Wasm(thread));
    const out = (this.out = wasm.allocate(8));
    this.thread = thread;
    this.fs = thread.library('fs') as unknown as typeof Fs;
    this.locks = locksOf.get(thread.owner) ?? new WeakMap<Inode, FileLocks>();
    locksOf.set(thread.owner, this.locks);
    thread.onEnd(() => this.files.forEach(({ locks, holder }) => locks.close(holder)));

    const pointers = this.fileMethods().map((method) => wasm.pointerTo(...method));
    this.methods = wasm.allocate(4 * (1 + pointers.length));
    // Version 2 of `sqlite3_io_methods` has the methods for the WAL index.
    for (const [i, word] of [2, ...pointers].entries()) wasm.setInt(this.methods + 4 * i, word);
    wasm.lend(':memory:', (name) => wasm.c.open_v2(name, out, OPEN.readWrite, 0));
    const connection = wasm.int(out);
    for (const [name, method] of Object.entries(this.systemMethods()))
      wasm.setInt(vfsOf(wasm, connection) + VFS[name as keyof typeof VFS], wasm.pointerTo(...method));
    wasm.c.close_v2(connection);
  }

  /** Call this before SQLite can touch a file. */
  enter(): void {
    this.thread.assertRunning();
    for (const { locks, holder } of this.files.values()) if (holder.usesIndex) this.indexes.get(locks)?.takeOver();
  }

  /** Removes a file if it exists. */
  remove(path: string): void {
    if (!this.fs.existsSync(path)) return;
    this.fs.unlinkSync(path);
    this.syncDirectoryOf(path);
  }

  /** Moves a finished copy of a database into place. */
  replace(path: string, copy: string): void {
    for (const suffix of ['-wal', '-journal']) this.remove(path + suffix);
    this.fs.renameSync(copy, path);
    this.syncDirectoryOf(path);
  }

  private systemMethods(): Record<keyof typeof VFS, Method> {
    const { wasm, fs, thread } = this;
    const text = (address: number): string => wasm.text(address) ?? '';
    const open = (_: number, name: number, file: number, flags: number, granted: number): number =>
      attempt(RESULT.cannotOpen, () => this.open(text(name), file, flags, granted));
    const access = (_: number, name: number, __: number, result: number): number =>
      attempt(RESULT.stat, () => {
        const stats = fs.statSync(text(name), { throwIfNoEntry: false });
        wasm.setInt(result, Number(stats !== undefined && (stats.size > 0 || !stats.isFile())));
      });
    const fullPath = (_: number, name: number, size: number, result: number): number => {
      const path = this.resolve(text(name));
      if (Buffer.byteLength(path) >= size) return RESULT.cannotOpen;
      wasm.bytes.write(`${path}\0`, result, size);
      return RESULT.ok;
    };
    const currentTime = (_: number, result: number): number => {
      wasm.bytes.writeBigInt64LE(BigInt(UNIX_EPOCH + Math.floor(thread.machine.wall() / 1_000)), result);
      return RESULT.ok;
    };
    return {
      open: ['iiiiii', open],
      delete: ['iiii', (_: number, name: number) => attempt(RESULT.delete, () => this.remove(text(name)))],
      access: ['iiiii', access],
      fullPath: [
        'iiiii',
        (...args: Parameters<typeof fullPath>) => attempt(RESULT.cannotOpen, () => fullPath(...args)),
      ],
      // No other code can run during a call, so waiting for a lock would not help.
      sleep: ['iii', (_: number, microseconds: number) => microseconds],
      currentTime: ['iii', currentTime],
    };
  }

  /** Returns the methods of `sqlite3_io_methods`, in order. */
  private fileMethods(): readonly Method[] {
    const { wasm, fs } = this;
    const method = <Args extends unknown[]>(
      signature: string,
      failure: number,
      work: (file: OpenFile, ...args: Args) => number | void,
    ): Method => [
      signature,
      (file: number, ...args: Args) => attempt(failure, () => work(this.files.get(file) as OpenFile, ...args)),
    ];
    const read = ({ fd }: OpenFile, to: number, size: number, position: bigint): number => {
      const count = fs.readSync(fd, wasm.bytes, to, size, Number(position));
      wasm.bytes.fill(0, to + count, to + size);
      return count === size ? RESULT.ok : RESULT.shortRead;
    };
    const write = ({ fd }: OpenFile, from: number, size: number, position: bigint): number =>
      fs.writeSync(fd, wasm.bytes, from, size, Number(position)) === size ? RESULT.ok : RESULT.full;
    const size = ({ fd }: OpenFile, result: number): void =>
      void wasm.bytes.writeBigInt64LE(BigInt(fs.fstatSync(fd).size), result);
    const lockIndex = ({ locks, holder }: OpenFile, offset: number, count: number, flags: number): number =>
      locks.lockIndex(holder, offset, count, flags) ? RESULT.ok : RESULT.busy;
    return [
      ['ii', (file: number) => attempt(RESULT.ok, () => this.close(file))],
      method('iiiij', RESULT.read, read),
      method('iiiij', RESULT.write, write),
      method('iij', RESULT.truncate, ({ fd }, length: bigint) => fs.ftruncateSync(fd, Number(length))),
      method('iii', RESULT.sync, (file) => this.sync(file)),
      method('iii', RESULT.stat, size),
      method('iii', 0, ({ locks, holder }, level: number) => (locks.lock(holder, level) ? RESULT.ok : RESULT.busy)),
      method('iii', 0, ({ holder }, level: number) => void (holder.level = Math.min(holder.level, level))),
      method('iii', 0, ({ locks }, result: number) => wasm.setInt(result, Number(locks.isReserved))),
      ['iiii', () => RESULT.notFound],
      ['ii', () => SECTOR_BYTES],
      ['ii', () => POWERSAFE_OVERWRITE],
      method('iiiiii', 0, (file, position: number, _: number, __: number, result: number) =>
        wasm.setInt(result, this.indexOf(file).region(position)),
      ),
      method('iiiii', 0, lockIndex),
      ['vi', () => undefined],
      method('iii', 0, ({ locks, holder }) => locks.leaveIndex(holder)),
    ];
  }

  /** Follows symbolic links, even to a missing file, so that all connections to a database use the same journal. */
  private resolve(name: string): string {
    const { fs, thread } = this;
    let path = resolve((thread.process as unknown as NodeJS.Process).cwd(), name);
    for (let i = 0; i < MAX_LINKS && fs.lstatSync(path, { throwIfNoEntry: false })?.isSymbolicLink(); i++)
      path = resolve(fs.realpathSync(dirname(path)), fs.readlinkSync(path));
    return path;
  }

  private open(path: string, file: number, flags: number, granted: number): number | void {
    const { fs, wasm } = this;
    const { O_RDONLY, O_RDWR, O_CREAT, O_EXCL } = fs.constants;
    const when = (flag: number, value: number): number => ((flags & flag) === 0 ? 0 : value);
    const mode = O_RDONLY | when(OPEN.readWrite, O_RDWR) | when(OPEN.create, O_CREAT) | when(OPEN.exclusive, O_EXCL);
    let fd: number;
    wasm.setInt(file, 0);
    try {
      fd = fs.openSync(path, mode, 0o644);
    } catch (error) {
      const { code } = Object(error) as NodeJS.ErrnoException;
      if (mode === O_RDONLY || (code !== 'EACCES' && code !== 'EROFS')) throw error;
      return this.open(path, file, (flags & ~(OPEN.readWrite | OPEN.create)) | OPEN.readOnly, granted);
    }
    const { descriptors, volume } = systemCallsOf(this.thread);
    const { node } = descriptors.get(fd);
    const known = node.store === undefined ? this.locks : sharedLocks;
    const locks = known.get(node) ?? new FileLocks();
    known.set(node, locks);
    const holder = locks.open(() => volume.storage.hasCrashed?.() === true);
    this.files.set(file, { path, fd, locks, holder, isNew: when(OPEN.create, flags & JOURNAL) !== 0 });
    wasm.setInt(file, this.methods);
    if (granted !== 0) wasm.setInt(granted, flags);
  }

  private close(file: number): void {
    const { fd, locks, holder } = this.files.get(file) as OpenFile;
    this.files.delete(file);
    locks.close(holder);
    this.fs.closeSync(fd);
  }

  private sync(file: OpenFile): void {
    this.fs.fsyncSync(file.fd);
    if (file.isNew) this.syncDirectoryOf(file.path);
    file.isNew = false;
  }

  private syncDirectoryOf(path: string): void {
    const fd = this.fs.openSync(dirname(path), 'r');
    try {
      this.fs.fsyncSync(fd);
    } finally {
      this.fs.closeSync(fd);
    }
  }

  private indexOf({ locks, holder }: OpenFile): WalIndex {
    const index = this.indexes.get(locks) ?? new WalIndex(this.wasm, locks);
    this.indexes.set(locks, index);
    holder.usesIndex = true;
    index.takeOver();
    return index;
  }
}
