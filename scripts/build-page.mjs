/**
 * Bundles the assets that HTML reports embed:
 * - page.js, page.css and the loader load.js for the report of a run, and tables.css for reports without a script.
 * - services.js and services.css, which the report of a run with services adds.
 * - engine.js, the part of the simulator that every scenario needs. engine.json lists the modules of sim/ that it
 *   provides, in order, with their exports. The rest of a scenario's code is bundled when its report is written.
 * - yaml.js and valibot.js, which models import, because an installed package does not include them.
 * - workbench.js, workbench.css and workbench-engine.js for `orrery open`. The script includes CodeMirror, and
 *   the engine also parses YAML designs.
 *
 * Usage: node scripts/build-page.mjs folder
 */
import { mkdirSync, writeFileSync } from 'node:fs';
import { basename, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { build } from 'esbuild';
import { native } from './native-stdlib.mjs';
import { ROOT } from './sources.mjs';

const shared = {
  absWorkingDir: ROOT,
  bundle: true,
  minify: true,
  // With the neutral platform, any import of a Node API fails the build.
  platform: 'neutral',
  mainFields: ['module', 'main'],
  format: 'iife',
  target: ['es2022', 'chrome145', 'firefox144', 'safari26.2'],
  legalComments: 'none',
  logLevel: 'warning',
  // Only async nodes use it, and no page includes them.
  logOverride: { 'empty-import-meta': 'silent' },
  metafile: true,
};

/** A browser cannot interrupt code, so it calls none of these exports but `withinTimeout`, which then has no limit. */
const NODE_ONLY = {
  'callback-guard.ts': 'afterInterruption, withinTimeout = (callback) => callback.call()',
  'repair.ts': 'inOwnAsyncContext, repairProcess',
  'sampler.ts': 'placeIn, returnsWhileSampled, sharedSampler',
  'timed-guard.ts': 'TimedGuard',
};

/** A browser has no inspector. */
const INSPECTOR_ONLY = { 'private-field-reader.ts': 'PrivateFieldReader' };

/** A design has no programs, so its search never runs a drill. */
const PROGRAMS_ONLY = { 'drill-pilot.ts': 'DrillPilot' };

/** A report replays its run with a full recording. */
const LIGHT_RECORDING_ONLY = { 'write-tracker.ts': 'WriteTracker, untracked = (value) => value' };

/** An exercise is an async node, which a browser cannot run. */
const EXERCISES_ONLY = { 'exercise-steps.ts': 'exerciseSteps' };

/**
 * Leaves the exports of these modules undefined.
 * @param {string} folder
 * @param {Record<string, string>} modules
 */
const without = (folder, modules) => ({
  name: `without-${folder}`,
  setup: (bundle) =>
    bundle.onLoad(
      { filter: new RegExp(String.raw`${folder}[/\\](${Object.keys(modules).join('|')})$`) },
      ({ path }) => ({
        contents: `export let ${modules[basename(path)]};`,
      }),
    ),
});

const withoutNode = [without('hangs', NODE_ONLY), without('values', INSPECTOR_ONLY)];

/**
 * Bundles the report's worker so that it exposes these modules.
 * @param {readonly string[]} modules
 * @param {readonly string[][]} [names] Their exports. With these, each module is an array, which saves the names.
 */
async function engineWith(modules, names) {
  const imports = modules.map((path, i) => `import * as m${i} from './${path}';`);
  const values = modules.map((_, i) => (names ? `[${names[i].map((name) => `m${i}.${name}`).join()}]` : `m${i}`));
  const offered = `self.orrery = { serve, beginLoading, modules: [${values.join()}] };`;
  const { metafile, outputFiles } = await build({
    ...shared,
    stdin: {
      contents: [
        "import { serve } from './reports/page/engine/serve.ts';",
        "import { beginLoading } from './sim/world/host/loading.ts';",
        ...imports,
        offered,
      ].join('\n'),
      resolveDir: ROOT,
      loader: 'ts',
    },
    write: false,
    charset: 'utf8',
    // immer reads NODE_ENV. Nothing else uses a Node global.
    define: { 'process.env.NODE_ENV': '"production"' },
    plugins: [native, ...withoutNode, without('recording', LIGHT_RECORDING_ONLY), without('trace', EXERCISES_ONLY)],
  });
  const [output] = Object.values(metafile.outputs);
  const used = Object.entries(output?.inputs ?? {})
    .filter(([path, { bytesInOutput }]) => path.startsWith('sim/') && path !== 'sim/index.ts' && bytesInOutput > 0)
    .map(([path]) => path)
    .sort();
  return { script: outputFiles[0]?.text.trim() ?? '', used };
}

/** Exposing a whole module can pull in more modules, so this repeats until the set is stable. */
async function buildEngineScript(folder) {
  let modules = [];
  let { script, used } = await engineWith(modules);
  while (used.length > modules.length) {
    modules = used;
    ({ script, used } = await engineWith(modules));
  }
  const worker = {};
  new Function('self', script)(worker);
  const names = worker.orrery.modules.map(Object.keys);
  const exported = modules.map((path, i) => [path, names[i]]);
  writeFileSync(join(folder, 'engine.js'), (await engineWith(modules, names)).script);
  writeFileSync(join(folder, 'engine.json'), `${JSON.stringify(Object.fromEntries(exported))}\n`);
}

/**
 * @param {string} folder
 * @returns {Promise<string[]>} The paths of the bundled modules, for the licence notices.
 */
export async function buildPage(folder) {
  mkdirSync(folder, { recursive: true });
  const [, ...bundles] = await Promise.all([
    buildEngineScript(folder),
    build({
      ...shared,
      entryPoints: [
        { in: 'reports/page/main.ts', out: 'page' },
        { in: 'reports/page/page.css', out: 'page' },
        { in: 'reports/page/tables.css', out: 'tables' },
        { in: 'reports/page/load.ts', out: 'load' },
        { in: 'reports/page/services/main.ts', out: 'services' },
        { in: 'reports/page/services/services.css', out: 'services' },
      ],
      outdir: folder,
    }),
    build({
      ...shared,
      entryPoints: [
        { in: 'reports/workbench/main.ts', out: 'workbench' },
        { in: 'reports/workbench/workbench.css', out: 'workbench' },
        { in: 'reports/workbench/worker/main.ts', out: 'workbench-engine' },
      ],
      outdir: folder,
      define: { 'process.env.NODE_ENV': '"production"' },
      plugins: [native, ...withoutNode, without('strategies', PROGRAMS_ONLY)],
    }),
    // The packages that models import directly.
    build({ ...shared, format: 'esm', entryPoints: ['yaml', 'valibot'], outdir: folder }),
  ]);
  return bundles.flatMap(({ metafile }) => Object.keys(metafile.inputs));
}

if (process.argv[1] === fileURLToPath(import.meta.url)) await buildPage(process.argv[2] ?? 'dist/page');
