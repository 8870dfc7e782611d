/** Parses the kinds of arguments that several families of commands share. */
import type { Call } from '../core/call.ts';
import { fitsLong, integer, integerIn, long, MAX_LONG, strtod } from '../protocol/numbers.ts';
import { fail, failSyntax } from '../protocol/reply.ts';

/** Reads a command's options from left to right. */
export class Options {
  private readonly args: readonly string[];
  private at: number;

  constructor(args: readonly string[], start = 0) {
    this.args = args;
    this.at = start;
  }

  get remaining(): number {
    return this.args.length - this.at;
  }

  /** Skips the next argument if it is the keyword, in any case, and at least `values` arguments follow it. */
  accept(keyword: string, values = 0): boolean {
    const isNext = this.remaining > values && this.args[this.at]?.toLowerCase() === keyword;
    if (isNext) this.at++;
    return isNext;
  }

  /** Returns the first of the keywords that `accept` accepts. */
  acceptAny<T extends string>(keywords: readonly T[], values = 0): T | undefined {
    return keywords.find((keyword) => this.accept(keyword, values));
  }

  peek(): string | undefined {
    return this.args[this.at];
  }

  next(): string {
    return this.args[this.at++] ?? failSyntax();
  }

  take(count = this.remaining): string[] {
    return this.args.slice(this.at, (this.at += count));
  }
}

export const keyword = <T extends string>(text: string, keywords: readonly T[]): T =>
  keywords.find((candidate) => candidate === text.toLowerCase()) ?? failSyntax();

export function pairsOf(args: readonly string[]): [string, string][] {
  return Array.from(
    { length: args.length >> 1 },
    (_, index) => args.slice(2 * index, 2 * index + 2) as [string, string],
  );
}

/** Converts inclusive indexes, which count from the end if they are negative, to the bounds of a slice. */
export function sliceBounds(start: number, stop: number, size: number): readonly [number, number] {
  const from = Math.max(0, start < 0 ? size + start : start);
  const to = Math.min(size, (stop < 0 ? size + stop : stop) + 1);
  return from < to ? [from, to] : [0, 0];
}

/** The latest time that is still a 64-bit integer after rounding to a double. */
const MAX_TIME = 2 ** 63 - 2048;

/** Returns an expiry time in milliseconds since 1970. `unit` is one of SET's options. */
export function expiryTime(call: Call, text: string, unit: string, mustBePositive: boolean): number {
  const given = long(text);
  const ms = unit.startsWith('ex') ? given * 1_000n : given;
  const time = unit.endsWith('at') ? ms : ms + BigInt(call.now);
  if ((mustBePositive && given <= 0n) || !fitsLong(ms) || !fitsLong(time))
    fail(`ERR invalid expire time in '${call.command.name}' command`);
  return Math.min(Number(time), MAX_TIME);
}

/** Returns the timeout of a blocking command in milliseconds. */
export function timeoutOf(call: Call, text: string, unit: 'seconds' | 'ms'): number {
  const given = unit === 'ms' ? integer(text, 'ERR timeout is not an integer or out of range') : strtod(text) * 1_000;
  if (Number.isNaN(given)) fail('ERR timeout is not a float or out of range');
  // Redis multiplies in long double, where 0.007 s is 7 ms and not slightly more.
  const exact = Number(given.toPrecision(15));
  const ms = call.server.isRedis72 ? Math.ceil(exact) : Math.trunc(exact);
  if (ms < 0 || (given >= 2 ** 63 && unit === 'seconds' && !call.server.isRedis72)) fail('ERR timeout is negative');
  return given + call.now >= 2 ** 63 ? fail('ERR timeout is out of range') : ms;
}

/** Parses `numkeys key… where [COUNT count]` of LMPOP and ZMPOP. */
export function multiPopOptions<T extends string>(args: readonly string[], ends: readonly T[]) {
  const options = new Options(args);
  const keyCount = integerIn(options.next(), 1, MAX_LONG, 'ERR numkeys should be greater than 0');
  if (keyCount >= options.remaining) failSyntax();
  const keys = options.take(keyCount);
  const end = keyword(options.next(), ends);
  const hasCount = options.accept('count', 1);
  const count = hasCount ? integerIn(options.next(), 1, MAX_LONG, 'ERR count should be greater than 0') : 1;
  return options.remaining > 0 ? failSyntax() : { keys, end, count };
}

export function checkStringLength(call: Call, length: number): void {
  if (length > call.server.config.number('proto-max-bulk-len') && !call.isReplay)
    fail('ERR string exceeds maximum allowed size (proto-max-bulk-len)');
}
