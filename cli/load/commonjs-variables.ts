/**
 * Gives the CommonJS files of a bundle `__dirname`, `__filename` and a `require` for computed names. Packages with
 * WebAssembly find their files with these.
 */
import { posix } from 'node:path';
import { replaceByFile } from '../../sim/async/bundling.ts';
import { declareFiles, FILES, PATH } from './placeholders.ts';

/** esbuild's `define` option. It replaces only the variables that a file has not declared. */
export const COMMONJS_VARIABLES = { __dirname: 'orrery$dirname', __filename: 'orrery$filename' };

/** esbuild declares this function if it cannot resolve a call of `require`. */
const REQUIRE_HELPER = /^var __require = /m;
const USES = /orrery\$(?:dirname|filename)|(?<![.\w$])__require(?=\(|\.resolve\b)/g;

/** `inputs` are the bundle's files. */
export function withCommonJsVariables(bundle: string, inputs: ReadonlySet<string>): string {
  const hasRequire = REQUIRE_HELPER.test(bundle);
  if (!hasRequire && !bundle.includes('orrery$')) return bundle;
  const valueOf = (name: string, file: string): string => {
    if (name === '__require' && !hasRequire) return name;
    const path = JSON.stringify(PATH + (name === COMMONJS_VARIABLES.__dirname ? posix.dirname(file) : file));
    return name === '__require' ? `${FILES}.requireIn(${path})` : path;
  };
  const code = replaceByFile(bundle, inputs, USES, valueOf);
  return code.includes(FILES) ? code.replace(/^(#!.*\n)?/, (hashbang) => hashbang + declareFiles(FILES)) : code;
}
