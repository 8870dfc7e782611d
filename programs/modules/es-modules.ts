/**
 * Loads the ES modules of one machine as `SourceTextModule`s of the main context. Files are read synchronously, so
 * import(), top-level await and cycles need only promise jobs.
 */
import { createRequire } from 'node:module';
import { dirname } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import * as vm from 'node:vm';
import { bindingOf, nodeRequire } from '../realm/internals.ts';
import type { CommonJs, Loading } from './required-modules.ts';
import { importFromCurrent } from './dynamic-import.ts';
import { isModule, remembered, sourceOf, typeScriptFile } from './source.ts';

/**
 * The native side of a module. It is used directly because `module.link` is asynchronous and `require` of an ES module
 * cannot wait.
 */
interface Wrap {
  getModuleRequests(): readonly { readonly specifier: string }[];
  link(...parts: readonly unknown[]): void;
  instantiate(): void;
  evaluateSync?(file: string, parent: undefined): void;
}

interface VmModule {
  readonly identifier: string;
  readonly status: string;
  readonly namespace: Readonly<Record<string, unknown>>;
  readonly error: unknown;
  evaluate(): Promise<undefined>;
}

interface SyntheticModule extends VmModule {
  setExport(name: string, value: unknown): void;
}

/** These classes need --experimental-vm-modules. */
const { SourceTextModule, SyntheticModule } = vm as unknown as {
  readonly SourceTextModule: new (text: string, options: object) => VmModule;
  readonly SyntheticModule: new (
    names: readonly string[],
    evaluate: (this: SyntheticModule) => void,
    options: object,
  ) => SyntheticModule;
};

interface Resolution {
  readonly defaultResolve: (specifier: string, context: object) => { readonly url: string };
}

function wrapOf(module: VmModule): Wrap {
  const key = Object.getOwnPropertySymbols(module).find(({ description }) => description === 'kWrap') as symbol;
  return (module as unknown as Record<symbol, Wrap>)[key] as Wrap;
}

const LINKS_BY_NAME = process.versions.node.startsWith('20.');

let nothing: VmModule | undefined;

/**
 * Unlinks a module. Node 20 keeps native references to linked modules, which would prevent their machine from being
 * garbage-collected.
 */
function forgetLinks(module: VmModule): void {
  if (!(module instanceof SourceTextModule)) return;
  const empty = wrapOf((nothing ??= new SourceTextModule('', {})));
  const specifiers = wrapOf(module)
    .getModuleRequests()
    .map(({ specifier }) => specifier);
  wrapOf(module).link(
    specifiers,
    specifiers.map(() => empty),
  );
}

const resolveUrl = (specifier: string, parentURL: string): string => {
  const { defaultResolve } = nodeRequire('internal/modules/esm/resolve') as Resolution;
  return defaultResolve(specifier, { parentURL, conditions: ['node', 'import'], importAttributes: {} }).url;
};

export class EsModules {
  private readonly given: Loading;
  private readonly byUrl = new Map<string, VmModule>();
  private readonly linked = new Set<VmModule>();
  private readonly evaluated = new Map<VmModule, Promise<VmModule>>();
  /** The CommonJS loader. It is set after construction, because each loader needs the other. */
  commonJs: CommonJs | undefined;

  constructor(given: Loading) {
    this.given = given;
  }

  /** Implements `import()`. */
  async import(specifier: string, from: string): Promise<VmModule> {
    this.given.loading();
    const module = this.ready(this.moduleFor(specifier, from));
    let done = this.evaluated.get(module);
    if (done === undefined) this.evaluated.set(module, (done = module.evaluate().then(() => module)));
    return done;
  }

  /** Implements `require` of an ES module. */
  require(file: string): unknown {
    const module = this.ready(this.moduleFor(pathToFileURL(file).href, 'file:///'));
    if (module.status === 'linked') evaluateNow(module, file);
    if (module.status === 'errored') throw module.error;
    const names = module.namespace;
    if ('module.exports' in names) return names['module.exports'];
    return 'default' in names && !('__esModule' in names) ? { ...names, __esModule: true } : names;
  }

  private ready(module: VmModule): VmModule {
    const before = this.linked.size;
    this.link(module);
    if (module.status === 'unlinked') wrapOf(module).instantiate();
    if (LINKS_BY_NAME && this.linked.size > before) for (const one of [...this.linked].slice(before)) forgetLinks(one);
    return module;
  }

