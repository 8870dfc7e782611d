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
