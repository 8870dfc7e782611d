/** Splits text into words for the scenario search, and reduces spellings and inflections to one form. */

/** Matches one word. Everything else separates words, so `rate-limiting` is two. */
export const WORD = /[\p{L}\p{M}\p{N}]+/gu;

/** The replacements that turn a word into its stem, in order: spellings, then plurals, then other suffixes. */
export const STEM_RULES: readonly (readonly [pattern: RegExp, replacement: string])[] = [
  [/(?<=..[iy])z(?=[aei])/, 's'],
  [/(?<=...)our/, 'or'],
  [/tre(?=s?$)/, 'ter'],
  [/^grey$/, 'gray'],
  [/dgement/, 'dgment'],
  [/(?<=..)ie[sd]$/, 'y'],
  [/(?<=^id|..[^su])s$/, ''],
  [/(?<=...)(ing|ed)$/, ''],
  [/(?<=....)(er|ion|ment)$/, ''],
  [/(?<=...)e$/, ''],
  [/(?<=..)([glnpt])\1$/, '$1'],
];

/** The words that a query needs no match for, unless it has no others. */
export const FILLER_WORDS: readonly string[] = [
  ...'a an the and or of in on to for with by vs versus is are what how why does do about its'.split(' '),
  ...'algorithm algorithms pattern patterns strategy strategies technique techniques problem problems'.split(' '),
  ...'system systems design designs architecture example examples scenario scenarios type types based style like'.split(
    ' ',
  ),
];

/** Returns the lower-case words of a text. */
export const wordsIn = (text: string): readonly string[] => text.toLowerCase().match(WORD) ?? [];

/** Returns the form that a word shares with its other spellings and inflections: `limit` for `limiters`. */
export const stemOf = (word: string): string =>
  STEM_RULES.reduce((stem, [pattern, replacement]) => stem.replace(pattern, replacement), word);
