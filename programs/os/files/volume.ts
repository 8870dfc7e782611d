/**
 * A machine's mounted file system. Every change goes to the inodes in memory (the page cache), to the simulated disk
 * and to the watchers. Callers have checked that the change is allowed.
 *
 * An fsync makes one inode durable: a file's data and attributes, or a directory's entries. As on ext4, the first fsync
 * of a new inode also covers the name under which it was created, and new directories above it. A later rename, link or
 * unlink is durable only once its directory has been synced.
 */
import { forEachPage } from './content.ts';
import { Dependencies } from './dependencies.ts';
import { fail } from './errno.ts';
import { Image, type Project } from './image.ts';
import { Directory, newInode, pathOf, relink, type Entry, type Inode } from './inode.ts';
import { MountTable, pathInStore } from './mount-table.ts';
import { isWithin, textOf } from './names.ts';
import {
  applyRecord,
  ENTRY_LOG,
  INODE_LOG,
  keyOfNumber,
  numberOfKey,
  type Attributes,
  type InodeRecord,
  type Place,
} from './records.ts';
import { recover } from './recovery.ts';
import { Sizes } from './sizes.ts';
import { deviceOf, type Device, type Storage } from './storage.ts';

export interface Mount {
  readonly storage: Storage;
  readonly project: Project;
  /** Returns the machine's wall clock, in microseconds since 1970. */
  readonly wall: () => number;
}

/** An open file as the subject of an fsync. Linux reports a failure once to each one that was open at the time. */
export interface Syncable {
  readonly node: Inode;
  /** The inode's `syncErrors` when the file was opened or last synced. */
  seenErrors: number;
}

/** ext4 stores a shorter target of a symbolic link in the inode. */
const INLINE_TARGET = 60;

/** The numbers below this one belong to the pipes of a process. */
const FIRST_ID = 16;

const placeOf = (entry: Entry | undefined): Place | null =>
  entry === undefined ? null : [entry.parent.key, entry.name];

export class Volume {
  readonly root: Directory;
  readonly redirect: Image['redirect'];
  /** Absent if the machine has no volumes. */
  readonly table: MountTable | undefined;
  readonly sizes: Sizes;
  readonly now: () => number;
  /** The paths at which a program has written, created or removed something. */
  readonly touched = new Set<string>();
  private readonly home: string;
  private readonly portable: (path: string) => string;
  readonly storage: Storage;
  private readonly device: Device;
  private readonly dependencies = new Dependencies();
  private nextId: number;

  constructor({ storage, project, wall }: Mount) {
    const image = new Image(project);
    ({ root: this.root, home: this.home, redirect: this.redirect } = image);
    this.storage = storage;
    this.device = deviceOf(storage);
    this.now = () => Math.floor(wall());
    this.portable = (path) => image.portable(path);
    this.sizes = new Sizes(this.portable);
    const { changes, changed, damaged, lastId } = recover(this.device, image, (entry) =>
      this.touched.add(pathOf(entry)),
    );
    for (const [{ links }, condition] of damaged)
      for (const entry of links) storage.foundDamage?.(textOf(this.portable(pathOf(entry))), condition === 'torn');
    this.nextId = Math.max(FIRST_ID, lastId + 1);
    for (const node of changed) this.sizes.touch(node);
    // If the node restarted without losing its page cache, any of these changes may still need a sync.
    if (this.device.unsynced > 0) for (const change of changes) this.dependencies.add(change);
    this.table = project.volumes && new MountTable(image, project, storage.shared ?? new Map());
  }

  isFull(): boolean {
    return this.device.isFull();
  }

  create(entry: Entry, mode: number, target = ''): Inode {
    const { store } = entry.parent;
    const id = store === undefined ? this.nextId : store.nextId++;
    const node = newInode(keyOfNumber(id), id, mode, this.now());
    node.store = store;
    node.target = target;
    this.move(node, undefined, entry);
    return node;
  }

  /** Links `node` at `to`, unlinks it at `from`, or both. */
  move(node: Inode, from: Entry | undefined, to: Entry | undefined): void {
    const needsPage = node instanceof Directory || node.target.length >= INLINE_TARGET;
    if (from === undefined && needsPage && this.isFull()) fail('ENOSPC');
    const entries = [from, to].filter((entry) => entry !== undefined);
    for (const entry of entries) this.table?.checkUnmounted(entry);
    const removed = to === undefined ? node : to.parent.get(to.name);
    if (node.store === undefined) this.journalMove(node, from, to, removed);
    for (const entry of entries) this.touch(entry);
    relink(node, from, to, this.now());
    if (node instanceof Directory && from !== undefined && to !== undefined) this.sizes.touchAll();
    this.sizes.touch(node);
    if (removed !== undefined) this.sizes.touch(removed);
    notifyOfMove(node, from, to, removed);
  }

