/** Finds the JavaScript file behind an executable, such as those in node_modules/.bin. */
import { dirname, join, resolve } from 'node:path';
import { packageFoldersFrom, type FileView } from './file-view.ts';

export interface Executable {
  readonly main: string;
  readonly env: Readonly<Record<string, string>>;
}

/** Returns the path of a package's executable that a package script in `cwd` could call by name. */
export const installedExecutable = (files: FileView, cwd: string, name: string): string | undefined =>
  packageFoldersFrom(cwd)
    .map((folder) => join(folder, '.bin', name))
    .find((path) => files.isFile(path));

/**
 * Follows npm's symbolic links and pnpm's shell shims. Returns undefined for any other shell script and for a compiled
 * program.
 */
export function executableAt(files: FileView, path: string): Executable | undefined {
  const main = files.real(path);
  const text = files.read(main);
  if (text.slice(0, 16).includes('\0')) return undefined;
  if (!/^#!.*\b(?:ba|da|z)?sh\b/.test(text) && !main.endsWith('.sh')) return { main, env: {} };
  const [, target] = /\bnode(?:\.exe)?"?\s+(?:-\S+\s+)*"\$basedir(?:_win)?\/([^"]+)"\s+"\$@"/.exec(text) ?? [];
  if (target === undefined) return undefined;
  const [, nodePath] = /^\s*export NODE_PATH="([^"$]+)"/m.exec(text) ?? [];
  return {
    main: files.real(resolve(dirname(main), target)),
    env: nodePath === undefined ? {} : { NODE_PATH: nodePath },
  };
}
