/**
 * Finds secrets in a string, also if they are encoded, escaped, truncated or wrapped.
 *
 * Every position of every form of a secret is indexed by its next four characters. A hit in the text is extended as far as
 * it agrees with the form, which finds whole secrets and fragments alike. Programs mix escapes in too many ways to list them
 * as forms, so the text is also searched with its escapes decoded.
 */
import { isWords, MIN_LENGTH } from './values.ts';

export interface Found {
  readonly start: number;
  readonly end: number;
  readonly label: string;
}

interface Form {
  readonly text: string;
  readonly label: string;
  readonly isEncoded: boolean;
}

/** A shorter secret is masked only as a whole word, and a shorter fragment only before an ellipsis. */
const MIN_FRAGMENT = 8;
/** Ordinary output can share a few words with a secret, but rarely this many characters. */
const MIN_WORDS = 20;
const MIN_PREFIX = 12;
/** A repetitive secret would otherwise make the search quadratic. */
const MAX_REPEATS = 2;
/** JSON in a string of JSON in a trace has three levels of escapes. */
const MAX_LEVELS = 3;
const MAX_HEX = 256;
const FILTER_SIZE = 65_521;

const END_OF_KEY = /^[a-z]{0,3}(?:": ?"|: )(?=\S{4})/;
const ESCAPE =
  /%([\da-f]{2})|\\(?:u([\da-f]{4})|x([\da-f]{2})|([^]))|&(?:#(\d{1,5})|#x([\da-f]{1,4})|(amp|lt|gt|quot|apos));|\r?\n[ \t]*/gi;
const NAMED: Readonly<Record<string, string>> = {
  n: '\n',
  r: '\r',
  t: '\t',
  amp: '&',
  lt: '<',
  gt: '>',
  quot: '"',
  apos: "'",
};

/** A line break is removed, so that a wrapped secret is joined. */
function characterOf([, percent, unicode, byte, escaped, decimal, hex, entity]: readonly (
  | string
  | undefined
)[]): string {
  const code = percent ?? unicode ?? byte ?? hex;
  if (code !== undefined) return String.fromCharCode(Number.parseInt(code, 16));
  if (decimal !== undefined) return String.fromCharCode(Number(decimal));
  return NAMED[entity?.toLowerCase() ?? escaped ?? ''] ?? escaped ?? '';
}

const decoded = (text: string): string => text.replace(ESCAPE, (...match: string[]) => characterOf(match));

/** Returns the position in a string of each character of its decoded form, and of its end. */
function offsetsIn(text: string): readonly number[] {
  const offsets: number[] = [];
  let from = 0;
  for (const match of text.matchAll(ESCAPE)) {
    const end = match.index + characterOf(match).length;
    while (from < end) offsets.push(from++);
    from = match.index + match[0].length;
  }
  while (from <= text.length) offsets.push(from++);
  return offsets;
}

/**
 * The Base64 of a secret inside a longer text, such as `user:password`, depends on its offset modulo three. The characters
 * at both ends also depend on its neighbours, and are dropped.
 */
const base64Of = (bytes: Buffer): readonly string[] =>
  [0, 1, 2].flatMap((offset) =>
    (['base64', 'base64url'] as const).map((encoding) =>
      Buffer.concat([Buffer.alloc(offset), bytes])
        .toString(encoding)
        .slice(Math.ceil((offset * 4) / 3), Math.floor(((offset + bytes.length) * 4) / 3)),
    ),
  );

function formsOf(secret: string, label: string): readonly Form[] {
  // The password of a URL is percent-encoded in the file, and a client sends it decoded.
  const unescaped = secret.replaceAll(/(?:%[\da-f]{2})+/gi, (run) =>
    Buffer.from(run.replaceAll('%', ''), 'hex').toString(),
  );
  return [...new Set([secret, unescaped])].flatMap((value) => {
    const bytes = Buffer.from(value);
    const latin1 = bytes.toString('latin1');
    const hex = bytes.subarray(0, MAX_HEX).toString('hex');
    const plain = new Set([value, latin1, latin1.replaceAll(' ', '+'), value.replaceAll("'", "''")]);
    // Decoding the output also decodes what only looks like an escape in the secret itself.
    plain.add(decoded(value));
    if (!isWords(value)) plain.add(value.toLowerCase()).add(value.toUpperCase());
    const encoded = new Set([
      ...base64Of(bytes),
      hex,
      hex.replaceAll(/..(?!$)/g, '$& '),
      bytes.subarray(0, MAX_HEX).join(),
    ]);
    return [...plain, ...encoded].map((text) => ({ text, label, isEncoded: !plain.has(text) }));
  });
}

const keyAt = (text: string, at: number): number =>
  (text.charCodeAt(at) << 21) ^
  (text.charCodeAt(at + 1) << 14) ^
  (text.charCodeAt(at + 2) << 7) ^
  text.charCodeAt(at + 3);

const isLetterOrDigit = (character = ''): boolean => /[A-Za-z\d]/.test(character);

/** Whether the text from `start` to `end`, which equals the form from `offset` on, gives the secret away. */
function reveals(text: string, start: number, end: number, form: Form, offset: number): boolean {
  const length = end - start;
  const isWhole = length === form.text.length;
  if (form.isEncoded) return isWhole ? length > MIN_LENGTH : length >= 2 * MIN_FRAGMENT;
  if (isWhole && length >= MIN_FRAGMENT) return true;
  if (isWhole) return !isLetterOrDigit(text[start - 1]) && !isLetterOrDigit(text[end]);
  const isCutOff = offset === 0 && (text[end] === '…' || text.startsWith('...', end));
  const isTail = offset + length === form.text.length && (text[start - 1] === '…' || text.endsWith('...', start));
  if (isCutOff || isTail) return true;
  if (length < MIN_FRAGMENT) return false;
  const fragment = text.slice(start, end);
  return length >= (offset === 0 ? MIN_PREFIX : MIN_WORDS) || (/[a-z]/i.test(fragment) && !isWords(fragment));
}

export class Finder {
  readonly #index = new Map<number, (readonly [form: Form, offset: number])[]>();
  /** A zero shows that a key is not in the index, which is faster than a lookup. */
  #filter = new Uint8Array(0);

  add(secret: string, label: string): void {
    if (this.#filter.length === 0) this.#filter = new Uint8Array(FILTER_SIZE);
    for (const form of formsOf(secret, label))
      for (let offset = 0; offset + MIN_LENGTH <= form.text.length; offset++) {
        const key = keyAt(form.text, offset);
        const places = this.#index.get(key) ?? [];
        if (places.at(-MAX_REPEATS)?.[0] !== form) places.push([form, offset]);
        this.#index.set(key, places);
        this.#filter[key % FILTER_SIZE] = 1;
      }
  }

  /** Returns the places of secrets in order. They do not overlap. */
  find(text: string): readonly Found[] {
    const found = this.#searchLevels(text, 0);
    const merged: Found[] = [];
    for (const one of found.toSorted((a, b) => a.start - b.start || b.end - a.end)) {
      const last = merged.at(-1);
      if (last === undefined || one.start >= last.end) merged.push(one);
      else if (one.end > last.end) merged[merged.length - 1] = { ...last, end: one.end };
    }
    return merged;
  }

  #searchLevels(text: string, level: number): readonly Found[] {
    const plain = level < MAX_LEVELS ? decoded(text) : text;
    const inner = plain === text ? [] : this.#searchLevels(plain, level + 1);
    // Most texts have no secret, and need no offsets.
    const offsets = inner.length === 0 ? [] : offsetsIn(text);
    const moved = inner.map(({ start, end, label }) => ({
      start: offsets[start] as number,
      end: offsets[end] as number,
      label,
    }));
    return [...this.#search(text), ...moved];
  }

  #search(text: string): readonly Found[] {
    const found: Found[] = [];
    for (let at = 0; at + MIN_LENGTH <= text.length; at++) {
      const key = keyAt(text, at);
      const places = this.#filter[key % FILTER_SIZE] === 0 ? undefined : this.#index.get(key);
      if (places === undefined) continue;
      let best: Form | undefined;
      let bestEnd = at;
      for (const [form, offset] of places) {
        let end = at;
        while (end < text.length && text[end] === form.text[offset + end - at]) end++;
        // Of secrets that start alike, the longest match names the mask, and a whole secret wins a tie.
        const isBetter = end > bestEnd || (end === bestEnd && end - at === form.text.length);
        if (!isBetter || end - at < MIN_LENGTH || !reveals(text, at, end, form, offset)) continue;
        best = form;
        bestEnd = end;
      }
      if (best === undefined) continue;
      // The characters around Base64 hold some bits of the secret.
      const before = best.isEncoded && isLetterOrDigit(text[at - 1]) && text[at - 2] !== '\\' ? 1 : 0;
      const end = bestEnd + (best.isEncoded && isLetterOrDigit(text[bestEnd]) ? 1 : 0);
      // A fragment of a structured secret can begin with the end of a key, such as `d: ` of `password: `, which ordinary text shares.
      const fragment = text.slice(at, bestEnd);
      const shared = best.isEncoded || fragment === best.text ? '' : (END_OF_KEY.exec(fragment)?.[0] ?? '');
      found.push({ start: at - before + shared.length, end, label: best.label });
      at = bestEnd - 1;
    }
    return found;
  }
}
