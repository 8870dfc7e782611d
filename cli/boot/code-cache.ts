/** One entry of the code cache: the translated sources and the bytecode of modules that are loaded together. */
import { accessSync, constants, readFileSync, statSync } from 'node:fs';
import { pathToFileURL } from 'node:url';
import { cachedDataVersionTag, deserialize, serialize } from 'node:v8';
import { Script } from 'node:vm';
import { hashOf, HostCache } from '../../programs/os/base/host-cache.ts';
import { ifReadable } from '../../programs/os/base/host-paths.ts';
import { scriptOf } from './module-script.ts';

/** V8 checks only the length of the source against the bytecode, so the two are stored together. */
interface StoredModule {
  readonly stamp: string | undefined;
  readonly source: string;
  readonly bytecode?: Uint8Array;
}

interface Stored {
  /** The kinds of work after which it was saved. Each compiles further functions. */
  readonly stages: readonly string[];
  readonly modules: Map<string, StoredModule>;
}

const CACHE = new HostCache('code');

/** Archives preserve a file's modification time, but not its change time. */
function stampOf(file: string): string | undefined {
  const stats = statSync(file, { throwIfNoEntry: false });
  return stats && `${stats.size} ${stats.mtimeMs} ${stats.ctimeMs}`;
}

function isWritable(): boolean {
  try {
    accessSync(CACHE.path(''), constants.W_OK);
    return true;
  } catch {
    return false;
  }
}

/** Compiles a file of the build. */
export type Compiler = (file: string) => Script;

export class CodeCache {
  /** Identifies V8's version and flags. V8 rejects bytecode that was saved with others. */
  readonly #tag = cachedDataVersionTag();
  readonly #name: string;
  readonly #compiled = new Map<string, StoredModule & { readonly script: Script }>();
  /** The `stages` of the entry. It has none if it lacks a module. */
  #stages: readonly string[] = [];

  constructor(key: readonly string[]) {
    this.#name = hashOf(JSON.stringify([...key, process.execPath, process.version, this.#tag]));
  }

  /** Lets `load` compile modules. The entry's bytes are released afterwards. */
  open<T>(load: (compile: Compiler) => T): T {
    const { stages = [], modules } = this.#read();
    this.#stages = stages;
    try {
      return load((file) => this.#compile(file, modules.get(file)));
    } finally {
      modules.clear();
    }
  }

  /** Writes the entry if it lacked a module, or has not been saved after this stage. */
  save(stage: string): void {
    if (this.#stages.includes(stage)) return;
    if (cachedDataVersionTag() !== this.#tag || !isWritable()) return;
    // Another command line may need modules that this one had loaded earlier.
    const modules = new Map([...this.#read().modules].filter(([file, { stamp }]) => stamp === stampOf(file)));
    for (const [file, { script, ...module }] of this.#compiled)
      modules.set(file, { ...module, bytecode: script.createCachedData() });
    this.#stages = [...this.#stages, stage];
    CACHE.write(this.#name, serialize({ stages: this.#stages, modules } satisfies Stored));
  }

  #read(): Stored {
    const bytes = CACHE.read(this.#name);
    return (bytes && ifReadable(() => deserialize(bytes) as Stored)) ?? { stages: [], modules: new Map() };
  }

  #compile(file: string, stored: StoredModule | undefined): Script {
    const stamp = stampOf(file);
    const current = stored?.stamp === stamp ? stored : undefined;
    const source = current?.source ?? scriptOf(readFileSync(file, 'utf8'));
    const script = new Script(source, { filename: pathToFileURL(file).href, cachedData: current?.bytecode });
    if (script.cachedDataRejected !== false) this.#stages = [];
    this.#compiled.set(file, { stamp, source, script });
    return script;
  }
}
