/** Reads text that may be JSON. */

/** Returns undefined if the text is not JSON. */
export function parseJson(text: string, parse: (text: string) => unknown = JSON.parse): unknown {
  try {
    // Most other texts show it at once, and an exception is slow.
    return /^\s*(?:[[{"\d-]|true|false|null)/.test(text) ? parse(text) : undefined;
  } catch {
    return undefined;
  }
}

/** Returns the object or the array that a JSON string encodes, and any other value as it is. */
export const parsedIfJson = (value: unknown): unknown =>
  typeof value === 'string' && /^\s*[{[]/.test(value) ? (parseJson(value) ?? value) : value;
