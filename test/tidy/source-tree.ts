/** Reads the real tree for the tidy rules. */
import { existsSync, readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseModule, type SourceModule } from './module.ts';
import { FOLDERS } from './layers.ts';

/** The programs that tests run follow the conventions of their frameworks, such as decorators. */
const PROGRAMS = /^test\/compatibility\/[^/]+\//;

/** Every TypeScript file of the product and of its tests, sorted by path. */
export function sourcePaths(root: string): string[] {
  return [...FOLDERS, 'test']
    .filter((folder) => existsSync(join(root, folder)))
    .flatMap((folder) =>
      readdirSync(join(root, folder), { recursive: true, encoding: 'utf8' }).map((path) => join(folder, path)),
    )
    .filter((path) => path.endsWith('.ts') && !path.includes('node_modules'))
    .map((path) => path.replaceAll('\\', '/'))
    .filter((path) => !PROGRAMS.test(path))
    .sort();
}

export const readSourceTree = (root: string): readonly SourceModule[] =>
  sourcePaths(root).map((path) => parseModule(path, readFileSync(join(root, path), 'utf8')));
