/**
 * Text that only a real run would know, such as the output of `hostname`, is a marker inside an ordinary string. The
 * marker is enclosed in NUL characters, which no value of a shell can contain, and it records where the text came from.
 */

export interface Origin {
  /** The source code that gives the text, such as `$(hostname)`. */
  readonly code: string;
  /** Its file and line. */
  readonly place: string;
}

export const unknown = ({ code, place }: Origin): string => `\0${code.slice(0, 200)}\u0001${place}\0`;

export const isUnknown = (value: string): boolean => value.includes('\0');

/** Returns the known and the unknown parts of a value in turn, starting with a known one. */
export const partsOf = (value: string): string[] => value.split('\0').map((part, i) => (i % 2 ? `\0${part}\0` : part));

/** Returns the origin of the first unknown text in some values. */
export function originIn(...values: readonly string[]): Origin | undefined {
  const [code, place = ''] = values.find(isUnknown)?.split('\0')[1]?.split('\u0001') ?? [];
  return code === undefined ? undefined : { code, place };
}

/** Replaces each unknown text by its source code. */
export const shown = (value: string): string =>
  partsOf(value)
    .map((part) => originIn(part)?.code ?? part)
    .join('');
