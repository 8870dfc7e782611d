/**
 * Finds the values that a violation is about, such as an order's id or a written value, and the rows whose messages or
 * state changes contain them. This follows data through logs, queues and caches, where no message is its direct cause.
 */
import type { Operation } from '../../sim/history/operation.ts';
import type { StateChange } from '../../sim/trace/state-changes.ts';
import type { Events } from './events.ts';

/** A set of subjects is one byte. */
const MAX_SUBJECTS = 8;
const MAX_NAMES_OF_INPUT = 2;
/** The rows of a request and its response. */
const MAX_CAUSES = 4;
const TOKEN = /[A-Za-z0-9](?:[\w./+~:-]*[A-Za-z0-9])?/g;
const QUANTITY = /^[\d.]+(?:us|ms|s|m|st|nd|rd|th|\/s)?$/;
const WORD_CHARACTER = /\w/;

/** Returns true if `text` has `name` as a whole word. `order/p1.1` has `p1.1`, but `p1.10` and `p1.1.2` do not. */
function mentions(text: string, name: string): boolean {
  for (let at = text.indexOf(name); at >= 0; at = text.indexOf(name, at + 1)) {
    const end = at + name.length;
    const isJoined = (text[end] === '.' || text[end] === '-') && /\d/.test(text[end + 1] ?? '');
    if (!WORD_CHARACTER.test((text[at - 1] ?? '') + (text[end] ?? '')) && !isJoined) return true;
  }
  return false;
}

function stringsIn(value: unknown): string[] {
  if (typeof value === 'string') return value === '' ? [] : [value];
  return typeof value === 'object' && value !== null ? Object.values(value).flatMap(stringsIn) : [];
}

/** A number occurs by chance, so it counts only in the field in which its client sent it: `"value":4`. */
const numberField = (field: string | number | undefined, value: number): string => `"${field}":${value}`;

export interface Clues {
  readonly sentence: string;
  /** The operations of the witness that have steps of their own. */
  readonly cited: readonly Operation[];
  readonly operations: readonly Operation[];
  /** The violating event, or 0. */
  readonly violation: number;
  /** The last row to search. */
  readonly last: number;
}

/** Returns the payloads that the client of an operation sent for it. */
function requestsOf(events: Events, { id }: Operation): string[] {
  const invoked = events.reader.operation(id, 'invoke');
  const completed = events.reader.operation(id, 'complete');
  const payloads: string[] = [];
  for (let row = invoked + 1; row < completed && invoked > 0; row++)
    if (events.origin[row] === invoked && events.kind(row) === 'send' && events.node(row) === events.node(invoked))
      payloads.push(events.payload(row) ?? '');
  return payloads;
}

function valuesOfInput(events: Events, operation: Operation): string[] {
  const { input } = operation;
  if (typeof input !== 'number') return stringsIn(input).slice(0, MAX_NAMES_OF_INPUT);
  const fields = [...(requestsOf(events, operation)[0] ?? '').matchAll(/"(\w+)":(-?\d+)(?![\d.])/g)];
  const same = fields.filter(([, , value]) => Number(value) === input);
  return same.slice(-1).map(([, field]) => numberField(field, input));
}

/**
 * Returns the numbered things in a sentence, such as `transaction 6`. The field is the one that has the number in the
 * violating message, and otherwise `id` or the noun.
 */
