/** The top-level folders and their allowed imports. Extend these tables when you add a folder. */

/** The top-level folders of the product. */
export const FOLDERS = [
  'sim',
  'models',
  'project',
  'design',
  'learn',
  'scenarios',
  'explain',
  'reports',
  'testing',
  'programs',
  'services',
  'compose',
  'harness',
  'cli',
  'entries',
  'bench',
] as const;

/**
 * The layers of sim/, lowest first. A file may import its own folder and lower layers, but not other folders of its
 * layer.
 */
export const SIM_LAYERS: readonly (readonly string[])[] = [
  ['base'],
  ['random', 'slo', 'migration'],
  ['trace', 'metrics', 'history'],
  ['kernel'],
  ['world'],
  ['faults', 'secrets'],
  ['check'],
  ['run'],
  ['search', 'experiment', 'spans', 'async'],
  ['exercise', 'web'],
  ['async-nodes.ts'],
  ['index.ts'],
  ['internal.ts'],
];

/** The public entry points, whose exports are the package's API. */
export const ENTRY_POINTS: readonly string[] = [
  'sim/index.ts',
  'programs/assert/index.ts',
  'testing/index.ts',
  'models/index.ts',
  'design/index.ts',
  'scenarios/index.ts',
  'reports/index.ts',
  'entries/programs.ts',
  'entries/test.ts',
];

export const INTERNAL_ENTRY = 'sim/internal.ts';

/** Pure helpers, which give no access to the engine. Every folder that may import anything may import these. */
export const HELPERS: readonly string[] = [
  'binary-search',
  'check-type',
  'collections',
  'connection-errors',
  'diagnostics/diagnostic',
  'diagnostics/exceptions',
  'local-functions',
  'objects',
  'prepared-row',
  'run-cost',
  'runtime',
  'sql-quoting',
  'stand-ins',
  'text',
  'diagnostics/undecided',
  'diagnostics/warning',
  'values/copier',
  'values/json-text',
  'word-list',
].map((name) => `sim/base/${name}.ts`);

/** The modules that only read a result. They cannot start a run. */
const RESULT_READERS = [
  'sim/base/',
  'sim/metrics/',
  'sim/history/client-groups.ts',
  'sim/history/request-classes.ts',
  'sim/run/components.ts',
];

/** The parts of explain/ that read a result. Only explain/reruns/ repeats a run, and reports cannot import it. */
const ANALYSES = ['base', 'facts', 'trace', 'calls', 'proof', 'evidence'].map((name) => `explain/${name}/`);

/**
 * The path prefixes that each folder may import besides itself. SIM_LAYERS covers sim/. `sim/index.ts` also allows
 * `sim/internal.ts`, except in scenarios, which users copy.
 */
