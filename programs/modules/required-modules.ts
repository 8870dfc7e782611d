/**
 * Loads the CommonJS modules of one machine. Each file is compiled once per process and evaluated once per incarnation.
 */
import { readFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { compileFunction } from 'node:vm';
import { importFromCurrent } from './dynamic-import.ts';
import { isModule, resolveRequired, sourceOf } from './source.ts';

export interface Loading {
  /** Returns a built-in module, or undefined if the request does not name one. */
  readonly builtin: (request: string) => unknown;
  readonly refusal: (what: string, instead: string) => Error;
  /** Called before a module is loaded, with its file. */
  readonly loading: (file?: string) => void;
  /** Called after a module has been loaded. */
  readonly loaded: (file: string, exports: unknown) => void;
}

interface Module {
  readonly id: string;
  readonly filename: string;
  readonly path: string;
  exports: unknown;
  loaded: boolean;
  readonly parent: Module | undefined;
  readonly children: Module[];
  readonly paths: readonly string[];
  require?: Require;
}

interface Require {
  (request: string): unknown;
  readonly resolve: (request: string) => string;
  readonly cache: Readonly<Record<string, Module>>;
  main: Module | undefined;
  readonly extensions: object;
}

type Wrapper = (this: unknown, ...given: unknown[]) => void;

const PARAMETERS = ['exports', 'require', 'module', '__filename', '__dirname'];
const wrappers = new Map<string, Wrapper>();

function wrapperOf(file: string): Wrapper {
  let wrapper = wrappers.get(file);
  if (wrapper === undefined) {
    const importModuleDynamically = importFromCurrent(pathToFileURL(file).href);
    const options = { filename: file, importModuleDynamically };
    wrapper = compileFunction(sourceOf(file).text, PARAMETERS, options as object) as unknown as Wrapper;
    wrappers.set(file, wrapper);
  }
  return wrapper;
}

export class CommonJs {
  private readonly given: Loading;
  private readonly cache = Object.create(null) as Record<string, Module>;
  private readonly requireModule: (file: string) => unknown;
  private main: Module | undefined;

  /** `requireModule` loads an ES module synchronously. */
  constructor(given: Loading, requireModule: (file: string) => unknown) {
    this.given = given;
    this.requireModule = requireModule;
  }

  /** Returns the exports of a file, evaluating it on first use. */
  load(file: string, parent?: Module): unknown {
    const known = this.cache[file];
    if (known !== undefined) return known.exports;
    if (file.endsWith('.node'))
      throw this.given.refusal(`the native addon ${file}`, 'use a JavaScript or WebAssembly version');
    const module = moduleAt(file, parent);
    this.cache[file] = module;
    if (parent === undefined && this.main === undefined) this.main = module;
    parent?.children.push(module);
    this.given.loading(file);
    try {
      this.evaluate(module, file);
    } catch (error) {
      Reflect.deleteProperty(this.cache, file);
      throw error;
    }
    module.loaded = true;
    this.given.loaded(file, module.exports);
    return module.exports;
  }

  /** Implements `module.createRequire`. The host's version would expose the real network. */
  createRequire(from: string | URL): Require {
    return this.requireFor(moduleAt(String(from).startsWith('file:') ? fileURLToPath(from) : String(from)));
  }

  private evaluate(module: Module, file: string): void {
    if (file.endsWith('.json')) module.exports = JSON.parse(readFileSync(file, 'utf8'));
    else if (isModule(file)) module.exports = this.requireModule(file);
    else {
      module.require = this.requireFor(module);
      wrapperOf(file).call(module.exports, module.exports, module.require, module, file, module.path);
    }
  }

  private requireFor(module: Module): Require {
    const require = (request: string): unknown =>
      this.given.builtin(request) ?? this.load(resolveRequired(module.filename, request), module);
    return Object.assign(require, {
      resolve: (request: string) => resolveRequired(module.filename, request),
      cache: this.cache,
      main: this.main,
      extensions: { '.js': undefined, '.json': undefined, '.node': undefined },
    });
  }
}

const moduleAt = (file: string, parent?: Module): Module => ({
  id: parent === undefined ? '.' : file,
  filename: file,
  path: dirname(file),
  exports: {},
  loaded: false,
  parent,
  children: [],
  paths: [],
});