function numbersIn(sentence: string, payload: string): string[] {
  return [...sentence.matchAll(/([a-z]+) #?(\d+)(?![\d.]*\s?(?:%|[µmu]?s\b)|[.,]\d|\w)/g)].flatMap(
    ([, noun, digits]) => {
      const fields = [...payload.matchAll(/"(\w+)":(\d+)(?![\d.])/g)].filter(([, , value]) => value === digits);
      const known = [...new Set(fields.map(([, field]) => field))];
      const names = known.length === 1 ? known : ['id', noun];
      return names.map((field) => numberField(field, Number(digits)));
    },
  );
}

/** Returns the values and the keys that the witness and its operations name. */
function namesOf(
  events: Events,
  { sentence, cited, operations, violation }: Clues,
): { values: string[]; keys: string[] } {
  const nodes = new Set(events.trace.nodes);
  const keys = new Set(operations.map(({ key }) => key));
  const inputs = new Set(operations.map(({ input }) => input));
  const clients = new Set(operations.map(({ client }) => client));
  const tokens = (sentence.match(TOKEN) ?? []).flatMap((token) => [
    token,
    ...token.split('/').filter((part) => inputs.has(part)),
  ]);
  const isValue = (token: string): boolean =>
    !nodes.has(token) &&
    !QUANTITY.test(token) &&
    (inputs.has(token) || (/[\d/+]/.test(token) && !keys.has(token) && !clients.has(token)));
  const own = cited.flatMap((operation) => valuesOfInput(events, operation)).filter((name) => !nodes.has(name));
  const texts = [...own, ...tokens.filter(isValue)];
  const payloads = events.reader.causes(violation, MAX_CAUSES).map((row) => events.payload(row));
  const values = texts.length > 0 ? texts : numbersIn(sentence, payloads.join());
  // A key can be qualified by its node, as in `s1.k18`.
  const unqualified = (key: string): string =>
    nodes.has(key.split('.')[0] as string) ? key.slice(key.indexOf('.') + 1) : key;
  const named = [...tokens.filter((token) => keys.has(token)), ...cited.map(({ key }) => key)].filter(
    (key) => key !== '',
  );
  // An operation without a key of its own, such as a transaction, has the keys in its requests.
  const requested = values.length + named.length > 0 ? [] : cited.flatMap((operation) => requestsOf(events, operation));
  const inRequests = requested.flatMap((json) => [...json.matchAll(/:"([\w-]*\d)"/g)].map(([, key]) => key as string));
  const isClient = (node: string): boolean => cited.some(({ client }) => client.startsWith(node));
  const parties = texts.length === 0 ? [] : tokens.filter((token) => nodes.has(token) && !isClient(token));
  return { values, keys: [...named.map(unqualified), ...inRequests, ...parties] };
}

export class Subjects {
  readonly names: readonly string[];
  /** The bits of the names that are keys. A key has many values, so it is only relevant around the violation. */
  readonly keys: number;
  /** By row: one bit for each name that its message or note has. */
  readonly inRow: Uint8Array;
  /** By event: one bit for each name that its state changes have. */
  readonly inChanges: Uint8Array;
  /** The bits of strings in states, of which most are repeated. */
  private readonly known = new Map<string, number>();
  private readonly hasNumbers: boolean;
  /** Whether any message has one of the values. */
  readonly hasValues: boolean;

  constructor(events: Events, clues: Clues) {
    const { values, keys } = namesOf(events, clues);
    this.names = [...new Set([...values, ...keys])].slice(0, MAX_SUBJECTS);
    this.keys = this.names.reduce((bits, name, i) => (values.includes(name) ? bits : bits | (1 << i)), 0);
    this.hasNumbers = this.names.some((name) => name.startsWith('"'));
    this.inRow = new Uint8Array(events.eventOf.length);
    this.inChanges = new Uint8Array(events.eventOf.length);
    if (this.names.length > 0) this.find(events, clues.last);
    this.hasValues = this.inRow.some((bits) => (bits & ~this.keys) !== 0);
  }

  /** `field` is the name under which the value is stored. */
  inValue(value: unknown, field?: string | number): number {
    if (typeof value === 'string') {
      let bits = this.known.get(value);
      if (bits === undefined) this.known.set(value, (bits = this.inText(value)));
      return bits;
    }
    if (typeof value === 'number') return this.hasNumbers ? this.inText(numberField(field, value)) : 0;
    if (typeof value !== 'object' || value === null) return 0;
    let bits = 0;
    if (Array.isArray(value) || value instanceof Set || value instanceof Map)
      for (const item of value) bits |= this.inValue(item);
    else
      for (const key in value) bits |= this.inValue(key) | this.inValue((value as Record<string, unknown>)[key], key);
    return bits;
  }

  /** Returns 2 if the data has a value of the violation, 1 if it has only a key, and otherwise 0. */
  rankOf(data: unknown, field?: string): number {
    const bits = this.inValue(data, field);
    return (bits & ~this.keys) === 0 ? Math.sign(bits) : 2;
  }

  /** Returns the bits of the values that an event's message or its changes have. */
  valuesAt(event: number): number {
    return ((this.inRow[event] as number) | (this.inChanges[event] as number)) & ~this.keys;
  }

  inChange({ path, before, after, isItem }: StateChange): number {
    const field = path[path.length - 1];
    let bits = this.inValue(before, field) | this.inValue(after, field);
    // The ids in a list, and those that are the keys of a table, have no field.
    const id = isItem ? (after ?? before) : (before === undefined || after === undefined) && field;
    if (this.hasNumbers && (typeof id === 'number' || typeof id === 'string'))
      bits |= this.names.reduce((own, name, i) => (name.endsWith(`":${id}`) ? own | (1 << i) : own), 0);
    for (const key of path) if (typeof key === 'string') bits |= this.inValue(key);
    return bits;
  }

  private inText(text: string): number {
    let bits = 0;
    for (let i = 0; i < this.names.length; i++) if (mentions(text, this.names[i] as string)) bits |= 1 << i;
    return bits;
  }

  private find(events: Events, last: number): void {
    const { inRow, inChanges } = this;
    const { detail, changes } = events.trace;
    for (let row = 1; row <= last; row++) {
      const kind = events.kind(row);
      if (kind === 'send') inRow[row] = this.inText(detail[row] ?? '');
      else if (kind === 'note') inRow[row] = this.inText(events.label(row));
      else inRow[row] = inRow[events.sending(row)] as number;
      const own = changes?.[row];
      if (own === undefined) continue;
      const event = events.eventOf[row] as number;
      for (const change of own) inChanges[event] = (inChanges[event] as number) | this.inChange(change);
    }
  }
}
