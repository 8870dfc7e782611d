/**
 * The volumes of a container. A private volume is a directory of the machine's disk. A shared, read-only or temporary
 * one is a `Store`, whose inodes all its machines use. A shared one starts with the files that its first machine has
 * there, as Docker fills a new volume from the image.
 *
 * Machines can mount a store at different paths, but its root has one parent. Only one machine runs at a time, and each
 * path is resolved from the root directory, so `enter` attaches the store to the caller's tree whenever a path leads in.
 */
import { posix } from 'node:path';
import type { VolumeMount } from '../base/program.ts';
import { fail } from './errno.ts';
import { BUILT, Image, type Project } from './image.ts';
import { Directory, newInode, Type, type Entry, type Inode, type Store } from './inode.ts';
import { bytesOf, isWithin } from './names.ts';

interface SharedVolume {
  readonly root: Inode;
  /** The host's path from which its first files come. */
  readonly origin: string;
}

export type SharedVolumes = Map<string, SharedVolume>;

interface Mounted extends Entry {
  readonly path: string;
  readonly root: Inode;
  readonly isReadOnly: boolean;
  /** Whether its first files differ from those that the machine finds on the host at this path. */
  readonly isForeign: boolean;
}

/** The inode numbers of a store are above those of a disk, and below those of an image. */
const FIRST_ID = 2 ** 31;

const newStore = (): Store => ({ touched: new Set(), nextId: FIRST_ID, isReadOnly: false });

/** Returns the path of an entry from the root of its store. */
export function pathInStore({ parent, name }: Entry): string {
  const [above] = parent.links;
  return `${above !== undefined && above.parent.store === parent.store ? pathInStore(above) : ''}/${name}`;
}

export class MountTable {
  private readonly image: Image;
  private readonly project: Project;
  private readonly shared: SharedVolumes;
  /** Outer mounts come first. */
  private mounted: Mounted[] = [];

  constructor(image: Image, project: Project, shared: SharedVolumes) {
    this.image = image;
    this.project = project;
    this.shared = shared;
    this.mountAll();
  }

  /** Mounts the volumes for a new process. */
  mountAll(): void {
    const { volumes = [], files, mounts } = this.project;
    // The files that only this machine is given must stay out of a shared folder, so each is a mount of its own.
    const isInShared = (path: string): boolean =>
      volumes.some((one) => one.name !== undefined && isWithin(path, one.path)) &&
      volumes.every((one) => one.path !== path);
    const own = [...new Set([...Object.keys(files), ...mounts.copied])].filter(isInShared).map((path) => ({ path }));
    this.mounted = [];
    for (const volume of [...volumes, ...own].sort((a, b) => a.path.length - b.path.length)) this.mount(volume);
  }

  /** Returns the root of the volume that is mounted at an entry, if there is one. */
  enter(parent: Directory, name: string): Inode | undefined {
    const found = this.mounted.find((one) => one.parent === parent && one.name === name);
    if (found === undefined) return undefined;
    found.root.links = [{ parent, name }];
    if (found.root.store !== undefined) found.root.store.isReadOnly = found.isReadOnly;
    return found.root;
  }

  checkUnmounted({ parent, name }: Entry): void {
    if (this.mounted.some((one) => one.parent === parent && one.name === name)) fail('EBUSY');
  }

  /** Whether the file at a real path is in a store and may differ from the host's. */
  isOwn(path: string): boolean {
    const found = this.mounted.findLast((one) => isWithin(path, one.path));
    const touched = found?.root.store?.touched;
    if (found === undefined || touched === undefined) return false;
    for (let at = path.slice(found.path.length); at !== ''; at = at.slice(0, at.lastIndexOf('/')))
      if (touched.has(at)) return true;
    return found.isForeign;
  }

  private mount(volume: VolumeMount): void {
    const path = bytesOf(volume.path);
    const { root, origin } = this.contentOf(volume);
    const name = posix.basename(path);
    const parent = this.directoryAt(posix.dirname(path));
    if (parent === undefined) return;
    // As in Docker, a mount point that a volume lacks is created in it, and stays empty for the other containers.
    if (parent.get(name) === undefined) addEmpty(parent, name, root.mode);
    const isForeign = origin !== this.project.mounts.toHost(volume.path);
    this.mounted.push({ parent, name, path, root, isReadOnly: volume.isReadOnly === true, isForeign });
  }

  private contentOf({ path, name, isReadOnly, isTemporary }: VolumeMount): SharedVolume {
    const { project, shared } = this;
    if (isTemporary === true) {
      const root = newInode(path, FIRST_ID - 1, Type.directory | 0o1777, BUILT);
      root.store = newStore();
      return { root, origin: '' };
    }
    const origin = project.mounts.toHost(path);
    const rootIn = (image: Image): SharedVolume => ({ root: image.find(bytesOf(path)) as Inode, origin });
    if (name === undefined || Object.hasOwn(project.files, path))
      return rootIn(isReadOnly === true ? new Image(project, newStore()) : this.image);
    if (!shared.has(name)) {
      const plain = { ...project, files: {}, mounts: project.mounts.withoutCopiesIn(path) };
      shared.set(name, rootIn(new Image(plain, newStore())));
    }
    return shared.get(name) as SharedVolume;
  }

  /** Creates the missing directories. Returns undefined if a file or a link is in the way. */
  private directoryAt(path: string): Directory | undefined {
    let directory = this.image.root;
    for (const name of path.split('/').filter((one) => one !== '')) {
      const next = this.enter(directory, name) ?? directory.get(name) ?? addEmpty(directory, name);
      if (!(next instanceof Directory)) return undefined;
      directory = next;
    }
    return directory;
  }
}

function addEmpty(parent: Directory, name: string, mode: number = Type.directory | 0o755): Inode {
  const { store } = parent;
  const node = newInode(`${parent.key}/${name}`, store === undefined ? FIRST_ID - 1 : store.nextId++, mode, BUILT);
  node.store = store;
  node.links = [{ parent, name }];
  parent.entries.set(name, node);
  return node;
}
