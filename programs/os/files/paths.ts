/** Resolves paths and checks permissions as Linux does; see path_resolution(7). */
import { fail, type Path } from './errno.ts';
import type { Image } from './image.ts';
import type { MountTable } from './mount-table.ts';
import { Directory, Type, USER, type Entry, type Inode } from './inode.ts';
import { bytesOf } from './names.ts';

export const Access = { execute: 1, write: 2, read: 4 } as const;

const MAX_LINKS = 40;
const MAX_NAME = 255;
const MAX_PATH = 4095;

/** The last component of a path. `name` is empty for the root, and may be `.` or `..`. */
export interface Location extends Entry {
  readonly node: Inode | undefined;
  /** Whether the path ends with a slash. */
  readonly hasSlash: boolean;
}

export const isSpecial = ({ name }: Entry): boolean => name === '' || name === '.' || name === '..';

export function checkAccess({ mode, uid, gid, store }: Inode, wanted: number): void {
  if ((wanted & Access.write) !== 0 && store?.isReadOnly === true) fail('EROFS');
  const shift = uid === USER ? 6 : gid === USER ? 3 : 0;
  if (((mode >> shift) & wanted) !== wanted) fail('EACCES');
}

/** Returns the inode at a location, which must exist. */
export function existing({ node, hasSlash }: Location): Inode {
  if (node === undefined) fail('ENOENT');
  return hasSlash && !(node instanceof Directory) ? fail('ENOTDIR') : node;
}

interface Tree extends Pick<Image, 'root' | 'redirect'> {
  readonly table: MountTable | undefined;
}

export class Paths {
  private readonly table: MountTable | undefined;
  private readonly root: Directory;
  private readonly redirect: Image['redirect'];
  private readonly cwd: () => string;
  /** The number of symbolic links that the current call has followed. */
  private links = 0;

  constructor({ root, redirect, table }: Tree, cwd: () => string) {
    this.table = table;
    this.root = root;
    this.redirect = redirect;
    this.cwd = cwd;
  }

  /** Resolves all components but the last. */
  locate(path: Path): Location {
    const bytes = bytesOf(path);
    if (bytes === '') fail('ENOENT');
    if (bytes.length > MAX_PATH) fail('ENAMETOOLONG');
    this.links = 0;
    const start = bytes[0] === '/' ? this.root : this.enter(this.walk(this.root, bytesOf(this.cwd())));
    return this.walk(start, this.redirect(bytes));
  }

  /** Follows the symbolic links at a location that `locate` has just returned. `stops` ends that early. */
  follow(start: Location, stops?: (location: Location) => boolean): Location {
    let location = start;
    while (location.node?.type === Type.link && !stops?.(location)) {
      if (++this.links > MAX_LINKS) fail('ELOOP');
      const next = this.walk(location.parent, location.node.target);
      location = location.hasSlash ? { ...next, hasSlash: true } : next;
    }
    return location;
  }

  find(path: Path, followsLink = true): Inode {
    const location = this.locate(path);
    return existing(followsLink || location.hasSlash ? this.follow(location) : location);
  }

  /** Returns true if a plain absolute path certainly gives ENOENT. Module resolvers probe often, and throwing is slow. */
  isMissing(path: Path): boolean {
    const bytes = bytesOf(path);
    if (bytes[0] !== '/' || bytes.length > MAX_PATH) return false;
    let node: Inode | undefined = this.root;
    for (const name of this.redirect(bytes).split('/')) {
      if (!(node instanceof Directory)) break;
      if (name !== '') node = this.lookUp(node, name);
    }
    return node === undefined;
  }

  private walk(start: Directory, path: string): Location {
    const names = path.split('/').filter((name) => name !== '');
    const last = names.pop() ?? '';
    let parent = path[0] === '/' ? this.root : start;
    for (const name of names) parent = this.enter({ parent, name, node: this.lookUp(parent, name), hasSlash: false });
    return { parent, name: last, node: last === '' ? parent : this.lookUp(parent, last), hasSlash: path.endsWith('/') };
  }

  private enter(location: Location): Directory {
    const node = existing(this.follow(location));
    return node instanceof Directory ? node : fail('ENOTDIR');
  }

  private lookUp(parent: Directory, name: string): Inode | undefined {
    checkAccess(parent, Access.execute);
    if (name.length > MAX_NAME) fail('ENAMETOOLONG');
    if (name === '.') return parent;
    if (name === '..') return parent.parent;
    return this.table?.enter(parent, name) ?? parent.get(name);
  }
}
