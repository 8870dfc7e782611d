/** Quotes a word for a POSIX shell, if it needs that. */

export const quoted = (word: string): string =>
  /^[A-Za-z0-9_./:=@%+,-][A-Za-z0-9_./:=@%+,#-]*$/.test(word) ? word : `'${word.replaceAll("'", String.raw`'\''`)}'`;
