/**
 * Reads JSON documents in chunks, so that a document can be larger than the longest string. The visitor chooses which
 * objects and arrays to enter. Every other value is collected as text and parsed whole.
 */
import { ConfigError } from '../../sim/index.ts';
import { grouped } from '../../sim/base/text.ts';
import { MAX_VALUE_LENGTH } from './limits.ts';

const MAX_DEPTH = 100;
const NESTING = `at most ${MAX_DEPTH} levels of nesting`;

export interface JsonVisitor {
  /** Returns whether to enter an object or array. `key` is its name, if its parent is an object. */
  enter(key: string | undefined, isArray: boolean, line: number): boolean;
  /** Ends the innermost object or array that was entered. */
  leave(): void;
  /** Receives a value that was not entered, and the line on which it starts. */
  value(key: string | undefined, value: unknown, line: number): void;
}

type Expected = 'value' | 'first value' | 'key' | 'first key' | 'colon' | 'comma';

const TAB = 9;
const LF = 10;
const CR = 13;
const SPACE = 32;
const QUOTE = 34;
const COMMA = 44;
const BACKSLASH = 92;
const OPEN_ARRAY = 91;
const CLOSE_ARRAY = 93;
const OPEN_OBJECT = 123;
const CLOSE_OBJECT = 125;
const BOM = 0xfeff;

/** Nanoseconds since 1970 do not fit into a number, so they are parsed as strings. */
const NANOSECONDS = /((?:UnixNano|unix_nano)"\s*:\s*)(\d{16,})(?![\d.eE])/g;

export class JsonStream {
  private readonly name: string;
  private readonly visitor: JsonVisitor;
  /** The closing brackets of the entered values. */
  private readonly closers: string[] = [];
  private expected: Expected = 'value';
  private key: string | undefined;
  private line = 1;
  private documentLine = 0;
  /** The last line with anything but white space. */
  private lastLine = 0;
  /** The text so far of the value that is being collected. */
  private partial: string | undefined;
  private valueLine = 0;
  private depth = 0;
  private isInString = false;
  private isEscaped = false;

  constructor(name: string, visitor: JsonVisitor) {
    this.name = name;
    this.visitor = visitor;
  }

  add(text: string): void {
    let at = 0;
    while (at < text.length) {
      if (this.partial !== undefined) {
        at = this.collect(text, at);
        continue;
      }
      const code = text.charCodeAt(at);
      if (code === LF) this.line++;
      // Concatenated files have a byte order mark in front of each document.
      const isBlank = code === SPACE || code === LF || code === CR || code === TAB || code === BOM;
      if (isBlank || this.readPunctuation(text.charAt(at))) at++;
      else [this.partial, this.valueLine] = ['', this.line];
    }
  }

  /** Returns the first and last line of the final document if it is incomplete. */
  end(): { first: number; last: number } | undefined {
    return this.closers.length === 0 ? undefined : { first: this.documentLine, last: this.lastLine };
  }

  /** Consumes a character between values. Returns false if it starts a key or a value to collect. */
  private readPunctuation(character: string): boolean {
    const { expected, closers } = this;
    const closer = closers.at(-1);
    this.lastLine = this.line;
    if (character === closer && (expected === 'comma' || expected === 'first key' || expected === 'first value')) {
      closers.pop();
      this.visitor.leave();
      this.expected = closers.length === 0 ? 'value' : 'comma';
    } else if (expected === 'comma') {
      if (character !== ',') throw this.error(character, `"," or "${closer}"`);
      this.expected = closer === '}' ? 'key' : 'value';
    } else if (expected === 'colon') {
      if (character !== ':') throw this.error(character, '":"');
      this.expected = 'value';
    } else if (expected === 'key' || expected === 'first key') {
      if (character !== '"') throw this.error(character, 'a key in double quotes');
      return false;
    } else return this.startValue(character);
    return true;
  }

  private startValue(character: string): boolean {
    const { closers } = this;
    const isArray = character === '[';
    if (closers.at(-1) !== '}') this.key = undefined;
    if (!isArray && character !== '{') {
      if (closers.length === 0) throw this.error(character, '"{" or "[" at the start of a document');
      if (!/["\dtfn-]/.test(character)) throw this.error(character, 'a value');
      return false;
    }
    if (closers.length === 0) this.documentLine = this.line;
    if (closers.length === MAX_DEPTH) throw this.error(character, NESTING);
    if (!this.visitor.enter(this.key, isArray, this.line)) return false;
    closers.push(isArray ? ']' : '}');
    this.expected = isArray ? 'first value' : 'first key';
    return true;
  }

  /** Collects the current value up to its end or the end of the chunk, and returns that position. */
  private collect(text: string, from: number): number {
    const end = this.findEnd(text, from);
    const partial = `${this.partial}${text.slice(from, end)}`;
    if (partial.length > MAX_VALUE_LENGTH) {
      const expected = `a span or other value of at most ${grouped(MAX_VALUE_LENGTH)} characters`;
      throw new ConfigError(`${this.name}:${this.valueLine}`, partial.slice(0, 60), expected);
    }
    this.partial = end === undefined ? partial : undefined;
    if (end === undefined) return text.length;
    if (this.expected === 'key' || this.expected === 'first key') {
      this.key = this.parse(partial) as string;
      this.expected = 'colon';
    } else {
      this.visitor.value(this.key, this.parse(partial), this.valueLine);
      this.expected = 'comma';
    }
    return end;
  }

  private findEnd(text: string, from: number): number | undefined {
    let { depth, isInString, isEscaped } = this;
    let end: number | undefined;
    for (let at = from; at < text.length && end === undefined; at++) {
      const code = text.charCodeAt(at);
      if (isInString && code !== LF) {
        if (isEscaped) isEscaped = false;
        else if (code === BACKSLASH) isEscaped = true;
        else if (code === QUOTE) {
          isInString = false;
          if (depth === 0) end = at + 1;
        }
      } else if (code <= SPACE || code === COMMA) {
        if (depth === 0 && !isInString) end = at;
        else if (code === LF) this.line++;
      } else {
        this.lastLine = this.line;
        if (code === QUOTE) isInString = true;
        else if (code === OPEN_OBJECT || code === OPEN_ARRAY) {
          if (this.closers.length + ++depth > MAX_DEPTH) throw this.error(text.charAt(at), NESTING);
        } else if (code === CLOSE_OBJECT || code === CLOSE_ARRAY) {
          if (depth === 0) end = at;
          else if (--depth === 0) end = at + 1;
        }
      }
    }
    this.depth = depth;
    this.isInString = isInString;
    this.isEscaped = isEscaped;
    return end;
  }

  private parse(text: string): unknown {
    try {
      return JSON.parse(text.replace(NANOSECONDS, '$1"$2"'));
    } catch (error) {
      const expected = `valid JSON in the value that starts on this line (${(error as Error).message})`;
      throw new ConfigError(`${this.name}:${this.valueLine}`, text.slice(0, 60), expected);
    }
  }

  private error(character: string, expected: string): ConfigError {
    return new ConfigError(`${this.name}:${this.line}`, character, `${expected} in JSON`);
  }
}
