/**
 * Compiles a node's file and its imports into one function, which each boot calls. The node therefore has its own modules and
 * globals, and a crash loses their variables. A thread compiles each file once.
 */
import type { SourceMapPayload } from 'node:module';
import type * as Esbuild from 'esbuild';
import { ConfigError, SetUpError } from '../base/errors.ts';
import { callerFile, callingLine, mapBundle } from '../base/source-line.ts';
import { textDigest } from '../trace/digest.ts';
import { withRealHost } from '../world/host/calls.ts';
import { hasIo, withoutIo } from '../world/host/without-io.ts';
import type { World } from '../world/world.ts';
import { BootModules } from './boot-modules.ts';
import { bundleOptions, firstProblem, replaceByFile, type Bundle } from './bundling.ts';
import { builtIn } from './host-process.ts';
import { isGenerator } from './incarnation.ts';
import type { AsyncNode } from './node-api.ts';
import type { NodeLoop } from './node-loop.ts';
import { scoped, type FurtherGlobals, type Scoped } from './own-globals.ts';

type Main = (node: AsyncNode, config: unknown) => unknown;
type Evaluate = (module: { exports: unknown }, require: (id: string) => unknown, count: unknown) => void;

/** The option that names the file. */
export interface FileOrigin {
  /** The folder at which a relative path starts. */
  readonly folder: string;
  readonly field: string;
  /** The name of the function's parameter in the manual. */
  readonly parameter: string;
  /** Whether the file is compiled for a browser. */
  readonly isBrowser?: boolean;
}

interface Compiled {
  /** Evaluates the modules, and returns the default export. */
  readonly load: (loop: NodeLoop, globals?: FurtherGlobals) => Main;
  /** The digests of the project's files, by absolute path. */
  readonly digests: ReadonlyMap<string, string>;
  readonly code: string;
}

/** The variable in which counted code finds `Instrumenter.count`. */
export const COUNTER = 'orrery$ran';

interface Mapped {
  readonly code: string;
  readonly map: { readonly sources: readonly string[]; readonly mappings: string };
}

/** Counts the lines that run. */
interface Instrumenter {
  instrument(code: string, map: Mapped['map'], folder: string): Mapped;
  readonly count: (number: number) => void;
}

const compiled = new Map<string, Compiled>();
let bundles = 0;
let instrumenter: Instrumenter | undefined;

/** Applies to the files that this thread compiles from now on. */
export const instrumentNodeFiles = (given: Instrumenter | undefined): void => void (instrumenter = given);

/** Compiles the files that `build` needs again, and returns the paths of their sources. */
export function recompiledBy(build: () => void): string[] {
  compiled.clear();
  build();
  return [...compiled.values()].flatMap(({ digests }) => [...digests.keys()]);
}

/** The variables that differ between the files of a bundle, by the names that esbuild gives them. */
const FILE_VARIABLES = {
  __dirname: 'orrery$folder',
  __filename: 'orrery$file',
  'import.meta.dirname': 'orrery$folder',
  'import.meta.filename': 'orrery$file',
  'import.meta.url': 'orrery$url',
};

const FOR_NODE: Esbuild.BuildOptions = { platform: 'node', conditions: ['module-sync'], define: FILE_VARIABLES };

/** The constants are those of a production build by webpack or Vite. */
const FOR_BROWSER: Esbuild.BuildOptions = {
  platform: 'browser',
  define: {
    ...FILE_VARIABLES,
    'process.env.NODE_ENV': '"production"',
    'process.env': JSON.stringify({ NODE_ENV: 'production' }),
    'import.meta.env': JSON.stringify({ MODE: 'production', PROD: true, DEV: false, SSR: false, BASE_URL: '/' }),
  },
};

const ownRequire = (): NodeJS.Require => builtIn('node:module').createRequire(import.meta.url);

