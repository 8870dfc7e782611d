/** Streams the lines of a file or stdin in chunks, so that only one chunk is in memory at a time. */
import { createReadStream } from 'node:fs';
import { Readable } from 'node:stream';
import { createGunzip } from 'node:zlib';
import { TextDecoding } from '../../harness/host/decode.ts';
import { unreadable } from '../../harness/host/files.ts';

const LF = /\r?\n/;
/** A CR at the end of a chunk may be followed by an LF in the next one. */
const ANY_END = /\r?\n|\r(?!$)/;

/**
 * Yields batches of lines from `path`, or from stdin for `-`. Decompresses gzip, and drops the byte order mark and
 * carriage returns. Lines end with LF or CRLF, or also with CR if the first chunk has no LF.
 * @throws ConfigError if the input is unreadable.
 */
export async function* linesOf(path: string): AsyncGenerator<readonly string[]> {
  const decoding = new TextDecoding(path === '-' ? 'stdin' : path, 'history');
  let rest = '';
  let lineEnd: RegExp | undefined;
  for await (const bytes of bytesOf(path, 'history')) {
    const text = rest + decoding.text(bytes, false);
    lineEnd ??= text.includes('\n') ? LF : ANY_END.test(text) ? ANY_END : undefined;
    const lines = text.split(lineEnd ?? LF);
    rest = lines.pop() as string;
    yield lines;
  }
  rest += decoding.text(new Uint8Array(), true);
  if (rest !== '') yield [rest];
}

/**
 * Yields the bytes of `path`, or of stdin for `-`, and decompresses gzip.
 * @throws ConfigError if the input is unreadable.
 */
export async function* bytesOf(path: string, what: string): AsyncGenerator<Uint8Array> {
  const input: AsyncIterable<Uint8Array> = path === '-' ? process.stdin : createReadStream(path);
  const chunks = input[Symbol.asyncIterator]();
  try {
    const first = await chunks.next();
    if (first.done === true) return;
    const all = (async function* (): AsyncGenerator<Uint8Array> {
      yield first.value;
      yield* { [Symbol.asyncIterator]: () => chunks };
    })();
    const isGzip = first.value[0] === 0x1f && first.value[1] === 0x8b;
    yield* isGzip ? Readable.from(all).compose(createGunzip()) : all;
  } catch (error) {
    throw unreadable(path, what, error);
  } finally {
    await chunks.return?.();
  }
}
