/** Scripts of pages made as small as they get, for pages whose size matters more than the seconds it takes to write them. */
import { createRequire } from 'node:module';
import type * as Terser from 'terser';

/** By script: the page's own is the same in every page, and so is most of the simulator. */
const made = new Map<string, string>();

/**
 * The same program in less. Takes about 3 s for an engine: esbuild has left little to remove, but what goes by the same names
 * everywhere is easier to guess, and so takes 4 % less room once packed.
 */
export function tightened(script: string): string {
  const known = made.get(script);
  if (known !== undefined) return known;
  const { minify_sync: minify } = createRequire(import.meta.url)('terser') as typeof Terser;
  // No function of ours is asked for its length.
  const { code } = minify(script, { ecma: 2020, compress: { ecma: 2020, passes: 2, keep_fargs: false } });
  if (code === undefined) throw new Error('terser gave no code for the script of a page');
  made.set(script, code);
  return code;
}
