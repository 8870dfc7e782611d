/** Reads the conventions of a package from its own files. */
import { posix } from 'node:path';
import type { Files } from '../../project/base/sources.ts';

const SKIPPED =
  /^(?:\.|(?:node_modules|dist|build|coverage|tests?|__tests__|public|static|orrery-report)$)|\.(?:spec|test|d|orrery)\.ts$/;
const MAX_FOLDERS = 2_000;

/** Returns the paths of a package's code, JSON and SQL files from its folder, those nearest to the top first. */
export function sourcesIn(folder: string, files: Files): readonly string[] {
  const folders = ['.'];
  const found = [] as string[];
  for (const inside of folders)
    for (const { name, bytes } of files.entries(posix.join(folder, inside))) {
      if (SKIPPED.test(name)) continue;
      if (bytes === undefined && folders.length < MAX_FOLDERS) folders.push(posix.join(inside, name));
      else if (/\.(?:[cm]?[jt]s|json|sql)$/.test(name)) found.push(posix.join(inside, name));
    }
  return found;
}

/** Returns the first groups of a global pattern in the sources whose paths match `among`. */
export const findInSources = (folder: string, files: Files, among: RegExp, pattern: RegExp): readonly string[] =>
  sourcesIn(folder, files)
    .filter((path) => among.test(path))
    .flatMap((path) => [...(files.read(`${folder}/${path}`) ?? '').matchAll(pattern)].map(([, group = '']) => group));

const DEPLOYMENT = /^[._]?(?:docker|compose|infra|deploy|dev|local|ops|scripts|tools|config|db|database)[a-z-]*$/i;

/** Returns the folder of the package to which a folder such as `infra/docker` belongs. */
export function packageAbove(folder: string, files: Files): string | undefined {
  if (['package.json', 'go.mod'].some((name) => files.read(`${folder}/${name}`) !== undefined)) return folder;
  const isRoot = files.read(`${folder}/.git/HEAD`) !== undefined || !DEPLOYMENT.test(posix.basename(folder));
  return isRoot ? undefined : packageAbove(posix.dirname(folder), files);
}
