/** Bundles scenarios for pages, without the part of the simulator that all pages have: its modules are taken from there. */
import { readFileSync } from 'node:fs';
import type { BuildOptions, Plugin } from 'esbuild';
import { bundler } from '../load/bundler.ts';
import { DOORS } from '../load/entry-points.ts';
import { inPackage } from '../host/package-paths.ts';

/** A scenario's module by its path, or by its code. */
export interface PageScenario {
  readonly file?: string;
  readonly code?: string;
}

const FOR_BROWSERS = {
  absWorkingDir: inPackage('.'),
  outdir: inPackage('.'),
  bundle: true,
  write: false,
  // Neutral: whatever reaches for a Node API fails to build.
  platform: 'neutral',
  mainFields: ['module', 'main'],
  target: 'es2022',
  legalComments: 'none',
  logLevel: 'silent',
  define: { 'process.env.NODE_ENV': '"production"' },
  tsconfigRaw: { compilerOptions: { useDefineForClassFields: false, verbatimModuleSyntax: true } },
} as const satisfies BuildOptions;

/** One script for each. Rejects when one of them needs what no browser has. */
export async function bundleForPages(scenarios: readonly PageScenario[]): Promise<string[]> {
  if (scenarios.length === 0) return [];
  const { outputFiles } = await bundler().build({
    ...FOR_BROWSERS,
    entryPoints: scenarios.map((_, i) => ({ in: `page:${i}`, out: String(i) })),
    minify: true,
    format: 'iife',
    plugins: [scenariosToServe(scenarios), builtDoor, offeredModules()],
  });
  return outputFiles.map(({ text }) => text.trim());
}

/** The entry points: each hands its scenarios to the simulator that the page has. */
function scenariosToServe(scenarios: readonly PageScenario[]): Plugin {
  return {
    name: 'scenarios-to-serve',
    setup(build) {
      build.onResolve({ filter: /^(page|scenario):\d+$/ }, ({ path }) => {
        const [namespace, index] = path.split(':');
        return { namespace: namespace as string, path: index as string };
      });
      build.onLoad({ filter: /.*/, namespace: 'page' }, ({ path }) => ({
        contents: `import * as scenario from ${JSON.stringify(scenarios[Number(path)]?.file ?? `scenario:${path}`)};
self.orrery.serve(Object.values(scenario), self);`,
        resolveDir: inPackage('.'),
      }));
      build.onLoad({ filter: /.*/, namespace: 'scenario' }, ({ path }) => ({
        contents: scenarios[Number(path)]?.code ?? '',
        resolveDir: inPackage('.'),
      }));
      build.onResolve({ filter: /^(yaml|valibot)$/ }, ({ path }) => ({
        path: inPackage(`dist/page/${path}.js`),
        sideEffects: false,
      }));
      // A user's code was bundled with the doors outside, by the address under which this process has loaded them.
      build.onResolve({ filter: /^file:/ }, ({ path }) => {
        const door = DOORS.find(({ url }) => url === path);
        return door === undefined ? undefined : { path: inPackage(door.source), sideEffects: false };
      });
    },
  };
}

let door: Promise<string> | undefined;

async function doorAsOneModule(): Promise<string> {
  const { outputFiles } = await bundler().build({
    ...FOR_BROWSERS,
    entryPoints: ['sim/index.ts'],
    format: 'esm',
    plugins: [offeredModules()],
  });
  return outputFiles[0]?.text ?? '';
}

/** Scenarios that the build has bundled name the engine's door in the build. They get it as one module: each script links all that it reaches. */
const builtDoor: Plugin = {
  name: 'built-door',
  setup(build) {
    build.onResolve({ filter: /^\.\.\/\.\.\/sim\/index\.js$/ }, () => ({ path: 'sim', namespace: 'door' }));
    build.onLoad({ filter: /.*/, namespace: 'door' }, async () => ({ contents: await (door ??= doorAsOneModule()) }));
  },
};

let offered: Readonly<Record<string, readonly string[]>> | undefined;

/** The modules that the simulator in the page offers: loaded from there, name by name, so that what is not used can go. */
function offeredModules(): Plugin {
  offered ??= JSON.parse(readFileSync(inPackage('dist/page/engine.json'), 'utf8')) as typeof offered & object;
  const byPath = new Map(Object.entries(offered).map(([path, names], i) => [inPackage(path), { i, names }]));
  const paths = [...byPath.keys()].map((path) => path.replace(/[.*+?^${}()|[\]\\]/g, '\\$&'));
  return {
    name: 'offered-modules',
    setup(build) {
      build.onLoad({ filter: new RegExp(`^(${paths.join('|')})$`) }, ({ path }) => {
        const { i, names } = byPath.get(path) as { i: number; names: readonly string[] };
        const exported = names.map(
          (name) => `export const ${name} = /* @__PURE__ */ (() => self.orrery.modules[${i}].${name})();`,
        );
        return { contents: exported.join('\n'), loader: 'js' };
      });
    },
  };
}
