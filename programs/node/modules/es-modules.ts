/**
 * Loads the ES modules of one thread. Files are read synchronously, so import(), top-level await and cycles need only
 * promise jobs.
 */
import { pathToFileURL } from '../../os/base/file-urls.ts';
import { cached, nodeError } from '../project/file-view.ts';
import { conditionsFor } from '../project/resolver.ts';
import { endLoading } from '../runtime/probes.ts';
import type { Attributes } from './dynamic-import.ts';
import { defaultLoad, defaultResolve, translate } from './es-translation.ts';
import type { HookChain, HookContext, Loaded, Resolved } from './hooks.ts';
import type { Loading } from './loading.ts';
import {
  evaluateNow,
  facadeOf,
  hasTopLevelAwait,
  instantiate,
  requestsOf,
  type ModuleRequest,
  type VmModule,
} from './vm-modules.ts';

/** The hooks of `module.register`. */
export interface AsyncHooks {
  readonly chain: HookChain;
  /** Settles when all hooks that have been registered so far are in the chain. */
  ready: Promise<void> | undefined;
}

const keyOf = (url: string, attributes: Attributes): string => `${attributes['type'] ?? ''}\0${url}`;

export class EsModules {
  private readonly loading: Loading;
  private readonly asyncHooks: AsyncHooks;
  private readonly isOfHooks: boolean;
  private readonly modules = new Map<string, VmModule>();
  private readonly dependencies = new Map<VmModule, readonly VmModule[]>();
  private readonly evaluations = new Map<VmModule, Promise<undefined>>();
  /** What the asynchronous hooks are loading. */
  private readonly pendingModules = new Map<string, Promise<VmModule>>();
  private readonly pendingDependencies = new Map<VmModule, Promise<readonly VmModule[]>>();
  private readonly builtins: (() => void)[] = [];

  /** With `isOfHooks`, it loads the asynchronous hooks themselves, and so does not wait for them. */
  constructor(loading: Loading, asyncHooks: AsyncHooks, isOfHooks: boolean) {
    this.loading = loading;
    this.asyncHooks = asyncHooks;
    this.isOfHooks = isOfHooks;
  }

  /** Implements `import()`. The main module has no parent. `text` replaces the module's own. */
  async import(
    specifier: string,
    parent: string | undefined,
    attributes: Attributes = {},
    text?: string,
  ): Promise<VmModule> {
    // The importing module finishes first.
    await (this.isOfHooks ? undefined : this.asyncHooks.ready);
    const request = { specifier, attributes };
    const isHooked = !this.asyncHooks.chain.isEmpty;
    let module: VmModule;
    if (text !== undefined) module = this.create(specifier, attributes, { format: 'module', source: text }, true);
    else module = isHooked ? await this.fetchLater(request, parent) : this.fetch(request, parent);
    if (isHooked) await this.fetchGraph(module, new Set());
    this.link(module, false);
    this.loading.thread.hasLoaded = true;
    const evaluation = cached(this.evaluations, module, () => module.evaluate());
    endLoading(this.loading.thread, parent, module.status === 'errored');
    await evaluation;
    return module;
  }

  /** Implements `require` of an ES module. Asynchronous hooks cannot apply. */
  require(file: string, text: string): unknown {
    const url = pathToFileURL(file).href;
    const module = this.create(url, {}, { format: 'module', source: text }, false);
    this.link(module, true);
    if (module.status === 'errored') throw module.error;
    if (hasTopLevelAwait(module))
      throw nodeError(
        'ERR_REQUIRE_ASYNC_MODULE',
        `require() cannot be used on an ESM graph with top-level await. Use import() instead. Requiring ${file}`,
      );
    if (module.status === 'linked') evaluateNow(module, file);
    const names = module.namespace;
    if ('module.exports' in names) return names['module.exports'];
    return 'default' in names && !('__esModule' in names) ? facadeOf(module) : names;
  }

  /** Implements `module.syncBuiltinESMExports`. */
  syncBuiltins(): void {
    for (const sync of this.builtins) sync();
  }