/** `missing` are the modules of Node that a browser's code imports, and for which no package has a replacement. */
function bundle(file: string, origin: FileOrigin, missing: readonly string[] = []): Bundle {
  const { field, isBrowser } = origin;
  const { basename, dirname } = builtIn('node:path');
  try {
    return (ownRequire()('esbuild') as typeof Esbuild).buildSync({
      ...bundleOptions(dirname(file)),
      entryPoints: [file],
      format: 'cjs',
      ...(isBrowser ? FOR_BROWSER : FOR_NODE),
      // Evaluated code has no loader for `import()`, so that becomes a promise of `require`.
      supported: { 'dynamic-import': false },
      external: ['orrery', ...missing],
      sourcemap: 'external',
      outfile: `${file}.js`,
    });
  } catch (error) {
    const { errors = [] } = error as Partial<Esbuild.BuildFailure>;
    if (errors.length === 0) throw error;
    const unresolved = errors.flatMap(({ text }) => /^Could not resolve "(.+)"/.exec(text)?.[1] ?? []);
    const ofNode = unresolved.filter(builtIn('node:module').isBuiltin);
    // A package may import one only when it runs in Node, so the error waits until the import is evaluated.
    if (isBrowser && missing.length === 0 && ofNode.length > 0) return bundle(file, origin, ofNode);
    const { place, text } = firstProblem(error, file);
    throw new ConfigError(field, basename(file), `a file that compiles. ${place}: ${text}`);
  }
}

function withFileVariables(code: string, folder: string, inputs: object): string {
  const { dirname, resolve } = builtIn('node:path');
  const valueOf = (name: string, file: string): string => {
    const path = resolve(folder, file);
    if (name === 'orrery$url') return JSON.stringify(builtIn('node:url').pathToFileURL(path).href);
    return JSON.stringify(name === 'orrery$file' ? path : dirname(path));
  };
  return replaceByFile(code, new Set(Object.keys(inputs)), /orrery\$(?:folder|file|url)/g, valueOf).replace(
    /^#!.*/,
    '',
  );
}

/** A package may read its own data, such as a WebAssembly binary. */
const READERS = /^(readFile|readdir|readlink|read|exists|access|[fl]?stat|realpath|close)Sync$/;

function fileReaders(): object {
  const fs = builtIn('node:fs');
  // During a run, `openSync` is replaced by a function that opens a file only for reading.
  const openSync: typeof fs.openSync = (...args) => fs.openSync(...args);
  const close = (descriptor: number, done?: (error: null) => void): void => {
    fs.closeSync(descriptor);
    if (done !== undefined) process.nextTick(done, null);
  };
  const readers = Object.keys(fs).filter((name) => READERS.test(name));
  return { ...Object.fromEntries(readers.map((name) => [name, Reflect.get(fs, name)])), openSync, close };
}

function notInBrowser(id: string): SetUpError {
  const place = callingLine(new Error('an import')) ?? 'its code';
  const remedy = 'Use a web API, install a package that replaces the module, or remove browser: true';
  return new SetUpError(`the import at ${place}`, id, `no module of Node, because the node is a browser. ${remedy}`);
}

/** Returns the `require` of each boot of a bundle, for Node's modules, Orrery, and names that the code computes. */
function requireOf(file: string, { isBrowser }: FileOrigin): (own: BootModules) => (id: string) => unknown {
  const { isBuiltin } = builtIn('node:module');
  const shared = new Map<string, unknown>();
  const load = (id: string): unknown => {
    if (!isBuiltin(id)) return ownRequire()(id);
    const name = id.replace(/^node:/, '');
    // Under Jest, this is the test's own `process`.
    if (!hasIo(name)) return process.getBuiltinModule(id);
    return { ...withoutIo(name), ...(name === 'fs' && fileReaders()) };
  };
  return (own) => (id) => {
    if (isBrowser && isBuiltin(id)) throw notInBrowser(id);
    if (!isBuiltin(id) && !/^orrery(\/|$)/.test(id)) return own.requireFrom(file)(id);
    return own.builtIn(id.replace(/^node:/, '')) ?? shared.getOrInsertComputed(id, () => withRealHost(() => load(id)));
  };
}

