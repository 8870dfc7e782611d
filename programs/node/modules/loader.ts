/** The module system of one thread: its `Module` class, its ES modules and their hooks. */
import * as hostModule from 'node:module';
import { dirname, isAbsolute, join } from 'node:path/posix';
import { fileURLToPath, pathToFileURL } from '../../os/base/file-urls.ts';
import { nodeError } from '../project/file-view.ts';
import { typeScriptRunnerOf } from '../project/node-options.ts';
import type { Feature, FileHook, Thread } from '../runtime/thread.ts';
import { requireOf } from './commonjs.ts';
import { EsModules, type AsyncHooks } from './es-modules.ts';
import { HookChain, type Hooks } from './hooks.ts';
import type { Loading } from './loading.ts';
import { createModuleClass } from './module-class.ts';
import type { Module, ModuleClass } from './module-types.ts';
import { replacementsOf } from './replacements.ts';
import type { Sources } from './sources.ts';

interface RegisterOptions {
  readonly parentURL?: string | URL;
  readonly data?: unknown;
}

/** The functions of newer Node versions that need no more than a fixed result. */
const INERT: Readonly<Record<string, unknown>> = {
  enableCompileCache: () => ({ status: 3 }),
  flushCompileCache: () => undefined,
  getCompileCacheDir: () => undefined,
  findSourceMap: () => undefined,
  getSourceMapsSupport: () => ({ enabled: false, nodeModules: false, generatedCode: false }),
  setSourceMapsSupport: () => undefined,
};

/** These members of the host's `module` hold no state. */
const PURE = ['SourceMap', 'constants', 'stripTypeScriptTypes'];

export class Loader implements Loading {
  readonly thread: Thread;
  readonly sources: Sources;
  readonly hooks = new HookChain();
  readonly Module: ModuleClass;
  readonly esModules: EsModules;
  private readonly features: readonly Feature[];
  private readonly fileHooks: readonly FileHook[];
  private readonly asyncHooks: AsyncHooks;
  private readonly replacement: (request: string) => (() => unknown) | undefined;
  private ofHooks: Loader | undefined;

  /** `asyncHooks` is given to the loader of the asynchronous hooks themselves. */
  constructor(thread: Thread, sources: Sources, features: readonly Feature[], asyncHooks?: AsyncHooks) {
    this.thread = thread;
    this.sources = sources;
    this.features = features;
    this.fileHooks = features.flatMap(({ files = [] }) => files);
    this.asyncHooks = asyncHooks ?? { chain: new HookChain(), ready: undefined };
    this.replacement = replacementsOf(thread, features, () => this.useTypeScript());
    this.Module = createModuleClass(this);
    this.esModules = new EsModules(this, this.asyncHooks, asyncHooks !== undefined);
    Object.assign(this.Module, this.publicMembers());
    if (sources.settings.usesTypeScript) this.useTypeScript();
  }

  /**
   * The loader of asynchronous hooks. Node runs them in a separate thread. Here they run in the program's thread, but
   * with their own instance of every module.
   */
  get hooksLoader(): Loader {
    return (this.ofHooks ??= new Loader(this.thread, this.sources, this.features, this.asyncHooks));
  }

  get hasAsyncHooks(): boolean {
    return this.asyncHooks.ready !== undefined;
  }

  hookFor(file: string): FileHook | undefined {
    return this.fileHooks.find((hook) => hook.file.test(file));
  }

  isProvided(request: string): boolean {
    return isBuiltin(request) || this.replacement(request) !== undefined;
  }

  provided(request: string): unknown {
    if (request === 'module' || request === 'node:module') return this.Module;
    return this.thread.builtin(request) ?? this.replacement(request)?.();
  }

  requireModule(file: string, text: string): unknown {
    return this.esModules.require(file, text);
  }

  requireFile(file: string, isMain: boolean, text?: string): unknown {
    const { Module } = this;
    if (text === undefined || Module._cache[file] !== undefined) return Module._load(file, undefined, isMain);
    const module = (Module._cache[file] = this.moduleAt(file));
    if (isMain) Object.assign(this.thread.process, { mainModule: module });
    module._compile(text, file, 'commonjs');
    module.loaded = true;
    return module.exports;
  }

  /** Implements `--require`. */
  preload(requests: readonly string[]): void {
    const parent = this.moduleAt(join(this.thread.program.cwd, '[preload]'));
    for (const request of requests) parent.require(request);
  }