  private contextOf(importAttributes: Attributes, more: Partial<HookContext>): HookContext {
    return { conditions: conditionsFor('import', this.loading.sources.settings), importAttributes, ...more };
  }

  private readonly resolve = (specifier: string, context: HookContext): Resolved =>
    this.loading.hooks.run('resolve', specifier, context, (...given) => defaultResolve(this.loading, ...given));

  private readonly load = (url: string, context: HookContext): Loaded =>
    this.loading.hooks.run('load', url, context, (...given) => defaultLoad(this.loading, ...given));

  private fetch({ specifier, attributes }: ModuleRequest, parentURL: string | undefined): VmModule {
    const {
      url,
      format,
      importAttributes = attributes,
    } = this.resolve(specifier, this.contextOf(attributes, { parentURL }));
    const known = this.modules.get(keyOf(url, importAttributes));
    if (known !== undefined) return known;
    const loaded = this.load(url, this.contextOf(importAttributes, { format }));
    return this.create(url, importAttributes, loaded, parentURL === undefined);
  }

  private async fetchLater({ specifier, attributes }: ModuleRequest, parentURL: string | undefined): Promise<VmModule> {
    const { chain } = this.asyncHooks;
    const context = this.contextOf(attributes, { parentURL });
    const resolved = await chain.run('resolve', specifier, context, async (...given) => this.resolve(...given));
    const { url, format, importAttributes = attributes } = resolved;
    const key = keyOf(url, importAttributes);
    const load = async (): Promise<VmModule> => {
      const loaded = await chain.run('load', url, this.contextOf(importAttributes, { format }), async (...given) =>
        this.load(...given),
      );
      return this.create(url, importAttributes, loaded, parentURL === undefined);
    };
    return this.modules.get(key) ?? cached(this.pendingModules, key, load);
  }

  private async fetchGraph(module: VmModule, seen: Set<VmModule>): Promise<void> {
    if (seen.has(module) || module.status !== 'unlinked') return;
    seen.add(module);
    const fetchAll = (): Promise<VmModule[]> =>
      Promise.all(requestsOf(module).map((request) => this.fetchLater(request, module.identifier)));
    const parts = this.dependencies.get(module) ?? (await cached(this.pendingDependencies, module, fetchAll));
    if (!this.dependencies.has(module)) this.dependencies.set(module, parts);
    await Promise.all(parts.map((part) => this.fetchGraph(part, seen)));
  }

  private create(url: string, attributes: Attributes, loaded: Loaded, isMain: boolean): VmModule {
    return cached(this.modules, keyOf(url, attributes), () =>
      translate(this.loading, loaded, {
        url,
        isMain,
        type: attributes['type'],
        isOfHooks: this.isOfHooks,
        resolve: (specifier, parent = url) => this.urlOf(String(specifier), String(parent)),
        onBuiltin: (sync) => this.builtins.push(sync),
      }),
    );
  }

  /** As in Node, a file need not exist to have a URL. */
  private urlOf(specifier: string, parentURL: string): string {
    try {
      return this.resolve(specifier, this.contextOf({}, { parentURL })).url;
    } catch (error) {
      const { url } = error as { readonly url?: string };
      if (url === undefined) throw error;
      return url;
    }
  }

  private link(root: VmModule, isRequired: boolean): void {
    const graph = new Map<VmModule, readonly VmModule[]>();
    const visit = (module: VmModule): void => {
      if (isRequired && module.status === 'evaluating')
        throw nodeError('ERR_REQUIRE_CYCLE_MODULE', `Cannot require() ES Module ${root.identifier} in a cycle.`);
      if (graph.has(module) || module.status !== 'unlinked') return;
      const fetchAll = (): VmModule[] => requestsOf(module).map((request) => this.fetch(request, module.identifier));
      const parts = cached(this.dependencies, module, fetchAll);
      graph.set(module, parts);
      parts.forEach(visit);
    };
    visit(root);
    instantiate(root, graph);
  }
}
