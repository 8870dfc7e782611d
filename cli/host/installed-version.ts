import { existsSync, readFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { join } from 'node:path';
import { inPackage } from '../../harness/host/package-paths.ts';

/** Returns the version of a package that Orrery would import, or undefined if it is not installed. */
export function installedVersion(name: string): string | undefined {
  const folders = createRequire(inPackage('package.json')).resolve.paths(name) ?? [];
  const found = folders.map((folder) => join(folder, name, 'package.json')).find((path) => existsSync(path));
  return found && (JSON.parse(readFileSync(found, 'utf8')) as { readonly version: string }).version;
}
