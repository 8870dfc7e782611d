/**
 * Finds the values that a violation is about, such as an order's id or a written value, and the rows whose messages or
 * state changes contain them. This follows data through logs, queues and caches, where no message is its direct cause.
 */
import type { Operation } from '../../../sim/history/operation.ts';
import type { StateChange } from '../../../sim/trace/state-changes.ts';
import type { Events } from './events.ts';

const MOST_SUBJECTS = 8;
const TOKEN = /[A-Za-z0-9](?:[\w./+~:-]*[A-Za-z0-9])?/g;
const QUANTITY = /^[\d.]+(?:us|ms|s|m|st|nd|rd|th|\/s)?$/;

const isWordCharacter = (character: string | undefined): boolean => character !== undefined && /\w/.test(character);

/** Returns true if `text` has `name` as a whole word. `order/p1.1` has `p1.1`, but `p1.10` and `p1.1.2` do not. */
export function mentions(text: string, name: string): boolean {
  for (let at = text.indexOf(name); at >= 0; at = text.indexOf(name, at + 1)) {
    const end = at + name.length;
    const isJoined = (text[end] === '.' || text[end] === '-') && /\d/.test(text[end + 1] ?? '');
    if (!isWordCharacter(text[at - 1]) && !isWordCharacter(text[end]) && !isJoined) return true;
  }
  return false;
}

/** Returns the strings in a value, and its integers that are too long to occur by chance. */
export function namesIn(value: unknown): string[] {
  if (typeof value === 'string') return value === '' ? [] : [value];
  if (typeof value === 'number') return Number.isInteger(value) && value >= 100 ? [String(value)] : [];
  return typeof value === 'object' && value !== null ? Object.values(value).flatMap(namesIn) : [];
}

export interface Clues {
  readonly sentence: string;
  /** The operations of the witness that have steps of their own. */
  readonly cited: readonly Operation[];
  readonly operations: readonly Operation[];
}

export class Subjects {
  readonly names: readonly string[];
  /** The bits of the names that are keys. A key has many values, so it is only relevant around the violation. */
  readonly keys: number;
  /** By row: one bit for each name that its message, note or operation has. */
  readonly inRow: Uint8Array;
  /** By event: one bit for each name that its state changes have. */
  readonly inChanges: Uint8Array;

  constructor(events: Events, { sentence, cited, operations }: Clues) {
    const nodes = new Set(events.trace.nodes);
    const keys = new Set(operations.map(({ key }) => key));
    const inputs = new Set(operations.map(({ input }) => input));
    const isName = (token: string): boolean =>
      keys.has(token) || inputs.has(token) || (/[\d/+]/.test(token) && !QUANTITY.test(token));
    const isClient = (token: string): boolean => nodes.has(token.replace(/\/.*/, ''));
    const own = cited.flatMap(({ input }) => namesIn(input).slice(0, 2));
    const named = (sentence.match(TOKEN) ?? []).filter(isName);
    // A key can be qualified by its node, as in `s1.k18`.
    const unqualified = (name: string): string =>
      keys.has(name) && nodes.has(name.split('.')[0] as string) ? name.slice(name.indexOf('.') + 1) : name;
    const all = [...own, ...named, ...cited.map(({ key }) => key)].filter(
      (name) => name !== '' && (inputs.has(name) ? !nodes.has(name) : !isClient(name)),
    );
    const unique = [...new Set(all)].slice(0, MOST_SUBJECTS);
    this.names = unique.map(unqualified);
    this.keys = unique.reduce((bits, name, i) => (keys.has(name) && !inputs.has(name) ? bits | (1 << i) : bits), 0);
    this.inRow = new Uint8Array(events.eventOf.length);
    this.inChanges = new Uint8Array(events.eventOf.length);
    if (this.names.length > 0) this.find(events);
  }

  inText(text: string): number {
    let bits = 0;
    for (let i = 0; i < this.names.length; i++) if (mentions(text, this.names[i] as string)) bits |= 1 << i;
    return bits;
  }

  inValue(value: unknown): number {
    if (typeof value === 'string') return this.inText(value);
    if (typeof value !== 'object' || value === null) return 0;
    let bits = 0;
    if (Array.isArray(value) || value instanceof Set || value instanceof Map)
      for (const item of value) bits |= this.inValue(item);
    else for (const key in value) bits |= this.inText(key) | this.inValue((value as Record<string, unknown>)[key]);
    return bits;
  }

  inChange({ path, before, after }: StateChange): number {
    return this.inValue(path) | this.inValue(before) | this.inValue(after);
  }

  /** Returns true if the change stores or deletes a whole entry under a key, as opposed to a link or a counter. */
  isEntry({ path, before, after }: StateChange): boolean {
    const entry = after ?? before;
    const isWhole = typeof entry === 'object' && entry !== null && Object.keys(entry).length > 2;
    return (this.inValue(path) & this.keys) !== 0 && (isWhole || (this.inValue(entry) & ~this.keys) !== 0);
  }

  private find(events: Events): void {
    const { inRow, inChanges } = this;
    const { detail, changes, sending } = events.trace;
    for (let row = 1; row < inRow.length; row++) {
      const kind = events.kind(row);
      const sent = sending[row - 1] || (kind === 'timeout' ? events.previous(row) : 0);
      if (sent > 0) inRow[row] = inRow[sent] as number;
      else if (kind === 'note') inRow[row] = this.inText(events.label(row));
      else if (kind === 'send') inRow[row] = this.inText(detail[row] ?? '');
      const own = changes?.[row - 1];
      const event = events.eventOf[row] as number;
      if (own !== undefined)
        for (const change of own) inChanges[event] = (inChanges[event] as number) | this.inChange(change);
    }
  }
}
