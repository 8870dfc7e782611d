/** Read-only access to a project's files, either on the host or on a machine's disk. */
import { createHash } from 'node:crypto';
import * as hostFs from 'node:fs';
import { basename, dirname, posix } from 'node:path';
import { foldersFrom, hostPaths, ifReadable } from '../../os/base/host-paths.ts';

/** The fields of a package.json that Orrery reads. */
export interface Manifest {
  /** The folder that contains the package.json. */
  readonly folder: string;
  readonly name?: string;
  readonly version?: string;
  readonly type?: string;
  readonly main?: unknown;
  readonly exports?: unknown;
  readonly imports?: unknown;
  readonly scripts?: Readonly<Record<string, string>>;
  readonly config?: Readonly<Record<string, unknown>>;
  readonly workspaces?: unknown;
  readonly nodemonConfig?: unknown;
}

export type ReadingFs = Pick<typeof hostFs, 'statSync' | 'realpathSync' | 'readFileSync'>;

/** Returns the value for a key, and computes it on first use. */
export function cached<K, V>(cache: Map<K, V>, key: K, compute: () => V): V {
  const known = cache.get(key);
  if (known !== undefined || cache.has(key)) return known as V;
  const value = compute();
  cache.set(key, value);
  return value;
}

/** Creates an error with one of Node's codes. */
export const nodeError = (code: string, message: string, Type: ErrorConstructor = Error): Error & { code: string } =>
  Object.assign(new Type(message), { code });

export const withoutBom = (text: string): string => (text.charCodeAt(0) === 0xfeff ? text.slice(1) : text);

/** Returns the `node_modules` folders that are searched from a folder. */
export const packageFoldersFrom = (folder: string): string[] =>
  foldersFrom(folder).flatMap((above) => (basename(above) === 'node_modules' ? [] : posix.join(above, 'node_modules')));

export type Reader = Pick<FileView, 'kind' | 'real' | 'read'>;

export const readerOf = (fs: () => ReadingFs): Reader => ({
  kind(path) {
    const stats = ifReadable(() => fs().statSync(path, { throwIfNoEntry: false }));
    return stats && (stats.isDirectory() ? 'folder' : 'file');
  },
  real: (path) => fs().realpathSync(path),
  read: (file) => fs().readFileSync(file, 'utf8'),
});

/** A view caches every result, so it shows each file as it was when it was first read. */
export class FileView {
  private readonly reader: Reader;
  private readonly kinds = new Map<string, 'file' | 'folder' | undefined>();
  private readonly realPaths = new Map<string, string>();
  private readonly texts = new Map<string, string>();
  private readonly digests = new Map<string, string>();
  private readonly manifests = new Map<string, Manifest | undefined>();
  private readonly scopes = new Map<string, Manifest | undefined>();

  constructor(reader: Reader) {
    this.reader = reader;
  }

  kind(path: string): 'file' | 'folder' | undefined {
    return cached(this.kinds, path, () => this.reader.kind(path));
  }

  isFile(path: string): boolean {
    return this.kind(path) === 'file';
  }

  /** Resolves symbolic links. A path that does not exist is returned unchanged. */
  real(path: string): string {
    return cached(this.realPaths, path, () => (this.kind(path) === undefined ? path : this.reader.real(path)));
  }

  read(file: string): string {
    return cached(this.texts, file, () => this.reader.read(file));
  }

  /** Returns a hash of the file, of 16 hexadecimal digits. */
  digest(file: string): string {
    return cached(this.digests, file, () => createHash('sha256').update(this.read(file)).digest('hex').slice(0, 16));
  }

  /** Returns everything that the view has read so far, with the method that gives each result. */
  results(): (readonly ['kind' | 'real' | 'digest', path: string, result: string | undefined])[] {
    return [
      ...[...this.kinds].map((entry) => ['kind', ...entry] as const),
      ...[...this.realPaths].map((entry) => ['real', ...entry] as const),
      ...[...this.texts.keys()].map((file) => ['digest', file, this.digest(file)] as const),
    ];
  }

  /** Returns the package.json in a folder. */
  manifest(folder: string): Manifest | undefined {
    return cached(this.manifests, folder, () => {
      const file = posix.join(folder, 'package.json');
      if (!this.isFile(file)) return undefined;
      try {
        return { ...(JSON.parse(withoutBom(this.read(file))) as object), folder };
      } catch (error) {
        throw nodeError('ERR_INVALID_PACKAGE_CONFIG', `Invalid package config ${file}: ${(error as Error).message}`);
      }
    });
  }

  /** Returns the nearest package.json in or above a folder. As in Node, the search ends at `node_modules`. */
  scope(folder: string): Manifest | undefined {
    return cached(this.scopes, folder, () => {
      if (basename(folder) === 'node_modules') return undefined;
      return this.manifest(folder) ?? (folder === dirname(folder) ? undefined : this.scope(dirname(folder)));
    });
  }
}

/** Returns a view of the host's files as they are now. */
export const currentHostFiles = (): FileView =>
  new FileView({ ...readerOf(() => hostFs), real: (path) => hostPaths.real(path) ?? path });

/** The host's files, as all machines of all runs in this thread see them. */
export const hostFiles: FileView = currentHostFiles();
