/**
 * Creates and links V8's ES modules in the main context. The native side of a module is used directly, because
 * `module.link` is asynchronous and `require` of an ES module cannot wait.
 */
import * as vm from 'node:vm';
import { bindingOf } from '../realm/internals.ts';
import type { Attributes } from './dynamic-import.ts';

export interface ModuleRequest {
  readonly specifier: string;
  readonly attributes: Attributes;
}

interface Wrap {
  readonly hasAsyncGraph?: boolean;
  isGraphAsync?(): boolean;
  getModuleRequests(): readonly ModuleRequest[];
  link(parts: readonly Wrap[]): void;
  instantiate(): void;
  evaluateSync(file: string, parent: undefined): void;
}

export interface VmModule {
  readonly identifier: string;
  readonly status: string;
  readonly namespace: Readonly<Record<string, unknown>>;
  readonly error: unknown;
  evaluate(): Promise<undefined>;
}

export interface SyntheticModule extends VmModule {
  setExport(name: string, value: unknown): void;
}

/** These classes need --experimental-vm-modules. */
const { SourceTextModule, SyntheticModule } = vm as unknown as {
  readonly SourceTextModule: new (text: string, options: object) => VmModule & { createCachedData(): Buffer };
  readonly SyntheticModule: new (
    names: readonly string[],
    evaluate: (this: SyntheticModule) => void,
    options: object,
  ) => SyntheticModule;
};

let wrapKey: symbol | undefined;

function wrapOf(module: VmModule): Wrap {
  wrapKey ??= Object.getOwnPropertySymbols(module).find(({ description }) => description === 'kWrap') as symbol;
  return (module as unknown as Record<symbol, Wrap>)[wrapKey] as Wrap;
}

/** V8's code cache of each module that has been compiled more than once. */
const codeCache = new Map<string, { readonly text: string; data?: Buffer }>();

/** With a `key`, the compiled code is cached for other machines. */
export function sourceModule(text: string, url: string, options: object, key?: string): VmModule {
  const known = codeCache.get(key ?? '');
  const cachedData = known?.text === text ? known.data : undefined;
  try {
    const module = new SourceTextModule(text, { ...options, identifier: url, cachedData });
    if (known?.text === text) known.data ??= module.createCachedData();
    // Older versions of V8 lose the `import()` callback of cached code.
    else if (key !== undefined && !/\bimport\s*\(/.test(text)) codeCache.set(key, { text });
    return module;
  } catch (error) {
    // V8 rejects cached code after its flags have changed.
    if (cachedData === undefined) throw error;
    codeCache.delete(key ?? '');
    return sourceModule(text, url, options);
  }
}

/** `evaluate` returns a function that gives the value of each export. */
export function syntheticModule(
  url: string,
  names: readonly string[],
  evaluate: () => (name: string) => unknown,
): SyntheticModule {
  const all = [...new Set(['default', ...names])];
  return new SyntheticModule(
    all,
    function () {
      const valueOf = evaluate();
      for (const name of all) this.setExport(name, valueOf(name));
    },
    { identifier: url },
  );
}

const requests = new WeakMap<VmModule, readonly ModuleRequest[]>();

export function requestsOf(module: VmModule): readonly ModuleRequest[] {
  if (!requests.has(module))
    requests.set(module, module instanceof SourceTextModule ? wrapOf(module).getModuleRequests() : []);
  return requests.get(module) as readonly ModuleRequest[];
}

/** Instantiates `root`. `graph` has the dependencies of each module that has not been instantiated, in request order. */
export function instantiate(root: VmModule, graph: ReadonlyMap<VmModule, readonly VmModule[]>): void {
  for (const [module, parts] of graph) if (module instanceof SourceTextModule) wrapOf(module).link(parts.map(wrapOf));
  if (root.status === 'unlinked') wrapOf(root).instantiate();
}

export const hasTopLevelAwait = (module: VmModule): boolean =>
  wrapOf(module).isGraphAsync?.() ?? wrapOf(module).hasAsyncGraph === true;

export const evaluateNow = (module: VmModule, file: string): void => wrapOf(module).evaluateSync(file, undefined);

interface ModuleWrapBinding {
  createRequiredModuleFacade(wrap: Wrap): object;
}

/** Returns the module's namespace with the additional export `__esModule`. */
export const facadeOf = (module: VmModule): object =>
  bindingOf<ModuleWrapBinding>('module_wrap').createRequiredModuleFacade(wrapOf(module));
