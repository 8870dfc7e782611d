/**
 * Corrects typing errors in a search query. Edit distance would turn real words into others, such as "chain" into
 * "brain", so only the slips that seldom yield a real word are corrected, and only in long words.
 */

/** The English words that are such a slip of a word of the bundled scenarios. */
const REAL_WORDS: readonly string[] =
  'addressees conformation deadliness expiation guaranties retired retires reveres'.split(' ');

const VOWELS = ['a', 'e', 'i', 'o', 'u'];
const LONG = 7;
const VERY_LONG = 10;

/**
 * Returns the word with two letters swapped, or with a letter doubled or no longer doubled. A very long word can also
 * lack a letter or have a wrong vowel. The first letter stays.
 */
function slipsOf(word: string): readonly string[] {
  if (word.length < LONG) return [];
  const isVeryLong = word.length >= VERY_LONG;
  return Array.from({ length: word.length - 1 }, (_, k) => k + 1).flatMap((i) => {
    const letter = word.charAt(i);
    const next = word.charAt(i + 1);
    const replacements = [
      `${next}${letter}`,
      `${letter}${letter}${next}`,
      ...(isVeryLong || letter === next ? [next] : []),
      ...(isVeryLong && VOWELS.includes(letter) ? VOWELS.map((vowel) => `${vowel}${next}`) : []),
    ];
    return replacements.map((letters) => `${word.slice(0, i)}${letters}${word.slice(i + 2)}`);
  });
}

/** Returns the words of the query with the `unknown` ones corrected to `known` ones, or undefined if none is a slip. */
export function correctedQuery(
  query: string,
  unknown: readonly string[],
  known: readonly string[],
): string | undefined {
  const words = query.toLowerCase().match(/[\p{L}\p{M}\p{N}]+/gu) ?? [];
  const corrected = words.map((word) =>
    unknown.includes(word) && !REAL_WORDS.includes(word)
      ? (known.find((one) => slipsOf(one).includes(word)) ?? word)
      : word,
  );
  return corrected.some((word, i) => word !== words[i]) ? corrected.join(' ') : undefined;
}
