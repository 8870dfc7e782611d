/**
 * Replaces the frequent words of a long script with codes of one or two bytes. Gzip looks back only 32 kB, so it stores a
 * name many times. With this dictionary, its output is about 5% smaller.
 *
 * The format is the words with tabs between them, a line feed, and the text. Bytes below 128 stand for themselves.
 */

/** The tokens of minified code that are too short for gzip's own references to pay. */
const TOKEN = /[=!]==(?:void 0)?|void 0|this\.#?|\)?=>|\.\.\.|\$\{|\?[?.]|&&|\|\||\)[{),;]|\}\)|\([{)]|;?if\(/;
/** Other characters than ASCII are always in the dictionary, because their bytes are the codes. */
const NAME = /(?:return|function|let|new) |[A-Za-z][a-z]{2,}|\P{ASCII}/u;
const WORD = new RegExp(`${TOKEN.source}|${NAME.source}`, 'gu');
const MIN_USES = 6;
/** The number of one-byte codes. */
const SHORT = 112;
const MAX_WORDS = SHORT + (128 - SHORT) * 128;

/** Returns undefined if the dictionary is too small for the characters of the text. */
export function encodeWords(text: string): Uint8Array | undefined {
  const uses = new Map<string, number>();
  for (const word of text.match(WORD) ?? []) uses.set(word, (uses.get(word) ?? 0) + 1);
  const chosen = [...uses].filter(([word, count]) => count >= MIN_USES || word > '\x7f');
  const worth = ([word, count]: [string, number]): number =>
    word > '\x7f' ? Number.MAX_SAFE_INTEGER : count * word.length;
  const kept = chosen.sort((a, b) => worth(b) - worth(a));
  if (kept.splice(MAX_WORDS).some(([word]) => word > '\x7f')) return undefined;
  const ranked = kept.sort((a, b) => b[1] - a[1]).map(([word]) => word);
  const words = [...ranked.slice(0, SHORT), ...ranked.slice(SHORT).sort()];
  const codes = new Map(words.map((word, i) => [word, codeOf(i)]));
  const coded = text.replace(WORD, (word) => codes.get(word) ?? word);
  const head = new TextEncoder().encode(`${words.join('\t')}\n`);
  return new Uint8Array(head.length + coded.length).map((_, i) => head[i] ?? coded.charCodeAt(i - head.length));
}

const codeOf = (i: number): string =>
  i < SHORT
    ? String.fromCharCode(128 + i)
    : String.fromCharCode(128 + SHORT + ((i - SHORT) >> 7), 128 + ((i - SHORT) & 127));

export function decodeWords(bytes: Uint8Array): string {
  const end = bytes.indexOf(10);
  const words = new TextDecoder('utf-8', { ignoreBOM: true }).decode(bytes.subarray(0, end)).split('\t');
  let text = '';
  for (let i = end + 1; i < bytes.length; i++) {
    const code = (bytes[i] as number) - 128;
    if (code < 0) text += String.fromCharCode(code + 128);
    else text += words[code < SHORT ? code : SHORT + (code - SHORT) * 128 + (bytes[++i] as number) - 128];
  }
  return text;
}
