/**
 * Bundles each bundled scenario with the models that it uses, on top of the engine that `orrery/sim` is: whoever asks for one by its name
 * need not load all models. They share what several of them use.
 */
import { mkdirSync, readdirSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { build } from 'esbuild';
import { ROOT, SHORT } from './sources.mjs';

/** All files lie in one folder, from which the engine's door has this path. */
const ENGINE = '../../sim/index.js';

const engineFromDoor = {
  name: 'engine-from-door',
  setup: ({ onResolve }) => onResolve({ filter: /\/sim\/index\.ts$/ }, () => ({ path: ENGINE, external: true })),
};

/**
 * esbuild has a file import every chunk that it can reach, for what loading might do, and through a room's door it reaches all of the room.
 * Loading a model does nothing (`sideEffects` in package.json), so only chunks that it takes names from have to be loaded.
 */
const FOR_EFFECTS = /\bimport\s*"\.\/chunk-\w+\.js";/g;

/**
 * The largest of the files that one loads, by which threads share out scenarios.
 * @param {string} name @param {ReadonlyMap<string, string>} texts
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
    target: 'node20',
    mainFields: ['module', 'main'],
    // Its other build wants Node's own modules.
    alias: { yaml: './node_modules/yaml/browser/index.js' },
    plugins: [engineFromDoor],
    legalComments: 'none',
    logLevel: 'warning',
  });
  const texts = new Map(outputFiles.map(({ path, text }) => [basename(path), text.replace(FOR_EFFECTS, '')]));
  mkdirSync(outdir, { recursive: true });
  for (const [name, text] of texts) writeFileSync(join(outdir, name), text);
  const mains = files.map((name) => name.replace(/ts$/, 'js')).map((name) => [name, largestLoaded(name, texts)]);
  writeFileSync(join(outdir, 'main-models.json'), JSON.stringify(Object.fromEntries(mains)));
}
