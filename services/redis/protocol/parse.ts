/** Reads requests and replies from a stream of bytes, in linear time however the stream is split. */
import { integerOrUndefined } from './numbers.ts';
import { Aggregate, BigNumber, Double, fail, NIL_ARRAY, RedisError, Status, Verbatim, type Reply } from './reply.ts';

const MAX_LINE = 64 * 1024;
const MAX_BULK = 512 * 1024 * 1024;

const reject = (problem: string): never => fail(`ERR Protocol error: ${problem}`);

/** Joins chunks only when the line or string that the parser waits for is complete. */
abstract class Parser {
  private text = '';
  private at = 0;
  private chunks: string[] = [];
  private chunksHaveNewline = false;
  private textHasNoNewline = false;
  /** The number of bytes that have been added and not yet read. */
  protected available = 0;
  protected position = 0;

  add(chunk: string): void {
    this.chunks.push(chunk);
    this.available += chunk.length;
    this.chunksHaveNewline ||= chunk.includes('\n');
  }

  private join(): void {
    this.text = this.text.slice(this.at) + this.chunks.join('');
    this.at = 0;
    this.chunks = [];
    this.chunksHaveNewline = this.textHasNoNewline = false;
  }

  protected peek(): string | undefined {
    if (this.at === this.text.length && this.available > 0) this.join();
    return this.text[this.at];
  }

  /** Returns `length` bytes and skips the terminator after them. */
  protected take(length: number, terminator = 2): string | undefined {
    const total = length + terminator;
    if (this.available < total) return undefined;
    if (this.at + total > this.text.length) this.join();
    const taken = this.text.slice(this.at, this.at + length);
    this.at += total;
    this.position += total;
    this.available -= total;
    return taken;
  }

  protected line(limit: number, tooLong: string): string | undefined {
    let end = this.textHasNoNewline ? -1 : this.text.indexOf('\n', this.at);
    if (end < 0 && this.chunksHaveNewline) {
      this.join();
      end = this.text.indexOf('\n');
    }
    this.textHasNoNewline = end < 0;
    if ((end < 0 ? this.available : end - this.at) > limit) reject(tooLong);
    if (end < 0) return undefined;
    const terminator = end > this.at && this.text[end - 1] === '\r' ? 2 : 1;
    return this.take(end + 1 - terminator - this.at, terminator);
  }
}

/** Reads commands, as arrays of bulk strings or inline. A line has at most 64 kB. */
export class RequestParser extends Parser {
  /** The number of bytes of the commands that `next` has returned. */
  consumed = 0;
  maxBulk = MAX_BULK;
  private words: string[] = [];
  private count = 0;
  private length: number | undefined;

  /** Returns the next command, or undefined if it is incomplete. Throws a `RedisError` if it is malformed. */
  next(): string[] | undefined {
    while (this.count <= 0) {
      const isInline = this.peek() !== '*';
      const line = this.line(MAX_LINE, isInline ? 'too big inline request' : 'too big mbulk count string');
      if (line === undefined) return undefined;
      if (isInline) {
        this.words = splitInline(line);
        this.count = this.words.length;
      } else {
        this.count = integerOrUndefined(line.slice(1)) ?? Infinity;
        if (this.count >= 2 ** 31) reject('invalid multibulk length');
      }
    }
    while (this.words.length < this.count) {
      const word = this.bulk();
      if (word === undefined) return undefined;
      this.words.push(word);
    }
    const { words } = this;
    this.words = [];
    this.count = 0;
    this.consumed = this.position;
    return words;
  }

  private bulk(): string | undefined {
    if (this.length === undefined) {
      const line = this.line(MAX_LINE, 'too big bulk count string');
      if (line === undefined) return undefined;
      if (line[0] !== '$') reject(`expected '$', got '${line[0] ?? ' '}'`);
      this.length = integerOrUndefined(line.slice(1)) ?? -1;
      if (this.length < 0 || this.length > this.maxBulk) reject('invalid bulk length');
    }
    const word = this.take(this.length);
    if (word !== undefined) this.length = undefined;
    return word;
  }
}

const ESCAPES: Readonly<Record<string, string>> = { n: '\n', r: '\r', t: '\t', b: '\b', a: '\x07' };

const unescape = (_: string, code: string): string =>
  code.length === 3 ? String.fromCharCode(parseInt(code.slice(1), 16)) : (ESCAPES[code] ?? code);

function splitInline(line: string): string[] {
  const word = /[ \t\r\v\f]*([^ \t\r"']*)(?:"((?:\\[^]|[^"\\])*)"|'((?:\\'|\\(?!')|[^'\\])*)')?/y;
  const words: string[] = [];
  while (word.lastIndex < line.length) {
    const [, bare = '', double, single] = word.exec(line) as RegExpExecArray;
    if (!/^[ \t\r\v\f]?$/.test(line.charAt(word.lastIndex))) reject('unbalanced quotes in request');
    const quoted = double?.replace(/\\(x[\da-fA-F]{2}|[^])/g, unescape) ?? single?.replaceAll("\\'", "'");
    if (bare !== '' || quoted !== undefined) words.push(bare + (quoted ?? ''));
  }
  return words;
}

const KINDS: Readonly<Record<string, Aggregate['kind']>> = { '%': 'map', '~': 'set', '>': 'push' };

/** Reads the replies of a server, in RESP2 or RESP3. */
export class ReplyParser extends Parser {
  private readonly open: { readonly type: string; readonly count: number; readonly items: Reply[] }[] = [];
  /** The header of a string whose bytes have not arrived. */
  private header: string | undefined;

  /** Returns the next reply, or undefined if it is incomplete. Throws a `RedisError` if it is malformed. */
  next(): Reply | undefined {
    for (;;) {
      const line = (this.header ??= this.line(MAX_BULK, 'too big reply line'));
      if (line === undefined) return undefined;
      let reply = this.value(line.charAt(0), line.slice(1));
      if (reply === undefined) return undefined;
      this.header = undefined;
      while (reply !== NO_VALUE) {
        const parent = this.open.at(-1);
        if (parent === undefined) return reply;
        if (parent.items.push(reply) < parent.count) break;
        this.open.pop();
        reply = aggregateOf(parent.type, parent.items);
      }
    }
  }

  private value(type: string, text: string): Reply | typeof NO_VALUE | undefined {
    if (type === '+') return new Status(text);
    if (type === '-') return new RedisError(text);
    if (type === ',') return new Double(text);
    if (type === '(') return new BigNumber(text);
    if (type === '#') return text === 't';
    if (type === '_') return null;
    const number = integerOrUndefined(text) ?? reject('invalid reply');
    if (type === ':') return Number.isSafeInteger(number) ? number : BigInt(text);
    if (!'$=*%~>'.includes(type) || number < -1 || number > MAX_BULK) reject('invalid reply');
    if (number === -1) return type === '$' ? null : NIL_ARRAY;
    if (type === '$' || type === '=') {
      const bytes = this.take(number);
      return type === '$' || bytes === undefined ? bytes : new Verbatim(bytes.slice(4), bytes.slice(0, 3));
    }
    if (number === 0) return aggregateOf(type, []);
    this.open.push({ type, count: type === '%' ? 2 * number : number, items: [] });
    return NO_VALUE;
  }
}

/** The line has opened an aggregate. */
const NO_VALUE: unique symbol = Symbol('no value');

function aggregateOf(type: string, items: Reply[]): Reply {
  const kind = KINDS[type];
  return kind === undefined ? items : new Aggregate(kind, items);
}