function compile(file: string, origin: FileOrigin): Compiled {
  const { field, parameter } = origin;
  const { basename, dirname, resolve } = builtIn('node:path');
  const { outputFiles, metafile } = bundle(file, origin);
  const [map, code] = outputFiles.map(({ text }) => text) as [string, string];
  const name = `bundle:${++bundles}`;
  const plain: Mapped = { code, map: JSON.parse(map) };
  const counted = instrumenter?.instrument(code, plain.map, dirname(file)) ?? plain;
  const count = instrumenter?.count;
  const sourceMap = new (builtIn('node:module').SourceMap)(counted.map as SourceMapPayload);
  mapBundle(name, (line, column) => {
    const entry = sourceMap.findEntry(line - 1, column - 1);
    if (!('originalSource' in entry)) return undefined;
    const { originalSource, originalLine } = entry;
    return { file: `/${originalSource}`, line: originalLine + 1, path: resolve(dirname(file), originalSource) };
  });
  const body = withFileVariables(counted.code, dirname(file), metafile.inputs);
  // An indirect `eval` uses the globals of this module, which under Jest are the test's.
  // oxlint-disable-next-line no-eval -- `node:vm` would use the globals of the main realm.
  const evaluate = (0, eval)(
    `${scoped(`function (module, require, ${COUNTER}) {${body}\n}`)}\n//# sourceURL=${name}`,
  ) as Scoped<Evaluate>;
  const require = requireOf(file, origin);
  const own = Object.keys(metafile.inputs).filter((path) => !/node_modules|^\(disabled\)|^</.test(path));
  const paths = own.map((path) => resolve(dirname(file), path));
  const digests = new Map(paths.map((path) => [path, textDigest(builtIn('node:fs').readFileSync(path, 'utf8'))]));
  const load = (loop: NodeLoop, globals?: FurtherGlobals): Main => {
    const module = { exports: {} };
    loop.turns.globals.enter(evaluate, globals)(module, require(new BootModules()), count);
    const main: unknown = Reflect.get(module.exports, 'default') ?? module.exports;
    if (typeof main === 'function' && !isGenerator(main) && !/^class\b/.test(String(main))) return main as Main;
    const expected = `a file with a function as its default export: export default async (${parameter}) => { … }`;
    const error = new SetUpError(field, basename(file), expected);
    loop.fail(error);
    throw error;
  };
  return { load, digests, code };
}

function locate(main: unknown, { folder, field }: Omit<FileOrigin, 'parameter'>): string {
  const text = typeof main === 'string' ? main : (main as { readonly href?: unknown } | null)?.href;
  if (typeof text !== 'string') throw new ConfigError(field, main, "the path of a file, such as './peer.ts'");
  return text.startsWith('file:')
    ? builtIn('node:url').fileURLToPath(text)
    : builtIn('node:path').resolve(folder, text);
}

/** As in an import, the extension is optional, and `.js` may mean `.ts`. */
function existing(path: string, main: unknown, field: string): string {
  const { statSync } = builtIn('node:fs');
  const candidates = [path, path.replace(/\.([cm]?)js$/, '.$1ts'), `${path}.ts`, `${path}.js`];
  const found = candidates.find((one) => statSync(one, { throwIfNoEntry: false })?.isFile());
  if (found === undefined) throw new ConfigError(field, main, `an existing file, and there is no ${path}`);
  return found;
}

/** The frames of `callerFolder`, `mainOf`, `asyncNodes` and its caller. Every run takes this stack. */
const CALLER_FRAMES = 4;

/** Returns the folder of the file that has called Orrery. */
export function callerFolder(): string {
  const { dirname, resolve } = builtIn('node:path');
  const { stackTraceLimit } = Error;
  Error.stackTraceLimit = CALLER_FRAMES;
  const site = new Error('a call of asyncNodes');
  Error.stackTraceLimit = stackTraceLimit;
  const caller = callerFile(site) ?? callerFile(new Error('a call of asyncNodes'));
  return caller === undefined ? resolve('.') : dirname(locate(caller, { folder: '.', field: 'main' }));
}

/** Returns the function that evaluates the file. */
export function mainOfFile(world: World, main: unknown, origin: FileOrigin): Compiled['load'] {
  const { relative } = builtIn('node:path');
  const { folder, field } = origin;
  const path = locate(main, origin);
  const { load, digests, code } = compiled.getOrInsertComputed(`${origin.isBrowser ? 'browser' : 'node'} ${path}`, () =>
    withRealHost(() => compile(existing(path, main, field), origin)),
  );
  for (const [file, digest] of digests) world.uses.set(relative(folder, file).replaceAll('\\', '/'), digest);
  world.guards.fileCode.add(code);
  return load;
}
