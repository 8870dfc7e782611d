/**
 * Translates between the host's paths and a machine's, which do not depend on the project's location.
 *
 * - The project is at /app, unless the program has a `workdir`.
 * - The folders above it are merged into the root directory, nearest first. So `../common` is /common, and the nearest
 *   `node_modules` above the project is /node_modules. If a name is taken, the nth folder above is /mnt/parent-n.
 * - A `node_modules` that is a symbolic link replaces the link. Other distant packages are in /mnt/packages-n.
 */
import { posix } from 'node:path';
import { fileURLToPath, pathToFileURL } from './file-urls.ts';
import { hostPaths, ifReadable, type HostPaths } from './host-paths.ts';
import { APP, SYSTEM_FOLDERS } from './system.ts';

const PARENT = /^\/mnt\/parent-(\d+)(?=\/|$)(.*)/s;
/** The file of a position, such as that of a stack frame. Only a frame's file may have spaces. */
const LOCATION = /(?:(?<=\bat (?:async )?|\()\/[^:\n]{1,999}|(?<![\w./:-])(?:file:\/\/)?\/[^\s:'"]{1,999})(?=:\d)/g;

const isBelow = (path: string, folder: string): boolean => `${path}/`.startsWith(posix.join(folder, '/'));
const isTaken = (path: string): boolean => path === APP || SYSTEM_FOLDERS.includes(path);

export class Mounts {
  /** The host's folders that the machine's file system shows. Modules can also be loaded from others. */
  private readonly visible = new Set<string>();
  /** Pairs of a machine's path and a host's. The first match applies. */
  private readonly table: (readonly [string, string])[];
  /** Further pairs, which only translate from the machine to the host. */
  private copies: readonly (readonly [string, string])[] = [];
  /** The project's folder and those above it. */
  private readonly parents: readonly string[];
  /** The project's path on the machine. */
  private readonly home: string;
  private readonly host: HostPaths;
  private readonly ignoresCase: boolean;
  private readonly owners = new Map<string, string | undefined>();
  private readonly listings = new Map<string, ReadonlySet<string>>();

  /** Mounts the real path `project` at `at`. */
  constructor(project: string, { at = APP, visible = [project], host = hostPaths } = {}) {
    this.host = host;
    this.home = at === '/' ? APP : at;
    this.table = [[at, project]];
    this.parents = host.foldersFrom(project);
    this.ignoresCase = host.ignoresCase(project);
    for (const folder of visible) this.visible.add(folder);
  }

  /** The machine's paths of the visible folders. */
  get folders(): string[] {
    return [...this.visible].map((folder) => this.toMachine(folder)).concat(this.copies.map(([at]) => at));
  }

  /** Shows files or folders of the host at further paths. The longest match applies. */
  withCopies(copies: readonly (readonly [at: string, onHost: string])[]): this {
    this.copies = copies.toSorted(([a], [b]) => b.length - a.length);
    return this;
  }

  /** The machine's paths at which `withCopies` shows something. */
  get copied(): readonly string[] {
    return this.copies.map(([at]) => at);
  }

  /** Returns the same mounts without the copies below a folder. */
  withoutCopiesIn(folder: string): Mounts {
    const copies = this.copies.filter(([at]) => at === folder || !isBelow(at, folder));
    return Object.assign(Object.create(Mounts.prototype) as Mounts, this, { copies });
  }

  /** Returns the machine's path without symbolic links, given the host's. A file that is mounted keeps its place. */
  realPathOf(path: string, onHost: string): string {
    const copy = this.copies.find(([at]) => isBelow(path, at));
    if (copy === undefined || !this.host.isInside(onHost, copy[1])) return this.toMachine(onHost);
    return posix.join(copy[0], this.host.pathFrom(copy[1], onHost));
  }

  /**
   * Shows the `node_modules` folders in and above the visible folders, and the packages that these link to. Packages
   * beside the project or in the folder `scenario` keep their relative paths.
   */
  withPackages(scenario: string): this {
    const { host, table, visible } = this;
    const [project = '', parent = project] = this.parents;
    const mount = (real: string, at = `/mnt/packages-${table.length}/${host.path.basename(real)}`): void => {
      if (!table.some(([, folder]) => host.isInside(real, folder))) table.unshift([at, real]);
    };
    const isNear = (path: string): boolean => host.path.dirname(path) === parent || host.isInside(path, scenario);
    const visited = new Set<string>();
    // The loop also visits the folders that it adds.
    for (const start of visible)
      for (const folder of host.foldersFrom(start).filter((one) => !visited.has(one))) {
        visited.add(folder);
        const modules = host.path.join(folder, 'node_modules');
        const real = host.real(modules);
        if (real === undefined) continue;
        const isNamed = isNear(folder) || folder === this.ownerOf('node_modules') || host.isInside(folder, project);
        mount(real, isNamed ? this.toMachine(modules) : undefined);
        visible.add(modules).add(real);
        for (const linked of this.linksIn(real).filter((one) => !host.isInside(one, real))) {
          if (!isNear(linked) && !this.parents.includes(linked))
            mount(/.*?[/\\]node_modules(?=[/\\])/.exec(linked)?.[0] ?? linked);
          visible.add(linked);
        }
      }
    return this;
  }

  toMachine(path: string): string {
    const { host, parents } = this;
    const mount = this.table.findLast(([, folder]) => host.isInside(path, folder));
    if (mount !== undefined) return posix.join(mount[0], host.pathFrom(mount[1], path));
    const level = parents.findIndex((folder) => host.isInside(path, folder));
    const parent = parents[level];
    // The path is on another drive.
    if (parent === undefined) return posix.join('/', host.withSlashes(path));
    const rest = host.pathFrom(parent, path);
    const [name = ''] = rest.split('/');
    const isFree = name !== '.' && !this.isReserved(name) && (this.ownerOf(name) ?? parent) === parent;
    return posix.join(isFree ? '/' : `/mnt/parent-${level}`, rest);
  }

  /** A path that no mount covers is the host's own. */
  toHost(path: string): string {
    const { join } = this.host.path;
    const copy = this.copies.find(([at]) => isBelow(path, at));
    const own = this.table.find(([at]) => isBelow(path, at));
    const mount = copy !== undefined && copy[0].length >= (own?.[0].length ?? 0) ? copy : own;
    if (mount !== undefined) return join(mount[1], path.slice(mount[0].length));
    const [, level, rest = path] = PARENT.exec(path) ?? [];
    const parent = level === undefined ? this.ownerOf(path.split('/')[1] ?? '') : this.parents[Number(level)];
    return parent === undefined ? path.replace(/^\/(?=[a-z]:\/)/i, '') : join(parent, rest);
  }

  /** Whether Linux would find a machine's path that the host finds. */
  hasExactCase(path: string): boolean {
    if (!this.ignoresCase || path === posix.dirname(path) || PARENT.exec(path)?.[2] === '') return true;
    if ([...this.table, ...this.copies].some(([at]) => at === path)) return true;
    const { dir, base } = this.host.path.parse(this.toHost(path));
    if (!this.listings.has(dir))
      this.listings.set(dir, new Set(this.host.list(dir).map(({ name }) => name.normalize())));
    return (
      base === '' || (this.listings.get(dir)?.has(base.normalize()) === true && this.hasExactCase(posix.dirname(path)))
    );
  }

  /** Returns the target that a symbolic link of the host has on the machine. */
  linkTarget(path: string, target: string): string {
    const { host } = this;
    const written = host.withSlashes(target);
    const real = host.real(this.toHost(path));
    const named = host.path.resolve(this.toHost(posix.dirname(path)), target);
    const found = [named, real ?? named].find((one) => [...this.visible].some((folder) => host.isInside(one, folder)));
    if (found === undefined) return written;
    const moved = this.toMachine(found);
    return !host.path.isAbsolute(target) && posix.resolve(path, '..', written) === moved ? written : moved;
  }

  /** Lets a program open its files by the host's path, which generated code and configuration files can contain. */
  redirect(path: string): string {
    if (PARENT.test(path)) return this.toMachine(this.toHost(path));
    const [project = ''] = this.parents;
    if (!path.startsWith(project) || !isBelow(path, project)) return path;
    const isAmbiguous = isTaken(project) || this.table.some(([at]) => isBelow(project, at));
    return isAmbiguous ? path : this.home + path.slice(project.length);
  }

  /** Translates the paths and URLs in an argument or a variable that are in a visible folder or in one of `more`. */
  translate(text: string, more: readonly string[]): string {
    const { host } = this;
    const folders = new Map<string, string>();
    for (const folder of /[/\\]/.test(text) ? [...this.visible, ...more] : [])
      for (const form of [folder, host.withSlashes(folder), host.urlOf(folder)])
        if (text.includes(form)) folders.set(form, folder);
    if (folders.size === 0) return text;
    const forms = [...folders.keys()].sort((a, b) => b.length - a.length).map(RegExp.escape);
    const pattern = String.raw`(?<=^|[\s=:;,'"(]|://)(${forms.join('|')})((?:[/\\][^\s:;,'"?]*)?)(?![^\s:;,'"?)])`;
    return text.replace(new RegExp(pattern, 'g'), (whole, form: string, rest: string) => {
      const folder = folders.get(form) as string;
      const path = host.path.join(host.real(folder) ?? folder, rest);
      // A project can be in a folder that every machine has, such as /tmp.
      if (isTaken(folder) && (rest === '' || host.real(path) === undefined)) return whole;
      const moved = this.toMachine(path) + (/[/\\]$/.test(rest) ? '/' : '');
      return form.startsWith('file:') ? pathToFileURL(moved).href.replaceAll('%25', '%') : moved;
    });
  }

  /** Replaces the files in a stack trace that come from the host. `rename` gets the host's path and the machine's. */
  renameLocations(text: string, rename: (onHost: string, path: string) => string): string {
    return text.replaceAll(LOCATION, (place) => {
      const path = place.startsWith('/') ? place : (ifReadable(() => fileURLToPath(place)) ?? '/');
      const onHost = this.toHost(path);
      return this.toMachine(onHost) === path && this.host.real(onHost) !== undefined ? rename(onHost, path) : place;
    });
  }

  private isReserved(name: string): boolean {
    return isTaken(`/${name}`) || isBelow(this.home, `/${name}`);
  }

  /** Returns the folder above the project that provides an entry of the root directory. */
  private ownerOf(name: string): string | undefined {
    const { host, owners } = this;
    const has = (folder: string): boolean => host.real(host.path.join(folder, name)) !== undefined;
    if (!owners.has(name)) owners.set(name, this.isReserved(name) ? undefined : this.parents.slice(1).find(has));
    return owners.get(name);
  }

  /** Returns the real paths of the packages that are symbolic links. */
  private linksIn(modules: string): string[] {
    const entries = this.host.list(modules).toSorted((a, b) => (a.name < b.name ? -1 : 1));
    return entries.flatMap((entry) => {
      const path = this.host.path.join(modules, entry.name);
      if (entry.isSymbolicLink()) return this.host.real(path) ?? [];
      return entry.name.startsWith('@') ? this.linksIn(path) : [];
    });
  }
}