export const MAY_IMPORT: Readonly<Record<string, readonly string[]>> = {
  sim: [],
  models: ['sim/index.ts', 'sim/history/request-ids.ts'],
  project: ['sim/index.ts', 'models/base/yaml-data.ts'],
  design: [
    'project/',
    'sim/migration/index.ts',
    'sim/index.ts',
    'sim/check/core/plot.ts',
    'sim/check/core/service-level.ts',
    'sim/check/steady-state/backlog-growth.ts',
    'sim/check/steady-state/backlog-trend.ts',
    'sim/check/consistency/older-reads.ts',
    'sim/check/consistency/replica-faults.ts',
    'sim/check/invariants/overtaken-message.ts',
    'sim/check/core/slo-breach.ts',
    'sim/check/core/slo-course.ts',
    'sim/check/core/slo-windows.ts',
    'sim/faults/core/reach.ts',
    'sim/faults/core/schedule.ts',
    'sim/history/request-classes.ts',
    'sim/history/request-ids.ts',
    'sim/slo/',
    'models/',
  ],
  learn: ['sim/index.ts', 'sim/base/', 'sim/experiment/estimate.ts', 'project/', 'design/'],
  scenarios: ['sim/index.ts', 'models/', 'design/index.ts'],
  explain: ['sim/', 'explain/', 'programs/os/base/explained.ts'],
  ...Object.fromEntries(ANALYSES.map((folder) => [folder.slice(0, -1), [...ANALYSES, ...RESULT_READERS]])),
  reports: [
    ...ANALYSES,
    ...RESULT_READERS,
    'sim/migration/results.ts',
    'sim/search/results/groups.ts',
    'sim/faults/core/family.ts',
  ],
  'reports/page': ['reports/', ...ANALYSES, 'sim/base/', 'sim/metrics/', 'sim/index.ts', 'sim/run/aborted-run.ts'],
  'reports/workbench': ['reports/', ...ANALYSES, 'sim/base/', 'sim/metrics/', 'sim/index.ts', 'sim/search/', 'design/'],
  testing: ['sim/', 'explain/reruns/', 'reports/model/', 'reports/print/', 'harness/host/vitest-worker.ts'],
  programs: ['sim/index.ts', 'sim/secrets/', 'programs/'],
  'programs/os': ['sim/index.ts', 'sim/async/blocking-calls.ts'],
  'programs/assert': [],
  'programs/secrets': ['sim/index.ts', 'sim/secrets/', 'programs/os/', 'project/compose/env-file.ts'],
  'programs/wasi': ['sim/index.ts', 'programs/os/'],
  'programs/node': [
    'sim/index.ts',
    'sim/async/zlib-streams.ts',
    'sim/base/source-line.ts',
    'sim/check/core/assertions.ts',
    'programs/assert/',
    'programs/os/',
    'programs/wasi/',
  ],
  'programs/clients': [
    'sim/index.ts',
    'sim/check/core/service-level.ts',
    'sim/check/core/set-up-problems.ts',
    'sim/run/session-summary.ts',
    'sim/secrets/',
    'sim/world/clients/request-sequence.ts',
    'sim/world/clients/experiment.ts',
    'sim/history/request-classes.ts',
    'sim/world/nodes/process.ts',
    'models/client/workload.ts',
    'programs/os/',
    'programs/node/',
    'programs/calls/',
    'programs/secrets/',
  ],
  'programs/calls': ['sim/index.ts', 'sim/world/clients/experiment.ts', 'sim/world/nodes/process.ts', 'programs/os/'],
  'programs/call-log': ['sim/index.ts', 'programs/os/', 'programs/node/', 'programs/calls/'],
  'programs/differential': [
    'sim/index.ts',
    'sim/base/',
    'sim/run/session-summary.ts',
    'sim/world/clients/experiment.ts',
    'sim/world/clients/request-sequence.ts',
    ...['os', 'node', 'secrets', 'calls', 'clients'].map((name) => `programs/${name}/`),
  ],
  'programs/checks': [
    'sim/index.ts',
    'sim/check/core/default-checks.ts',
    'sim/check/core/default-problems.ts',
    'sim/check/core/set-up-problems.ts',
    'programs/os/',
    'sim/world/clients/experiment.ts',
    'programs/differential/',
    'programs/calls/conversation.ts',
    'programs/clients/sessions/exchange.ts',
    'programs/clients/sessions/plain-exchanges.ts',
    'programs/hosting/',
  ],
  'programs/hosting': ['sim/index.ts', 'programs/os/', 'programs/node/', 'programs/calls/', 'programs/clients/'],
  'programs/workloads': [
    'sim/index.ts',
    'sim/check/specification.ts',
    'sim/check/linearizability/counter.ts',
    'programs/os/',
  ],
  'programs/maelstrom': ['sim/index.ts', 'programs/os/', 'programs/node/'],
  compose: [
    'sim/index.ts',
    'sim/secrets/mask.ts',
    'project/',
    'programs/http-load.ts',
    'programs/checks/options.ts',
    'programs/secrets/',
    'programs/clients/',
    'programs/os/',
    'programs/node/',
    'services/',
    'explain/base/printable.ts',
  ],
  services: [
    'sim/async/blocking-calls.ts',
    'sim/check/final-state.ts',
    'sim/index.ts',
    'programs/os/',
    'programs/node/',
    'programs/calls/',
    'programs/clients/',
    'programs/hosting/',
    'services/base/',
  ],
  entries: [
    'sim/world/host/forwarders.ts',
    'sim/async/blocking-calls.ts',
    'sim/async/host-process.ts',
    'sim/search/strategies/strategy.ts',
    'sim/search/coverage/line-coverage.ts',
    'sim/index.ts',
    'sim/check/final-state.ts',
    'reports/',
    'programs/',
    'services/',
    'harness/',
  ],
  harness: [
    'sim/',
    'models/base/yaml-data.ts',
    'explain/',
    'reports/',
    'programs/os/base/',
    'programs/secrets/env-text.ts',
  ],
  cli: [
    'sim/',
    'models/',
    'design/',
    'learn/',
    'scenarios/',
    'project/',
    'explain/',
    'reports/',
    'programs/',
    'services/',
    'compose/',
    'harness/',
    'package.json',
  ],
  bench: [
    'sim/',
    'models/',
    'design/',
    'learn/',
    'scenarios/',
    'project/',
    'explain/',
    'reports/',
    'programs/',
    'services/',
    'compose/',
    'harness/',
    'entries/',
    'cli/compose/',
    'cli/load/load-scenario.ts',
    'cli/search/',
    'cli/host/worker-threads.ts',
  ],
};

/** Additional path prefixes that a folder may import with `import type`. */
export const MAY_IMPORT_TYPES: Readonly<Record<string, readonly string[]>> = {
  ...Object.fromEntries(ANALYSES.map((folder) => [folder.slice(0, -1), ['sim/']])),
  reports: ['sim/', 'learn/predict/prediction.ts'],
  harness: ['compose/base/model.ts'],
  cli: ['entries/run-file.ts'],
  'programs/os': ['sim/trace/call-log.ts'],
  'programs/node': ['sim/async/computations.ts', 'sim/trace/call-log.ts'],
  'programs/call-log': ['sim/trace/call-log.ts'],
  'reports/page': ['sim/'],
  'reports/workbench': ['sim/'],
};

