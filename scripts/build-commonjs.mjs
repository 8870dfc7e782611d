/**
 * Builds the library as CommonJS, for loaders that cannot `require` an ES module, such as Jest's. Node and bundlers get
 * the ES modules for `require` too, through the conditions `module-sync` and `module`, and so load one engine.
 *
 * esbuild splits only ES modules into shared chunks, so each chunk is converted afterwards.
 */
import { appendFileSync, mkdirSync, writeFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { build, transform } from 'esbuild';
import { ROOT, SHORT } from './sources.mjs';

/** Jest runs modules in a `vm` context, where every access to a global is slow. Both formats make the frequent ones constants. */
export const FAST_GLOBALS =
  'const { Array, ArrayBuffer, Float64Array, JSON, Map, Math, Number, Object, Reflect, Set, String, Symbol } = globalThis;';

/**
 * In a `vm` context, Node's own functions, such as `structuredClone` and `assert`, create objects of the main realm, so
 * `instanceof` has to accept the built-in classes of both realms.
 */
const PRELUDE = `
${FAST_GLOBALS}
const [AnyMap, AnySet, AnyError] = [Map, Set, Error].map((own) => {
  const main = require('node:vm').runInThisContext(own.name);
  return { [Symbol.hasInstance]: (value) => value instanceof own || value instanceof main };
});
const moduleUrl = require('node:url').pathToFileURL(__filename).href;`;

/**
 * Yarn Plug'n'Play ignores `module-sync`, so an entry point also forwards to its ES module if Node's own loader runs it.
 * Jest's `require` has no extensions.
 */
const FORWARD = `
if (process.features.require_module && require.extensions?.['.js'])
  return void (module.exports = require(__filename.replace(/cjs$/, 'js')));`;

const TWO_ENGINES =
  'Orrery was loaded with both import and require, and this module loader would create an engine for each. ' +
  'Use the same module format for a test and its scenarios.';

/**
 * Makes the engine of a build throw if the other format is loaded too, as with `--no-experimental-require-module`. One engine
 * would take the other's `CallError` for a bug in an actor.
 *
 * @param {import('esbuild').Metafile} metafile
 * @param {'js' | 'cjs'} extension
 */
export function rejectSecondEngine({ outputs }, extension) {
  const chunk = Object.keys(outputs).find((path) => 'sim/world/calls/call-error.ts' in outputs[path].inputs);
  // The mark is no global, because simulated programs would hide and restore that in each of their turns.
  const loaded = `(Symbol[Symbol.for('orrery.format')] ??= '${extension}')`;
  const check = `if (${loaded} !== '${extension}') throw new Error('${TWO_ENGINES}');\n`;
  appendFileSync(join(ROOT, chunk.replace(/js$/, extension)), check);
}

/**
 * Writes an ES module of the build as a `.cjs` file. Jest does not transform these, even in a linked package.
 *
 * @param {{ path: string, text: string }} module
 */
export async function writeCommonJs({ path, text }) {
  const source = text
    .replace(/\b((?:from|import) ["']\.\.?\/[\w./-]+)\.js(?=["'];$)/gm, '$1.cjs')
    .replace(/\binstanceof (Map|Set|Error)\b/g, 'instanceof Any$1');
  const define = { 'import.meta.url': 'moduleUrl' };
  const banner = `'use strict';${basename(dirname(path)) === 'chunks' ? '' : FORWARD}${PRELUDE}`;
  const { code } = await transform(source, { ...SHORT, format: 'cjs', target: 'node26', define, banner });
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path.replace(/js$/, 'cjs'), code);
}

/** @param {import('esbuild').BuildOptions} options The options for a build of ES modules. */
export async function buildCommonJs(options) {
  const unminified = { minifyWhitespace: false, lineLimit: 0 };
  const { outputFiles, metafile } = await build({ ...options, ...unminified, write: false, metafile: true });
  await Promise.all(outputFiles.map(writeCommonJs));
  rejectSecondEngine(metafile, 'cjs');
}
