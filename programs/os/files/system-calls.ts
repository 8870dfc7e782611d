/** The system calls that take a path. Each throws an `Errno`, and checks for errors in the same order as Linux. */
import type { Descriptors } from './descriptors.ts';
import { attempt, fail, type Path } from './errno.ts';
import { Directory, pathOf, PERMISSION_BITS, Type, USER, type Inode } from './inode.ts';
import { bytesOf } from './names.ts';
import { Access, checkAccess, existing, isSpecial, Paths, type Location } from './paths.ts';
import type { Volume } from './volume.ts';
import { OPEN_FLAGS } from '../base/linux.ts';

const { O_APPEND, O_CREAT, O_DIRECTORY, O_DSYNC, O_EXCL, O_NOFOLLOW, O_RDONLY, O_SYNC, O_TRUNC, O_WRONLY } = OPEN_FLAGS;
const ACCESS_MODE = 3;
/** `chown` leaves an id with this value as it is. */
const UNCHANGED = 0xffffffff;

/** The state of the calling process. */
export interface Caller {
  readonly descriptors: Descriptors;
  readonly cwd: () => string;
  readonly umask: () => number;
}

export class SystemCalls {
  readonly volume: Volume;
  readonly descriptors: Descriptors;
  readonly cwd: () => string;
  private readonly paths: Paths;
  private readonly umask: () => number;

  constructor(volume: Volume, { descriptors, cwd, umask }: Caller) {
    this.volume = volume;
    this.descriptors = descriptors;
    this.cwd = cwd;
    this.paths = new Paths(volume, cwd);
    this.umask = umask;
  }

  /** Returns the inode at a path, like `stat`, or like `lstat` without `followsLink`. */
  find(path: Path, followsLink = true): Inode {
    return this.paths.find(path, followsLink);
  }

  exists(path: Path): boolean {
    return attempt(() => !this.paths.isMissing(path) && this.find(path) !== undefined) === true;
  }

  open(path: Path, flags: number, mode = 0o666): number {
    const has = (flag: number): boolean => (flags & flag) !== 0;
    const isReadable = (flags & ACCESS_MODE) !== O_WRONLY;
    const isWritable = (flags & ACCESS_MODE) !== O_RDONLY;
    if (has(O_CREAT) && has(O_DIRECTORY)) fail('EINVAL');
    const location = this.paths.follow(this.paths.locate(path), ({ hasSlash }) =>
      has(O_CREAT) ? hasSlash || has(O_EXCL | O_NOFOLLOW) : has(O_NOFOLLOW) && !hasSlash,
    );
    if (has(O_CREAT) && location.hasSlash && !isSpecial(location)) fail('EISDIR');
    const isNew = has(O_CREAT) && (location.node === undefined || has(O_EXCL));
    const node = isNew ? this.create(location, Type.file | (mode & PERMISSION_BITS)) : existing(location);
    if (!isNew) {
      const changes = isWritable || has(O_TRUNC);
      if (node instanceof Directory ? changes || has(O_CREAT) : has(O_DIRECTORY))
        fail(node instanceof Directory ? 'EISDIR' : 'ENOTDIR');
      if (node.type === Type.link) fail('ELOOP');
      checkAccess(node, (isReadable ? Access.read : 0) | (changes ? Access.write : 0));
      if (node.type === Type.socket) fail('ENXIO');
      if (has(O_TRUNC) && node.type === Type.file) this.volume.truncate(node, 0);
    }
    const syncs = has(O_SYNC | O_DSYNC) && node.type === Type.file;
    return this.descriptors.add({ node, isReadable, isWritable, appends: has(O_APPEND), syncs, position: 0 });
  }

  /** Opens a file for the duration of `use`. */
  withFile<T>(path: Path, flags: number, mode: number, use: (fd: number) => T): T {
    const fd = this.open(path, flags, mode);
    try {
      return use(fd);
    } finally {
      this.descriptors.close(fd);
    }
  }

  mkdir(path: Path, mode: number): void {
    this.create(this.paths.locate(path), Type.directory | (mode & 0o1777));
  }

  /** Creates the file of a Unix socket, as `bind` does. */
  createSocket(path: Path): Inode {
    return this.create(this.paths.locate(path), Type.socket | 0o777);
  }

  symlink(target: Path, path: Path): void {
    if (target.length === 0) fail('ENOENT');
    const location = this.paths.locate(path);
    checkCreation(location, false);
    this.volume.create(location, Type.link | 0o777, bytesOf(target));
  }

