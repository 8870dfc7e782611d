/**
 * Paths of the host. Their syntax, and whether their case matters, depend on its system. Paths that are stored, hashed or
 * shown to a program have forward slashes everywhere.
 */
import * as fs from 'node:fs';
import nodePath from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';

/** The calls that read a disk. They may throw if a path does not exist. */
interface Disk {
  realPath(path: string): string | undefined;
  list(folder: string): readonly Pick<fs.Dirent, 'name' | 'isSymbolicLink'>[];
}

/** Returns undefined if the host cannot read what `read` asks for. */
export function ifReadable<T>(read: () => T): T | undefined {
  try {
    return read();
  } catch {
    return undefined;
  }
}

export class HostPaths {
  readonly path: typeof nodePath;
  private readonly disk: Disk;

  constructor(path: typeof nodePath, disk: Disk) {
    this.path = path;
    this.disk = disk;
  }

  readonly withSlashes = (path: string): string => path.replaceAll(this.path.sep, '/');

  /** Returns a relative path with forward slashes, or `.` for the folder itself. A path on another drive stays absolute. */
  readonly pathFrom = (folder: string, path: string): string =>
    this.withSlashes(this.path.relative(folder, path)) || '.';

  /** Whether a path is the folder or is below it. */
  readonly isInside = (path: string, folder: string): boolean => {
    const relative = this.pathFrom(folder, path);
    return !/^\.\.(?:\/|$)/.test(relative) && !this.path.isAbsolute(relative);
  };

  /** Returns a folder and all folders above it, nearest first. */
  readonly foldersFrom = (folder: string): string[] => {
    const parent = this.path.dirname(folder);
    return folder === parent ? [folder] : [folder, ...this.foldersFrom(parent)];
  };

  /** Resolves symbolic links, and spells each name as the disk does. Returns undefined if the path does not exist. */
  real(path: string): string | undefined {
    return ifReadable(() => this.disk.realPath(path));
  }

  list(folder: string): ReturnType<Disk['list']> {
    return ifReadable(() => this.disk.list(folder)) ?? [];
  }

  /** Whether the disk of a real path may ignore case, as those of macOS and Windows usually do. */
  ignoresCase(path: string): boolean {
    const { dir, base } = this.path.parse(path);
    return [base.toUpperCase(), base.toLowerCase()].every((name) => this.real(this.path.join(dir, name)) !== undefined);
  }

  urlOf(path: string): string {
    return pathToFileURL(path, { windows: this.path.sep !== '/' }).href;
  }

  /** Returns the position in a line of a stack trace, if that is in a file. */
  frameIn(text: string): { readonly file: string; readonly line: number } | undefined {
    const [, place, line] =
      /(?:^|[\s(])((?:file:\/\/|(?:[a-z]:)?[/\\])(?:(?!:\d+:\d).)*):(\d+):\d+\)?\s*$/i.exec(text) ?? [];
    if (place === undefined) return undefined;
    const file = place.startsWith('file:') ? fileURLToPath(place, { windows: this.path.sep !== '/' }) : place;
    return { file, line: Number(line) };
  }
}

export const hostPaths: HostPaths = new HostPaths(nodePath, {
  realPath: (path) => (fs.existsSync(path) ? fs.realpathSync.native(path) : undefined),
  list: (folder) => fs.readdirSync(folder, { withFileTypes: true }),
});

export const { withSlashes, pathFrom, isInside, foldersFrom } = hostPaths;

export const isInPackages = (path: string): boolean => /[/\\]node_modules[/\\]/.test(path);

export const LOCK_FILES = ['package-lock.json', 'pnpm-lock.yaml', 'yarn.lock', 'bun.lock'];
