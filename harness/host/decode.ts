/**
 * Decodes input files as UTF-8, with or without a byte order mark, or as UTF-16 with one, which Windows tools write. Invalid
 * bytes are an error, because replacing them with U+FFFD would make different strings equal.
 */
import { ConfigError } from '../../sim/base/errors.ts';
import { encodingOf, type Encoding } from '../../programs/os/base/text-encoding.ts';

/** Decodes a text in chunks and drops its byte order mark. Invalid bytes cause a ConfigError that names the line. */
export class TextDecoding {
  private readonly path: string;
  private readonly what: string;
  private decoder: InstanceType<typeof TextDecoder> | undefined;
  private encoding: Encoding = 'utf-8';
  /** The current line number, for error messages. It is only counted for UTF-8. */
  private lines = 1;

  constructor(path: string, what: string) {
    this.path = path;
    this.what = what;
  }

  /** Decodes the next chunk. If `isLast` is true, an incomplete character is an error. */
  text(bytes: Uint8Array, isLast: boolean): string {
    if (this.decoder === undefined) {
      this.encoding = encodingOf(bytes);
      // ASCII in UTF-16 is also valid UTF-8, and its parser would then report an invisible character.
      if (this.encoding === 'utf-8' && bytes.subarray(0, 2).includes(0))
        throw new ConfigError(
          this.what,
          this.path,
          'UTF-8, or UTF-16 with a byte order mark, but it starts with a zero byte. Save it as UTF-8',
        );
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
    if (this.encoding !== 'utf-8') return new ConfigError(this.what, this.path, 'valid UTF-16');
    const line = this.lines + linesBeforeBadByte(bytes);
    const way = 'Save it as UTF-8, or convert it from its code page, for example with iconv -f windows-1252 -t utf-8';
    return new ConfigError(this.what, this.path, `UTF-8 or UTF-16 text, but line ${line} is neither. ${way}`);
  }
}

/** Counts the newlines before the first invalid UTF-8 byte. The chunk may start in the middle of a character. */
function linesBeforeBadByte(bytes: Uint8Array): number {
  const begin = Math.max(
    0,
    bytes.subarray(0, 4).findIndex((byte) => (byte & 0xc0) !== 0x80),
  );
  const [readable = ''] = new TextDecoder().decode(bytes.subarray(begin)).split('\ufffd');
  return readable.split('\n').length - 1;
}

/**
 * Decodes a whole file.
 * @throws ConfigError if the bytes are not valid text.
 */
export const decoded = (bytes: Uint8Array, path: string, what: string): string =>
  new TextDecoding(path, what).text(bytes, true);
