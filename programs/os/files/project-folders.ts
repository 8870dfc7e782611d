/** Finds the folders of the host that belong to a program. A machine sees nothing else of the host. */
import { existsSync, readdirSync, realpathSync } from 'node:fs';
import { dirname, join } from 'node:path';
import type { Program } from '../base/program.ts';
import { isWithin } from './names.ts';

export type Project = Pick<Program, 'root' | 'workspace' | 'cwd' | 'seenFrom' | 'files' | 'wasi'>;

/** Like the sources of a program, its folders are looked up once for all runs. */
const known = new Map<string, readonly string[]>();

/**
 * Returns the program's package, its workspace, the `node_modules` folders above it, and the packages that these link
 * to. The working directory counts if it is in the scenario's folder, so that `cwd: '/var/lib'` exposes nothing.
 */
export function foldersOf({ root, workspace, cwd, seenFrom, wasi }: Project): readonly string[] {
  if (wasi !== undefined) return [root];
  const starts = isWithin(cwd, seenFrom) ? [root, workspace, cwd] : [root, workspace];
  const key = starts.join('\0');
  let folders = known.get(key);
  if (folders === undefined) known.set(key, (folders = search(starts)));
  return folders;
}

function search(starts: readonly string[]): readonly string[] {
  const folders = new Set<string>();
  const visited = new Set<string>();
  const packages = new Set(starts.flatMap((start) => [start, ...realPathOf(start)]));
  // The loop also visits the packages that it adds.
  for (const start of packages) {
    folders.add(start);
    for (let folder = start; !visited.has(folder); folder = dirname(folder)) {
      visited.add(folder);
      const modules = join(folder, 'node_modules');
      for (const real of realPathOf(modules)) {
        folders.add(modules).add(real);
        for (const linked of linksIn(real)) if (!isWithin(linked, real)) packages.add(linked);
      }
    }
  }
  return [...folders];
}

/** Returns no elements if the host cannot read what `read` asks for. */
export function ifReadable<T>(read: () => readonly T[]): readonly T[] {
  try {
    return read();
  } catch {
    return [];
  }
}

const realPathOf = (path: string): readonly string[] =>
  existsSync(path) ? ifReadable(() => [realpathSync(path)]) : [];

/** Returns the real paths of the packages that are symbolic links. */
const linksIn = (modules: string): readonly string[] =>
  ifReadable(() => readdirSync(modules, { withFileTypes: true })).flatMap((entry) => {
    const path = join(modules, entry.name);
    if (entry.isSymbolicLink()) return realPathOf(path);
    return entry.name.startsWith('@') ? linksIn(path) : [];
  });
