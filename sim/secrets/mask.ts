/** Replaces secrets with the names of their variables, in text and in plain data. */
import { Finder } from './finder.ts';
import type { Secret } from './values.ts';

/** Replay and search read these fields of a result. They come from the scenario and not from its programs. */
const INPUTS = new Set([
  'scenario',
  'version',
  'seed',
  'params',
  'schedule',
  'order',
  'limited',
  'sequences',
  'uses',
  'digest',
]);
/** These fields of a verdict identify its check. */
const IDENTITY = new Set(['id', 'check']);
/** A single word in one of these fields is one of Orrery's constants, even if a password is the same word. */
const CONSTANTS = new Set(['status', 'kind', 'kinds', 'outcome', 'type', 'role', 'phase', 'verb']);
/** These fields of an operation have the data of programs. Any other number, such as a time, equals a secret by chance. */
const PAYLOADS = new Set(['input', 'output']);
/** These fields of a step have the data of a request. Its numbers must be restored with their type. */
const BODIES = new Set(['body', 'form', 'multipart']);
const AS_NUMBER = ' as a number';
/** It precedes the text of a request's bytes, which must be restored as bytes. */
const AS_BYTES = '[as bytes]';
/** A shorter list of numbers, or one without the code of a letter, may spell a secret by chance. */
const FEWEST_BYTES = 8;
const LAST_DIGIT = 0x39;

const isByte = (item: unknown): boolean => typeof item === 'number' && (item & 0xff) === item;

/** Returns the bytes for which a masked text stands, or undefined if it stands for none. */
export function unmaskedBytes(text: string, unmasked: (mask: string) => string | number): number[] | undefined {
  if (!text.startsWith(AS_BYTES)) return undefined;
  const parts = text.slice(AS_BYTES.length).split(/(\[masked [^\]]+\])/);
  return parts.flatMap((part, i) => [
    ...(i % 2 === 0 ? Buffer.from(part, 'latin1') : Buffer.from(`${unmasked(part)}`)),
  ]);
}

export class Mask {
  readonly #finder = new Finder();
  readonly #labels = new Map<string, string>();
  readonly #numbers = new Map<number, string>();
  /** The values by their labels. */
  readonly #values = new Map<string, string>();
  /** The further names of values that have a label. Another run may have learnt them in another order. */
  readonly #aliases = new Map<string, string>();

  get isEmpty(): boolean {
    return this.#labels.size === 0;
  }

  /** Different values get different masks, even if their variables have the same name. */
  add(secrets: readonly Secret[]): this {
    // A password that is both a variable and a part of a URL gets the name of the variable.
    for (const { name, part, value } of secrets.toSorted((a, b) => Number('part' in a) - Number('part' in b))) {
      const plain = (part === undefined ? name : `${name} ${part}`).replaceAll(/[^\w .-]/g, '_');
      if (this.#labels.has(value)) {
        this.#aliases.set(plain, value);
        continue;
      }
      let label = plain;
      for (let count = 2; this.#values.has(label); count++) label = `${plain} ${count}`;
      this.#values.set(label, value);
      this.#labels.set(value, label);
      if (/^[1-9]\d+$/.test(value)) this.#numbers.set(Number(value), label);
      this.#finder.add(value, label);
    }
    return this;
  }

  text(text: string): string {
    if (this.isEmpty) return text;
    let result = '';
    let from = 0;
    for (const { start, end, label } of this.#finder.find(text)) {
      result += `${text.slice(from, start)}[masked ${this.#labels.get(text.slice(start, end)) ?? label}]`;
      from = end;
    }
    return result + text.slice(from);
  }

  /** Returns the parts of a text that would be masked. */
  secretsIn(text: string): string[] {
    return this.#finder.find(text).map(({ start, end }) => text.slice(start, end));
  }

  /** Restores the secrets in masked text, or the number that it stands for. */
  unmasked(text: string): string | number {
    const valueOf = (label: string): string | undefined => this.#values.get(label) ?? this.#aliases.get(label);
    const number = text.endsWith(`${AS_NUMBER}]`)
      ? valueOf(text.slice('[masked '.length, -AS_NUMBER.length - 1))
      : undefined;
    if (number !== undefined) return Number(number);
    return text.replaceAll(/\[masked ([^\]]+)\]/g, (all, label: string) => valueOf(label) ?? all);
  }

  /**
   * Returns data with its strings masked, except those that equal one of `names`. Only the objects that have a secret are
   * copied. An error is changed in place, so that it keeps its class.
   */
  data<T>(data: T, names: Iterable<string> = []): T {
    if (this.isEmpty) return data;
    const known = new Map<unknown, unknown>([...names].map((name) => [name, name]));
    const visit = (value: unknown, key = '', outer?: string): unknown => {
      // This follows the label of a number. It is undefined where numbers are not masked.
      const suffix = outer ?? (PAYLOADS.has(key) ? '' : BODIES.has(key) ? AS_NUMBER : undefined);
      if (typeof value === 'number' && suffix !== undefined && this.#numbers.has(value))
        return `[masked ${this.#numbers.get(value)}${suffix}]`;
      if (typeof value === 'string' && CONSTANTS.has(key) && /^[a-z-]{1,12}$/.test(value)) return value;
      if (typeof value !== 'string' && (typeof value !== 'object' || value === null)) return value;
      if (!known.has(value)) {
        // This ends the recursion in a cycle.
        known.set(value, value);
        known.set(
          value,
          typeof value === 'string'
            ? this.text(value)
            : (this.#bytes(value, suffix === AS_NUMBER ? AS_BYTES : '') ??
                copyOf(value, key, (item, name) => visit(item, name, suffix))),
        );
      }
      return known.get(value);
    };
    return visit(data) as T;
  }

  /** Returns the masked text of a list of bytes, if it has a secret. Traces store a Buffer as such a list. */
  #bytes(value: object, prefix: string): string | undefined {
    if (!Array.isArray(value) && !(value instanceof Uint8Array)) return undefined;
    if (value.length < FEWEST_BYTES || !value.every(isByte) || !value.some((byte) => byte > LAST_DIGIT))
      return undefined;
    const text = Buffer.from(value).toString('latin1');
    const masked = this.text(text);
    return masked === text ? undefined : prefix + masked;
  }
}

function copyOf(value: object, key: string, visit: (value: unknown, key?: string) => unknown): object {
  if (Array.isArray(value)) {
    const items = value.map((item) => visit(item, key));
    return items.some((item, i) => !Object.is(item, value[i])) ? items : value;
  }
  if (ArrayBuffer.isView(value)) return value;
  if (value instanceof Map) return new Map([...value].map(([name, item]) => [visit(name), visit(item)]));
  if (value instanceof Set) return new Set([...value].map((item) => visit(item)));
  if (value instanceof Error) {
    for (const name of Object.getOwnPropertyNames(value)) Reflect.set(value, name, visit(Reflect.get(value, name)));
    return value;
  }
  const isResult = key === '' && 'verdicts' in value;
  const kept = isResult ? INPUTS : key === 'verdicts' || key === 'notApplicable' ? IDENTITY : undefined;
  let isChanged = false;
  const entries = Object.entries(value).map(([name, item]) => {
    if (kept?.has(name) === true) return [name, item];
    const entry = [/^[a-z]{1,12}(?:[A-Z][a-z]+)*$/.test(name) ? name : visit(name), visit(item, name)];
    isChanged ||= entry[0] !== name || !Object.is(entry[1], item);
    return entry;
  });
  return isChanged ? Object.fromEntries(entries) : value;
}
