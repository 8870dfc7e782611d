/** Finds the root, the packages and the lock file of an npm, Yarn or pnpm workspace. */
import { readdirSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { foldersFrom, LOCK_FILES } from '../../os/base/host-paths.ts';
import { hostFiles } from './file-view.ts';

/** How many folders deep a workspace's packages are searched. */
const MAX_DEPTH = 4;

/** Returns the nearest lock file in or above a folder. */
export const lockFileAbove = (folder: string): string | undefined =>
  foldersFrom(folder)
    .flatMap((above) => LOCK_FILES.map((name) => join(above, name)))
    .find((file) => hostFiles.isFile(file));

/** Returns the root of the workspace that contains a folder, or the folder itself if there is none. */
export const workspaceAbove = (folder: string): string =>
  foldersFrom(folder).find(
    (above) =>
      hostFiles.isFile(join(above, 'pnpm-workspace.yaml')) || hostFiles.manifest(above)?.workspaces !== undefined,
  ) ?? folder;

/** Returns the folder of a workspace's package, given its name, its name without the scope, or its path. */
export function workspacePackage(from: string, wanted: string): string | undefined {
  const root = workspaceAbove(from);
  let folders = [root];
  for (let depth = 0; depth <= MAX_DEPTH; depth++) {
    const nameIn = (folder: string): string | undefined => hostFiles.manifest(folder)?.name;
    const found =
      folders.find((folder) => nameIn(folder) === wanted) ??
      folders.find((folder) => nameIn(folder)?.endsWith(`/${wanted}`));
    if (found !== undefined) return found;
    folders = folders.flatMap(subfoldersOf);
  }
  return [resolve(from, wanted), resolve(root, wanted)].find((folder) => hostFiles.manifest(folder) !== undefined);
}

const subfoldersOf = (folder: string): string[] =>
  readdirSync(folder, { withFileTypes: true })
    .filter((entry) => entry.isDirectory() && entry.name !== 'node_modules' && !entry.name.startsWith('.'))
    .map((entry) => join(folder, entry.name))
    .sort();
