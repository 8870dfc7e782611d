/**
 * Reads the running goroutine's stack from a Go program's memory, with the tables that Go's runtime uses for its own
 * tracebacks (see runtime/symtab.go). It runs none of the program's code, so it cannot change a run.
 */
import type { GoFrame } from '../../os/base/observer.ts';

/** The start of `pcHeader` since Go 1.20. */
const MAGIC = Buffer.from('f1ffffff00000108', 'hex');
/** The offsets of fields in `pcHeader`, `_func`, `inlinedCall` and `moduledata`. */
const HEADER = { count: 8, names: 32, units: 40, files: 48, values: 56, functions: 64 };
const FUNC = { name: 4, sp: 16, file: 20, line: 24, tableCount: 28, unit: 32, flags: 41, tables: 44 };
const INLINED = { name: 4, parent: 8, size: 16 };
const MODULE = { funcData: 320 };
const INLINE_INDEX = 2;
const INLINE_TREE = 3;
/** The flags of functions that start a stack or switch to another. */
const ENDS_STACK = 3;
/** A program counter is the number of a function, followed by 16 bits for a position in it. */
const FIRST_FUNCTION = 0x1000;
const MAX_FRAMES = 200;

export class GoStack {
  private memory: Buffer;
  private readonly header: number = -1;
  private readonly funcData: number = -1;

  constructor(memory: Buffer) {
    this.memory = memory;
    // The real header is the one that `moduledata` points to, followed by a pointer to the names.
    for (let at = memory.indexOf(MAGIC); at >= 0; at = memory.indexOf(MAGIC, at + 1)) {
      const module = memory.indexOf(Buffer.from(Uint32Array.of(at, 0, at + this.u32(at + HEADER.names), 0).buffer));
      if (module < 0) continue;
      [this.header, this.funcData] = [at, this.u32(module + MODULE.funcData)];
      break;
    }
  }

  /** Returns the frames, innermost first. The program must be in an imported function. */
  read(memory: Buffer, stackPointer: number): GoFrame[] {
    this.memory = memory;
    const frames: GoFrame[] = [];
    for (let sp = stackPointer; this.header >= 0 && frames.length < MAX_FRAMES;) {
      const index = this.u32(sp + 2) - FIRST_FUNCTION;
      const position = this.u32(sp) & 0xffff;
      if (index < 0 || index >= this.u32(this.header + HEADER.count)) break;
      const func = this.table('functions') + this.u32(this.table('functions') + 8 * index + 4);
      if (this.u32(func + FUNC.flags) & ENDS_STACK) break;
      frames.push(...this.framesAt(func, position - 1));
      sp += 8 + this.valueAt(func + FUNC.sp, position);
    }
    return frames;
  }

  /** A position in inlined code has several frames. */
  private framesAt(func: number, position: number, depth = 0): GoFrame[] {
    const count = this.u32(func + FUNC.tableCount);
    const inlined = count > INLINE_INDEX ? this.valueAt(func + FUNC.tables + 4 * INLINE_INDEX, position) : -1;
    const call = this.funcData + this.u32(func + FUNC.tables + 4 * (count + INLINE_TREE)) + INLINED.size * inlined;
    const file = this.u32(func + FUNC.unit) + this.valueAt(func + FUNC.file, position);
    const frame = {
      function: this.text(this.table('names') + this.u32(inlined < 0 ? func + FUNC.name : call + INLINED.name)),
      file: this.text(this.table('files') + this.u32(this.table('units') + 4 * file)),
      line: this.valueAt(func + FUNC.line, position),
    };
    if (inlined < 0 || depth > MAX_FRAMES) return [frame];
    return [frame, ...this.framesAt(func, this.u32(call + INLINED.parent), depth + 1)];
  }

  /** Looks a position up in the table that `field` names. Its entries are changes of the value and of the position. */
  private valueAt(field: number, position: number): number {
    if (this.u32(field) === 0) return -1;
    const start = this.table('values') + this.u32(field);
    let at = start;
    const next = (): number => {
      const byte = this.memory[at++] ?? 0;
      return byte < 0x80 ? byte : (byte & 0x7f) + 0x80 * next();
    };
    for (let value = -1, end = 0; at === start || this.memory[at];) {
      const change = next();
      value += -(change & 1) ^ (change >>> 1);
      end += next();
      if (position < end) return value;
    }
    return -1;
  }

  private table(name: keyof typeof HEADER): number {
    return this.header + this.u32(this.header + HEADER[name]);
  }

  private u32(at: number): number {
    return at >= 0 && at + 4 <= this.memory.length ? this.memory.readUInt32LE(at) : 0;
  }

  private text(at: number): string {
    return this.memory.toString('utf8', at, this.memory.indexOf(0, at));
  }
}
