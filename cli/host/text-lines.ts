/** Streams the lines of a file or stdin in chunks, so that only one chunk is in memory at a time. */
import { closeSync, openSync, readSync } from 'node:fs';
import { Readable } from 'node:stream';
import { createGunzip } from 'node:zlib';
import { TextDecoding } from '../../harness/host/decode.ts';
import { unreadable } from '../../harness/host/files.ts';

const PORTION = 1 << 16;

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
 * Yields the bytes of `path`, or of stdin for `-`, and decompresses gzip. A chunk is valid until the next one is read.
 * @throws ConfigError if the input is unreadable.
 */
export async function* bytesOf(path: string, what: string): AsyncGenerator<Uint8Array> {
  const portions = path === '-' ? standardInput() : portionsOf(path, what);
  const first = await portions.next();
  if (first.done === true) return;
  if (first.value[0] !== 0x1f || first.value[1] !== 0x8b) {
    yield first.value;
    yield* portions;
    return;
  }
  // Copy each chunk, because chunks share one buffer and the stream reads ahead.
  const packed = async function* (): AsyncGenerator<Uint8Array> {
    yield first.value.slice();
    for await (const bytes of portions) yield bytes.slice();
  };
  try {
    for await (const bytes of Readable.from(packed()).pipe(createGunzip())) yield bytes as Uint8Array;
  } catch (error) {
    throw unreadable(path, what, error);
  }
}

function* portionsOf(path: string, what: string): Generator<Uint8Array> {
  let file: number | undefined;
  try {
    file = openSync(path, 'r');
    const buffer = new Uint8Array(PORTION);
    for (;;) {
      const size = readSync(file, buffer);
      if (size === 0) return;
      yield buffer.subarray(0, size);
    }
  } catch (error) {
    throw unreadable(path, what, error);
  } finally {
    if (file !== undefined) closeSync(file);
  }
}

async function* standardInput(): AsyncGenerator<Uint8Array> {
  for await (const bytes of process.stdin) yield bytes as Uint8Array;
}
