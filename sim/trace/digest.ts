/**
 * The digest of a run: a 64-bit, order-dependent hash. Two runs with the same digest had the same events. It is not a
 * cryptographic hash.
 *
 * The state has two 32-bit lanes. Each update is a bijection of the state for a given word, and a bijection of the
 * first lane for a given state. No information is lost on long runs, and a single changed word always changes the
 * state.
 */
import { TolerantWriter } from '../base/values/json.ts';

/** Type tags. They precede values that are not an int32, so that a double differs from two integers. */
const DOUBLE = 0x6a09e667;
const NAN = 0x3c6ef372;
const TEXT = 0x1b873593;

function avalanche(x: number): number {
  x = Math.imul(x ^ (x >>> 16), 0x85ebca6b);
  x = Math.imul(x ^ (x >>> 13), 0xc2b2ae35);
  return x ^ (x >>> 16);
}

function firstLane(a: number, word: number): number {
  const mixed = Math.imul(a ^ word, 0x9e3779b1);
  return (mixed << 13) | (mixed >>> 19);
}

function secondLane(b: number, a: number): number {
  const mixed = Math.imul((b + a) | 0, 0x85ebca77);
  return mixed ^ (mixed >>> 15);
}

const LONG_TEXT = 256;

/** Copies a string that was built with `+` into one piece, whose characters V8 reads twice as fast. */
const flatCopy = (text: string): string => [text.slice(0, 1), text.slice(1)].join('');

const hex8 = (x: number): string => (x >>> 0).toString(16).padStart(8, '0');

/** An incremental, non-cryptographic 64-bit hash. */
export class Digest {
  #a = 0x243f6a88;
  #b = 0x13198a2e;
  /** Allocated for the first double. */
  #bytes: DataView | undefined;
  #json: TolerantWriter | undefined;

  /** @internal Runs `add`, and returns false with the digest unchanged if that throws. */
  attempt(add: () => void): boolean {
    const a = this.#a;
    const b = this.#b;
    try {
      add();
      return true;
    } catch {
      this.#a = a;
      this.#b = b;
      return false;
    }
  }

  /** Adds a number: an int32 as one word, and anything else as 64 bits. −0 equals 0, and all NaNs are equal. */
  fold(value: number): void {
    if (value === (value | 0)) this.#word(value | 0);
    else this.#double(value);
  }

  /** Adds an event as two words, from its time in µs (below 2^52), its kind (0…255), its node and one more int32. */
  foldEvent(at: number, kind: number, node: number, a: number): void {
    this.#word(at | 0);
    this.#word((kind << 24) ^ node ^ Math.imul(a, 0x27d4eb2f) ^ Math.imul((at / 0x1_0000_0000) | 0, 0x165667b1));
  }

  /** Adds a string: its length and all UTF-16 code units. */
  foldText(text: string): void {
    this.#word(TEXT);
    this.#word(text.length);
    // The loop keeps the lanes in registers.
    let a = this.#a;
    let b = this.#b;
    let i = 0;
    for (; i + 1 < text.length; i += 2) {
      a = firstLane(a, text.charCodeAt(i) | (text.charCodeAt(i + 1) << 16));
      b = secondLane(b, a);
    }
    this.#a = a;
    this.#b = b;
    if (i < text.length) this.#word(text.charCodeAt(i));
  }

  /** Adds a value as the string of its canonical JSON. */
  foldJson(value: unknown): void {
    const text = (this.#json ??= new TolerantWriter()).write(value);
    this.foldText(text.length < LONG_TEXT ? text : flatCopy(text));
  }

  /** Returns the current digest as 16 hexadecimal digits. More values can still be added. */
  hex(): string {
    const first = this.word();
    const second = avalanche(this.#b ^ first);
    return hex8(avalanche(first + second)) + hex8(second);
  }

  /** Returns 32 bits of the current digest. */
  word(): number {
    return avalanche(this.#a + Math.imul(this.#b, 0x9e3779b1)) | 0;
  }

  #word(word: number): void {
    this.#a = firstLane(this.#a, word);
    this.#b = secondLane(this.#b, this.#a);
  }

  #double(value: number): void {
    if (Number.isNaN(value)) {
      this.#word(NAN);
      return;
    }
    const bytes = (this.#bytes ??= new DataView(new ArrayBuffer(8)));
    bytes.setFloat64(0, value);
    this.#word(DOUBLE);
    this.#word(bytes.getInt32(0));
    this.#word(bytes.getInt32(4));
  }
}

/** Returns the digest of a string. */
export function textDigest(text: string): string {
  const digest = new Digest();
  digest.foldText(text);
  return digest.hex();
}
