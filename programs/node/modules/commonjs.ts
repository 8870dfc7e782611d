/** Evaluates CommonJS modules. Each of the host's files is compiled once for all machines. */
import { basename, dirname, isAbsolute } from 'node:path/posix';
import { addModuleCost } from '../../../sim/base/run-cost.ts';
import { pathToFileURL } from '../../os/base/file-urls.ts';
import { compileFunction, runInThisContext } from 'node:vm';
import { withoutBom } from '../project/file-view.ts';
import { conditionsFor } from '../project/resolver.ts';
import { watchAssignments } from '../realm/assignments.ts';
import { endLoading } from '../runtime/probes.ts';
import { addonRefusal } from '../runtime/unsupported.ts';
import { forDebugger } from './debugger-maps.ts';
import { importFromCurrent } from './dynamic-import.ts';
import { textOf, type Loaded } from './hooks.ts';
import type { Loading } from './loading.ts';
import type { Extension, Module, ModuleClass } from './module-types.ts';
import { hasModuleSyntax } from './sources.ts';

type Wrapper = (this: unknown, ...given: unknown[]) => unknown;

const PARAMETERS = ['exports', 'require', 'module', '__filename', '__dirname'];
const WRAPPER = [`(function (${PARAMETERS.join(', ')}) { `, '\n});'] as const;

/** The text is kept, because a hook can change it. */
const wrappers = new Map<string, { readonly text: string; readonly wrapper: Wrapper }>();

const optionsFor = (file: string): object => ({
  filename: file,
  importModuleDynamically: importFromCurrent(pathToFileURL(isAbsolute(file) ? file : `/${file}`).href),
});

function wrapperOf(text: string, file: string, key: string | undefined): Wrapper {
  const known = wrappers.get(key ?? '');
  if (known?.text === text) return known.wrapper;
  const wrapper = compileFunction(withoutBom(text), PARAMETERS, optionsFor(file)) as Wrapper;
  if (key !== undefined) wrappers.set(key, { text, wrapper });
  return wrapper;
}

/** Returns the `require` function of a module. */
export function requireOf(Class: ModuleClass, module: Module, { thread }: Loading): (id: string) => unknown {
  const require = (id: string): unknown => module.require(id);
  const resolve = (request: string, options?: object): string =>
    Class._resolveFilename(request, module, false, options);
  resolve.paths = (request: string): string[] | null => Class._resolveLookupPaths(request, module);
  const { mainModule: main } = thread.process as { readonly mainModule?: Module };
  return Object.assign(require, { resolve, main, extensions: Class._extensions, cache: Class._cache });
}

/** Adds the methods that read, compile and run a file. */
export function addEvaluation(Class: ModuleClass, loading: Loading): void {
  const { thread, sources } = loading;
  const wrap = (text: string): string => Class.wrapper[0] + text + Class.wrapper[1];
  Object.assign(Class, { wrap, wrapper: [...WRAPPER], _extensions: extensionsOf(loading) });
  const compile = (text: string, file: string): Wrapper =>
    Class.wrap === wrap && Class.wrapper[0] === WRAPPER[0] && Class.wrapper[1] === WRAPPER[1]
      ? wrapperOf(forDebugger(text, file, sources), file, sources.cacheKey(file))
      : (runInThisContext(Class.wrap(text.replace(/^#!.*/, '')), optionsFor(file)) as Wrapper);
  Class.prototype.load = function load(this: Module, file) {
    this.filename = file;
    this.paths = Class._nodeModulePaths(dirname(file));
    thread.hasLoaded = true;
    sources.uses(file);
    try {
      Class._extensions[extensionOf(file, Class)]?.(this, file);
      this.loaded = true;
    } finally {
      endLoading(thread, this.parent?.filename, !this.loaded);
    }
    const replacement = loading.hookFor(file)?.loaded(this.exports);
    if (replacement !== undefined) this.exports = replacement;
    thread.observer?.loaded(file, this.exports);
    for (const recording of thread.program.records) recording.module?.(file, this.exports, thread.machine.recorder);
  };
  Class.prototype._compile = function _compile(this: Module, text, file, format) {
    let wrapper: Wrapper | undefined;
    try {
      if (format !== 'module') wrapper = compile(text, file);
    } catch (error) {
      if (format === 'commonjs' || !hasModuleSyntax(text, file)) throw error;
    }
    if (wrapper === undefined) return void (this.exports = loading.requireModule(file, text));
    addModuleCost(thread.machine.run, text);
    watchAssignments(thread, file, text, sources.cacheKey(file));
    return wrapper.call(this.exports, this.exports, requireOf(Class, this, loading), this, file, dirname(file));
  };
}

/** Returns the longest extension of a file that has a handler. */
function extensionOf(file: string, { _extensions: handlers }: ModuleClass): string {
  const name = basename(file);
  for (let at = name.indexOf('.', 1); at >= 0; at = name.indexOf('.', at + 1))
    if (handlers[name.slice(at)] !== undefined) return name.slice(at);
  return '.js';
}

function extensionsOf(loading: Loading): Record<string, Extension> {
  const { sources, hooks } = loading;
  const read = (file: string): { readonly format: string | undefined; readonly text: string } => {
    const fromDisk = (): Loaded => ({ format: sources.declaredFormat(file), source: sources.text(file) });
    const context = { conditions: conditionsFor('require', sources.settings), importAttributes: {} };
    const { format, source } = hooks.isEmpty
      ? fromDisk()
      : hooks.run('load', isAbsolute(file) ? pathToFileURL(file).href : file, context, fromDisk);
    return { format: format ?? undefined, text: textOf(source ?? sources.text(file)) };
  };
  const json: Extension = (module, file) => {
    const { text } = read(file);
    try {
      module.exports = JSON.parse(withoutBom(text));
    } catch (error) {
      throw Object.assign(error as Error, { message: `${file}: ${(error as Error).message}` });
    }
  };
  const script: Extension = (module, file) => {
    const { format, text } = read(file);
    if (format === 'json') module.exports = JSON.parse(withoutBom(text));
    else module._compile(text, file, format);
  };
  const addon: Extension = (_module, file) => {
    throw addonRefusal(file);
  };
  return Object.assign(Object.create(null) as object, { '.js': script, '.json': json, '.node': addon });
}
