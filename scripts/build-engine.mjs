/**
 * Bundles the runtime code. The package's entry points, the command line and its workers share one copy of the engine,
 * and the benchmarks have their own. Entry points keep their paths, and shared code goes to chunks/.
 *
 * Topic subpaths such as `orrery/models/raft` only re-export from the main entry points. As esbuild entry points, they
 * would double the number of chunks and slow down every start of the command line.
 */
import { copyFileSync, existsSync, mkdirSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import { build } from 'esbuild';
import { buildCommonJs, FAST_GLOBALS, rejectSecondEngine, writeCommonJs } from './build-commonjs.mjs';
import { native } from './native-stdlib.mjs';
import { ROOT, SHORT } from './sources.mjs';

/** Production code imports it, so it shares no chunk with the engine, and is also built as CommonJS. */
const ASSERT = 'programs/assert/index.ts';
/** It shares no chunk, so that it adds no file to the start of other entry points. */
const HASHING = 'programs/os/passwords/hash-thread.ts';
const SAMPLER = 'sim/run/hangs/sampler-thread.ts';
/** It runs on a thread beside a test, and needs no engine. */
const SEARCH_RELAY = 'entries/search-relay.ts';
/** The Jest preset loads it before each test file, so it shares no chunk either. */
const JEST_SET_UP = 'testing/jest/set-up.ts';
const LUA = 'node_modules/lua-redis-wasm/dist/redis_lua.wasm';
/** Sessions load it on demand and synchronously, so it is built as CommonJS. */
const LIBRARIES = 'programs/clients/openapi/libraries.mjs';
/** These load the other modules, so they share no chunk with them. */
const EXECUTABLE = 'cli/orrery.ts';
const THREAD = 'cli/boot/thread.ts';
const PUBLIC = [
  'sim/index.ts',
  'models/index.ts',
  'design/index.ts',
  'testing/index.ts',
  'scenarios/index.ts',
  'reports/index.ts',
  { in: 'entries/programs.ts', out: 'programs/index' },
  { in: 'entries/test.ts', out: 'programs/test-entry' },
];
const PRODUCT = [
  ...PUBLIC,
  'sim/internal.ts',
  'compose/settings/settings-schema.ts',
  'services/postgres/bridge/thread.ts',
  'programs/node/crypto/thread.ts',
  'cli/run-command.ts',
  'cli/run/run-worker.ts',
  'cli/run/file-worker.ts',
  'cli/load/scenario-list.ts',
  'cli/search/worker/search-worker.ts',
];
const BENCH = [
  'bench/main.ts',
  'bench/fleet.ts',
  'bench/classes/peers/hand-made.ts',
  'bench/classes/peers/scheduler.ts',
  'bench/workloads/postgres-reset.ts',
  'bench/workloads/program-requests.ts',
  'bench/workloads/race-batches.ts',
  'bench/search-pool.ts',
  'bench/mutants.ts',
  'bench/deep-bugs.ts',
  'bench/survival.ts',
  'bench/survival/endure.ts',
];

/** As an ES module, it would make each thread of a measured command start Node's module loader. */
const PRELOAD = 'bench/workloads/report-usage.ts';

/** The packages that stay external. The commands that need them load them from the user's installation. */
const INSTALLED = [
  'acorn',
  'esbuild',
  'tinypool',
  'fast-check',
  '@sinonjs/fake-timers',
  'expect',
  'bullmq',
  'ioredis',
  'pg',
];

/** Returns the subpaths that package.json lists by name, and one for each model topic. */
function subpaths() {
  const { exports } = JSON.parse(readFileSync(join(ROOT, 'package.json'), 'utf8'));
  const topics = readdirSync(join(ROOT, 'models')).map((topic) => [
    `models/${topic}/index`,
    `models/${topic}/index.ts`,
  ]);
  const listed = Object.values(exports)
    .filter((target) => typeof target === 'object')
    .map((target) => [
      target.default.slice('./dist/'.length, -'.js'.length),
      target['orrery-source'].slice('./'.length),
    ]);
  const bundled = [ASSERT, ...PRODUCT].map((entry) => entry.in ?? entry);
  return [...new Map([...topics, ...listed])]
    .map(([out, source]) => ({ in: source, out }))
    .filter((entry) => existsSync(join(ROOT, entry.in)) && !bundled.includes(entry.in));
}

/** Only the exported names of a subpath are needed, so only the files of its own folder are read. */
const OWN_FILES = {
  name: 'own-files',
  setup: ({ onResolve }) =>
    onResolve({ filter: /.*/ }, ({ path, kind }) =>
      kind === 'entry-point' || path.startsWith('./') ? undefined : { path, external: true },
    ),
};

/**
 * Keeps the commands' shared code in few chunks. esbuild creates a chunk for each set of entry points that share
 * modules, so twenty commands would split their shared code into fifty files. Node takes as long to find and link a
 * file as to compile 10 KB. This plugin makes every command and history checker import what `orrery run` does; `orrery list` imports only
 * the parser.
 */
const COMMANDS_TOGETHER = {
  name: 'commands-together',
  setup({ onResolve, onLoad }) {
    onResolve({ filter: /^\.\.?\// }, ({ kind, importer, path, resolveDir }) =>
      kind === 'dynamic-import' && TOGETHER.test(importer)
        ? { path: relative(ROOT, join(resolveDir, path)).replaceAll('\\', '/'), namespace: 'command' }
        : undefined,
    );
    onLoad({ filter: /.*/, namespace: 'command' }, ({ path }) => {
      const reached =
        path === 'cli/commands/list.ts'
          ? ['cli/main.ts']
          : ['cli/main.ts', 'cli/commands/run.ts', 'cli/project/project-scenarios.ts'];
      const imports = reached.map((other) => `export {} from './${other}';`);
      return { contents: `${imports.join('')} export * from './${path}';`, resolveDir: ROOT };
    });
  },
};
const TOGETHER = /cli[\\/](main|load[\\/]history-models|commands[\\/](?!completion\.)[\w-]+)\.ts$/;

/** Makes the engine's two entry points reach the same modules, so that the internal one adds no chunk. */
const ENGINE_TOGETHER = {
  name: 'engine-together',
  setup: ({ onLoad }) =>
    onLoad({ filter: /[\\/]sim[\\/]index\.ts$/, namespace: 'file' }, ({ path }) => ({
      contents: `${readFileSync(path, 'utf8')}export {} from './internal.ts';`,
      loader: 'ts',
    })),
};

/** @param {string} folder */
async function writeSubpaths(folder) {
  const { metafile } = await build({
    absWorkingDir: ROOT,
    entryPoints: subpaths(),
    outdir: folder,
    outbase: '.',
    bundle: true,
    write: false,
    metafile: true,
    format: 'esm',
    plugins: [OWN_FILES],
    logLevel: 'warning',
  });
  for (const [path, { exports }] of Object.entries(metafile.outputs)) {
    const file = join(ROOT, path);
    mkdirSync(dirname(file), { recursive: true });
    const text = `export { ${exports.join(', ')} } from '../index.js';\n`;
    writeFileSync(file, text);
    await writeCommonJs({ path: file, text });
  }
}

const OPTIONS = {
  absWorkingDir: ROOT,
  bundle: true,
  splitting: true,
  format: 'esm',
  platform: 'node',
  target: 'node26',
  mainFields: ['module', 'main'],
  outbase: '.',
  external: INSTALLED,
  // immer reads NODE_ENV on every array update, and `process.env` is slow. The development build has readable error
  // messages.
  define: { 'process.env.NODE_ENV': '"development"' },
  // The default build of yaml needs Node's built-in modules, but the entry points must also work in browsers.
  alias: { yaml: './node_modules/yaml/browser/index.js', 'string-width': './scripts/text-width.mjs' },
  ...SHORT,
  legalComments: 'none',
  logLevel: 'warning',
};

const COMMON_JS = { splitting: false, format: 'cjs', outExtension: { '.js': '.cjs' } };

/** @param {string} folder */
export async function buildBench(folder) {
  await build({
    ...OPTIONS,
    outdir: folder,
    entryPoints: BENCH,
    chunkNames: 'bench/chunks/[name]-[hash]',
    plugins: [native],
  });
  await build({ ...OPTIONS, ...COMMON_JS, outdir: folder, entryPoints: [PRELOAD] });
}

/**
 * @param {string} folder
 *
 * @returns {Promise<string[]>} The paths of the bundled modules.
 */
export async function buildEngine(folder) {
  const shared = { ...OPTIONS, outdir: folder, chunkNames: 'chunks/[name]-[hash]' };
  const commonJs = { ...shared, ...COMMON_JS };
  const [product, hashing, libraries, executable] = await Promise.all([
    build({
      ...shared,
      entryPoints: PRODUCT,
      banner: { js: FAST_GLOBALS },
      metafile: true,
      plugins: [native, COMMANDS_TOGETHER, ENGINE_TOGETHER],
    }),
    build({ ...shared, entryPoints: [HASHING], metafile: true }),
    build({ ...commonJs, entryPoints: [LIBRARIES], metafile: true }),
    build({ ...shared, entryPoints: [EXECUTABLE], metafile: true }),
    build({ ...commonJs, entryPoints: [THREAD, JEST_SET_UP] }),
    build({ ...shared, entryPoints: [SEARCH_RELAY] }),
    build({ ...shared, entryPoints: [SAMPLER] }),
    build({ ...shared, entryPoints: [ASSERT] }),
    build({ ...commonJs, entryPoints: [ASSERT] }),
    buildCommonJs({ ...shared, entryPoints: PUBLIC, plugins: [native] }),
    writeSubpaths(folder),
  ]);
  rejectSecondEngine(product.metafile, 'js');
  copyFileSync(join(ROOT, LUA), join(folder, 'services/redis_lua.wasm'));
  const inputs = [product, hashing, libraries, executable].flatMap(({ metafile }) => Object.keys(metafile.inputs));
  return [...new Set(inputs), LUA];
}
