/** Loads esbuild on first use. */
import { createRequire } from 'node:module';
import type * as Esbuild from 'esbuild';

/** Uses `require`, because `import` makes Node parse the package a second time to find its export names. */
export const bundler = (): typeof Esbuild => createRequire(import.meta.url)('esbuild') as typeof Esbuild;
