/**
 * Redirects the host's clocks, randomness, timers and console to the run that is on the stack.
 *
 * Globals are replaced only for the length of a run. Each function has one lasting wrapper, which calls the original outside
 * a run. A library may therefore keep a reference to it.
 */
import { checkRuntime } from '../../base/runtime.ts';
import { standIns } from '../../base/stand-ins.ts';
import type { DroppedCallbacks } from '../guards/dropped-callbacks.ts';
import { watchCallbacks, type AsyncHooks, type PromiseHooks } from './callbacks.ts';
import { CLOCKS } from './clocks.ts';
import { COLLECTOR } from './collector.ts';
import { CONSOLE } from './console.ts';
import { EXITS } from './exit.ts';
import { forwarders, ORIGINAL } from './forwarders.ts';
import type { HostFunction, Owner, Replacement } from './functions.ts';
import { PLACE } from './locale.ts';
import { holderOf, Patch, type Properties } from './patch.ts';
import { RANDOMNESS } from './random.ts';
import { TIMELINE } from './timeline.ts';
import { GLOBAL_TIMERS, OTHER_CALLBACKS } from './timers.ts';
import type { AsyncResourceClass, SimulatedHost } from './simulated-host.ts';

interface NodeModules {
  'node:module': { syncBuiltinESMExports(): void };
  'node:util': { inspect(value: unknown, options: object): string };
  'node:v8': { readonly promiseHooks: PromiseHooks };
  'node:async_hooks': AsyncHooks & { readonly AsyncResource: AsyncResourceClass };
}

type ModuleOf<Name> = Name extends keyof NodeModules ? NodeModules[Name] : object;
type Globals = Record<string, object | undefined> & {
  process?: { exitCode?: unknown; getBuiltinModule?(name: string): unknown };
};
type Undo = () => unknown;

const globals = globalThis as unknown as Globals;

let active: SimulatedHost | undefined;
let whileLoading: (() => SimulatedHost | undefined) | undefined;

/** Returns the host of the run that is on the stack, if any. */
export const activeHost = (): SimulatedHost | undefined => active;

/** Returns the host that handles a call, or undefined if the original function does. */
function currentHost(): SimulatedHost | undefined {
  const host = active ?? whileLoading?.();
  return host?.applies === true ? host : undefined;
}

const modules = new Map<string, unknown>();

/** Returns undefined in a browser. */
export const nodeModule = <Name extends string>(name: Name): ModuleOf<Name> | undefined =>
  globals.process &&
  (modules.getOrInsertComputed(name, () => globals.process?.getBuiltinModule?.(name)) as ModuleOf<Name>);

export const originalOf = (given: HostFunction): HostFunction => Reflect.get(given, ORIGINAL) ?? given;

const isModule = ({ path, root }: Owner): boolean => root !== undefined || path[0]?.startsWith('node:') === true;

function objectOf({ path, root = globals }: Owner): Properties | undefined {
  let object = root as Properties | undefined;
  for (const key of path)
    object = (key.startsWith('node:') ? nodeModule(key) : object?.[key]) as Properties | undefined;
  return object;
}

/** Returns the host's own function at a path such as `Date.now`, while a wrapper has replaced it. */
export function replacedFunction(path: string): HostFunction | undefined {
  const present = objectOf({ path: path.split('.'), replacements: {} });
  return present && Reflect.get(present, ORIGINAL);
}

/** Jest, Vitest and `node:test` give a mock this property, and Sinon the other. */
const isMock = (given: object): boolean => 'isSinonProxy' in given || Reflect.get(given, 'mock') !== undefined;

/** Recognises the fake timers of Jest and Vitest, and the mock `Date` of `node:test`. */
const isFake = (given: object | undefined): boolean =>
  given !== undefined && ('clock' in given || 'isFake' in given || 'isMock' in given);

const hasFakeTimers = (): boolean => isFake(globals['Date']) || isFake(globals['setTimeout']);

/** One property of the host. */
class Slot {
  private readonly key: string;
  private readonly path: string;
  private readonly owner: Owner;
  private readonly replacement: Replacement;
  private readonly wrappers = new WeakMap<HostFunction, HostFunction>();
  /** The host's own function, by which a later one is known to be a stub. */
  private initial: HostFunction | undefined = undefined;
  private last: Patch | undefined = undefined;
  private readonly isInModule: boolean;

  constructor(owner: Owner, key: string, replacement: Replacement) {
    this.owner = owner;
    this.key = key;
    this.path = owner.root === undefined ? [...owner.path, key].join('.') : '';
    this.replacement = replacement;
    this.isInModule = isModule(owner);
    // Node takes time to load crypto, so its functions are first seen in a run.
    if (owner.isNative || replacement.isGetter || RANDOMNESS.includes(owner) || hasFakeTimers()) return;
    const found: unknown = Reflect.get(objectOf(owner) ?? {}, key);
    if (typeof found === 'function' && !isMock(found)) this.initial = originalOf(found as HostFunction);
  }

