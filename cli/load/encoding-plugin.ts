/** A user's code in any encoding, for the bundler, which takes everything for UTF-8. */
import { sep } from 'node:path';
import type { Plugin } from 'esbuild';
import { readText } from '../host/files.ts';

/** Reads it as it was meant, or refuses it by name. Packages are left to the bundler. */
export const decodedText: Plugin = {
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