  link(from: Path, to: Path): void {
    const node = this.find(from, false);
    const location = this.paths.locate(to);
    checkCreation(location, false);
    if (node.store !== location.parent.store) fail('EXDEV');
    if (node instanceof Directory || node.uid !== USER) fail('EPERM');
    this.volume.move(node, undefined, location);
  }

  unlink(path: Path): void {
    const location = this.paths.locate(path);
    const node = existing(location);
    if (isSpecial(location) || location.hasSlash) fail('EISDIR');
    checkRemoval(location, false);
    this.volume.move(node, location, undefined);
  }

  rmdir(path: Path): void {
    const location = this.paths.locate(path);
    if (isSpecial(location)) fail(location.name === '' ? 'EBUSY' : location.name === '.' ? 'EINVAL' : 'ENOTEMPTY');
    const node = location.node ?? fail('ENOENT');
    checkRemoval(location, true);
    this.volume.table?.checkUnmounted(location);
    checkEmpty(node);
    this.volume.move(node, location, undefined);
  }

  rename(oldPath: Path, newPath: Path): void {
    const from = this.paths.locate(oldPath);
    const to = this.paths.locate(newPath);
    if (from.parent.store !== to.parent.store) fail('EXDEV');
    if (isSpecial(from) || isSpecial(to)) fail('EBUSY');
    const node = existing(from);
    const isDirectory = node instanceof Directory;
    if (to.hasSlash && !isDirectory) fail('ENOTDIR');
    if (to.parent.isInside(node)) fail('EINVAL');
    if (to.node !== undefined && from.parent.isInside(to.node)) fail('ENOTEMPTY');
    if (to.node === node) return;
    checkRemoval(from, isDirectory);
    if (to.node === undefined) checkCreation(to, isDirectory);
    else checkRemoval(to, isDirectory);
    if (isDirectory && from.parent !== to.parent) checkAccess(node, Access.write);
    checkEmpty(to.node);
    this.volume.move(node, from, to);
  }

  /** Returns the directory at a path, if the caller may list it. */
  opendir(path: Path): Directory {
    const node = this.find(path);
    if (!(node instanceof Directory)) fail('ENOTDIR');
    checkAccess(node, Access.read);
    return node;
  }

  readlink(path: Path): string {
    const node = this.find(path, false);
    return node.type === Type.link ? node.target : fail('EINVAL');
  }

  realpath(path: Path): string {
    const location = this.paths.follow(this.paths.locate(path));
    const node = existing(location);
    const entry = node instanceof Directory ? node.links[0] : location;
    return entry === undefined ? '/' : pathOf(entry);
  }

  chmod(node: Inode, mode: number): void {
    checkOwner(node);
    this.volume.setAttributes(node, { mode: node.type | (mode & PERMISSION_BITS) });
  }

  /** Only root can give a file away. */
  chown(node: Inode, uid: number, gid: number): void {
    const ids = [uid >>> 0, gid >>> 0].filter((id) => id !== UNCHANGED);
    if (ids.length > 0) checkOwner(node);
    if (ids.some((id) => id !== USER)) fail('EPERM');
    this.volume.setAttributes(node, {});
  }

  /** The times are in seconds since 1970. */
  utimes(node: Inode, atime: number, mtime: number): void {
    checkOwner(node);
    this.volume.setAttributes(node, { atime: microsOf(atime), mtime: microsOf(mtime) });
  }

  private create(location: Location, mode: number): Inode {
    checkCreation(location, (mode & ~PERMISSION_BITS) === Type.directory);
    return this.volume.create(location, mode & ~(this.umask() & 0o777));
  }
}

const microsOf = (seconds: number): number => Math.round(seconds * 1e6);

function checkCreation({ parent, node, hasSlash }: Location, isDirectory: boolean): void {
  if (node !== undefined) fail('EEXIST');
  if (hasSlash && !isDirectory) fail('ENOENT');
  checkAccess(parent, Access.write);
}

function checkRemoval({ parent, node }: Location, isDirectory: boolean): void {
  checkAccess(parent, Access.write);
  if (node instanceof Directory !== isDirectory) fail(isDirectory ? 'ENOTDIR' : 'EISDIR');
}

function checkEmpty(node: Inode | undefined): void {
  if (node instanceof Directory && node.entries.size > 0) fail('ENOTEMPTY');
}

function checkOwner({ uid, type, store }: Inode): void {
  if (store?.isReadOnly === true) fail('EROFS');
  if (uid !== USER || type === Type.pipe) fail('EPERM');
}