  private link(module: VmModule): void {
    if (this.linked.has(module)) return;
    this.linked.add(module);
    if (!(module instanceof SourceTextModule)) return;
    const wrap = wrapOf(module);
    const specifiers = wrap.getModuleRequests().map(({ specifier }) => specifier);
    const parts = specifiers.map((specifier) => this.moduleFor(specifier, module.identifier));
    if (LINKS_BY_NAME) wrap.link(specifiers, parts.map(wrapOf));
    else wrap.link(parts.map(wrapOf));
    for (const part of parts) this.link(part);
  }

  private moduleFor(specifier: string, from: string): VmModule {
    const library = this.given.builtin(specifier);
    const url = library === undefined ? urlOf(specifier, from) : `node:${specifier.replace(/^node:/, '')}`;
    let module = this.byUrl.get(url);
    if (module === undefined) {
      const names = Object.keys(library ?? {});
      module = library === undefined ? this.moduleAt(url) : synthetic(url, names, () => library);
      this.byUrl.set(url, module);
    }
    return module;
  }

  private moduleAt(url: string): VmModule {
    const file = fileURLToPath(url);
    if (!isModule(file)) return synthetic(url, exportsOf(file), () => this.commonJs?.load(file));
    this.given.loading(file);
    const resolve = (specifier: string): string => resolveUrl(specifier, url);
    return new SourceTextModule(sourceOf(file).text, {
      identifier: url,
      importModuleDynamically: importFromCurrent(url),
      initializeImportMeta: (meta: object) =>
        void Object.assign(meta, { url, filename: file, dirname: dirname(file), resolve }),
    });
  }
}

function evaluateNow(module: VmModule, file: string): void {
  const wrap = wrapOf(module);
  if (wrap.evaluateSync !== undefined) wrap.evaluateSync(file, undefined);
  else void module.evaluate();
}

const urlOf = (specifier: string, from: string): string =>
  remembered(from, specifier, () => {
    const file =
      from.startsWith('file:///') && from !== 'file:///' ? typeScriptFile(fileURLToPath(from), specifier) : undefined;
    return file === undefined ? resolveUrl(specifier, from) : pathToFileURL(file).href;
  });

function synthetic(url: string, names: readonly string[], get: () => unknown): VmModule {
  const all = [...new Set(['default', ...names])];
  return new SyntheticModule(
    all,
    function () {
      const value = get() as Readonly<Record<string, unknown>> | undefined;
      for (const name of all)
        this.setExport(name, name === 'default' || name === 'module.exports' ? value : value?.[name]);
    },
    { identifier: url },
  );
}

interface Lexed {
  readonly exports: Iterable<string>;
  readonly reexports: Iterable<string>;
}

let lexer: ((text: string) => Lexed) | undefined;

/** Returns the running Node's CommonJS lexer, which is JavaScript before Node 24 and a native binding since. */
function lexerOfNode(): (text: string) => Lexed {
  const { natives } = bindingOf<{ readonly natives: Readonly<Record<string, string>> }>('builtins');
  const id = 'internal/deps/cjs-module-lexer/lexer';
  if (natives[id] !== undefined) return (nodeRequire(id) as { readonly parse: (text: string) => Lexed }).parse;
  const { parse } = bindingOf<{ readonly parse: (text: string) => [Iterable<string>, Iterable<string>] }>('cjs_lexer');
  return (text) => {
    const [exports, reexports] = parse(text);
    return { exports, reexports };
  };
}

const exported = new Map<string, readonly string[]>();

/** Returns the names that a CommonJS file exports, found by static analysis as in Node. */
function exportsOf(file: string): readonly string[] {
  let names = exported.get(file);
  if (names === undefined) exported.set(file, (names = findExports(file, new Set())));
  return names;
}

function findExports(file: string, seen: Set<string>): readonly string[] {
  if (seen.has(file) || !/\.(c?js|c?ts)$/.test(file)) return [];
  seen.add(file);
  const { exports, reexports } = (lexer ??= lexerOfNode())(sourceOf(file).text);
  const more = [...reexports].flatMap((request) => {
    try {
      return findExports(createRequire(file).resolve(request), seen);
    } catch {
      return [];
    }
  });
  // Since Node 23, `module.exports` is also a named export.
  const whole = Number.parseInt(process.versions.node, 10) >= 23 ? ['module.exports'] : [];
  return [...new Set([...exports, ...more, ...whole])];
}
