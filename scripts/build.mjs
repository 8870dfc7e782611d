/**
 * Builds the stages of dist/ whose sources have changed. Usage: node scripts/build.mjs [STAGE...]
 *
 * Without an argument it builds all stages. `engine` and `page` are always included. An outdated stage that is not
 * requested is removed, so that a benchmark never measures old code.
 */
import { createHash } from 'node:crypto';
import { cpSync, existsSync, mkdirSync, readdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { spawn } from 'node:child_process';
import { pathToFileURL } from 'node:url';
import { pruneTypes } from './prune-types.mjs';
import { ROOT, sourceDigests } from './sources.mjs';

const DIST = join(ROOT, 'dist');
const STAMPS = 'stages.json';

/**
 * `ignores` matches the sources that a stage cannot import, by the rules of test/tidy/layers.ts. `build` returns the
 * modules that need a licence notice. Each stage writes the folder of its name, and `engine` writes everything else.
 * The bundlers are imported lazily, because `npm start` and `npm test` usually find the build up to date.
 *
 * @type {Record<string, { ignores?: RegExp, build: (folder: string) => Promise<string[] | void> }>}
 */
const STAGES = {
  engine: { ignores: /^bench\//, build: buildRuntime },
  page: {
    ignores: /^(bench|cli|compose|scenarios)\//,
    build: async (folder) => (await import('./build-page.mjs')).buildPage(join(folder, 'page')),
  },
  types: { ignores: /^(bench|cli)\//, build: buildTypes },
  bench: { build: async (folder) => (await import('./build-engine.mjs')).buildBench(folder) },
};

/** @param {string} folder */
async function buildRuntime(folder) {
  const { buildEngine } = await import('./build-engine.mjs');
  const { buildScenarios } = await import('./build-scenarios.mjs');
  const [modules] = await Promise.all([buildEngine(folder), buildScenarios(folder)]);
  await writeSchema(folder);
  await writeScenarioList(folder);
  return modules;
}

/** @param {string} folder */
async function buildTypes(folder) {
  const compiler = join(ROOT, 'node_modules/typescript/bin/tsc');
  // `npm run types` checks the types. The declarations are the same without the check.
  const args = [compiler, '-p', 'tsconfig.build.json', '--noCheck', '--outDir', join(folder, 'types')];
  const types = spawn(process.execPath, args, { cwd: ROOT, stdio: 'inherit' });
  await new Promise((resolve, reject) => {
    types.on('error', reject);
    types.on('exit', (code) => (code === 0 ? resolve(undefined) : reject(new Error('tsc failed'))));
  });
  const { exports } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'));
  const entries = Object.values(exports).flatMap((entry) => entry.types?.default.replace('./dist/types/', '') ?? []);
  // Both module formats use one set of CommonJS declarations, so that a class has the same type in both. An ES module gets
  // them through a file of its own format, without which the compiler would allow a default import.
  for (const file of pruneTypes(join(folder, 'types'), entries))
    writeFileSync(file.replace(/ts$/, 'mts'), `export * from './${basename(file, '.d.ts')}.js';\n`);
  writeFileSync(join(folder, 'types/package.json'), '{ "type": "commonjs" }\n');
}

/**
 * Writes the JSON Schemas of YAML designs and of `x-orrery`, for editors.
 *
 * @param {string} folder
 */
async function writeSchema(folder) {
  const { designSchema } = await import(pathToFileURL(join(folder, 'design/index.js')).href);
  writeFileSync(join(folder, 'design.schema.json'), `${JSON.stringify(designSchema())}\n`);
  const { SETTINGS } = await import(pathToFileURL(join(folder, 'compose/settings/settings-schema.js')).href);
  const { composeSchema } = await import('./compose-schema.mjs');
  writeFileSync(join(folder, 'compose.schema.json'), `${JSON.stringify(composeSchema(SETTINGS))}\n`);
}

/**
 * Writes the scenario list, so that `orrery list` and completion do not have to load the scenarios.
 *
 * @param {string} folder
 */
async function writeScenarioList(folder) {
  const { bundledList } = await import(pathToFileURL(join(folder, 'cli/load/scenario-list.js')).href);
  writeFileSync(join(folder, 'scenarios/list.json'), JSON.stringify(bundledList()));
}

/**
 * Replaces dist/ by renaming, so that no process sees a partial build.
 *
 * @param {string} fresh
 */
function replaceDist(fresh) {
  const old = `${fresh}-old`;
  if (existsSync(DIST)) renameSync(DIST, old);
  renameSync(fresh, DIST);
  rmSync(old, { recursive: true, force: true });
}

/**
 * Copies the output of these stages from dist/.
 *
 * @param {readonly string[]} stages
 * @param {string} folder
 */
function copyStages(stages, folder) {
  for (const name of existsSync(DIST) ? readdirSync(DIST) : [])
    if (stages.includes(name in STAGES ? name : 'engine'))
      cpSync(join(DIST, name), join(folder, name), { recursive: true });
}

/**
 * @param {string} stage
 * @param {Record<string, string>} sources
 */
function digestOf(stage, sources) {
  const inputs = Object.entries(sources).filter(([path]) => !STAGES[stage].ignores?.test(path));
  return createHash('sha256').update(JSON.stringify(inputs)).digest('hex');
}

const all = Object.keys(STAGES);
const requested = process.argv.length > 2 ? ['engine', 'page', ...process.argv.slice(2)] : all;
const unknown = requested.find((stage) => !all.includes(stage));
if (unknown !== undefined) {
  console.error(`orrery: unknown build stage "${unknown}". Give no argument, or any of: ${all.join(' ')}`);
  process.exit(2);
}

const sources = sourceDigests();
const previous = existsSync(join(DIST, STAMPS)) ? JSON.parse(readFileSync(join(DIST, STAMPS), 'utf8')) : {};
const current = all.filter((stage) => previous[stage]?.digest === digestOf(stage, sources));
const needed = all.filter((stage) => requested.includes(stage) && !current.includes(stage));
if (needed.length === 0 && current.length === Object.keys(previous).length) {
  console.error('orrery: the build is up to date');
} else {
  const began = performance.now();
  console.error(['orrery: building', ...needed, '…'].join(' '));
  const { writeNotices } = await import('./notices.mjs');
  const fresh = join(ROOT, `.build-${process.pid}`);
  mkdirSync(fresh);
  try {
    copyStages(current, fresh);
    const stamps = Object.fromEntries(current.map((stage) => [stage, previous[stage]]));
    await Promise.all(
      needed.map(async (stage) => {
        stamps[stage] = { digest: digestOf(stage, sources), modules: await STAGES[stage].build(fresh) };
      }),
    );
    writeNotices(join(fresh, 'NOTICES.txt'), [...stamps.engine.modules, ...stamps.page.modules]);
    writeFileSync(join(fresh, STAMPS), JSON.stringify(stamps));
    // The command line compares these digests with the sources, to warn about an outdated build.
    writeFileSync(join(fresh, 'build.json'), `${JSON.stringify(sources, null, 1)}\n`);
    replaceDist(fresh);
  } catch (error) {
    console.error(`orrery: build failed: ${error instanceof Error ? error.message : error}`);
    process.exitCode = 1;
  } finally {
    rmSync(fresh, { recursive: true, force: true });
  }
  if (process.exitCode !== 1) console.error(`orrery: built in ${((performance.now() - began) / 1000).toFixed(1)} s`);
}
