/** Text of others, made harmless to a terminal: an escape sequence in a name could hide or forge what stands on the screen. */
import { printable } from '../../reports/base/markup.ts';

const ESCAPE = '\u001b';

/** What is left as it is: ends of lines and tabs; with colour also the codes of the colours that Orrery writes in. */
const PLAIN = /([\n\t])/;
const COLOURED = new RegExp(`([\\n\\t]|${ESCAPE}\\[(?:1|2|22|3[1-3]|39)m)`);

/** Every other control or invisible character is written out: `\u{1b}`. */
export const harmless = (text: string, colour = false): string =>
  text
    .split(colour ? COLOURED : PLAIN)
    .map((part, i) => (i % 2 === 1 ? part : printable(part)))
    .join('');
