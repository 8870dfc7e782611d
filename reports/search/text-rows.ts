/** Helpers for the labelled rows in the terminal output of a search. */
import type { Paint } from '../formats/text.ts';

/** The maximum number of list items that are shown. The rest are counted. */
const SHOWN = 6;

export const truncatedList = (texts: readonly string[]): string => {
  const rest = texts.length - SHOWN;
  return texts.slice(0, SHOWN).join(', ') + (rest > 0 ? ` and ${rest} more` : '');
};

export const row = (label: string, text: string, paint: Paint, width = 8): string =>
  `    ${paint.dim(label.padEnd(width))} ${text}`;
