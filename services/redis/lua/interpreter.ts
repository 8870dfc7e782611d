/** One instance of Lua. Each server process has its own, so addresses and table order depend only on the run. */
import { createHash } from 'node:crypto';
import { instantiate, MAX_MEMORY, nativeFunction } from './binary.ts';
import { PRELUDE } from './prelude.ts';

/** An argument of `redis.call`. It is undefined unless it is a string or a number. */
export type Argument = string | number | undefined;

/** An element of the flat list that the prelude returns. */
export type Token = string | number | bigint | null;

export interface Embedder {
  /** Runs `redis.call` or `redis.pcall`. Returns the reply in the package's encoding, or undefined for `nil`. */
  call(args: readonly Argument[]): string | undefined;
  notice(level: number, text: string): void;
}

/** A script has exceeded a limit of the simulation. The instance is unusable afterwards. */
export class LimitExceeded extends Error {}

/** Real Redis runs about this many instructions per second. */
const MAX_INSTRUCTIONS = 100_000_000;
const INSTRUCTIONS_PER_HOOK = 1_000;
const INSTRUCTIONS_PER_COMMAND = 100;

/** The binary's own C stack of 64 kB is too small for Lua's limits on recursion. */
const STACK_SIZE = 2 ** 20;
const PAGE = 65_536;

/** The places of C functions in the function table. */
const SLOT = { hook: 6, call: 10, pcall: 11 } as const;

/** The layout of `lua_State`, `TValue` and `TString`. */
const TOP = 8;
const BASE = 12;
const VALUE_SIZE = 16;
const TYPE = 8;
const LENGTH = 12;
const TEXT = 16;
const LUA_NUMBER = 3;
const LUA_STRING = 4;

/** The types of the package's encoding that a flat list has. Each value starts with its type and a 32-bit length. */
const NULL = 0;
const INTEGER = 1;
const ARRAY = 3;
const HEADER = 5;

const LONG_JUMP = Symbol('longjmp');

type Native = (...args: number[]) => number;

type Exports = Readonly<Record<Functions, Native>> & {
  readonly memory: { readonly buffer: ArrayBuffer; grow(pages: number): number };
  readonly __indirect_function_table: { get(slot: number): Native; set(slot: number, value: unknown): void };
};
type Functions =
  | ('__wasm_call_ctors' | 'set_compat' | 'init' | 'eval_with_args' | 'alloc' | 'free_mem' | 'setThrew')
  | ('_emscripten_stack_restore' | 'emscripten_stack_get_current');

export const sha1 = (text: string): string => createHash('sha1').update(text, 'latin1').digest('hex');

export class Interpreter {
  private readonly c: Exports;
  private readonly embedder: Embedder;
  private bytes: Buffer;
  private budget = 0;
  /** The encoded reply to the current `redis.call`. */
  private reply = '';

  /** `version` is Redis' version, such as `7.2.5`. */
  constructor(binary: object, version: string, embedder: Embedder) {
    this.embedder = embedder;
    const c = (this.c = instantiate(binary, this.imports(version)) as Exports);
    this.bytes = Buffer.from(c.memory.buffer);
    c.__wasm_call_ctors();
    c._emscripten_stack_restore((c.alloc(STACK_SIZE) + STACK_SIZE) & ~15);
    const table = c.__indirect_function_table;
    // The package's own limit raises a Lua error, which an endless script could catch.
    table.set(
      SLOT.hook,
      nativeFunction('h', () => this.spend(INSTRUCTIONS_PER_HOOK)),
    );
    for (const slot of [SLOT.call, SLOT.pcall]) {
      const original = table.get(slot);
      table.set(
        slot,
        nativeFunction('f', (state) => this.call(state, original)),
      );
    }
    c.set_compat(0);
    c.init();
  }

  /** Runs an operation of the prelude. The first `keyCount` words are KEYS, and the others ARGV. */
  request(operation: string, subject: string, words: readonly string[] = [], keyCount = 0): readonly Token[] {
    return this.evaluate('return __orrery()', [...words, subject, operation], keyCount);
  }

