/**
 * Resolves `require` and `import` as Node does (https://nodejs.org/api/modules.html#all-together and
 * https://nodejs.org/api/esm.html#resolution-algorithm), and as TypeScript does for TypeScript files. Node's own resolver
 * can only read the host's disk.
 */
import { isBuiltin } from 'node:module';
import { dirname, isAbsolute, join, resolve } from 'node:path/posix';
import { fileURLToPath, pathToFileURL } from '../../os/base/file-urls.ts';
import { resolveExports, resolveImports, type PathConditionsMap } from 'resolve-pkg-maps';
import { hostPaths, isInPackages } from '../../os/base/host-paths.ts';
import { nodeError, type FileView, type Manifest } from './file-view.ts';
import type { MachineView } from './machine-view.ts';
import { isTypeScript, sourceOfOutput, tsconfigFor } from './tsconfig.ts';

export interface ResolverSettings {
  /** The conditions that `--conditions` adds. */
  readonly conditions: readonly string[];
  readonly preservesSymlinks: boolean;
  /** Whether the project's JavaScript files also resolve as in TypeScript. */
  readonly usesTypeScript: boolean;
  /** A path of the host. */
  readonly tsconfig: string | undefined;
}

const JAVASCRIPT = ['.js', '.json', '.node'];
const SOURCES = ['.ts', '.tsx', '.mts', '.cts', '.js', '.mjs', '.cjs', '.json'];
const PACKAGE_REQUEST = /^((?:@[^/\\%]+\/)?[^./\\%][^/\\%]*)(?:\/(.*))?$/;

export const isRelative = (request: string): boolean => /^\.\.?(?:[/\\]|$)/.test(request);

/** The conditions of `exports` and `imports` in package.json. Native addons cannot run, so `node-addons` is absent. */
export const conditionsFor = (kind: 'require' | 'import', { conditions }: ResolverSettings): string[] => [
  'node',
  kind,
  'module-sync',
  ...conditions,
];

export class Resolver {
  private readonly files: MachineView;
  private readonly settings: ResolverSettings;

  constructor(files: MachineView, settings: ResolverSettings) {
    this.files = files;
    this.settings = settings;
  }

  /** Resolves the requests that depend on the requiring file: TypeScript paths, `#imports` and the package's own name. */
  requiredBy(request: string, from: string): string | undefined {
    const conditions = conditionsFor('require', this.settings);
    return this.real(this.inTypeScript(request, from) ?? this.inOwnPackage(request, from, conditions, true));
  }

  /** Implements `Module._findPath`. */
  required(request: string, folders: readonly string[], extensions: readonly string[]): string | undefined {
    const conditions = conditionsFor('require', this.settings);
    const [, name, subpath = ''] = PACKAGE_REQUEST.exec(request) ?? [];
    const isFolder = /(?:^|[/\\])\.{0,2}$/.test(request);
    for (const folder of isAbsolute(request) ? [''] : folders) {
      const manifest = name === undefined || folder === '' ? undefined : this.packageAt(resolve(folder, name));
      if (hasExports(manifest)) return this.real(this.exported(manifest, subpath, conditions, true));
      const path = this.files.resolve(folder, request);
      const found = (isFolder ? undefined : this.asFile(path, extensions)) ?? this.asFolder(path, extensions, true);
      if (found !== undefined) return this.real(found);
    }
    return undefined;
  }

