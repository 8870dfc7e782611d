/** Long lists of names, written as text. */

/** Splits a string at white space. */
export const wordList = (text: string): string[] => text.match(/\S+/g) ?? [];
