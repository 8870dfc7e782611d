/**
 * Bundles each bundled scenario with only the models that it uses, with the engine as an external. Running one scenario
 * by name then does not load all models. Code that several scenarios use goes into shared chunks.
 */
import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { build } from 'esbuild';
import { ROOT, SHORT } from './sources.mjs';

/** The path of the engine's internal entry point from the output folder. It has the public names too. */
const ENGINE = '../../sim/internal.js';

const externalEngine = {
  name: 'external-engine',
  setup: ({ onResolve }) =>
    onResolve({ filter: /\/sim\/(index|internal)\.ts$/ }, () => ({ path: ENGINE, external: true })),
};

/**
 * Matches side-effect imports of chunks, which are removed. esbuild emits one for every reachable chunk, and an index
 * module reaches its whole folder. Models have no side effects (`sideEffects` in package.json), so only chunks that
 * provide names need loading.
 */
const FOR_EFFECTS = /\bimport\s*"\.\/chunk-\w+\.js";/g;

/**
 * Returns the largest file that a scenario loads. Scenarios are grouped by it when they are assigned to threads.
 *
 * @param {string} name
 *
 * @param {ReadonlyMap<string, string>} texts
 */
function largestLoaded(name, texts) {
  const loaded = new Set([name]);
  for (const one of loaded) for (const [, chunk] of texts.get(one).matchAll(/from\s*"\.\/(.*?)"/g)) loaded.add(chunk);
  return [...loaded].reduce((a, b) => (texts.get(b).length > texts.get(a).length ? b : a));
}

/** @param {string} folder */
export async function buildScenarios(folder) {
  const files = readdirSync(join(ROOT, 'scenarios')).filter((name) => name.endsWith('.ts') && name !== 'index.ts');
  const outdir = join(folder, 'scenarios/single');
  const { outputFiles } = await build({
    absWorkingDir: ROOT,
    entryPoints: files.map((name) => `scenarios/${name}`),
    outdir,
    write: false,
    outbase: 'scenarios',
    chunkNames: '[name]-[hash]',
    bundle: true,
    splitting: true,
    ...SHORT,
    format: 'esm',
    platform: 'node',
    target: 'node26',
    mainFields: ['module', 'main'],
    // The default build of yaml needs Node's built-in modules.
    alias: { yaml: './node_modules/yaml/browser/index.js' },
    plugins: [externalEngine],
    legalComments: 'none',
    logLevel: 'warning',
  });
  const texts = new Map(outputFiles.map(({ path, text }) => [basename(path), text.replace(FOR_EFFECTS, '')]));
  mkdirSync(outdir, { recursive: true });
  for (const [name, text] of texts) writeFileSync(join(outdir, name), text);
  const mains = files.map((name) => name.replace(/ts$/, 'js')).map((name) => [name, largestLoaded(name, texts)]);
  writeFileSync(join(outdir, 'main-models.json'), JSON.stringify(Object.fromEntries(mains)));
}
