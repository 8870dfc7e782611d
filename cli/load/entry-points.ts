/**
 * Resolves a scenario file's imports of the package's entry points. `orrery`, its subpaths, and relative paths into any
 * copy of this package (as bundled scenarios use) all resolve to the running engine. A second copy of the engine would
 * have separate state.
 */
import { existsSync, readdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, resolve, sep } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import type { Plugin } from 'esbuild';
import { nearest } from '../../sim/internal.ts';
import { LOADER, runningLoader } from '../boot/running-loader.ts';
import { inPackage } from '../../harness/host/package-paths.ts';
import { pathFrom, withSlashes } from '../../programs/os/base/host-paths.ts';

export interface EntryPoint {
  /** The specifier that users import. */
  readonly name: string;
  /** The module's path in the package, without its extension. */
  readonly module: string;
  /** The path of its source file in the package. */
  readonly source: string;
  readonly url: string;
}

const entry = (name: string, module: string, source = `${module}.ts`): EntryPoint => ({
  name,
  module,
  source,
  url: pathToFileURL(inPackage(`dist/${module}.js`)).href,
});

const models = readdirSync(inPackage('models')).filter((module) => existsSync(inPackage(`models/${module}/index.ts`)));

export const ENTRY_POINTS: readonly EntryPoint[] = [
  entry('orrery', 'sim/index'),
  ...['faults', 'check', 'search', 'experiment'].map((module) => entry(`orrery/${module}`, `sim/${module}/index`)),
  entry('orrery/models', 'models/index'),
  ...models.toSorted().map((topic) => entry(`orrery/models/${topic}`, `models/${topic}/index`)),
  entry('orrery/design', 'design/index'),
  entry('orrery/scenarios', 'scenarios/index'),
  entry('orrery/programs', 'programs/index', 'entries/programs.ts'),
  entry('orrery/assert', 'programs/assert/index', 'dist/programs/assert/index.js'),
  // Only a relative path reaches this one, as in the source of a model. The name resolves to the first entry.
  entry('orrery', 'sim/internal'),
];

const PROGRAMS = ENTRY_POINTS.find(({ name }) => name === 'orrery/programs') as EntryPoint;

/** A placeholder for the scenario file's folder, so that a bundle has the same digest in any folder. */
const FOLDER = 'orrery-folder:';