  private journalMove(node: Inode, from: Entry | undefined, to: Entry | undefined, removed: Inode | undefined): void {
    const { key, mode } = node;
    const target = isWithin(node.target, this.home) ? `\0${node.target.slice(this.home.length)}` : node.target;
    const change = { id: this.nextId++, time: this.now(), key, mode, target, from: placeOf(from), to: placeOf(to) };
    const record = { ...change, after: this.dependencies.of(change, removed?.key) };
    this.label(ENTRY_LOG + record.id, to ?? from);
    this.device.journal(ENTRY_LOG + record.id, record);
    this.dependencies.add(record);
  }

  private touch(entry: Entry): void {
    const { store } = entry.parent;
    if (store === undefined) this.touched.add(pathOf(entry));
    else store.touched.add(pathInStore(entry));
  }

  /** Returns the number of bytes written. On a full disk, the write ends at the first page that the file does not have. */
  write(node: Inode, given: Uint8Array, at: number): number {
    if (given.length === 0) return 0;
    const space = node.content.spaceAt(at, given.length);
    const bytes = space < given.length && this.isFull() ? given.subarray(0, space) : given;
    if (bytes.length === 0) fail('ENOSPC');
    const time = this.now();
    const buffer = Buffer.from(bytes.buffer, bytes.byteOffset, bytes.length);
    node.content.write(bytes, at);
    node.mtime = node.ctime = time;
    if (node.store === undefined) this.label(INODE_LOG + node.key, node.links[0]);
    // Pages reach the disk independently of each other.
    forEachPage(at, node.store === undefined ? bytes.length : 0, (_index, _offset, done, count) => {
      const record: InodeRecord = { time, at: at + done, data: buffer.toString('latin1', done, done + count) };
      this.device.appendAllocated(INODE_LOG + node.key, record);
    });
    this.changed(node);
    return bytes.length;
  }

  /** Reserves space for a range and extends the file to its end, like `fallocate`. */
  allocate(node: Inode, at: number, length: number): void {
    const size = Math.max(node.content.size, at + length);
    const hasSpace = node.content.spaceAt(at, length) === length;
    if (hasSpace && size === node.content.size) return;
    if (!hasSpace && this.isFull()) fail('ENOSPC');
    this.update(node, { time: this.now(), size, reserves: [at, length] });
  }

  truncate(node: Inode, size: number): void {
    this.update(node, { time: this.now(), size });
  }

  setAttributes(node: Inode, attributes: Attributes): void {
    this.update(node, { time: this.now(), attributes });
  }

  /** Calls `done`, outside any turn, when the flush has ended. */
  sync(file: Syncable, done: (succeeded: boolean) => void): void {
    const { node } = file;
    const ids = node.store === undefined ? this.dependencies.coveredBy(node.key) : [];
    this.storage.wait(this.device.fsyncFiles(logsOf(node, ids), false).op, (succeeded) => {
      if (succeeded) this.dependencies.markDurable(ids);
      done(this.settleSync(file, succeeded));
    });
  }

  /** Blocks the process for the flush. It fails if the fault `fsync-fail` is active at the call. */
  syncNow(file: Syncable): void {
    const { node } = file;
    const ids = node.store === undefined ? this.dependencies.coveredBy(node.key) : [];
    const { op, fails } = this.device.fsyncFiles(logsOf(node, ids), true);
    this.storage.block(op);
    if (!fails) this.dependencies.markDurable(ids);
    if (!this.settleSync(file, !fails)) fail('EIO');
  }

  /** Returns whether the fsync reports success. */
  private settleSync(file: Syncable, isFlushed: boolean): boolean {
    const { node, seenErrors } = file;
    if (!isFlushed) node.syncErrors++;
    file.seenErrors = node.syncErrors;
    return isFlushed && seenErrors === node.syncErrors;
  }

  private update(node: Inode, record: InodeRecord): void {
    applyRecord(node, record);
    if (node.store === undefined) {
      this.label(INODE_LOG + node.key, node.links[0]);
      this.device.journal(INODE_LOG + node.key, record);
    }
    this.changed(node);
  }

  private label(log: string, entry: Entry | undefined): void {
    this.storage.paths?.set(log, entry === undefined ? '(deleted file)' : textOf(this.portable(pathOf(entry))));
  }

  private changed(node: Inode): void {
    this.sizes.touch(node);
    const isOfImage = numberOfKey(node.key) === undefined && !(node instanceof Directory);
    if (isOfImage) for (const entry of node.links) this.touch(entry);
    for (const { parent, name } of node.links) parent.notify('change', name);
    node.notify('change');
  }
}

const logsOf = (node: Inode, ids: readonly number[]): readonly string[] =>
  node.store === undefined ? [INODE_LOG + node.key, ...ids.map((id) => ENTRY_LOG + id)] : [];

/** Reports what inotify reports. A change of the link count is a change of attributes. */
function notifyOfMove(node: Inode, from: Entry | undefined, to: Entry | undefined, removed: Inode | undefined): void {
  for (const entry of [from, to]) entry?.parent.notify('rename', entry.name);
  if (to !== undefined) node.notify(from === undefined ? 'change' : 'rename');
  if (removed === undefined) return;
  if (!(removed instanceof Directory)) removed.notify('change');
  if (removed.links.length === 0) removed.notify('rename');
}
