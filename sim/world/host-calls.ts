/**
 * Redirects the host's clocks, randomness, timers and console to the run that is on the stack.
 *
 * Globals are replaced only for the length of a run. Each function has one lasting wrapper, which calls the original outside
 * a run. A library may therefore keep a reference to it.
 */
import { CRYPTO, OWNERS, WEB_CRYPTO, type HostFunction, type Substitute, type Substitutes } from './host-functions.ts';
import type { SimulatedHost } from './simulated-host.ts';

interface NodeModules {
  crypto: Record<string, HostFunction>;
  module: { syncBuiltinESMExports(): void };
  v8: { readonly promiseHooks: { createHook(hooks: object): () => void } };
}

type Globals = Record<string, object | undefined> & { process?: { getBuiltinModule?(name: string): unknown } };

const globals = globalThis as unknown as Globals;
const wrappers = new WeakMap<HostFunction, HostFunction>();
let active: SimulatedHost | undefined;
/** The key of a wrapper's original. Jest loads an engine for each test file, and their wrappers must not pile up. */
const ORIGINAL = Symbol.for('orrery.original');

/** Returns undefined in a browser. */
const nodeModule = <Name extends keyof NodeModules>(name: Name): NodeModules[Name] | undefined =>
  globals.process?.getBuiltinModule?.(name) as NodeModules[Name] | undefined;

function wrapperOf(original: HostFunction, substitute: Substitute): HostFunction {
  const known = wrappers.get(original);
  if (known !== undefined) return known;
  const wrapper: HostFunction = new Proxy(original, {
    get: (_, key) => (key === ORIGINAL ? original : Reflect.get(original, key)),
    apply: (_, self, args) =>
      active?.applies === true ? substitute(active, args, original.bind(self)) : Reflect.apply(original, self, args),
    // Only Date is a constructor.
    construct: (_, args, type) =>
      Reflect.construct(
        original,
        args.length === 0 && active?.applies === true ? [active.unixMs] : args,
        type === wrapper ? original : type,
      ),
  });
  wrappers.set(original, wrapper).set(wrapper, wrapper);
  return wrapper;
}

/** These wrappers stay, because updating the named imports of Node's modules is too slow for every run. */
function wrapCryptoModule(): void {
  const module = nodeModule('crypto');
  if (module === undefined) return;
  let isChanged = false;
  for (const key in CRYPTO) {
    const current = module[key] as HostFunction;
    const wrapper = wrapperOf(Reflect.get(current, ORIGINAL) ?? current, CRYPTO[key] as Substitute);
    if (wrapper !== current) isChanged = Reflect.set(module, key, wrapper);
  }
  if (isChanged) nodeModule('module')?.syncBuiltinESMExports();
}

/** A promise that is only created, such as a library's `whenReady`, is harmless. One has a parent after `then` or `await`. */
function watchPromises(host: SimulatedHost): (() => void) | undefined {
  const warn = (): void => host.warnAsync('a promise');
  return nodeModule('v8')?.promiseHooks.createHook({
    init: (_: unknown, parent: unknown) => parent !== undefined && warn(),
    settled: warn,
  });
}

/**
 * Replaces the host's functions until the returned function is called. Without a `host` they behave as usual, which is for
 * loading code that may keep references to them. `isComplete` adds those that take time to load: crypto and promises.
 */
export function interceptHost(host: SimulatedHost | undefined, isComplete: boolean): () => void {
  const undo: (() => unknown)[] = [];
  const replace = (owner: object | undefined, substitutes: Substitutes): void => {
    if (owner === undefined) return;
    for (const key in substitutes) {
      const original: unknown = Reflect.get(owner, key);
      if (typeof original !== 'function') continue;
      const wrapper = wrapperOf(original as HostFunction, substitutes[key] as Substitute);
      if (wrapper !== original && Reflect.set(owner, key, wrapper))
        undo.push(() => Reflect.get(owner, key) === wrapper && Reflect.set(owner, key, original));
    }
  };
  for (const [path, substitutes] of OWNERS)
    replace(
      path.reduce<object | undefined>((owner, key) => owner && Reflect.get(owner, key), globals),
      substitutes,
    );
  if (isComplete) {
    wrapCryptoModule();
    replace(globals['crypto'], WEB_CRYPTO);
  }
  if (host !== undefined) {
    const outer = active;
    active = host;
    undo.push(() => (active = outer));
    const stop = isComplete ? watchPromises(host) : undefined;
    if (stop !== undefined) undo.push(stop);
  }
  return () => {
    for (const step of undo.toReversed()) step();
  };
}