/**
 * Where each dependency may be imported. A new one needs a line here and a reason in docs/internals/architecture.md.
 */
export const PACKAGES: Readonly<Record<string, readonly string[]>> = {
  seedrandom: ['sim/random/', 'bench/classes/peers/'],
  '@sinonjs': ['bench/classes/peers/'],
  immer: ['sim/world/', 'sim/run/scenario.ts', 'sim/run/run.ts'],
  '@stdlib': ['sim/base/'],
  yaml: [
    'models/base/yaml-data.ts',
    'compose/',
    'project/',
    'design/',
    'learn/',
    'programs/clients/openapi/',
    'cli/search/files/sequence-file.ts',
    'harness/load/known-file.ts',
  ],
  '@apidevtools': ['programs/clients/openapi/'],
  'set-cookie-parser': ['programs/clients/openapi/'],
  '@eslint-community': ['programs/clients/openapi/'],
  'json-schema-faker': ['programs/clients/openapi/'],
  valibot: ['sim/', 'models/', 'scenarios/', 'reports/', 'compose/', 'harness/', 'cli/', 'programs/clients/har/'],
  '@noble': ['reports/', 'programs/os/passwords/hash-thread.ts'],
  '@rgrove': ['services/aws/http/xml.ts'],
  'hash-wasm': ['programs/os/passwords/hash-thread.ts'],
  'get-tsconfig': ['programs/'],
  'resolve-pkg-maps': ['programs/node/project/'],
  '@codemirror': ['reports/workbench/editor/'],
  '@lezer': ['reports/workbench/editor/'],
  'es-module-lexer': ['cli/boot/'],
  chalk: ['cli/'],
  tinypool: ['bench/survival.ts'],
  bullmq: ['cli/fleet/'],
  ioredis: ['cli/fleet/'],
  yargs: ['cli/'],
  esbuild: ['cli/', 'harness/lines/', 'sim/async/node-file.ts', 'sim/async/bundling.ts', 'bench/base/bundled.ts'],
  unbash: ['programs/node/shell/'],
  picomatch: ['cli/project/', 'compose/'],
  ignore: ['harness/host/'],
  acorn: ['harness/lines/'],
  '@jridgewell': ['harness/lines/'],
  expect: ['testing/'],
  'fast-check': ['testing/', 'bench/classes/peers/'],
};

/** The folders that may import Node's built-in modules. */
export const NODE_FOLDERS: readonly string[] = [
  'programs',
  'services',
  'compose',
  'harness',
  'entries',
  'cli',
  'bench',
];

/** The paths in which doc-comments.ts requires doc comments. */
export const DOCUMENTED: readonly string[] = [
  'sim/faults/constructors/index.ts',
  'sim/faults/constructors/',
  'sim/faults/kinds/',
];

/** Files that are started directly instead of imported. */
export const ENTRIES: readonly string[] = [
  'reports/page/services/main.ts',
  'reports/workbench/main.ts',
  'reports/workbench/worker/main.ts',
  'cli/orrery.ts',
  'cli/run-command.ts',
  'cli/boot/thread.ts',
  'cli/run/run-worker.ts',
  'cli/run/file-worker.ts',
  'sim/run/hangs/sampler-thread.ts',
  'services/postgres/bridge/thread.ts',
  'programs/os/passwords/hash-thread.ts',
  'programs/node/crypto/thread.ts',
  'testing/jest/set-up.ts',
  'entries/search-relay.ts',
  'cli/search/worker/search-worker.ts',
  'bench/main.ts',
  'bench/commands/election.ts',
  'bench/commands/figure-8.ts',
  ...['actors', 'file', 'inline', 'program'].map((form) => `bench/election/${form}.ts`),
  ...['file', 'node', 'program'].map((form) => `bench/web/${form}.ts`),
  ...['cache', 'election', 'peers/hand-made', 'peers/scheduler'].map((file) => `bench/classes/${file}.ts`),
  'bench/fleet.ts',
  'bench/workloads/postgres-reset.ts',
  'bench/workloads/program-requests.ts',
  'bench/workloads/report-usage.ts',
  'bench/search-pool.ts',
  'bench/deep-bugs.ts',
  'bench/learn/main.ts',
  'bench/real-bugs/main.ts',
  'bench/real-bugs/scenario.ts',
  'bench/mutants.ts',
  'bench/mutants/search.ts',
  'bench/steps/main.ts',
  'bench/survival.ts',
  'bench/survival/endure.ts',
];

/** Returns a file's top-level folder, or its subfolder if that has rules of its own, such as `reports/page`. */
export function folderOf(path: string): string {
  const [top = '', next] = path.split('/');
  return `${top}/${next}` in MAY_IMPORT ? `${top}/${next}` : top;
}

export const isProduct = (path: string): boolean => (FOLDERS as readonly string[]).includes(path.split('/')[0] ?? '');

/** Whether `path` is one of the prefixes or is inside one. */
export const isInside = (path: string, prefixes: readonly string[]): boolean =>
  prefixes.some((prefix) => (prefix.endsWith('/') ? path.startsWith(prefix) : path === prefix));
