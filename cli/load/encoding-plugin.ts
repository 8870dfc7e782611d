/** Decodes a user's source files for esbuild, which assumes UTF-8. */
import { readFileSync } from 'node:fs';
import type { Plugin } from 'esbuild';
import { readText } from '../../harness/host/files.ts';
import { withImportMeta } from './data-files.ts';
import { isInPackages } from '../../programs/os/base/host-paths.ts';

/** Reads a file in its detected encoding, or reports an error that names it. Files in packages are UTF-8. */
export const encodingPlugin: Plugin = {
  name: 'orrery-decoded-text',
  setup(build) {
    build.onLoad({ filter: /\.[cm]?[jt]s$/i }, ({ path }) => {
      try {
        const isInPackage = isInPackages(path);
        const text = isInPackage ? readFileSync(path, 'utf8') : readText(path, 'scenario file');
        const contents = withImportMeta(text);
        return isInPackage && contents === text ? undefined : { contents, loader: /ts$/i.test(path) ? 'ts' : 'js' };
      } catch (error) {
        return { errors: [{ text: (error as Error).message }] };
      }
    });
  },
};
