/**
 * Measures the terminal width of a string. The build gives this to yargs instead of string-width. yargs depends on
 * three versions of that package, which compile emoji tables at every start, and the help has no emoji.
 */
import { stripVTControlCharacters } from 'node:util';

/** @param {string} text */
const textWidth = (text) => [...stripVTControlCharacters(text)].length;

export default textWidth;