/** Returns whether a scenario's bundle uses async nodes. */
export const usesAsyncNodes = (bundle: string): boolean => /\basyncNodes\b|\bexercise\d*\(/.test(bundle);

/** Makes a bundle loadable by replacing the placeholder with `folder`. */
export const inFolder = (bundle: string, folder: string): string =>
  bundle.replaceAll(`"${FOLDER}`, JSON.stringify(folder + sep).slice(0, -1));

/**
 * Makes a bundle in `folder` import the engine of this thread's ScriptLoader, through small modules beside it. Node would
 * load a second engine.
 */
export function withRunningEngine(bundle: string, folder: string): string {
  const loader = runningLoader();
  if (loader === undefined) return bundle;
  let code = bundle;
  for (const [i, { url }] of ENTRY_POINTS.entries()) {
    const specifier = JSON.stringify(url);
    if (!code.includes(specifier)) continue;
    const file = fileURLToPath(url);
    const names = Object.keys(loader.load(file)).join();
    const exports = `globalThis[Symbol.for('${LOADER}')].load(${JSON.stringify(file)})`;
    writeFileSync(join(folder, `${i}.mjs`), `export const {${names}} = ${exports};`);
    code = code.replaceAll(specifier, `"./${i}.mjs"`);
  }
  return code;
}

/** Replaces the names of the modules of `withRunningEngine` in Node's message with the names that the user has imported. */
export const withEntryNames = (message: string): string =>
  message.replaceAll(/(?<=module ')\.\/(\d+)\.mjs(?=')/g, (file, i) => ENTRY_POINTS[Number(i)]?.name ?? file);

/**
 * If the path looks like an entry point in the sources or the build of a copy of this package, returns that entry point
 * and the copy's root.
 */
function entryPointAt(file: string): { readonly entry: EntryPoint; readonly root: string } | undefined {
  const path = withSlashes(file)
    .replace(/\/entries\/programs\.ts$/, '/programs')
    .replace(/(\/index)?(\.[cm]?[jt]s)?$/, '/index')
    .replace(/\/sim\/internal\/index$/, '/sim/internal');
  const entry = ENTRY_POINTS.find(({ module }) => path.endsWith(`/${module}`));
  return entry && { entry, root: path.slice(0, -entry.module.length).replace(/\/dist\/$/, '/') };
}

function isOrrery(root: string): boolean {
  try {
    // Test for the executable, because any project in a folder called orrery may have that package name.
    const { bin } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as { bin?: { orrery?: unknown } };
    return bin?.orrery !== undefined;
  } catch {
    // There is no valid package.json.
    return false;
  }
}

/**
 * Returns the message for an unknown subpath, with a suggestion or the list of subpaths. The common prefix is ignored
 * when comparing names.
 */
function unknownSubpathMessage(path: string): string {
  const prefix = path.startsWith('orrery/models/') ? 'orrery/models/' : 'orrery';
  const names = [...new Set(ENTRY_POINTS.map(({ name }) => name))].filter(
    (name) => name.startsWith('orrery/models/') === (prefix !== 'orrery'),
  );
  const meant = nearest(
    path.slice(prefix.length),
    names.map((name) => name.slice(prefix.length)),
  );
  const hint = meant ? `did you mean ${prefix}${meant}?` : `import from ${names.join(', ')}`;
  return `cannot resolve ${path}: ${hint}`;
}

/** Returns a module whose `machines`, `maelstrom` and `workload` resolve program paths relative to `folder`. */
const programsSeenFrom = (folder: string): string => `
export * from ${JSON.stringify(PROGRAMS.url)};
import { machinesIn, maelstromIn, workloadIn } from ${JSON.stringify(PROGRAMS.url)};
export const maelstrom = /* @__PURE__ */ maelstromIn(${JSON.stringify(FOLDER + folder)});
export const workload = /* @__PURE__ */ workloadIn(${JSON.stringify(FOLDER + folder)});
export const machines = /* @__PURE__ */ machinesIn(${JSON.stringify(FOLDER + folder)});`;

/** Marks the entry points as external, with the URLs from which this process loaded them. */
export const entryPointPlugin: Plugin = {
  name: 'orrery-entry-points',
  setup(build) {
    const { absWorkingDir: root = '.' } = build.initialOptions;
    build.onResolve({ filter: /^orrery\/programs$/ }, ({ resolveDir }) => ({
      path: pathFrom(root, resolveDir),
      namespace: 'programs',
    }));
    build.onLoad({ filter: /.*/, namespace: 'programs' }, ({ path }) => ({ contents: programsSeenFrom(path) }));
    build.onResolve({ filter: /^file:/, namespace: 'programs' }, ({ path }) => ({ path, external: true }));
    // An ES module has no `require`, so a CommonJS scenario gets an entry point through this module.
    build.onLoad({ filter: /.*/, namespace: 'required' }, ({ path }) => ({ contents: `export * from '${path}';` }));
    build.onResolve({ filter: /^orrery(\/|$)/ }, ({ path, kind }) => {
      const found = ENTRY_POINTS.find(({ name }) => name === path);
      if (found === undefined) return { errors: [{ text: unknownSubpathMessage(path) }] };
      return kind === 'require-call' ? { path, namespace: 'required' } : { path: found.url, external: true };
    });
    build.onResolve({ filter: /^\.{1,2}(\/|$)/ }, ({ path, resolveDir }) => {
      const found = entryPointAt(resolve(resolveDir, path));
      if (found === undefined) return undefined;
      if (isOrrery(found.root)) return { path: found.entry.url, external: true };
      // This happens in a copied bundled scenario. A project may also have its own folders with these names, which
      // resolve normally.
      const isLost = !existsSync(join(found.root, dirname(found.entry.module))) && /\/(index|internal)\.ts$/.test(path);
      return isLost
        ? {
            errors: [
              { text: `cannot resolve ${path}: outside Orrery's source tree, import from '${found.entry.name}'` },
            ],
          }
        : undefined;
    });
  },
};
