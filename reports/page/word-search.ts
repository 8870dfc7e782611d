/** Word matching for the event search. */
const isDigit = (character = ''): boolean => character >= '0' && character <= '9';

/**
 * Returns true if the text contains the word. A name that ends in a number matches only that number, so `order-1` does
 * not match `order-106`. Any other word also matches as a prefix, so `4.2` matches a time.
 */
export function hasWord(text: string, word: string): boolean {
  const isNumbered = /\p{L}.*\d$/u.test(word);
  for (let at = text.indexOf(word); at >= 0; at = text.indexOf(word, at + 1))
    if (!isNumbered || !isDigit(text[at + word.length])) return true;
  return false;
}
