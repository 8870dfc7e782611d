/** Runs an example project's own tests in a separate folder, where `orrery` resolves by its package name. */
import { spawnSync } from 'node:child_process';
import { cpSync, mkdirSync, rmSync, symlinkSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { makeFolder } from '../support/folders.ts';

/** Returns the output of `node --test`. */
export const testsOf = (name: string, packages: readonly string[]): string =>
  inExample(
    name,
    packages,
    (cwd) => spawnSync(process.execPath, ['--test', '--test-reporter=tap'], { cwd, encoding: 'utf8' }).stdout,
  );

/** Calls `act` with a copy of the example. `packages` are linked from this checkout instead of installed. */
export function inExample<T>(name: string, packages: readonly string[], act: (folder: string) => T): T {
  const project = makeFolder(name);
  try {
    const isOwn = (path: string): boolean => !path.includes('node_modules');
    cpSync(resolve('examples', name), project, { recursive: true, filter: isOwn });
    mkdirSync(join(project, 'node_modules'));
    symlinkSync(resolve('.'), join(project, 'node_modules/orrery'));
    for (const one of packages) symlinkSync(resolve('node_modules', one), join(project, 'node_modules', one));
    return act(project);
  } finally {
    rmSync(project, { recursive: true, force: true });
  }
}
