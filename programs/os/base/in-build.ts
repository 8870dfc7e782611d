/** Locates files of the built package, regardless of the chunk in which this module ends up. */
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';

/** Returns the absolute path, or undefined if the package is not built. */
export function inBuild(path: string): string | undefined {
  for (let folder = dirname(fileURLToPath(import.meta.url)); folder !== dirname(folder); folder = dirname(folder)) {
    const found = [join(folder, path), join(folder, 'dist', path)].find((file) => existsSync(file));
    if (found !== undefined) return found;
  }
  return undefined;
}

const HERE = import.meta.url;
const OWN_FOLDERS = (HERE.endsWith('.ts') ? ['../../', '../../../services/'] : ['../']).map(
  (folder) => new URL(folder, HERE).href,
);

/** Whether a file's URL, or a stack frame that names it, belongs to the runtimes or the services. */
export const isOwnCode = (location: string): boolean => OWN_FOLDERS.some((folder) => location.includes(folder));
