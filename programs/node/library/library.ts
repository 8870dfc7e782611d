/**
 * Evaluates Node's own JavaScript library for one machine, on simulated bindings.
 *
 * Modules are evaluated separately for each machine, from the sources inside the running Node. Only the pure ones in
 * shared.ts, such as events and streams, are shared.
 */
import { compileFunction } from 'node:vm';
import { KeptRef, SilentRegistry } from '../realm/deterministic-builtins.ts';
import { isTracked, trackWithClasses } from '../realm/patches.ts';
import { currentMachine, sharedModule } from '../realm/turn.ts';
import { VirtualDate, virtualNow } from '../realm/virtual-date.ts';
import { bindingOf, primordials } from '../realm/internals.ts';
import type { Exports, Feature, Library } from '../runtime/thread.ts';
import { REFUSED, refusedModule } from '../runtime/unsupported.ts';
import { asHost } from '../../os/base/as-host.ts';
import { SHARED_MODULES, sharedBinding } from './shared.ts';

const PARAMETERS = ['exports', 'require', 'module', 'process', 'internalBinding', 'primordials'];

interface Module {
  readonly id: string;
  exports: Exports;
}

type Wrapper = (...given: unknown[]) => void;

interface Compiled {
  readonly wrapper: Wrapper;
  readonly primordials: object;
  /** The symbols that the module creates while it is evaluated, in order. */
  readonly symbols: symbol[];
  /** The number of symbols that the current evaluation has created. It is undefined between evaluations. */
  used: number | undefined;
}

/** Each module is compiled to one function, which is called once per thread. */
const compiled = new Map<string, Compiled>();

let natives: Readonly<Record<string, string>> | undefined;

/** Returns the sources of Node's modules. The binding creates a new object for each read. */
const sources = (): Readonly<Record<string, string>> =>
  (natives ??= bindingOf<{ readonly natives: Readonly<Record<string, string>> }>('builtins').natives);

/** All copies of a module get the same symbols, because V8 can only optimise accesses that always use the same key. */
function compile(id: string): Compiled {
  const wrapper = compileFunction(sources()[id] as string, PARAMETERS, { filename: `node:${id}` }) as Wrapper;
  const value = (description?: string): symbol => {
    if (module.used === undefined) return Symbol(description);
    const known = (module.symbols[module.used++] ??= Symbol(description));
    return known.description === description ? known : Symbol(description);
  };
  const own = Object.create(primordialsOfMachines(), { Symbol: { value: Object.setPrototypeOf(value, Symbol) } });
  const module: Compiled = { wrapper, primordials: own as object, symbols: [], used: undefined };
  compiled.set(id, module);
  return module;
}

function evaluate(module: Module, require: Library, process: object, binding: (name: string) => object): void {
  const code = compiled.get(module.id) ?? compile(module.id);
  const { used } = code;
  code.used = 0;
  try {
    code.wrapper.call(undefined, module.exports, require, module, process, binding, code.primordials);
  } finally {
    code.used = used;
  }
}

let ours: object | undefined;

/** Returns primordials with the simulated clock and random numbers. Node's library uses these instead of globals. */
function primordialsOfMachines(): object {
  if (ours !== undefined) return ours;
  // Load the real modules first, in Node's order, because shared internal modules have circular references to them.
  for (const id of ['http', 'https', 'tls', 'zlib', 'dns', 'internal/deps/undici/undici']) sharedModule(id);
  ours = Object.create(null, {
    ...Object.getOwnPropertyDescriptors(primordials()),
    ...Object.getOwnPropertyDescriptors({
      Date: VirtualDate,
      DateNow: virtualNow,
      MathRandom: () => currentMachine()?.random(),
      WeakRef: KeptRef,
      SafeWeakRef: KeptRef,
      FinalizationRegistry: SilentRegistry,
      SafeFinalizationRegistry: SilentRegistry,
    }),
  }) as object;
  return ours;
}

/** Evaluates a private copy of one of Node's modules, with its own dependencies. */
export function evaluateModule(
  id: string,
  require: Library,
  process: object,
  binding: (name: string) => object,
): Exports {
  const module = { exports: {}, id };
  evaluate(module, require, process, binding);
  return module.exports;
}

/** Returns a public module that all threads share. Each thread's changes to it and to its classes are its own. */
function trackedModule(id: string): unknown {
  const exports = sharedModule(`node:${id}`) as object;
  if (!isTracked(exports)) asHost(() => trackWithClasses(exports));
  return exports;
}

export interface NodeLibrary {
  readonly load: Library;
  readonly binding: (name: string) => object;
}

/** If several features provide the same module or binding, the last one wins. */
export function makeLibrary(
  process: object,
  features: readonly Feature[],
  isHosts = (id: string): boolean => SHARED_MODULES.has(id),
): NodeLibrary {
  const merged = <K extends 'bindings' | 'modules'>(key: K): NonNullable<Feature[K]> =>
    Object.assign(Object.create(null), ...features.map((feature) => feature[key])) as NonNullable<Feature[K]>;
  const bindings = merged('bindings');
  const modules = merged('modules');
  const bound = new Map<string, object>();
  const cache = new Map<string, { exports: Exports }>();
  const binding = (name: string): object => {
    if (!bound.has(name)) bound.set(name, bindings[name]?.() ?? sharedBinding(name));
    return bound.get(name) as object;
  };
  const ready = (id: string): unknown => {
    if (modules[id] !== undefined) return modules[id]();
    if (REFUSED[id] !== undefined) return refusedModule(id, REFUSED[id]);
    return id.startsWith('internal/') ? sharedModule(id) : trackedModule(id);
  };
  const load = (request: string): Exports => {
    const id = request.startsWith('node:') ? request.slice('node:'.length) : request;
    const cached = cache.get(id);
    if (cached !== undefined) return cached.exports;
    const isFresh = modules[id] === undefined && REFUSED[id] === undefined && !isHosts(id) && id in sources();
    const module = { exports: (isFresh ? {} : ready(id)) as Exports, id, loaded: false };
    cache.set(id, module);
    if (!isFresh) return module.exports;
    evaluate(module, load, process, binding);
    module.loaded = true;
    for (const { loaded } of features) loaded?.[id]?.(module.exports);
    return module.exports;
  };
  return { load, binding };
}
