/**
 * Text out of bytes, for every file that is read: UTF-8, with or without a byte order mark, and UTF-16, as Windows writes it. Bytes
 * that are neither are refused: replaced by U+FFFD, different words would become the same.
 */
import { ConfigError } from '../../sim/base/errors.ts';

type Encoding = 'utf-8' | 'utf-16le' | 'utf-16be';

/** The encoding by the first bytes: a mark, or the zeros that UTF-16 has in every other place where the text is ASCII. */
function encodingOf([a, b, c, d]: Uint8Array): Encoding {
  if (a === 0xff && b === 0xfe) return 'utf-16le';
  if (a === 0xfe && b === 0xff) return 'utf-16be';
  if (a !== 0 && b === 0 && c !== 0 && d === 0) return 'utf-16le';
  return a === 0 && b !== 0 && c === 0 && d !== 0 ? 'utf-16be' : 'utf-8';
}

/** Decodes the portions of one text. A byte order mark is dropped. Throws ConfigError that names the line. */
export class TextDecoding {
  private readonly path: string;
  private readonly what: string;
  private decoder: InstanceType<typeof TextDecoder> | undefined;
  private encoding: Encoding = 'utf-8';
  /** Of UTF-8, for the message. */
  private lines = 1;

  constructor(path: string, what: string) {
    this.path = path;
    this.what = what;
  }

  /** `isLast`: nothing follows, so that half a character is an error. */
  text(bytes: Uint8Array, isLast: boolean): string {
    if (this.decoder === undefined) {
      this.encoding = encodingOf(bytes);
      this.decoder = new TextDecoder(this.encoding, { fatal: true });
    }
    try {
      const text = this.decoder.decode(bytes, { stream: !isLast });
      if (this.encoding === 'utf-8') for (const byte of bytes) if (byte === 10) this.lines++;
      return text;
    } catch {
      throw this.error(bytes);
    }
  }

  private error(bytes: Uint8Array): ConfigError {
    if (this.encoding !== 'utf-8') return new ConfigError(this.what, this.path, 'whole characters of UTF-16');
    const line = this.lines + linesBeforeBadByte(bytes);
    const way = 'save it as UTF-8, or convert it: iconv -f windows-1252 -t utf-8, with the code page that it is in';
    return new ConfigError(this.what, this.path, `text in UTF-8 or UTF-16, and line ${line} is in neither: ${way}`);
  }
}

/** Ends of lines before the first byte that is no UTF-8. The first bytes may be the end of a character that began before. */
function linesBeforeBadByte(bytes: Uint8Array): number {
  const begin = Math.max(
    0,
    bytes.subarray(0, 4).findIndex((byte) => (byte & 0xc0) !== 0x80),
  );
  const [readable = ''] = new TextDecoder().decode(bytes.subarray(begin)).split('\ufffd');
  return readable.split('\n').length - 1;
}

/** The text of a whole file. Throws ConfigError. */
export const decoded = (bytes: Uint8Array, path: string, what: string): string =>
  new TextDecoding(path, what).text(bytes, true);
