/** Finds and reads the tsconfig.json that applies to a source file. */
import { dirname, join, relative, resolve, sep } from 'node:path';
import { createFilesMatcher, createPathsMatcher, parseTsconfig, type TsConfigJsonResolved } from 'get-tsconfig';
import { foldersFrom, isInPackages } from '../../os/base/host-paths.ts';
import { cached, hostFiles } from './file-view.ts';
import { asHost } from '../../os/base/as-host.ts';

export interface Tsconfig {
  readonly path: string;
  /** The whole configuration, merged with the files that it extends. */
  readonly json: string;
  /** The compiler options, including those of the files that it extends. */
  readonly options: NonNullable<TsConfigJsonResolved['compilerOptions']>;
  /** The absolute paths of the referenced projects. */
  readonly references: readonly string[];
  includes(file: string): boolean;
  /** Returns the paths that `paths` and `baseUrl` give for a specifier. */
  pathsFor(specifier: string): readonly string[];
}

export const isTypeScript = (file: string): boolean => /\.(?:[cm]?ts|tsx)$/.test(file);

const parsed = new Map<string, Tsconfig>();

export const parsedTsconfigs = (): Tsconfig[] => [...parsed.values()];

function read(path: string): Tsconfig {
  const config = parseTsconfig(path);
  const json = JSON.stringify(config);
  const matchPaths = createPathsMatcher({ path, config });
  const matchFile = createFilesMatcher({ path, config }, true);
  const references = (config.references ?? [])
    .map((reference) => resolve(dirname(path), reference.path))
    .map((target) => (hostFiles.isFile(target) ? target : join(target, 'tsconfig.json')))
    .filter((target) => hostFiles.isFile(target));
  return {
    path,
    json,
    options: config.compilerOptions ?? {},
    references,
    includes: (file) => matchFile(file) !== undefined,
    pathsFor: (specifier) => matchPaths?.(specifier) ?? [],
  };
}

const tsconfigAt = (path: string): Tsconfig =>
  cached(parsed, path, () => {
    try {
      return asHost(() => read(path));
    } catch (error) {
      throw new Error(`Cannot read ${path}: ${(error as Error).message} Install the project's devDependencies.`);
    }
  });

const byFile = new Map<string, Tsconfig | undefined>();

/**
 * Returns the nearest tsconfig.json above a file, or the project that it references for that file. `chosen` is the path
 * of a file that replaces it. Installed packages have none.
 */
export function tsconfigFor(file: string, chosen?: string): Tsconfig | undefined {
  if (isInPackages(file)) return undefined;
  if (chosen !== undefined) return tsconfigAt(chosen);
  return cached(byFile, file, () => {
    const path = foldersFrom(dirname(file))
      .map((folder) => join(folder, 'tsconfig.json'))
      .find((candidate) => hostFiles.isFile(candidate));
    if (path === undefined) return undefined;
    const nearest = tsconfigAt(path);
    return [nearest, ...nearest.references.map(tsconfigAt)].find((one) => one.includes(file)) ?? nearest;
  });
}

/** Returns the TypeScript file from which a build would generate `output`, such as src/main.ts for dist/main.js. */
export function sourceOfOutput(output: string): string | undefined {
  const folder = isInPackages(output) ? undefined : hostFiles.scope(dirname(output))?.folder;
  if (folder === undefined) return undefined;
  const config = join(folder, 'tsconfig.json');
  const { outDir, rootDir = 'src' } = hostFiles.isFile(config) ? tsconfigAt(config).options : {};
  const [first = ''] = relative(folder, output).split(sep);
  const stems = [outDir ?? first, first]
    .map((built) => relative(resolve(folder, built), output).replace(/\.[cm]?js$/, ''))
    .filter((inside) => !inside.startsWith('..'))
    .flatMap((inside) => [resolve(folder, rootDir, inside), resolve(folder, inside)]);
  return stems
    .flatMap((stem) => ['.ts', '.mts', '.cts', '.tsx', `${sep}index.ts`].map((ending) => stem + ending))
    .find((file) => hostFiles.isFile(file));
}
