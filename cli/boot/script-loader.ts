/** Loads the modules of the build as scripts with cached bytecode, in place of Node's loader. Each thread has one. */
import { createRequire } from 'node:module';
import { dirname, join, sep } from 'node:path';
import { fileURLToPath, pathToFileURL } from 'node:url';
import { VERSION } from '../../sim/run/version.ts';
import { CodeCache, type Compiler } from './code-cache.ts';
import type { Exports, ModuleFunction } from './module-script.ts';
import { LOADER } from './running-loader.ts';

export class ScriptLoader {
  /** The name of the command. Commands call different functions, so each has its own entries in the cache. */
  readonly command: string;
  readonly #build: string;
  readonly #require: NodeJS.Require;
  readonly #modules = new Map<string, Exports>();
  readonly #caches: CodeCache[] = [];
  #entry = '';

  /** `build` is the folder of the modules. */
  constructor(build: string, command: string) {
    this.command = command;
    this.#build = join(build, sep);
    this.#require = createRequire(this.#build);
  }

  /** Becomes this thread's loader, and runs its entry point, whose path is relative to the build. */
  start(entry: string): Exports {
    Object.defineProperty(globalThis, Symbol.for(LOADER), { value: this });
    this.#entry = entry;
    return this.load(join(this.#build, entry));
  }

  /** Returns the exports of a file of the build. The modules that it adds to the thread share one entry of the cache. */
  load(file: string): Exports {
    const loaded = this.#modules.get(file);
    if (loaded !== undefined) return loaded;
    const cache = new CodeCache([VERSION, this.command, this.#entry, file]);
    this.#caches.push(cache);
    return cache.open((compile) => this.#evaluate(file, compile));
  }

  /** Saves the bytecode that this thread has compiled, unless a thread has done so after the same kind of work. */
  save(stage: string): void {
    for (const cache of this.#caches) cache.save(stage);
  }

  #evaluate(file: string, compile: Compiler): Exports {
    const importNow = (specifier: string): Exports => {
      const own = this.#resolve(specifier, file);
      if (own === undefined) return this.#require(specifier) as Exports;
      return this.#modules.get(own) ?? this.#evaluate(own, compile);
    };
    const importLater = async (specifier: string): Promise<Exports> => {
      // As with `import()`, the importing module finishes first.
      const own = await Promise.resolve(this.#resolve(specifier, file));
      return own === undefined ? ((await import(specifier)) as Exports) : this.load(own);
    };
    const run = compile(file).runInThisContext() as ModuleFunction;
    const exports = run(importNow, importLater, { url: pathToFileURL(file).href });
    this.#modules.set(file, exports);
    return exports;
  }

  /** Returns undefined for a module outside the build. */
  #resolve(specifier: string, importer: string): string | undefined {
    if (specifier.startsWith('.')) return join(dirname(importer), specifier);
    const file = specifier.startsWith('file:') ? fileURLToPath(specifier) : undefined;
    return file?.startsWith(this.#build) ? file : undefined;
  }
}
