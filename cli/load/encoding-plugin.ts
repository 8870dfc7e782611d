/** Decodes a user's source files for esbuild, which assumes UTF-8. */
import { sep } from 'node:path';
import type { Plugin } from 'esbuild';
import { readText } from '../host/files.ts';

/** Reads a file in its detected encoding, or reports an error that names it. Files in packages are left to esbuild. */
export const encodingPlugin: Plugin = {
  name: 'orrery-decoded-text',
  setup(build) {
    build.onLoad({ filter: /\.[cm]?[jt]s$/i }, ({ path }) => {
      if (path.includes(`${sep}node_modules${sep}`)) return undefined;
      try {
        return { contents: readText(path, 'scenario file'), loader: /ts$/i.test(path) ? 'ts' : 'js' };
      } catch (error) {
        return { errors: [{ text: (error as Error).message }] };
      }
    });
  },
};
