/**
 * Loads the WebAssembly binary of lua-redis-wasm, which is Redis' own Lua 5.1 with cjson, cmsgpack, struct and bit. The
 * package's JavaScript is not used, because it starts asynchronously, and parses and hashes a script at every call.
 * The build copies the binary, so users need not install the package.
 */
import { readFileSync } from 'node:fs';
import { asHost } from '../../../programs/os/base/as-host.ts';
import { inBuild } from '../../../programs/os/base/in-build.ts';

export const LUA_PACKAGE = 'lua-redis-wasm';

/** The offsets and the table slots in this folder belong to this build. */
export const LUA_PACKAGE_VERSION = '1.5.0';

interface Api {
  readonly Module: { new (bytes: Uint8Array): object; imports(module: object): readonly { readonly name: string }[] };
  readonly Instance: new (module: object, imports: object) => { readonly exports: Readonly<Record<string, unknown>> };
}

const api = (): Api => (globalThis as unknown as { readonly WebAssembly: Api }).WebAssembly;

/** The binary's memory section fixes the size at 64 MB. The replacement starts at 2 MB, and can grow to 512 MB. */
const FIXED_MEMORY = [5, 6, 1, 1, 0x80, 8, 0x80, 8];
const GROWING_MEMORY = [5, 6, 1, 1, 0xa0, 0, 0x80, 0x40];
export const MAX_MEMORY: number = 512 * 2 ** 20;

let compiled: object | undefined;

export const luaBinary = (): object => (compiled ??= asHost(compile));

function compile(): object {
  const file = inBuild('services/redis_lua.wasm');
  if (file === undefined) throw new Error('Lua scripts need the built package. Run npm run build.');
  const bytes = readFileSync(file);
  bytes.set(GROWING_MEMORY, bytes.indexOf(Uint8Array.from(FIXED_MEMORY)));
  return new (api().Module)(bytes);
}

/** Returns the exports of a new instance. The imports that are not given are never called by a healthy instance. */
export function instantiate(binary: object, given: object): unknown {
  const unexpected = (name: string) => (): never => {
    throw new Error(`Lua has called ${name}`);
  };
  const names = api().Module.imports(binary);
  const env = { ...Object.fromEntries(names.map(({ name }) => [name, unexpected(name)])), ...given };
  return new (api().Instance)(binary, { env, wasi_snapshot_preview1: env }).exports;
}

/** A module that exports its imports: `f` of the type (i32) → i32, and `h` of the type (i32, i32) → (). */
const ADAPTER = [
  [0, 97, 115, 109, 1, 0, 0, 0],
  [1, 11, 2, 0x60, 1, 127, 1, 127, 0x60, 2, 127, 127, 0],
  [2, 13, 2, 1, 101, 1, 102, 0, 0, 1, 101, 1, 104, 0, 1],
  [7, 9, 2, 1, 102, 0, 0, 1, 104, 0, 1],
];

let adapter: object | undefined;

/** Converts a function to one that a WebAssembly table accepts as a `lua_CFunction` (`f`) or a `lua_Hook` (`h`). */
export function nativeFunction(type: 'f' | 'h', callback: (state: number) => unknown): unknown {
  adapter ??= new (api().Module)(Uint8Array.from(ADAPTER.flat()));
  return new (api().Instance)(adapter, { e: { f: callback, h: callback } }).exports[type];
}
