/**
 * Instantiates the SQLite binary of node-sqlite3-wasm. The package's own JavaScript is not used, because it has no WAL
 * index and locks with a directory that a crash leaves behind.
 */
import { readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { randomBytes, type RandomSource } from '../crypto/random.ts';
import { nodeRequire } from '../realm/internals.ts';
import { refusal } from '../runtime/unsupported.ts';
import { asHost } from '../../os/base/as-host.ts';

/** The minified names in this file and the offsets in layout.ts belong to this build. */
const VERSION = '0.8.62';
export const SQLITE_VERSION = '3.55.0';
const PAGE = 65_536;

export type Callback = (...args: never[]) => unknown;

interface Api {
  readonly Module: { new (bytes: Uint8Array): object; imports(module: object): readonly { readonly name: string }[] };
  readonly Instance: new (module: object, imports: object) => { readonly exports: Readonly<Record<string, unknown>> };
}

interface Memory {
  readonly buffer: ArrayBuffer;
  grow(pages: number): number;
}

interface Table {
  grow(slots: number): number;
  set(slot: number, value: unknown): void;
}

type Call<Result> = (...args: readonly (number | bigint)[]) => Result;
type Int64 = 'column_int64' | 'value_int64' | 'last_insert_rowid';
type Other =
  | `${'column' | 'value'}_${'type' | 'double' | 'text' | 'blob' | 'bytes'}`
  | `${'bind' | 'result'}_${'null' | 'double' | 'int64' | 'text' | 'blob'}`
  | ('open_v2' | 'close_v2' | 'exec' | 'errmsg' | 'changes' | 'get_autocommit' | 'create_function_v2' | 'result_error')
  | ('prepare_v2' | 'step' | 'reset' | 'clear_bindings' | 'finalize' | 'column_count' | 'column_name')
  | ('malloc' | 'free');

/** The functions of SQLite's C interface, without the prefix `sqlite3_`. */
type Functions = Readonly<Record<Int64, Call<bigint>> & Record<Other, Call<number>>>;

const api = (): Api => (globalThis as unknown as { readonly WebAssembly: Api }).WebAssembly;

interface Build {
  readonly module: object;
  /** Pairs of a function's name and the minified name of its export. */
  readonly names: readonly (readonly [string, string])[];
}

let build: Build | undefined;

function loadBuild(): Build {
  const script = nodeRequire.resolve('node-sqlite3-wasm');
  const { version } = JSON.parse(readFileSync(join(dirname(script), '../package.json'), 'utf8')) as { version: string };
  if (version !== VERSION)
    throw refusal(`SQLite from node-sqlite3-wasm ${version}`, `let Orrery use its own dependency, version ${VERSION}`);
  const exported = readFileSync(script, 'utf8').matchAll(/Module\["_(?:sqlite3_)?(\w+)"\]=wasmExports\["(.+?)"\]/g);
  return {
    module: new (api().Module)(readFileSync(script.replace(/\.js$/, '.wasm'))),
    names: [...exported].map(([, name, minified]) => [name as string, minified as string]),
  };
}

const adapters = new Map<string, object>();

/** Returns a module that exports the function that it imports, because a table holds only WebAssembly functions. */
function adapterFor(signature: string): object {
  let adapter = adapters.get(signature);
  if (adapter === undefined) {
    const types = (letters: string): number[] => [
      letters.length,
      ...Array.from(letters, (l) => (l === 'j' ? 126 : 127)),
    ];
    const type = [1, 0x60, ...types(signature.slice(1)), ...types(signature.startsWith('v') ? '' : 'i')];
    const header = [0, 97, 115, 109, 1, 0, 0, 0];
    const importAndExport = [2, 7, 1, 1, 101, 1, 102, 0, 0, 7, 5, 1, 1, 102, 0, 0];
    adapter = new (api().Module)(Uint8Array.from([...header, 1, type.length, ...type, ...importAndExport]));
    adapters.set(signature, adapter);
  }
  return adapter;
}

/** One instance of SQLite, with its memory. */
export class Wasm {
  readonly c: Functions;
  private readonly memory: Memory;
  private readonly table: Table;
  private view: Buffer;

  constructor(source: RandomSource) {
    const { module, names } = (build ??= asHost(loadBuild));
    const abort = (): never => {
      throw new Error('SQLite has aborted');
    };
    const imports = {
      ...Object.fromEntries(
        api()
          .Module.imports(module)
          .map(({ name }) => [name, abort]),
      ),
      // The longest path, random bytes, `tzset`, `localtime` and the growth of the heap. The others are never called.
      g: () => 4096,
      h: (_: number, size: number, target: number) => randomBytes(source, size).copy(this.view, target),
      p: () => undefined,
      o: (seconds: bigint, target: number) => this.writeLocalTime(new Date(1000 * Number(seconds)), target),
      j: (size: number) => this.grow(size >>> 0),
    };
    const { exports } = new (api().Instance)(module, { a: imports });
    this.c = Object.fromEntries(names.map(([name, minified]) => [name, exports[minified]])) as Functions;
    this.memory = exports['y'] as Memory;
    this.table = exports['ra'] as Table;
    this.view = Buffer.from(this.memory.buffer);
  }

  /** The memory. Any call into SQLite can replace it. */
  get bytes(): Buffer {
    return this.view;
  }

  int(address: number): number {
    return this.view.readInt32LE(address);
  }

  setInt(address: number, value: number): void {
    this.view.writeInt32LE(value, address);
  }

  /** Reads a C string. */
  text(address: number): string | null {
    return address === 0 ? null : this.view.toString('utf8', address, this.view.indexOf(0, address));
  }

  allocate(size: number): number {
    const address = this.c.malloc(size);
    if (address === 0) throw new RangeError('SQLite is out of memory');
    return address;
  }

  /** Copies data into the memory for the duration of `use`, followed by a zero byte. */
  lend<T>(data: string | Uint8Array, use: (address: number, length: number) => T): T {
    const length = Buffer.byteLength(data);
    const address = this.allocate(length + 1);
    if (typeof data === 'string') this.view.write(data, address, length);
    else this.view.set(data, address);
    this.view[address + length] = 0;
    try {
      return use(address, length);
    } finally {
      this.c.free(address);
    }
  }

  /** Returns a function pointer. The signature lists the result and the parameters: void, int32 or int64 (v, i, j). */
  pointerTo(signature: string, callback: Callback): number {
    const slot = this.table.grow(1);
    this.table.set(slot, new (api().Instance)(adapterFor(signature), { e: { f: callback } }).exports['f']);
    return slot;
  }

  private writeLocalTime(date: Date, target: number): number {
    const time = [date.getSeconds(), date.getMinutes(), date.getHours()];
    const fields = [...time, date.getDate(), date.getMonth(), date.getFullYear() - 1900];
    for (const [i, value] of fields.entries()) this.setInt(target + 4 * i, value);
    return 0;
  }

  private grow(size: number): boolean {
    if (size > 2 ** 30) return false;
    this.memory.grow(Math.ceil((1.2 * size - this.view.length) / PAGE));
    this.view = Buffer.from(this.memory.buffer);
    return true;
  }
}
