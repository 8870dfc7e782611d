/**
 * The contents of a machine's disk before its first write: a few system directories and the program's project, which is
 * read from the host on first use. Times, owners, modes and inode numbers do not depend on the host.
 */
import { lstatSync, readdirSync, readFileSync, readlinkSync, type Dirent, type Stats } from 'node:fs';
import { posix } from 'node:path';
import { Content } from './content.ts';
import { fail } from './errno.ts';
import { Directory, newInode, Type, type Inode, type Store, type Unread } from './inode.ts';
import { bytesOf, childPath, hashOf, isWithin, textOf } from './names.ts';
import { ifReadable } from '../base/host-paths.ts';
import type { Program } from '../base/program.ts';
import { SYSTEM_FOLDERS, TEMPORARY_FOLDERS } from '../base/system.ts';
import { asHost } from '../base/as-host.ts';

export type Project = Pick<Program, 'root' | 'cwd' | 'files' | 'mounts' | 'onHostRead' | 'volumes'>;

/** The time of every file: 1 January 2000, in microseconds. */
export const BUILT = 946_684_800_000_000;

const DEVICES = '/dev/full /dev/null /dev/random /dev/stderr /dev/stdin /dev/stdout /dev/urandom /dev/zero';

const withMode = (paths: string, mode: number): [string, number][] => paths.split(' ').map((path) => [path, mode]);

const FOLDER = Type.directory | 0o755;
const SYSTEM: ReadonlyMap<string, number> = new Map([
  ...SYSTEM_FOLDERS.map((path) => [path, FOLDER] as const),
  ['/usr/local/bin/node', Type.file | 0o755],
  ...withMode(TEMPORARY_FOLDERS, Type.directory | 0o1777),
  ...withMode(DEVICES, Type.device | 0o666),
]);

/** The files that libraries read to learn about the system. They agree with `os` and `dns`. */
const CONFIGURATION: Readonly<Record<string, string>> = {
  '/etc/group': 'root:x:0:\nnode:x:1000:\n',
  '/etc/hosts': '127.0.0.1\tlocalhost\n::1\tlocalhost\n',
  '/etc/os-release': 'NAME="Linux"\nID=linux\nPRETTY_NAME="Linux"\n',
  '/etc/passwd': 'root:x:0:0::/root:/bin/sh\nnode:x:1000:1000::/home/node:/bin/sh\n',
  '/etc/resolv.conf': 'nameserver 127.0.0.11\n',
};

/** The command line writes to this folder between runs. */
export const REPORTS = 'orrery-report';

/**
 * A boot can look up thousands of paths, so lookups avoid `asHost`, which swaps all of the program's globals twice. They
 * must not use the machine's buffer pool either.
 */
const converted = (path: string, convert: (path: string) => string): string =>
  /[\u0080-\uffff]/.test(path) ? asHost(() => convert(path)) : path;

function typeOf(entry: Dirent | Stats): number | undefined {
  if (entry.isDirectory()) return Type.directory;
  if (entry.isSymbolicLink()) return Type.link;
  return entry.isFile() ? Type.file : undefined;
}

let observer: Project['onHostRead'];

/** Reports the reads of the host's files by all machines that `run` creates. */
export function observingHostReads<T>(onHostRead: Project['onHostRead'], run: () => T): T {
  observer = onHostRead;
  try {
    return run();
  } finally {
    observer = undefined;
  }
}

export class Image {
  /** The folder of the program's package. */
  readonly home: string;
  readonly root: Directory;
  private readonly mounts: Project['mounts'];
  private readonly onHostRead: Project['onHostRead'];
  private readonly folders: readonly string[];
  /** The paths that exist, with all directories above them, whatever the host has. */
  private readonly fixed: readonly string[];
  /** The contents of the files that the scenario provides, by path. They hide the host's files. */
  private readonly given: ReadonlyMap<string, string>;
  private readonly inodes = new Map<string, Inode | undefined>();
  private readonly store: Store | undefined;

  constructor(project: Project, store?: Store) {
    this.store = store;
    this.home = bytesOf(project.root);
    this.mounts = project.mounts;
    const listeners = [project.onHostRead ?? [], observer ?? []].flat();
    if (listeners.length > 0) this.onHostRead = (read, path) => listeners.forEach((listener) => listener(read, path));
    this.folders = project.mounts.folders.map(bytesOf);
    const files = { ...CONFIGURATION, ...project.files };
    this.given = new Map(Object.entries(files).map(([path, text]) => [bytesOf(path), text]));
    const points = [project.cwd, ...(project.volumes ?? []).map(({ path }) => path)].map(bytesOf);
    this.fixed = [...SYSTEM.keys(), ...this.given.keys(), ...this.folders, ...points];
    this.root = this.at('/') as Directory;
  }