  private imports(version: string): object {
    const respond = (result: number): void => this.give(result, this.reply);
    return {
      host_redis_call: respond,
      host_redis_pcall: respond,
      host_redis_log: (level: number, at: number, length: number) => this.embedder.notice(level, this.text(at, length)),
      host_sha1hex: (result: number, at: number, length: number) => this.give(result, sha1(this.text(at, length))),
      // This is the only call between the creation of the globals and their locking.
      host_redis_props: (result: number) => {
        const number = version.split('.').reduce((sum, part) => sum * 256 + Number(part), 0);
        this.evaluate("assert(loadstring(ARGV[1], '=orrery'))() return {}", [PRELUDE, version, String(number)], 0);
        this.bytes.fill(0, result, result + 8);
      },
      emscripten_resize_heap: (size: number) => this.grow(size >>> 0),
      invoke_vii: (slot: number, a: number, b: number) => this.protect(slot, a, b),
      _emscripten_throw_longjmp() {
        throw LONG_JUMP;
      },
    };
  }

  private evaluate(code: string, words: readonly string[], keyCount: number): readonly Token[] {
    const size = words.reduce((sum, word) => sum + 4 + word.length, 4);
    const result = this.c.alloc(8 + code.length + size);
    const start = result + 8 + this.bytes.write(code, result + 8, 'latin1');
    let at = this.bytes.writeUInt32LE(words.length, start);
    for (const word of words) {
      at = this.bytes.writeUInt32LE(word.length, at);
      at += this.bytes.write(word, at, 'latin1');
    }
    this.budget = MAX_INSTRUCTIONS;
    this.c.eval_with_args(result, result + 8, code.length, start, size, keyCount);
    const list = this.int(result);
    const tokens = this.tokensAt(list);
    this.c.free_mem(list);
    this.c.free_mem(result);
    return tokens;
  }

  private tokensAt(list: number): readonly Token[] {
    const { bytes } = this;
    if (bytes[list] !== ARRAY) throw new Error(`Lua has failed: ${this.text(list + HEADER, this.int(list + 1))}`);
    const tokens: Token[] = [];
    for (let left = this.int(list + 1), at = list + HEADER; left > 0; left--) {
      const type = bytes[at];
      const length = this.int(at + 1);
      at += HEADER;
      if (type === INTEGER) {
        const value = this.int(at) + bytes.readInt32LE(at + 4) * 2 ** 32;
        tokens.push(Number.isSafeInteger(value) ? value : bytes.readBigInt64LE(at));
      } else tokens.push(type === NULL ? null : this.text(at, length));
      at += length;
    }
    return tokens;
  }

  /** Takes the arguments from Lua's stack, because the package would round numbers to 14 digits. */
  private call(state: number, original: Native): number {
    this.spend(INSTRUCTIONS_PER_COMMAND);
    const args: Argument[] = [];
    for (let at = this.int(state + BASE), top = this.int(state + TOP); at < top; at += VALUE_SIZE) {
      const type = this.int(at + TYPE);
      const string = this.int(at);
      if (type === LUA_STRING) args.push(this.text(string + TEXT, this.int(string + LENGTH)));
      else args.push(type === LUA_NUMBER ? this.bytes.readDoubleLE(at) : undefined);
    }
    const reply = this.embedder.call(args);
    const base = this.int(state + BASE);
    this.bytes.writeUInt32LE(reply === undefined ? base + VALUE_SIZE : base, state + TOP);
    if (reply === undefined) {
      this.bytes.writeUInt32LE(0, base + TYPE);
      return 1;
    }
    this.reply = reply;
    return original(state);
  }

  /** Emscripten's `setjmp`. */
  private protect(slot: number, a: number, b: number): void {
    const stack = this.c.emscripten_stack_get_current();
    try {
      this.c.__indirect_function_table.get(slot)(a, b);
    } catch (error) {
      if (error !== LONG_JUMP) throw error;
      this.c._emscripten_stack_restore(stack);
      this.c.setThrew(1, 0);
    }
  }

  private spend(instructions: number): void {
    if ((this.budget -= instructions) < 0) throw new LimitExceeded('has run 100 million instructions');
  }

  private grow(size: number): boolean {
    if (size > MAX_MEMORY) throw new LimitExceeded('needs more than 512 MB');
    this.c.memory.grow(Math.ceil((Math.min(MAX_MEMORY, 1.5 * size) - this.bytes.length) / PAGE));
    this.bytes = Buffer.from(this.c.memory.buffer);
    return true;
  }

  /** Returns text to C code, which frees it. */
  private give(result: number, text: string): void {
    const at = this.c.alloc(text.length);
    this.bytes.write(text, at, 'latin1');
    this.bytes.writeUInt32LE(at, result);
    this.bytes.writeUInt32LE(text.length, result + 4);
  }

  private int(at: number): number {
    return this.bytes.readUInt32LE(at);
  }

  private text(at: number, length: number): string {
    return this.bytes.toString('latin1', at, at + length);
  }
}
