/**
 * Bundles scenarios for HTML reports. The shared simulator core is left out, and its modules are imported from the
 * report's copy.
 */
import { readFileSync } from 'node:fs';
import type { BuildOptions, Plugin } from 'esbuild';
import { bundler } from '../load/bundler.ts';
import { ENTRY_POINTS } from '../load/entry-points.ts';
import { inPackage } from '../../harness/host/package-paths.ts';

/** A scenario module, given by path or as code. */
export interface PageScenario {
  readonly file?: string;
  readonly code?: string;
}

const FOR_BROWSERS = {
  absWorkingDir: inPackage('.'),
  outdir: inPackage('.'),
  bundle: true,
  write: false,
  // With the neutral platform, importing a Node API is a build error.
  platform: 'neutral',
  mainFields: ['module', 'main'],
  target: 'es2022',
  legalComments: 'none',
  logLevel: 'silent',
  define: { 'process.env.NODE_ENV': '"production"' },
  tsconfigRaw: { compilerOptions: { useDefineForClassFields: false, verbatimModuleSyntax: true } },
} as const satisfies BuildOptions;

/** Returns one script per scenario. Rejects if a scenario needs an API that browsers lack. */
export async function bundleForPages(scenarios: readonly PageScenario[]): Promise<string[]> {
  if (scenarios.length === 0) return [];
  try {
    return await bundle(scenarios);
  } catch (error) {
    if (error instanceof Error && 'errors' in error) throw error;
    // Ctrl-C reaches the whole process group, and ends esbuild's child process. After `stop`, it starts another.
    engine = undefined;
    await bundler().stop();
    return bundle(scenarios);
  }
}

async function bundle(scenarios: readonly PageScenario[]): Promise<string[]> {
  const { outputFiles } = await bundler().build({
    ...FOR_BROWSERS,
    entryPoints: scenarios.map((_, i) => ({ in: `page:${i}`, out: String(i) })),
    minify: true,
    format: 'iife',
    plugins: [scenariosToServe(scenarios), builtEngine, offeredModules(), webCrypto],
    logOverride: { 'import-is-undefined': 'error' },
  });
  return outputFiles.map(({ text }) => text.trim());
}

/** Provides the entry points. Each one registers its scenarios with the report's simulator. */
function scenariosToServe(scenarios: readonly PageScenario[]): Plugin {
  return {
    name: 'scenarios-to-serve',
    setup(build) {
      build.onResolve({ filter: /^(page|loading|scenario):\d+$/ }, ({ path }) => {
        const [namespace, index] = path.split(':');
        return { namespace: namespace as string, path: index as string };
      });
      build.onLoad({ filter: /.*/, namespace: 'page' }, ({ path }) => ({
        contents: `import { endLoading } from 'loading:0';
import * as scenario from ${JSON.stringify(scenarios[Number(path)]?.file ?? `scenario:${path}`)};
endLoading();
self.orrery.serve(Object.values(scenario), self);`,
        resolveDir: inPackage('.'),
      }));
      // The scenario's top level sees the same host as under the command line.
      build.onLoad({ filter: /.*/, namespace: 'loading' }, () => ({
        contents: 'export const endLoading = self.orrery.beginLoading();',
      }));
      build.onLoad({ filter: /.*/, namespace: 'scenario' }, ({ path }) => ({
        contents: scenarios[Number(path)]?.code ?? '',
        resolveDir: inPackage('.'),
      }));
      build.onResolve({ filter: /^(yaml|valibot)$/ }, ({ path }) => ({
        path: inPackage(`dist/page/${path}.js`),
        sideEffects: false,
      }));
      // The package has no sources of the importer of Compose files, which reads files and so cannot run in a report.
      build.onResolve({ filter: /^\.\/import\/index\.ts$/ }, ({ path, importer }) =>
        importer === inPackage('design/index.ts') ? { path, external: true, sideEffects: false } : undefined,
      );
      // A user's bundle imports orrery's entry points as externals, by the URLs from which this process loaded them.
      build.onResolve({ filter: /^file:/ }, ({ path }) => {
        const entry = ENTRY_POINTS.find(({ url }) => url === path);
        return entry === undefined ? undefined : { path: inPackage(entry.source), sideEffects: false };
      });
    },
  };
}

/** The Node builds of many packages import only these parts of `node:crypto`, which browsers have too. */
const webCrypto: Plugin = {
  name: 'web-crypto',
  setup(build) {
    build.onResolve({ filter: /^node:crypto$/ }, ({ path }) => ({ path, namespace: 'web-crypto' }));
    build.onLoad({ filter: /.*/, namespace: 'web-crypto' }, () => ({
      contents: `export const webcrypto = crypto;
export const randomUUID = () => crypto.randomUUID();
export const getRandomValues = (array) => crypto.getRandomValues(array);`,
    }));
  },
};

let engine: Promise<string> | undefined;

async function engineAsOneModule(): Promise<string> {
  const { outputFiles } = await bundler().build({
    ...FOR_BROWSERS,
    entryPoints: ['sim/internal.ts'],
    // The bundle of each scenario resolves this, because an installed package does not include it.
    external: ['valibot'],
    format: 'esm',
    plugins: [offeredModules()],
  });
  return outputFiles[0]?.text ?? '';
}

/**
 * Resolves the import of the built engine in prebuilt scenarios. They get it as a single module, because every script
 * has to link each module that it reaches.
 */
const builtEngine: Plugin = {
  name: 'built-engine',
  setup(build) {
    build.onResolve({ filter: /^\.\.\/\.\.\/sim\/internal\.js$/ }, () => ({ path: 'sim', namespace: 'engine' }));
    build.onLoad({ filter: /.*/, namespace: 'engine' }, async () => ({
      contents: await (engine ??= engineAsOneModule()),
    }));
  },
};

let offered: Readonly<Record<string, readonly string[]>> | undefined;

/**
 * Resolves the modules of the shared simulator core. Each export is imported separately, so that unused ones can be
 * tree-shaken.
 */
function offeredModules(): Plugin {
  offered ??= JSON.parse(readFileSync(inPackage('dist/page/engine.json'), 'utf8')) as typeof offered & object;
  const byPath = new Map(Object.entries(offered).map(([path, names], i) => [inPackage(path), { i, names }]));
  const paths = [...byPath.keys()].map(RegExp.escape);
  return {
    name: 'offered-modules',
    setup(build) {
      build.onLoad({ filter: new RegExp(`^(${paths.join('|')})$`) }, ({ path }) => {
        const { i, names } = byPath.get(path) as { i: number; names: readonly string[] };
        const exported = names.map(
          (name, k) => `export const ${name} = /* @__PURE__ */ (() => self.orrery.modules[${i}][${k}])();`,
        );
        return { contents: exported.join('\n'), loader: 'js' };
      });
    },
  };
}
