/** What a word of a search finds. */
const isDigit = (character = ''): boolean => character >= '0' && character <= '9';

/**
 * Whether the text has the word. A name that ends in a number means that number: `order-1` is not in `order-106`. Any other word may be the beginning of a
 * longer one, as `4.2` is of an instant.
 */
export function hasWord(text: string, word: string): boolean {
  const isNumbered = /\p{L}.*\d$/u.test(word);
  for (let at = text.indexOf(word); at >= 0; at = text.indexOf(word, at + 1))
    if (!isNumbered || !isDigit(text[at + word.length])) return true;
  return false;
}
