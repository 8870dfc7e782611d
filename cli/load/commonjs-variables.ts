/**
 * Gives the CommonJS files of a bundle `__dirname`, `__filename` and a `require` for computed names. Packages with
 * WebAssembly find their files with these.
 */
import { posix } from 'node:path';
import { declareFiles, FILES, PATH } from './placeholders.ts';

/** esbuild's `define` option. It replaces only the variables that a file has not declared. */
export const COMMONJS_VARIABLES = { __dirname: 'orrery$dirname', __filename: 'orrery$filename' };

/** esbuild declares this function if it cannot resolve a call of `require`. */
const REQUIRE_HELPER = /^var __require = /m;
const USES = /orrery\$(?:dirname|filename)|(?<![.\w$])__require(?=\(|\.resolve\b)/g;

/** `inputs` are the bundle's files. esbuild starts the code of each with a comment that names it. No line moves. */
export function withCommonJsVariables(bundle: string, inputs: ReadonlySet<string>): string {
  const hasRequire = REQUIRE_HELPER.test(bundle);
  if (!hasRequire && !bundle.includes('orrery$')) return bundle;
  let file: string | undefined;
  const valueOf = (name: string): string => {
    if (file === undefined || (name === '__require' && !hasRequire)) return name;
    const path = JSON.stringify(PATH + (name === COMMONJS_VARIABLES.__dirname ? posix.dirname(file) : file));
    return name === '__require' ? `${FILES}.requireIn(${path})` : path;
  };
  const lines = bundle.split('\n').map((line) => {
    if (line.startsWith('// ') && inputs.has(line.slice(3))) file = line.slice(3);
    return line.replace(USES, valueOf);
  });
  const code = lines.join('\n');
  return code.includes(FILES) ? code.replace(/^(#!.*\n)?/, (hashbang) => hashbang + declareFiles(FILES)) : code;
}