  /** Returns the URL of an import. */
  imported(specifier: string, parentUrl: string, conditions: readonly string[]): string {
    if (isBuiltin(specifier)) return specifier.startsWith('node:') ? specifier : `node:${specifier}`;
    const isPath = isRelative(specifier) || specifier.startsWith('/');
    const from = parentUrl.startsWith('file:') ? fileURLToPath(parentUrl).replace(/\/$/, '/_') : undefined;
    if (from === undefined && !URL.canParse(specifier))
      throw nodeError(
        'ERR_UNSUPPORTED_RESOLVE_REQUEST',
        `Failed to resolve module specifier "${specifier}" from "${parentUrl}"`,
        TypeError,
      );
    const mapped = isPath || from === undefined ? undefined : this.inTypeScript(specifier, from);
    if (mapped !== undefined) return pathToFileURL(this.real(mapped)).href;
    if (!isPath && !URL.canParse(specifier)) {
      const found = this.inPackages(specifier, from as string, conditions);
      return isBuiltin(found) ? this.imported(found, parentUrl, conditions) : this.existing(pathToFileURL(found), from);
    }
    const url = isPath ? new URL(specifier, parentUrl) : new URL(specifier);
    if (from !== undefined && /^\.\.\/[^%?#]*[^%?#/]$/.test(specifier))
      return this.existing(pathToFileURL(this.files.resolve(dirname(from), specifier)), from);
    return url.protocol === 'file:' ? this.existing(url, from) : url.href;
  }

  private existing(url: URL, from: string | undefined): string {
    const path = fileURLToPath(url);
    const file = from !== undefined && this.followsTypeScript(from) ? (this.asSource(path) ?? path) : path;
    if (this.files.isFile(file)) return pathToFileURL(this.real(file)).href + url.search + url.hash;
    const error =
      this.files.kind(file) === 'folder'
        ? nodeError(
            'ERR_UNSUPPORTED_DIR_IMPORT',
            `Directory import '${file}' is not supported resolving ES modules imported from ${shown(from)}`,
          )
        : nodeError(
            'ERR_MODULE_NOT_FOUND',
            `Cannot find module '${file}' imported from ${shown(from)}${buildAdvice(this.files, file)}`,
          );
    throw Object.assign(error, { url: url.href });
  }

  private inPackages(specifier: string, from: string, conditions: readonly string[]): string {
    const own = this.inOwnPackage(specifier, from, conditions, false);
    if (own !== undefined) return own;
    const [, name = specifier, subpath = ''] = PACKAGE_REQUEST.exec(specifier) ?? [];
    const folder = this.files
      .packageFoldersFrom(dirname(from))
      .map((packages) => join(packages, name))
      .find((candidate) => this.files.kind(candidate) === 'folder');
    if (folder === undefined)
      throw nodeError('ERR_MODULE_NOT_FOUND', `Cannot find package '${name}' imported from ${shown(from)}`);
    const manifest = this.packageAt(folder);
    if (hasExports(manifest)) return this.exported(manifest, subpath, conditions, false);
    if (subpath !== '') return join(folder, subpath);
    return this.asFolder(folder, JAVASCRIPT, false) ?? resolve(this.real(folder), mainOf(manifest) ?? 'index.js');
  }

  private inOwnPackage(
    request: string,
    from: string,
    conditions: readonly string[],
    isRequired: boolean,
  ): string | undefined {
    if (isRelative(request)) return undefined;
    const manifest = this.files.scope(dirname(from));
    if (request.startsWith('#') && (!isRequired || manifest?.imports !== undefined)) {
      const imports = (manifest?.imports ?? {}) as PathConditionsMap;
      const [target = ''] = inManifest(manifest, () => resolveImports(imports, request, conditions));
      if (target.startsWith('./')) return this.target(manifest as Manifest, target, isRequired);
      return isBuiltin(target) ? target : this.inPackages(target, from, conditions);
    }
    const [, name, subpath = ''] = PACKAGE_REQUEST.exec(request) ?? [];
    return hasExports(manifest) && name !== undefined && manifest.name === name
      ? this.exported(manifest, subpath, conditions, isRequired)
      : undefined;
  }

  private packageAt(folder: string): Manifest | undefined {
    return this.files.manifest(this.real(folder));
  }

  private exported(manifest: Manifest, subpath: string, conditions: readonly string[], isRequired: boolean): string {
    const exports = manifest.exports as PathConditionsMap;
    const [target = ''] = inManifest(manifest, () => resolveExports(exports, subpath, conditions));
    return this.target(manifest, target, isRequired);
  }

  /** A package of the workspace that has not been built is loaded from its TypeScript sources. */
  private target({ folder }: Manifest, target: string, isRequired: boolean): string {
    const path = join(folder, target);
    if (this.files.isFile(path)) return path;
    const source = isInPackages(path) ? undefined : (this.asSource(path) ?? this.unbuilt(path));
    if (source !== undefined || !isRequired) return source ?? path;
    throw nodeError('MODULE_NOT_FOUND', `Cannot find module '${path}'${buildAdvice(this.files, path)}`);
  }

  private unbuilt(output: string): string | undefined {
    const { mounts } = this.files;
    const source = sourceOfOutput(mounts.toHost(output));
    return source && mounts.toMachine(source);
  }

  private asFile(path: string, extensions: readonly string[]): string | undefined {
    if (this.files.isFile(path)) return path;
    const extension = extensions.find((one) => this.files.isFile(path + one));
    return extension === undefined ? undefined : path + extension;
  }

  private asFolder(folder: string, extensions: readonly string[], isRequired: boolean): string | undefined {
    if (this.files.kind(folder) !== 'folder') return undefined;
    const indexIn = (place: string): string | undefined =>
      extensions.map((one) => join(place, `index${one}`)).find((file) => this.files.isFile(file));
    const manifest = this.packageAt(folder);
    const main = mainOf(manifest);
    if (manifest === undefined || main === undefined) return indexIn(folder);
    const path = resolve(manifest.folder, main);
    const found = this.asFile(path, extensions) ?? indexIn(path) ?? indexIn(folder);
    return found ?? (path === manifest.folder ? undefined : this.target(manifest, main, isRequired));
  }

  private followsTypeScript(from: string): boolean {
    return isTypeScript(from) || (this.settings.usesTypeScript && !isInPackages(from));
  }

  private inTypeScript(request: string, from: string): string | undefined {
    if (!this.followsTypeScript(from) || URL.canParse(request)) return undefined;
    if (isRelative(request) || isAbsolute(request)) {
      const path = this.files.resolve(dirname(from), request);
      return this.asSource(/(?:^|\/)\.{0,2}$/.test(request) ? join(path, 'index') : path);
    }
    const { mounts } = this.files;
    for (const path of tsconfigFor(mounts.toHost(from), this.settings.tsconfig)?.pathsFor(request) ?? []) {
      const found = this.asSource(mounts.toMachine(path));
      if (found !== undefined) return found;
    }
    return undefined;
  }

  /** In TypeScript, `./shop` and `./shop.js` can name shop.ts, and `./shop` also shop/index.ts. */
  private asSource(path: string): string | undefined {
    if (isInPackages(path)) return this.asFile(path, JAVASCRIPT) ?? this.asFolder(path, JAVASCRIPT, false);
    if (this.files.isFile(path)) return path;
    const source = path.replace(/(?<=\.[cm]?)js$/, 'ts');
    if (this.files.isFile(source)) return source;
    const stem = path.replace(/\.[cm]?jsx?$/, '');
    const extension = SOURCES.find((one) => this.files.isFile(stem + one));
    if (extension !== undefined) return stem + extension;
    return SOURCES.map((one) => join(path, `index${one}`)).find((file) => this.files.isFile(file)) ?? this.mainIn(path);
  }

  private mainIn(folder: string): string | undefined {
    const main = this.files.kind(folder) === 'folder' ? mainOf(this.files.manifest(folder)) : undefined;
    return main === undefined ? undefined : this.asFile(resolve(folder, main), SOURCES);
  }

  private real<T extends string | undefined>(path: T): T {
    const isKept = path === undefined || this.settings.preservesSymlinks || !isAbsolute(path);
    return isKept ? path : (this.files.real(path) as T);
  }
}

/** A folder imports as if through a file `_` inside it. */
const shown = (from = ''): string => from.replace(/(?<=[/\\])_$/, '');

const hasExports = (manifest: Manifest | undefined): manifest is Manifest & { readonly exports: object } =>
  manifest?.exports !== undefined && manifest.exports !== null;

const mainOf = (manifest: Manifest | undefined): string | undefined =>
  typeof manifest?.main === 'string' && manifest.main !== '' ? manifest.main : undefined;

/** Adds the package.json to the errors of `work`. */
function inManifest(manifest: Manifest | undefined, work: () => string[]): string[] {
  try {
    return work();
  } catch (error) {
    const { code = 'ERR_INVALID_PACKAGE_CONFIG', message } = error as NodeJS.ErrnoException;
    throw nodeError(code, `${message.replace(/^\[\w+\]: /, '')} in ${join(manifest?.folder ?? '', 'package.json')}`);
  }
}

/** Returns advice to append to the message about a missing file, if a build would generate that file. */
export function buildAdvice(files: FileView, path: string): string {
  if (isInPackages(path)) return '';
  const root = files.scope(hostPaths.path.dirname(path))?.folder;
  const isOutput = root !== undefined && /^[/\\](?:dist|build|out|lib|\.output)[/\\]/.test(path.slice(root.length));
  const isBuilt =
    isOutput && files.kind(join(root, path.slice(root.length + 1).split(/[/\\]/)[0] as string)) !== undefined;
  return isOutput && !isBuilt ? '; build the project first' : '';
}
