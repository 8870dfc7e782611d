/** Node's hooks for modules: types are stripped by esbuild, nothing is checked here (tsc does that). */
import { readFile } from 'node:fs/promises';
import { fileURLToPath } from 'node:url';
import { transform } from 'esbuild';

const GLOBALS = new URL('./globals.mjs', import.meta.url).href;
const SECOND = '?second-copy';

export async function resolve(name, context, next) {
  if (name === '@jest/globals') return { url: GLOBALS, shortCircuit: true };
  const found = await next(name, context);
  // The imports of a duplicated module are duplicated too.
  const second = context.parentURL?.endsWith(SECOND) && found.url.startsWith('file:') && !found.url.includes('?');
  return second ? { ...found, url: found.url + SECOND } : found;
}

export async function load(url, context, next) {
  if (!/\.ts(\?|$)/.test(url) || url.includes('/node_modules/')) return next(url, context);
  const path = fileURLToPath(url);
  const { code } = await transform(await readFile(path, 'utf8'), {
    loader: 'ts',
    format: 'esm',
    target: 'node20',
    // As tsconfig.json: assigned fields make objects of derived classes twice as fast to build as defined ones.
    tsconfigRaw: { compilerOptions: { useDefineForClassFields: false } },
    sourcefile: path,
    sourcemap: 'inline',
    sourcesContent: false,
  });
  return { format: 'module', source: code, shortCircuit: true };
}