  /** Returns a module that has a file name, but has not been loaded. */
  private moduleAt(file: string): Module {
    const paths = this.Module._nodeModulePaths(dirname(file));
    return Object.assign(new this.Module(file), { filename: file, paths });
  }

  /** Implements `module.register`. Later imports wait until the hooks have been loaded. */
  register(specifier: string | URL, parent?: string | URL | RegisterOptions, options?: RegisterOptions): void {
    const isOptions = typeof parent === 'object' && !('href' in parent);
    const { parentURL = 'data:', data } = isOptions
      ? parent
      : { ...options, ...(parent === undefined ? {} : { parentURL: parent }) };
    if (typeScriptRunnerOf(String(specifier)) !== undefined) return this.useTypeScript();
    const { asyncHooks } = this;
    const load = async (): Promise<void> => {
      const { namespace } = await this.hooksLoader.esModules.import(String(specifier), String(parentURL));
      await (namespace['initialize'] as ((data: unknown) => unknown) | undefined)?.(data);
      asyncHooks.chain.add(namespace as Hooks);
    };
    asyncHooks.ready = (asyncHooks.ready ?? Promise.resolve()).then(load).catch((error) => this.thread.uncaught(error));
  }

  /** Frameworks look for these signs of ts-node before they load TypeScript files from a folder. */
  private useTypeScript(): void {
    const { _extensions: extensions } = this.Module;
    for (const extension of ['.ts', '.tsx', '.cts', '.mts']) extensions[extension] ??= extensions['.js'];
    Object.assign(this.thread.process, { [Symbol.for('ts-node.register.instance')]: {} });
  }

  private publicMembers(): object {
    const { Module } = this;
    const host = hostModule as unknown as Readonly<Record<string, unknown>>;
    const ifNodeHas = {
      ...INERT,
      ...Object.fromEntries(PURE.map((name) => [name, host[name]])),
      registerHooks: (hooks: Hooks) => ({ ...hooks, deregister: this.hooks.add(hooks) }),
      findPackageJSON: (specifier: string | URL, base?: string | URL) => this.findPackageJson(String(specifier), base),
    };
    return {
      Module,
      builtinModules: Object.freeze(hostModule.builtinModules.filter(isBuiltin)),
      isBuiltin: (request: string) =>
        isBuiltin(request) || (String(request).startsWith('node:') && this.isProvided(request)),
      createRequire: (from: string | URL) => requireOf(Module, this.moduleAt(pathOf(from)), this),
      register: this.register.bind(this),
      syncBuiltinESMExports: () => this.esModules.syncBuiltins(),
      runMain: (main = (this.thread.process as unknown as NodeJS.Process).argv[1] ?? '') =>
        void Module._load(main, null, true),
      _preloadModules: (requests: readonly string[] = []) => this.preload(requests),
      ...Object.fromEntries(Object.entries(ifNodeHas).filter(([name]) => name in host)),
    };
  }

  private findPackageJson(
    specifier: string,
    base: string | URL = join(this.thread.program.cwd, '/'),
  ): string | undefined {
    const parent = pathToFileURL(pathOf(base));
    const isPath = /^(?:\.|\/|file:)/.test(specifier);
    const file = fileURLToPath(isPath ? new URL(specifier, parent) : this.sources.imported(specifier, parent.href));
    const folder = this.sources.viewOf(file).scope(dirname(join(file, file.endsWith('/') ? '_' : '')))?.folder;
    return folder && join(folder, 'package.json');
  }
}

/** The host runs with --expose-internals, which programs must not see. */
const isBuiltin = (request: string): boolean => hostModule.isBuiltin(request) && !/^(?:node:)?internal\//.test(request);

/** Returns the path of the file that `createRequire` is given. A folder stands for a file inside it. */
function pathOf(from: string | URL): string {
  const path = String(from).startsWith('file:') ? fileURLToPath(String(from)) : from;
  if (typeof path === 'string' && isAbsolute(path)) return path.endsWith('/') ? join(path, 'noop.js') : path;
  const expected = 'must be a file URL object, file URL string, or absolute path string';
  throw nodeError('ERR_INVALID_ARG_VALUE', `The argument 'filename' ${expected}. Received ${String(from)}`, TypeError);
}