  /** Returns whether the caller of the run has put this function here. Fake timers are simulated like the real ones. */
  private isStub(given: HostFunction): boolean {
    const { owner, key } = this;
    if (isMock(given)) return true;
    if (this.replacement.isOriginal !== undefined) return !this.replacement.isOriginal(given);
    if (standIns.has(given) || this.replacement.isGetter) return false;
    const isRandom = RANDOMNESS.includes(owner);
    if (hasFakeTimers() && !isRandom && owner !== CONSOLE) return false;
    // A bound function also has no source text, but another name.
    if (owner.isNative) return given.name !== key || !Function.prototype.toString.call(given).includes('[native code]');
    if (isRandom && given.name !== key) return true;
    return given !== (this.initial ??= given);
  }

  /** Returns `found` itself if it is a wrapper already, or a stub that is left alone. */
  private wrapperOf(found: HostFunction): HostFunction {
    let wrapper = this.wrappers.get(found);
    if (wrapper !== undefined) return wrapper;
    const original = originalOf(found);
    const { stubbed } = this.replacement;
    if (!this.isStub(original)) wrapper = simulating(original, this.replacement);
    else wrapper = stubbed === undefined ? found : watching(original, stubbed);
    this.wrappers.set(found, wrapper).set(wrapper, wrapper);
    return wrapper;
  }

  /** Replaces the property of an object, or of its prototype. Returns undefined if there is nothing to replace. */
  replace(given: Properties): Patch | undefined {
    const { key, replacement } = this;
    const object = holderOf(given, key);
    if (object === undefined) return undefined;
    const found = replacement.isGetter ? Object.getOwnPropertyDescriptor(object, key)?.get : object[key];
    if (typeof found !== 'function') return undefined;
    const forwarder = forwarders()?.get(this.path);
    if (forwarder !== undefined && simulated.get(forwarder.target) !== replacement)
      forwarder.target = this.wrapperOf(forwarder.original);
    // Two paths can lead to the same property.
    if (found === this.last?.wrapper || found === forwarder?.proxy || simulated.get(found) === replacement)
      return undefined;
    if (found !== this.last?.found || object !== this.last.object) {
      const wrapper = this.wrapperOf(found as HostFunction);
      if (wrapper === found) return undefined;
      this.last = new Patch(object, key, replacement, found as HostFunction, wrapper);
    }
    return this.last.apply() ? this.last : undefined;
  }

  /** Whether the property still has the wrapper of an earlier run. */
  get isReplaced(): boolean {
    return this.last !== undefined && this.last.object[this.key] === this.last.wrapper;
  }

  isReplacedIn(given: Properties): boolean {
    return this.last !== undefined && !this.replacement.isGetter && given[this.key] === this.last.wrapper;
  }

  /** The wrappers of the functions in Node's modules stay, because updating their named imports is too slow for every run. */
  staysReplaced({ found }: Patch): boolean {
    return this.isInModule && originalOf(found) === this.initial;
  }
}

/** The wrappers of this engine. */
const simulated = new WeakMap<object, Replacement>();

function simulating(original: HostFunction, replacement: Replacement): HostFunction {
  const { call, construct, create } = replacement;
  const wrapper: HostFunction = new Proxy(original, {
    get: (_, key, self) => (key === ORIGINAL && self === wrapper ? original : Reflect.get(original, key)),
    apply(_, self, args) {
      const host = currentHost();
      if (host === undefined) return Reflect.apply(original, self, args);
      host.substitutions++;
      return call(host, args, original, self);
    },
    construct(_, args, type) {
      const host = (construct ?? create) && currentHost();
      // Only a `Date` without arguments reads the clock.
      if (host !== undefined && args.length === 0) host.substitutions++;
      const own = host && construct?.(host, args, original);
      const instance = (): object => Reflect.construct(original, own ?? args, type === wrapper ? original : type);
      return host && create ? create(host, instance, args) : instance();
    },
  });
  simulated.set(wrapper, replacement);
  return wrapper;
}

function watching(stub: HostFunction, stubbed: Replacement['call']): HostFunction {
  const wrapper: HostFunction = new Proxy(stub, {
    get: (_, key, self) => (key === ORIGINAL && self === wrapper ? stub : Reflect.get(stub, key)),
    apply(_, self, args) {
      const host = currentHost();
      return host === undefined ? Reflect.apply(stub, self, args) : stubbed(host, args, stub, self);
    },
    construct(_, args, type) {
      const create = (): object => Reflect.construct(stub, args, type === wrapper ? stub : type);
      // Only a `Date` without arguments reads the clock.
      const host = args.length === 0 ? currentHost() : undefined;
      return host === undefined ? create() : (stubbed(host, [], create, undefined) as object);
    },
  });
  return wrapper;
}