  /** Returns the inode with this key, wherever the program has moved it since. */
  find(key: string): Inode | undefined {
    return this.at(posix.resolve(this.home, key));
  }

  /** Makes a path in or above the project relative to `home`. */
  portable(path: string): string {
    const isRelated = this.folders.some((folder) => isWithin(path, folder) || isWithin(folder, path));
    return isRelated ? posix.relative(this.home, path) : path;
  }

  /** See `Mounts.redirect`. Other paths keep their bytes, which need not be UTF-8. */
  readonly redirect = (path: string): string => {
    const text = converted(path, textOf);
    const target = this.mounts.redirect(text);
    return target === text ? path : converted(target, bytesOf);
  };

  private at(path: string): Inode | undefined {
    if (!this.inodes.has(path)) this.inodes.set(path, this.read(path));
    return this.inodes.get(path);
  }

  private onHost(path: string): string {
    return this.mounts.toHost(converted(path, textOf));
  }

  private targetOf(link: string): string {
    return asHost(() => bytesOf(this.mounts.linkTarget(textOf(link), readlinkSync(this.onHost(link)))));
  }

  private isOfProject(path: string): boolean {
    return path !== '/dev' && !this.given.has(path) && this.folders.some((folder) => isWithin(path, folder));
  }

  private read(path: string): Inode | undefined {
    const stats =
      !SYSTEM.has(path) && this.isOfProject(path)
        ? ifReadable(() => lstatSync(this.onHost(path), { throwIfNoEntry: false }))
        : undefined;
    const mode = SYSTEM.get(path) ?? (stats === undefined ? this.fixedMode(path) : modeOf(stats));
    if (mode === undefined) return undefined;
    const key = SYSTEM.has(path) ? path : this.portable(path).replace(/^(?!\/)/, './');
    const node = newInode(key, (hashOf(`${key}/`) % 0xffff) * 2 ** 32 + 2 ** 32 + hashOf(key), mode, BUILT);
    node.store = this.store;
    if (path !== '/') node.links = [{ parent: this.at(posix.dirname(path)) as Directory, name: posix.basename(path) }];
    if (path === '/dev' || node.type === Type.device) node.uid = node.gid = 0;
    const { onHostRead } = this;
    if (onHostRead !== undefined && node instanceof Directory && this.isOfProject(path))
      node.onRead = (name) =>
        name === undefined
          ? onHostRead('listing', this.onHost(path))
          : onHostRead('entry', this.onHost(childPath(path, name)));
    if (node instanceof Directory) node.list = () => this.list(path);
    else if (node.type === Type.device) node.target = posix.basename(path);
    else if (node.type === Type.link) node.target = this.targetOf(path);
    else if (stats !== undefined) node.content = new Content(stats.size, () => this.contentOf(this.onHost(path)));
    else node.content.write(Buffer.from(this.given.get(path) ?? ''), 0);
    return node;
  }

  private contentOf(file: string): Uint8Array {
    this.onHostRead?.('content', file);
    return asHost(() => ifReadable(() => readFileSync(file))) ?? fail('EIO');
  }

  private fixedMode(path: string): number | undefined {
    if (this.given.has(path)) return Type.file | 0o644;
    return this.fixed.some((one) => isWithin(one, path)) ? FOLDER : undefined;
  }

  private list(path: string): Map<string, Inode | Unread> {
    const entries = new Map<string, Inode | Unread>();
    const read = (): Dirent[] => readdirSync(this.onHost(path), { withFileTypes: true, encoding: 'latin1' });
    for (const entry of this.isOfProject(path) ? (ifReadable(read) ?? []) : []) {
      const { name } = entry;
      const type = typeOf(entry);
      if (type !== undefined && name !== REPORTS)
        entries.set(name, { type, read: () => this.at(childPath(path, name)) });
    }
    const prefix = childPath(path, '');
    for (const one of this.fixed) {
      if (one === path || !one.startsWith(prefix)) continue;
      const [name = ''] = one.slice(prefix.length).split('/');
      const node = this.at(prefix + name);
      if (node !== undefined) entries.set(name, node);
    }
    return entries;
  }
}

/** Keeps only what a Git checkout keeps: the type, and whether a file is executable. */
function modeOf(stats: Stats): number | undefined {
  const type = typeOf(stats);
  if (type === Type.file) return type | ((stats.mode & 0o100) === 0 ? 0o644 : 0o755);
  return type === undefined ? undefined : type | (type === Type.link ? 0o777 : 0o755);
}
