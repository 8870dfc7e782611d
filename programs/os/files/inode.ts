/** The objects of the file system: files, directories, symbolic links, devices and sockets. */
import { Content } from './content.ts';
import { childPath } from './names.ts';

/** The type bits of a mode. */
export const Type = {
  pipe: 0o010000,
  device: 0o020000,
  directory: 0o040000,
  file: 0o100000,
  link: 0o120000,
  socket: 0o140000,
} as const;

export const TYPE_BITS = 0o170000;
export const PERMISSION_BITS = 0o7777;

/** The user and group of every program. */
export const USER = 1000;

/** A name in a directory. */
export interface Entry {
  readonly parent: Directory;
  readonly name: string;
}

/** A file system that is on no machine's disk, such as a shared volume. A crash loses nothing of it. */
export interface Store {
  /** The paths below its root at which a program has written, created or removed something. */
  readonly touched: Set<string>;
  nextId: number;
  /** Whether the mount through which a program has last entered it is read-only. */
  isReadOnly: boolean;
}

/** Receives the events of `fs.watch`. `name` is absent if the event concerns the watched inode itself. */
export type Watcher = (event: 'rename' | 'change', name?: string) => void;

export class Inode {
  /** Identifies the inode on the disk: `#12` if a program created it, and otherwise its path in the image. */
  readonly key: string;
  readonly number: number;
  mode: number;
  uid = USER;
  gid = USER;
  /** The times are in microseconds since 1970. */
  atime: number;
  mtime: number;
  ctime: number;
  readonly birthtime: number;
  /** The entries that refer to this inode. */
  links: readonly Entry[] = [];
  content = new Content();
  /** The target of a symbolic link, or the name of a device. */
  target = '';
  /** The number of failed fsyncs since the mount. */
  syncErrors = 0;
  watchers: Set<Watcher> | undefined;
  /** Absent if the inode is on the machine's own disk. */
  store: Store | undefined;

  constructor(key: string, number: number, mode: number, time: number) {
    this.key = key;
    this.number = number;
    this.mode = mode;
    this.atime = this.mtime = this.ctime = this.birthtime = time;
  }

  get type(): number {
    return this.mode & TYPE_BITS;
  }

  notify(event: 'rename' | 'change', name?: string): void {
    for (const watcher of this.watchers ?? []) watcher(event, name);
  }
}

/** An entry of the image whose inode has not been needed yet. */
export interface Unread {
  readonly type: number;
  readonly read: () => Inode | undefined;
}

export class Directory extends Inode {
  /** Lists the entries that the image has. */
  list: (() => Map<string, Inode | Unread>) | undefined;
  /** Called for each lookup of a name, and without a name for each listing. */
  onRead: ((name?: string) => void) | undefined;
  private listed: Map<string, Inode | Unread> | undefined;

  get entries(): Map<string, Inode | Unread> {
    return (this.listed ??= this.list?.() ?? new Map());
  }

  /** The root is its own parent. */
  get parent(): Directory {
    return this.links[0]?.parent ?? this;
  }

  get(name: string): Inode | undefined {
    this.onRead?.(name);
    const found = this.entries.get(name);
    if (found === undefined || found instanceof Inode) return found;
    const node = found.read();
    if (node !== undefined) this.entries.set(name, node);
    return node;
  }

  /** Returns the names and types of the entries, sorted by name. */
  sorted(): (readonly [name: string, type: number])[] {
    this.onRead?.();
    return [...this.entries].map(([name, { type }]) => [name, type] as const).sort(([a], [b]) => (a < b ? -1 : 1));
  }

  /** Whether this is `other` or lies below it. */
  isInside(other: Inode): boolean {
    return this === other || (this.parent !== this && this.parent.isInside(other));
  }
}

export const pathOf = ({ parent, name }: Entry): string =>
  childPath(parent.links[0] === undefined ? '/' : pathOf(parent.links[0]), name);

export const newInode = (key: string, number: number, mode: number, time: number): Inode =>
  new ((mode & TYPE_BITS) === Type.directory ? Directory : Inode)(key, number, mode, time);

/** Removes the entry `from`, adds the entry `to`, or both. An inode that `to` referred to loses that link. */
export function relink(node: Inode, from: Entry | undefined, to: Entry | undefined, time: number): void {
  for (const entry of [from, to]) {
    if (entry === undefined) continue;
    const { parent, name } = entry;
    const before = parent.get(name);
    parent.mtime = parent.ctime = time;
    if (before === undefined || (entry === from && before !== node)) continue;
    before.links = before.links.filter((link) => link.parent !== parent || link.name !== name);
    before.ctime = time;
    parent.entries.delete(name);
  }
  if (to === undefined) return;
  to.parent.entries.set(to.name, node);
  node.links = [...node.links, { parent: to.parent, name: to.name }];
  node.ctime = time;
}
