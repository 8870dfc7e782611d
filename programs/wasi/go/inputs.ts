/** The files that a binary was built from, and a cheap test of whether any of them has changed. */
import { readdirSync, statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { foldersFrom } from '../../os/base/host-paths.ts';
import type { GoPackage } from './packages.ts';
import { isInModuleCache, type Toolchain } from './toolchain.ts';

/** A file, the names of the source files in a folder, or all names in a folder of embedded files. */
type Kind = 'file' | 'sources' | 'names';

export type Input = readonly [kind: Kind, path: string, stamp: string];

const isSource = (name: string): boolean => /^[^._].*(?<!_test)\.(go|s|h)$/.test(name);

function namesIn(folder: string): string[] {
  try {
    return readdirSync(folder).toSorted();
  } catch {
    return [];
  }
}

function stampOf(kind: Kind, path: string): string {
  if (kind !== 'file') return (kind === 'names' ? namesIn(path) : namesIn(path).filter(isSource)).join('/');
  try {
    const stats = statSync(path, { throwIfNoEntry: false });
    return stats === undefined ? '' : `${stats.ctimeMs} ${stats.mtimeMs} ${stats.size} ${stats.ino}`;
  } catch {
    return '';
  }
}

export const areUnchanged = (inputs: readonly Input[]): boolean =>
  inputs.every(([kind, path, stamp]) => stampOf(kind, path) === stamp);

/**
 * Returns the inputs of a build as they are now. The module cache is immutable, so go.mod and go.sum stand for it. A file
 * that has changed since `listedAt` may import other packages, so its stamp never matches.
 */
export function inputsOf(
  toolchain: Toolchain,
  folder: string,
  packages: readonly GoPackage[],
  listedAt: number,
): Input[] {
  const { executable, goroot, settings } = toolchain;
  const paths: Record<Kind, string[]> = {
    file: [executable, join(goroot, 'VERSION'), settings.GOENV ?? '', settings.GOWORK ?? ''],
    sources: [],
    names: [],
  };
  // A go.mod or go.work that does not exist yet would change the build too.
  for (const above of foldersFrom(folder))
    paths.file.push(...['go.mod', 'go.sum', 'go.work', 'vendor/modules.txt'].map((name) => join(above, name)));
  for (const { Dir, Module, EmbedFiles = [] } of packages) {
    if (Dir === undefined || isInModuleCache(Dir, settings)) continue;
    const embedded = EmbedFiles.map((name) => join(Dir, name));
    const sources = namesIn(Dir).filter(isSource);
    paths.sources.push(Dir);
    paths.file.push(Module?.GoMod ?? '', ...sources.map((name) => join(Dir, name)), ...embedded);
    paths.names.push(...embedded.flatMap((file) => foldersFrom(dirname(file)).filter((one) => one.startsWith(Dir))));
  }
  const stamp = (kind: Kind, path: string): string => {
    const now = stampOf(kind, path);
    const changedAt = kind === 'file' ? Number.parseInt(now, 10) : 0;
    return changedAt > listedAt && changedAt <= Date.now() ? 'changing' : now;
  };
  return (['file', 'sources', 'names'] as const).flatMap((kind) =>
    [...new Set(paths[kind])].filter((path) => path !== '').map((path): Input => [kind, path, stamp(kind, path)]),
  );
}
