/** Serialises JSON in chunks, because the JSON of a long run can exceed V8's maximum string length of 512 MB. */

/** A `JSON.stringify` replacer. It must not depend on the key. */
type Replacer = (key: string, value: unknown) => unknown;

interface Form {
  readonly replacer: Replacer;
  /** The number of spaces per level, or 0 for a single line. */
  readonly indent: number;
}

/** The approximate number of characters in a chunk. This keeps the chunks few but far below the limit. */
const PIECE = 2 ** 24;

/**
 * Yields the text of `JSON.stringify(value, replacer, indent)` in chunks. Values nested deeper than `depth` levels are
 * not split, and any 32 of them must fit into one string.
 */
export function* jsonChunks(value: unknown, form: Form, depth: number): Generator<string, void, void> {
  let piece: string[] = [];
  let size = 0;
  for (const text of textsOf(value, form, depth, '')) {
    piece.push(text);
    size += text.length;
    if (size < PIECE) continue;
    yield piece.join('');
    piece = [];
    size = 0;
  }
  yield piece.join('');
}

function* textsOf(value: unknown, form: Form, depth: number, margin: string): Generator<string, void, void> {
  const { replacer, indent } = form;
  const plain = depth === 0 || isOther(value) ? value : replacer('', value);
  if (depth === 0 || isOther(plain)) {
    yield textOf(value, form, margin);
    return;
  }
  const isList = Array.isArray(plain);
  if (isList && depth === 1 && plain.length > 0) {
    yield* itemsOf(plain, form, margin);
    return;
  }
  const [open, close] = isList ? '[]' : '{}';
  const inner = margin + ' '.repeat(indent);
  let before = open + (indent === 0 ? '' : `\n${inner}`);
  const between = `,${indent === 0 ? '' : `\n${inner}`}`;
  let isEmpty = true;
  for (const [key, item] of isList ? (plain as readonly unknown[]).entries() : Object.entries(plain as object)) {
    if (!isList && isLeftOut(replacer('', item))) continue;
    const head = isList ? before : `${before}${JSON.stringify(key)}:${indent === 0 ? '' : ' '}`;
    if (depth === 1) yield head + textOf(item, form, inner);
    else {
      yield head;
      yield* textsOf(item, form, depth - 1, inner);
    }
    before = between;
    isEmpty = false;
  }
  yield isEmpty ? `${open}${close}` : `${indent === 0 ? '' : `\n${margin}`}${close}`;
}

/** The number of array items per `JSON.stringify` call. The overhead of a call is about the cost of a small item. */
const AT_ONCE = 32;

/** Serialises a non-empty array without splitting its items. */
function* itemsOf(items: readonly unknown[], form: Form, margin: string): Generator<string, void, void> {
  const close = form.indent === 0 ? ']' : `\n${margin}]`;
  for (let i = 0; i < items.length; i += AT_ONCE)
    yield (i === 0 ? '[' : ',') + textOf(items.slice(i, i + AT_ONCE), form, margin).slice(1, -close.length);
  yield close;
}

function textOf(value: unknown, { replacer, indent }: Form, margin: string): string {
  // JSON.stringify is slow with a replacer, even one that replaces nothing.
  const text = JSON.stringify(value, isReplaced(value, replacer, 0) ? replacer : undefined, indent) ?? 'null';
  return margin === '' ? text : text.replaceAll('\n', `\n${margin}`);
}

/** Deeper nesting may be a cycle, which is left for JSON.stringify to report. */
const DEEPEST = 20;

/** Returns true if the replacer might change anything in the value. */
function isReplaced(value: unknown, replacer: Replacer, depth: number): boolean {
  if (!Object.is(replacer('', value), value)) return true;
  if (typeof value !== 'object' || value === null) return false;
  if (depth > DEEPEST || isOther(value)) return true;
  if (Array.isArray(value)) return value.some((item) => isReplaced(item, replacer, depth + 1));
  for (const key in value) if (isReplaced((value as Record<string, unknown>)[key], replacer, depth + 1)) return true;
  return false;
}

/** Returns true for values that are passed to JSON.stringify whole: primitives and objects with `toJSON`. */
const isOther = (value: unknown): boolean =>
  typeof value !== 'object' || value === null || typeof (value as { toJSON?: unknown }).toJSON === 'function';

const isLeftOut = (value: unknown): boolean => value === undefined || ['function', 'symbol'].includes(typeof value);
