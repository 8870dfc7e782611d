/** The rooms of the tree and who may import whom. These tables are the place to extend when the tree grows. */

/** Rooms that are part of the product; `test` is not. */
export const ROOMS = ['sim', 'models', 'design', 'compat', 'scenarios', 'reports', 'programs', 'cli', 'bench'] as const;

/** Layers inside sim/, from the bottom up: a file imports from its own room and from lower layers. Rooms of one layer are strangers. */
export const SIM_LAYERS: readonly (readonly string[])[] = [
  ['base'],
  ['random'],
  ['trace', 'metrics', 'history'],
  ['kernel'],
  ['world'],
  ['faults'],
  ['check'],
  ['run'],
  ['search', 'experiment'],
  ['testing'],
  ['deprecated.ts'],
  ['index.ts'],
];

/** The public doors: what they export is the package's interface. */
export const DOORS: readonly string[] = [
  'sim/index.ts',
  'sim/testing/index.ts',
  'models/index.ts',
  'design/index.ts',
  'scenarios/index.ts',
  'reports/index.ts',
  'programs/index.ts',
];

/** Path prefixes that each room may import besides itself. Order inside sim/ is SIM_LAYERS. */
export const MAY_IMPORT: Readonly<Record<string, readonly string[]>> = {
  sim: [],
  models: ['sim/index.ts'],
  design: ['sim/index.ts', 'models/'],
  compat: ['models/', 'design/'],
  scenarios: ['sim/index.ts', 'models/', 'design/index.ts'],
  reports: ['sim/base/', 'sim/metrics/', 'sim/history/client-groups.ts'],
  'reports/page': ['reports/', 'sim/base/', 'sim/metrics/', 'sim/index.ts'],
  'reports/workbench': ['reports/', 'sim/base/', 'sim/metrics/', 'sim/index.ts', 'design/'],
  programs: ['sim/index.ts'],
  cli: ['sim/', 'models/', 'design/', 'scenarios/', 'reports/', 'programs/', 'package.json'],
  bench: [
    'sim/',
    'models/',
    'design/',
    'scenarios/',
    'reports/',
    'programs/',
    'cli/search/',
    'cli/host/package-paths.ts',
  ],
};

/** Path prefixes that a room may import with `import type` besides MAY_IMPORT. */
export const MAY_IMPORT_TYPES: Readonly<Record<string, readonly string[]>> = {
  reports: ['sim/'],
  'reports/page': ['sim/'],
  'reports/workbench': ['sim/'],
};

/** Where each outside package may be imported. A new package needs a reason in docs/architecture.md and a line here. */
export const PACKAGES: Readonly<Record<string, readonly string[]>> = {
  seedrandom: ['sim/random/'],
  immer: ['sim/world/', 'sim/run/scenario.ts', 'sim/run/run.ts'],
  '@stdlib': ['sim/base/'],
  yaml: ['models/base/yaml-data.ts', 'design/'],
  valibot: ['sim/', 'models/', 'scenarios/', 'reports/', 'cli/'],
  '@noble': ['reports/'],
  chalk: ['cli/'],
  tinypool: ['cli/search/', 'cli/experiment/', 'cli/commands/journey.ts', 'bench/survival.ts'],
  bullmq: ['cli/fleet/'],
  ioredis: ['cli/fleet/'],
  yargs: ['cli/'],
  esbuild: ['cli/', 'bench/base/bundled.ts'],
  picomatch: ['cli/project/'],
  ignore: ['cli/project/'],
  expect: ['sim/testing/'],
  'fast-check': ['sim/testing/'],
};

/** Rooms whose files may import Node's own modules. */
export const NODE_ROOMS: readonly string[] = ['programs', 'cli', 'bench'];

/** Where users look things up in their editor: doc-comments.ts wants everything there to have a comment. */
export const DOCUMENTED: readonly string[] = [
  'sim/faults/constructors/index.ts',
  'sim/faults/constructors/',
  'sim/faults/kinds/',
];

/** Files that something other than an import starts. */
export const ENTRIES: readonly string[] = [
  'reports/workbench/main.ts',
  'reports/workbench/worker/main.ts',
  'cli/orrery.ts',
  'cli/run/run-worker.ts',
  'cli/run/file-worker.ts',
  'cli/search/search-worker.ts',
  'cli/experiment/weak-points-worker.ts',
  'cli/experiment/journey-worker.ts',
  'bench/main.ts',
  'bench/fleet.ts',
  'bench/workloads/program-requests.ts',
  'bench/search-pool.ts',
  'bench/mutants.ts',
  'bench/mutants/hunt.ts',
  'bench/survival.ts',
  'bench/survival/endure.ts',
];

/** `sim/world/node.ts` → `sim`; browser code is a room of its own: `reports/page`. */
export function roomOf(path: string): string {
  const browserRoom = ['reports/page', 'reports/workbench'].find((room) => path.startsWith(`${room}/`));
  if (browserRoom !== undefined) return browserRoom;
  return path.split('/')[0] ?? '';
}

export const isProduct = (path: string): boolean => (ROOMS as readonly string[]).includes(path.split('/')[0] ?? '');

/** Whether `path` is `prefix` or lies below it. */
export const liesIn = (path: string, prefixes: readonly string[]): boolean =>
  prefixes.some((prefix) => (prefix.endsWith('/') ? path.startsWith(prefix) : path === prefix));
