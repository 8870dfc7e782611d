/** Bundles the standalone script of `orrery run` (cli/standalone.ts) and writes its V8 code cache. */
import { execFile } from 'node:child_process';
import { readFileSync, writeFileSync } from 'node:fs';
import { join, relative } from 'node:path';
import { promisify } from 'node:util';
import { build } from 'esbuild';
import { ROOT } from './sources.mjs';

/** Lazily imported modules that the script never needs: the other commands, the bundled scenarios and Node programs. */
const UNUSED = /^(cli\/commands\/(?!run\.)|cli\/project\/watch|cli\/load\/scenario-list|scenarios\/|programs\/|sim\/)/;

const WITHOUT_UNUSED = {
  name: 'without-unused',
  setup({ onResolve, onLoad }) {
    onResolve({ filter: /^\.\.?\// }, ({ kind, path, resolveDir }) => {
      if (kind !== 'dynamic-import') return undefined;
      const module = relative(ROOT, join(resolveDir, path)).replaceAll('\\', '/');
      return UNUSED.test(module) ? { path: module, namespace: 'unused' } : undefined;
    });
    onLoad({ filter: /.*/, namespace: 'unused' }, ({ path }) => ({
      contents: `throw new Error('orrery: ${path} is not part of the standalone script');`,
    }));
  },
};

/**
 * Escapes the characters that esbuild leaves in regular expressions and tagged templates. An ASCII script loads without
 * decoding. `String.raw` keeps an escape as written, which is only equivalent in the source of a regular expression.
 *
 * @param {string} code
 */
const toAscii = (code) =>
  code.replaceAll(/[\u0080-\uffff]/g, (unit) => `\\u${unit.charCodeAt(0).toString(16).padStart(4, '0')}`);

/**
 * @param {string} folder
 * @param {import('esbuild').BuildOptions} shared The options of the engine's build.
 */
export async function buildStandalone(folder, shared) {
  const single = { ...shared, splitting: false, outExtension: { '.js': '.cjs' } };
  await Promise.all([
    build({
      ...single,
      entryPoints: ['cli/standalone.ts'],
      format: 'cjs',
      // A `vm` script has neither `import()` nor `import.meta`.
      supported: { 'dynamic-import': false },
      define: { ...shared.define, 'import.meta.url': 'SCRIPT_URL' },
      banner: { js: `'use strict';const SCRIPT_URL=require('node:url').pathToFileURL(__filename).href;` },
      plugins: [...shared.plugins, WITHOUT_UNUSED],
    }),
    build({ ...single, entryPoints: ['cli/write-code-cache.ts'], outExtension: { '.js': '.mjs' } }),
  ]);
  const script = join(folder, 'cli/standalone.cjs');
  writeFileSync(script, toAscii(readFileSync(script, 'utf8')));
  await promisify(execFile)(process.execPath, [join(folder, 'cli/write-code-cache.mjs'), script], {
    cwd: ROOT,
    env: { ...process.env, NODE_OPTIONS: '' },
  });
  // The cache fits only this version of Node, so an installed package writes its own.
  writeFileSync(join(folder, 'cli/.npmignore'), '*.cache\n');
}
