/**
 * Encodes bytes as text for a UTF-8 HTML file, with 7 bits per byte where Base64 has 6 (the idea is K. Albertson's
 * base-122). Each character encodes a septet of 7 bits. The three values that an HTML parser would alter are combined
 * with the next septet into one two-byte character, so they cost no extra space.
 */

/** An HTML parser turns NUL into U+FFFD and a carriage return into a line feed, and `<` may start a tag. */
const UNSAFE: readonly number[] = [0, 13, 60];
/**
 * The first code point for an unsafe septet combined with the next one. `LAST` is the first for an unsafe septet at the
 * end of the data.
 */
const PAIRS = 0x100;
const LAST = PAIRS + UNSAFE.length * 128;

/** For each septet, its index in UNSAFE, or −1. */
const PLACES = Int8Array.from({ length: 128 }, (_, septet) => UNSAFE.indexOf(septet));
/** The number of characters per `fromCharCode` call. JavaScript engines limit the number of arguments. */
const PORTION = 8192;

export function septetText(bytes: Uint8Array): string {
  const codes = new Uint16Array(Math.ceil((bytes.length * 8) / 7));
  let size = 0;
  /** The index of the unsafe septet that is waiting for the next septet, or −1. */
  let waiting = -1;
  const put = (septet: number): void => {
    if (waiting >= 0) {
      codes[size++] = PAIRS + waiting * 128 + septet;
      waiting = -1;
    } else if ((waiting = PLACES[septet] as number) < 0) codes[size++] = septet;
  };
  let bits = 0;
  let count = 0;
  for (let i = 0; i < bytes.length; i++) {
    bits = (bits << 8) | (bytes[i] as number);
    count += 8;
    while (count >= 7) put((bits >> (count -= 7)) & 127);
    bits &= 127;
  }
  // The decoder discards the padding bits.
  if (count > 0) put((bits << (7 - count)) & 127);
  if (waiting >= 0) codes[size++] = LAST + waiting;
  let text = '';
  for (let i = 0; i < size; i += PORTION) {
    const portion = codes.subarray(i, Math.min(i + PORTION, size));
    // `apply` accepts a typed array despite its type, and is twice as fast as spreading.
    text += String.fromCharCode.apply(null, portion as unknown as number[]);
  }
  return text;
}

/** Decodes the output of `septetText`. */
export function septetBytes(text: string): Uint8Array {
  const bytes = new Uint8Array(Math.ceil((text.length * 2 * 7) / 8));
  let bits = 0;
  let count = 0;
  let size = 0;
  const take = (septet: number): void => {
    bits = ((bits << 7) | septet) & 0x3fff;
    count += 7;
    if (count >= 8) bytes[size++] = bits >> (count -= 8);
  };
  for (let i = 0; i < text.length; i++) {
    const code = text.charCodeAt(i);
    if (code >= LAST) take(UNSAFE[code - LAST] as number);
    else {
      if (code >= PAIRS) take(UNSAFE[(code - PAIRS) >> 7] as number);
      take(code & 127);
    }
  }
  return bytes.subarray(0, size);
}
