/** Locates the optional packages that only some services need. */
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { hostFiles } from '../../programs/node/project/file-view.ts';
import { asHost } from '../../programs/os/base/as-host.ts';

/** Returns the version of the package that a module belongs to. */
export const packageVersion = (module: string | undefined): string | undefined =>
  module && hostFiles.scope(dirname(module))?.version;

/** Returns the path of a module, as the scenario's folder or else Orrery resolves it, or undefined if it is not installed. */
export const findOptional = (request: string, folder: string): string | undefined =>
  asHost(() => {
    for (const from of [join(folder, 'scenario.js'), import.meta.url]) {
      try {
        return createRequire(from).resolve(request);
      } catch {
        // The next place may have it.
      }
    }
    return undefined;
  });
