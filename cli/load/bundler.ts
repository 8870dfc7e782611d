/** esbuild, loaded by the first command that bundles something. */
import { createRequire } from 'node:module';
import type * as Esbuild from 'esbuild';

/** Not by `import`, for which Node reads all of its code twice: once to find the names that it exports. */
export const bundler = (): typeof Esbuild => createRequire(import.meta.url)('esbuild') as typeof Esbuild;
