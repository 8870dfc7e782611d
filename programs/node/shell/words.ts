/** Quotes words, and splits a line into words without running or expanding anything. */

/** Splits a line at white space, and removes quotes and backslashes. Operators and variables are ordinary text. */
export function wordsOf(text: string): string[] {
  const words: string[] = [];
  let word: string | undefined;
  let quote = '';
  for (let i = 0; i < text.length; i++) {
    const char = text.charAt(i);
    const isEscape = char === '\\' && (quote === '' || (quote === '"' && '$"\\'.includes(text.charAt(i + 1))));
    if (isEscape) word = (word ?? '') + text.charAt(++i);
    else if (char === quote) quote = '';
    else if (quote === '' && (char === '"' || char === "'")) {
      quote = char;
      word ??= '';
    } else if (quote !== '' || char.trim() !== '') word = (word ?? '') + char;
    else if (word !== undefined) {
      words.push(word);
      word = undefined;
    }
  }
  return word === undefined ? words : [...words, word];
}

/** Quotes a word for the shell. */
export const quoted = (word: string): string =>
  /^[\w@%+=:,./-]+$/.test(word) ? word : `'${word.replaceAll("'", String.raw`'\''`)}'`;

export const lineOf = (words: readonly string[]): string => words.map(quoted).join(' ');

export const isName = (text: string): boolean => /^[A-Za-z_]\w*$/.test(text);

/** Splits `NAME=value`. A word without `=` has no value. */
export function assignmentOf(word: string): readonly [name: string, value: string | undefined] {
  const end = word.indexOf('=');
  return end < 0 ? [word, undefined] : [word.slice(0, end), word.slice(end + 1)];
}
