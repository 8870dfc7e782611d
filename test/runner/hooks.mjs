/** Node's hooks for modules: types are stripped by esbuild, nothing is checked here (tsc does that). */
import { createHash, randomUUID } from 'node:crypto';
import { existsSync, mkdirSync, readFileSync, renameSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { transformSync, version } from 'esbuild';

const GLOBALS = new URL('./globals.mjs', import.meta.url).href;
const SECOND = '?second-copy';
const CACHE = fileURLToPath(new URL('../../node_modules/.cache/orrery-tests', import.meta.url));
const RELATIVE_SOURCE = /^\.\.?\/.*\.ts$/;

/** Resolves a relative import of a source file directly, which saves Node's search for its package and real path. */
function resolveSource(name, parentURL) {
  if (!RELATIVE_SOURCE.test(name) || !parentURL?.startsWith('file:')) return undefined;
  const url = new URL(name, parentURL);
  return existsSync(url) ? { url: url.href, shortCircuit: true } : undefined;
}

export function resolve(name, context, next) {
  if (name === '@jest/globals') return { url: GLOBALS, shortCircuit: true };
  const found = resolveSource(name, context.parentURL) ?? next(name, context);
  // The imports of a duplicated module are duplicated too.
  if (!context.parentURL?.endsWith(SECOND)) return found;
  return /^file:[^?]*$/.test(found.url) ? { ...found, url: found.url + SECOND } : found;
}

/** Compiles a file, or reads the result from a cache that is keyed by its content and the compiler's options. */
function compile(path) {
  const source = readFileSync(path, 'utf8');
  const options = {
    loader: 'ts',
    format: 'esm',
    target: 'node26',
    // As tsconfig.json: assigned fields make objects of derived classes twice as fast to build as defined ones.
    tsconfigRaw: { compilerOptions: { useDefineForClassFields: false } },
    sourcefile: basename(path),
    sourcemap: 'inline',
    sourcesContent: false,
  };
  const hash = createHash('sha256').update(JSON.stringify([version, options]));
  const cached = join(CACHE, hash.update(source).digest('hex'));
  if (existsSync(cached)) return readFileSync(cached, 'utf8');
  const { code } = transformSync(source, options);
  // Other test processes read the cache at the same time, so an entry appears by renaming.
  const temporary = `${cached}.${randomUUID()}`;
  mkdirSync(CACHE, { recursive: true });
  writeFileSync(temporary, code);
  renameSync(temporary, cached);
  return code;
}

export function load(url, context, next) {
  if (!/\.ts(\?|$)/.test(url) || url.includes('/node_modules/')) return next(url, context);
  return { format: 'module', source: compile(fileURLToPath(url)), shortCircuit: true };
}