type Slots = readonly { readonly owner: Owner; readonly slots: readonly Slot[] }[];

/** The classes come after their methods, which are then found on the original. */
const slotsOf = (owners: readonly Owner[]): Slots =>
  owners
    .toSorted((a, b) => b.path.length - a.path.length)
    .map((owner) => ({ owner, slots: Object.entries(owner.replacements).map((entry) => new Slot(owner, ...entry)) }));

/** All that comes from the host to an actor. Async nodes add their I/O. */
export const HOST_TABLE: readonly Owner[] = [
  ...RANDOMNESS,
  ...CLOCKS,
  TIMELINE,
  ...PLACE,
  ...COLLECTOR,
  CONSOLE,
  GLOBAL_TIMERS,
  ...OTHER_CALLBACKS,
  ...EXITS,
];

const ALL = slotsOf(HOST_TABLE);
const BESIDE_PROGRAMS = ALL.filter(({ owner }) => owner === GLOBAL_TIMERS || EXITS.includes(owner));
const further = new WeakMap<readonly Owner[], Slots>();

const patches: Patch[] = [];
let users = 0;

/** Puts the wrappers in place, until the returned function and those of all earlier calls have been called. */
function replaceFunctions(all = ALL): Undo {
  let hasChangedModule = false;
  const hasForwarders = forwarders() !== undefined;
  for (const { owner, slots } of all) {
    // No test replaces Node's native functions, and there are many. Only another engine does, and it replaces all of them.
    if (owner.root !== undefined && slots[0]?.isReplaced !== false) continue;
    const object = objectOf(owner);
    if (object === undefined) continue;
    for (const slot of slots) {
      if (!hasForwarders && slot.isReplacedIn(object)) continue;
      const patch = slot.replace(object);
      if (patch === undefined) continue;
      if (slot.staysReplaced(patch)) hasChangedModule = true;
      else patches.push(patch);
    }
  }
  if (hasChangedModule) nodeModule('node:module')?.syncBuiltinESMExports();
  users++;
  return () => {
    if (--users === 0) while (patches.length > 0) patches.pop()?.undo();
  };
}

/** Replaces further functions during a run, until the returned function is called. */
export const interceptAlso = (owners: readonly Owner[]): Undo =>
  replaceFunctions(further.getOrInsertComputed(owners, () => slotsOf(owners)));

/** Runs Orrery's own `work` in the middle of a run, with the host's real functions. */
export function withRealHost<T>(work: () => T): T {
  const outer = active;
  active = undefined;
  try {
    return work();
  } finally {
    active = outer;
  }
}

/** Keeps the wrappers in place while `work` makes many runs, so that each need not replace and restore them. */
export function withHostWrappers<T>(work: () => T): T {
  const restore = replaceFunctions();
  try {
    return work();
  } finally {
    restore();
  }
}

const activeCallbacks = (): DroppedCallbacks | undefined => active?.dropped;

function watchActiveCallbacks(): Undo | undefined {
  const promiseHooks = nodeModule('node:v8')?.promiseHooks;
  const asyncHooks = nodeModule('node:async_hooks');
  return promiseHooks && asyncHooks && watchCallbacks(promiseHooks, asyncHooks, activeCallbacks);
}

/** Redirects the host's functions to `host` until the returned function is called. */
export function interceptHost(host: SimulatedHost): () => void {
  checkRuntime();
  const outer = active;
  const FakeDate = globals['Date'] as new () => { getTime(): number };
  if (isFake(FakeDate)) host.fakeEpochMs = outer?.fakeEpochMs ?? new FakeDate().getTime();
  const restore = replaceFunctions(host.isBesidePrograms ? BESIDE_PROGRAMS : ALL);
  const stopWatching = outer === undefined && !host.isBesidePrograms ? watchActiveCallbacks() : undefined;
  if (!host.isBesidePrograms) host.AsyncResource = nodeModule('node:async_hooks')?.AsyncResource;
  const { process } = globals;
  const exitCode = process?.exitCode;
  active = host;
  return () => {
    active = outer;
    if (process !== undefined && process.exitCode !== exitCode) process.exitCode = exitCode;
    stopWatching?.();
    restore();
  };
}

/**
 * Like `interceptHost`, for the time in which a scenario's file is loaded. Other code can run meanwhile, so `hostOf` returns a
 * host only for the file's own.
 */
export function interceptLoading(hostOf: () => SimulatedHost | undefined): () => void {
  whileLoading = hostOf;
  return replaceFunctions();
}
