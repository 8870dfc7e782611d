/** The Huffman code of HPACK (RFC 7541, appendix B). It is canonical, so the lengths of the codes define it. */

/** The length in bits of the code of each byte, and last that of the end-of-string symbol. */
// oxfmt-ignore
const LENGTHS: readonly number[] = [
  13, 23, 28, 28, 28, 28, 28, 28, 28, 24, 30, 28, 28, 30, 28, 28, 28, 28, 28, 28, 28, 28, 30, 28, 28, 28, 28, 28, 28, 28, 28, 28,
  6, 10, 10, 12, 13, 6, 8, 11, 10, 10, 8, 11, 8, 6, 6, 6, 5, 5, 5, 6, 6, 6, 6, 6, 6, 6, 7, 8, 15, 6, 12, 10,
  13, 6, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 7, 8, 7, 8, 13, 19, 13, 14, 6,
  15, 5, 6, 5, 6, 5, 6, 6, 6, 5, 7, 7, 6, 6, 6, 5, 6, 7, 6, 5, 5, 6, 7, 7, 7, 7, 7, 15, 11, 14, 13, 28,
  20, 22, 20, 20, 22, 22, 22, 23, 22, 23, 23, 23, 23, 23, 24, 23, 24, 24, 22, 23, 24, 23, 23, 23, 23, 21, 22, 23, 22, 23, 23, 24,
  22, 21, 20, 22, 22, 23, 23, 21, 23, 22, 22, 24, 21, 22, 23, 23, 21, 21, 22, 21, 23, 22, 23, 23, 20, 22, 22, 22, 23, 22, 22, 23,
  26, 26, 20, 19, 22, 23, 22, 25, 26, 26, 26, 27, 27, 26, 24, 25, 19, 21, 26, 27, 27, 26, 27, 24, 21, 21, 26, 26, 28, 27, 27, 27,
  20, 24, 20, 21, 22, 21, 21, 23, 22, 22, 25, 25, 24, 24, 26, 23, 26, 27, 26, 26, 27, 27, 27, 27, 27, 28, 27, 27, 27, 27, 27, 26,
  30,
];
const END_OF_STRING = 256;

const lengthOf = (symbol: number): number => LENGTHS[symbol] as number;

/** The symbols in the order of their codes. */
const SYMBOLS = LENGTHS.map((_, symbol) => symbol).sort((a, b) => lengthOf(a) - lengthOf(b) || a - b);
const CODES = new Uint32Array(LENGTHS.length);
/** For each length, the first code that is too large for it, and the distance from a code to its place in SYMBOLS. */
const LIMITS = new Uint32Array(31);
const OFFSETS = new Uint32Array(31);

for (let place = 0, code = 0, previous = 0; place < SYMBOLS.length; place++) {
  const symbol = SYMBOLS[place] as number;
  const length = lengthOf(symbol);
  code <<= length - previous;
  previous = length;
  OFFSETS[length] = code - place;
  CODES[symbol] = code;
  LIMITS[length] = ++code;
}

/** Returns the size in bytes of the encoding of a Latin-1 string. */
export function huffmanSize(text: string): number {
  let bits = 0;
  for (let i = 0; i < text.length; i++) bits += lengthOf(text.charCodeAt(i));
  return Math.ceil(bits / 8);
}

/** Appends the encoding of a Latin-1 string to `bytes`. */
export function encodeHuffman(text: string, bytes: number[]): void {
  let byte = 0;
  let free = 8;
  for (let i = 0; i < text.length; i++) {
    const symbol = text.charCodeAt(i);
    for (let left = lengthOf(symbol); left > 0;) {
      const taken = Math.min(left, free);
      left -= taken;
      free -= taken;
      byte |= (((CODES[symbol] as number) >>> left) & ((1 << taken) - 1)) << free;
      if (free > 0) continue;
      bytes.push(byte);
      byte = 0;
      free = 8;
    }
  }
  if (free < 8) bytes.push(byte | ((1 << free) - 1));
}

/** Returns the decoded Latin-1 string, or undefined if the input is malformed. */
export function decodeHuffman(bytes: Uint8Array): string | undefined {
  let text = '';
  let code = 0;
  let length = 0;
  for (const byte of bytes)
    for (let bit = 7; bit >= 0; bit--) {
      code = (code << 1) | ((byte >> bit) & 1);
      if (code >= (LIMITS[++length] as number)) continue;
      const symbol = SYMBOLS[code - (OFFSETS[length] as number)] as number;
      if (symbol === END_OF_STRING) return undefined;
      text += String.fromCharCode(symbol);
      code = length = 0;
    }
  // The padding is less than a byte, and all its bits are set.
  return length < 8 && code === (1 << length) - 1 ? text : undefined;
}
