/** The compiler emits a declaration for every source file. This removes those that no public type refers to. */
import { readdirSync, readFileSync, rmSync } from 'node:fs';
import { dirname, join } from 'node:path';

const SPECIFIER = /(?:from |import |import\()['"](\.[^'"]*)\.ts['"]/g;

/**
 * @param {string} folder The folder of the declarations.
 * @param {readonly string[]} entries The paths of the public declarations in it. `*` stands for any part of a path.
 * @returns {string[]} The files of the entries.
 */
export function pruneTypes(folder, entries) {
  const all = readdirSync(folder, { recursive: true, encoding: 'utf8' })
    .map((path) => path.replaceAll('\\', '/'))
    .filter((path) => path.endsWith('.d.ts'));
  /** @type {(path: string, entry: string) => boolean} */
  const matches = (path, entry) => {
    const [before = '', after] = entry.split('*');
    return after === undefined ? path === entry : path.startsWith(before) && path.endsWith(after);
  };
  const files = all.filter((path) => entries.some((entry) => matches(path, entry))).map((path) => join(folder, path));
  const kept = new Set(files);
  const emitted = new Set(all.map((path) => join(folder, path)));
  for (const file of kept) {
    for (const [, target] of readFileSync(file, 'utf8').matchAll(SPECIFIER)) {
      const imported = join(dirname(file), `${target}.d.ts`);
      if (emitted.has(imported)) kept.add(imported);
    }
  }
  for (const file of emitted) {
    if (kept.has(file)) continue;
    rmSync(file);
    rmSync(`${file}.map`, { force: true });
  }
  return files;
}
