/**
 * Builds dist/: the runtime code (build-engine.mjs, build-scenarios.mjs), the assets of HTML reports (build-page.mjs)
 * and the type declarations. It does nothing if no source has changed since the last build. Usage: node
 * scripts/build.mjs
 */
import { copyFileSync, existsSync, mkdirSync, readFileSync, renameSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { spawn } from 'node:child_process';
import { pathToFileURL } from 'node:url';
import { pruneTypes } from './prune-types.mjs';
import { ROOT, sourceDigests } from './sources.mjs';

const DIST = join(ROOT, 'dist');
const STAMP = 'build.json';

/** @returns {string | undefined} The stamp of the existing build. */
function lastStamp() {
  const path = join(DIST, STAMP);
  return existsSync(path) ? readFileSync(path, 'utf8') : undefined;
}

/** @param {string} folder */
async function buildTypes(folder) {
  const compiler = join(ROOT, 'node_modules/typescript/bin/tsc');
  const types = spawn(process.execPath, [compiler, '-p', 'tsconfig.build.json', '--outDir', join(folder, 'types')], {
    cwd: ROOT,
    stdio: 'inherit',
  });
  await new Promise((resolve, reject) => {
    types.on('error', reject);
    types.on('exit', (code) => (code === 0 ? resolve(undefined) : reject(new Error('type checking failed'))));
  });
  const { exports } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'));
  const entries = Object.values(exports).flatMap((entry) => entry.types?.replace('./dist/types/', '') ?? []);
  pruneTypes(join(folder, 'types'), entries);
  copyFileSync(join(folder, 'types/programs/assert/index.d.ts'), join(folder, 'types/programs/assert/index.d.cts'));
}

/**
 * Writes the JSON Schemas of YAML designs and of `x-orrery`, for editors.
 *
 * @param {string} folder
 */
async function writeSchema(folder) {
  const { designSchema } = await import(pathToFileURL(join(folder, 'design/index.js')).href);
  writeFileSync(join(folder, 'design.schema.json'), `${JSON.stringify(designSchema())}\n`);
  const { SETTINGS } = await import(pathToFileURL(join(folder, 'compose/settings-schema.js')).href);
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

const stamp = `${JSON.stringify(sourceDigests(), null, 1)}\n`;
if (stamp === lastStamp()) {
  console.error('orrery: the build is up to date');
} else {
  const began = performance.now();
  console.error('orrery: building …');
  // Imported lazily, because `npm start` and `npm test` usually find the build up to date.
  const { buildEngine } = await import('./build-engine.mjs');
  const { buildPage } = await import('./build-page.mjs');
  const { buildScenarios } = await import('./build-scenarios.mjs');
  const { writeNotices } = await import('./notices.mjs');
  const fresh = join(ROOT, `.build-${process.pid}`);
  mkdirSync(fresh);
  try {
    const [modules, pageModules] = await Promise.all([
      buildEngine(fresh),
      buildPage(join(fresh, 'page')),
      buildScenarios(fresh),
      buildTypes(fresh),
    ]);
    writeNotices(join(fresh, 'NOTICES.txt'), [...modules, ...pageModules]);
    await writeSchema(fresh);
    await writeScenarioList(fresh);
    writeFileSync(join(fresh, STAMP), stamp);
    replaceDist(fresh);
  } catch (error) {
    console.error(`orrery: build failed: ${error instanceof Error ? error.message : error}`);
    process.exitCode = 1;
  } finally {
    rmSync(fresh, { recursive: true, force: true });
  }
  if (process.exitCode !== 1) console.error(`orrery: built in ${((performance.now() - began) / 1000).toFixed(1)} s`);
}
