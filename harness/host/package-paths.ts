/** Resolves paths from the package root, wherever the build has placed the calling module. */
import { existsSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';

function rootAbove(file: string): string {
  let folder = dirname(file);
  while (!existsSync(join(folder, 'package.json'))) {
    const above = dirname(folder);
    if (above === folder) throw new Error(`orrery: there is no package.json above ${file}`);
    folder = above;
  }
  return folder;
}

const ROOT = rootAbove(fileURLToPath(import.meta.url));

export const inPackage = (path: string): string => join(ROOT, path);

/** Returns the candidate file names of a bundled scenario, longest first. The first one that exists defines it. */
export function scenarioStems(name: string): readonly string[] {
  const words = name.split('-');
  return words.map((_, i) => words.slice(0, words.length - i).join('-'));
}

/** Returns the source file of a bundled scenario. */
export function scenarioFile(name: string): string {
  const file = scenarioStems(name)
    .map((stem) => inPackage(`scenarios/${stem}.ts`))
    .find((path) => existsSync(path));
  if (file === undefined) throw new Error(`orrery: no file in ${inPackage('scenarios')} defines ${name}`);
  return file;
}
