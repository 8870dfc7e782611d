/**
 * Stores a machine's files on its simulated disk.
 *
 * Each change to a file is one disk record, so a crash can lose unsynced changes, keep some of them, or tear the last
 * one. After a restart the files are rebuilt from the surviving records.
 */
import { relative, resolve, sep } from 'node:path';
import { currentMachine } from '../realm/turn.ts';
import type { Thread } from '../runtime/thread.ts';
import type { Storage } from './storage.ts';
import { Image } from './image.ts';
import { Change, fileSystemOf, newVolume, type FileChange, type FileSystem, type Volume } from './volume.ts';

/**
 * One change to a file. `file` is relative to the program's folder, so the run does not depend on that folder's
 * location. `data` is latin1 text.
 */
export type FileRecord =
  | { readonly op: 'write'; readonly file: string; readonly at: number; readonly data: string }
  | { readonly op: 'folder'; readonly file: string }
  | { readonly op: 'remove'; readonly file: string }
  | { readonly op: 'move'; readonly file: string; readonly to: string };

export interface FilesOf {
  readonly storage: Storage;
  /** The program's folder. */
  readonly root: string;
  readonly cwd: string;
}

const LOG = 'files';

export interface Files {
  readonly fs: FileSystem;
  /** The size of each file that the program has written, by path. */
  readonly sizes: Readonly<Record<string, number>>;
  /** Whether any file has changed since this flag was last cleared. */
  hasChanged: boolean;
}

const NONE = Buffer.alloc(0);

export function makeFiles({ storage, cwd, root }: FilesOf): Files {
  const records = storage.disk.log<FileRecord>(LOG);
  // A torn record would hide everything that this incarnation appends after it.
  if (storage.disk.damage().length > 0) storage.disk.truncate(LOG, records.length);
  const volume = newVolume({ cwd: () => cwd, getuid: () => 1000, getgid: () => 1000 });
  const image = new Image(volume, root);
  const named = (path: string): string => (path.startsWith(root + sep) ? relative(root, path) : path);
  const placed = (file: string): string => resolve(root, file);
  const known = new Map<string, Buffer>();
  for (const record of records) replay(volume, record, placed);
  const sizes: Record<string, number> = {};
  const files: Files = { fs: withSync(fileSystemOf(volume), volume, storage), sizes, hasChanged: false };
  const keep = (path: string, bytes: Buffer | undefined): void => {
    files.hasChanged = true;
    if (bytes === undefined) {
      known.delete(path);
      Reflect.deleteProperty(sizes, named(path));
    } else {
      known.set(path, bytes);
      sizes[named(path)] = bytes.length;
    }
  };
  for (const { op, file } of records)
    if (op === 'write' && volume.existsSync(placed(file))) keep(placed(file), volume.readFileSync(placed(file)));
  volume._core.changes.listen((change) => {
    const path = `/${change.steps.slice(1).join('/')}`;
    if (image.isLending) {
      if (!change.node.isDirectory()) known.set(path, Buffer.from(change.node.getBuffer()));
      return;
    }
    for (const record of recordsOf(change, path, { known, keep, image })) store(storage, withNames(record, named));
  });
  return files;
}

function replay(volume: Volume, record: FileRecord, placed: (file: string) => string): void {
  const path = placed(record.file);
  if (record.op === 'remove') volume.rmSync(path, { recursive: true, force: true });
  else if (record.op === 'folder') volume.mkdirSync(path, { recursive: true });
  else if (record.op === 'move') {
    if (volume.existsSync(path)) volume.renameSync(path, placed(record.to));
  } else if (record.op === 'write') {
    const before = volume.existsSync(path) ? volume.readFileSync(path) : NONE;
    volume.mkdirSync(resolve(path, '..'), { recursive: true });
    volume.writeFileSync(path, Buffer.concat([before.subarray(0, record.at), Buffer.from(record.data, 'latin1')]));
  }
}

interface Keeping {
  readonly known: ReadonlyMap<string, Buffer>;
  readonly keep: (path: string, bytes: Buffer | undefined) => void;
  readonly image: Image;
}

function recordsOf(change: FileChange, path: string, { known, keep, image }: Keeping): readonly FileRecord[] {
  const { type, node, oldSteps = [] } = change;
  if (type === Change.move) {
    const from = `/${oldSteps.slice(1).join('/')}`;
    keep(path, known.get(from) ?? NONE);
    keep(from, undefined);
    image.remove(from);
    return [{ op: 'move', file: from, to: path }];
  }
  if (type === Change.remove) {
    keep(path, undefined);
    image.remove(path);
    return [{ op: 'remove', file: path }];
  }
  if (type !== Change.create && type !== Change.modify) return [];
  if (node.isDirectory()) return type === Change.create ? [{ op: 'folder', file: path }] : [];
  const before = known.get(path) ?? NONE;
  const now = Buffer.from(node.getBuffer());
  keep(path, now);
  const at = now.length >= before.length && before.equals(now.subarray(0, before.length)) ? before.length : 0;
  return [{ op: 'write', file: path, at, data: now.toString('latin1', at) }];
}

const withNames = (record: FileRecord, named: (path: string) => string): FileRecord =>
  record.op === 'move'
    ? { ...record, file: named(record.file), to: named(record.to) }
    : { ...record, file: named(record.file) };

function store(storage: Storage, record: FileRecord): void {
  try {
    storage.disk.append(LOG, record);
  } catch (cause) {
    const message = 'ENOSPC: no space left on device, write';
    throw Object.assign(new Error(message, { cause }), { errno: -28, code: 'ENOSPC', syscall: 'write' });
  }
}

/** Adds an `fsync` that takes simulated time and can fail. */
function withSync(fs: FileSystem, volume: Volume, storage: Storage): FileSystem {
  const failure = (): NodeJS.ErrnoException =>
    Object.assign(new Error('EIO: i/o error, fsync'), { errno: -5, code: 'EIO', syscall: 'fsync' });
  const sync = (_file: number, done: (error: Error | null) => void): void => {
    const { loop } = currentMachine() as Thread;
    loop.hold(done, true);
    storage.wait(storage.disk.fsync(), (isDurable) => {
      loop.hold(done, false);
      loop.soon(() => done(isDurable ? null : failure()));
    });
  };
  const syncNow = (): void => storage.block(storage.disk.fsync());
  // A FileHandle calls the methods of its volume.
  Object.assign(volume, { fsync: sync, fdatasync: sync });
  return Object.assign(fs, { fsync: sync, fdatasync: sync, fsyncSync: syncNow, fdatasyncSync: syncNow });
}
