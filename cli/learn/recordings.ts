/** Reads the spans of files, folders and stdin, compressed with gzip or not. */
import { readdirSync, statSync } from 'node:fs';
import { basename, join } from 'node:path';
import { counted } from '../../sim/base/text.ts';
import { type Recording, SpanReader, checkSpanCount } from '../../learn/read/index.ts';
import { isUnknownFormat, mergeSpans, unknownFormat } from '../../learn/read/index.ts';
import { ConfigError } from '../../sim/index.ts';
import { TextDecoding } from '../../harness/host/decode.ts';
import { unreadable } from '../../harness/host/files.ts';
import type { Terminal } from '../host/terminal.ts';
import { bytesOf } from '../host/text-lines.ts';

const WHAT = 'recording';
const EXTENSION = /\.(?:json|jsonl|ndjson|csv|tsv)(?:\.gz)?$/i;
/** The number of bytes that show whether a file is text. */
const HEAD = 512;
const MAX_FILE_WARNINGS = 10;
const MB = 1_000_000;

/** Binary formats by their first bytes as Latin-1, each with its fix. */
const BINARY: readonly (readonly [RegExp, string, string])[] = [
  [/^PK[^ -~]{2}/, 'a ZIP archive or a spreadsheet', 'Unpack it, or save the sheet as CSV'],
  [/^.{257}ustar/s, 'a tar archive', 'Unpack it and pass the folder'],
  [/^(?:.{4})?\(µ\/ý/s, 'zstd data', 'Decompress it, or turn off the compression of the exporter'],
  [/^(?:BZh\d1AY|ý7zXZ)/, 'bzip2 or xz data', 'Decompress it first'],
  [/^PAR1/, 'a Parquet file', 'Export the table as CSV'],
];

/**
 * Reads recordings, and counts a span that several of them contain once. `-` is stdin. A folder stands for the JSON and
 * CSV files in it and its subfolders, of which those in other formats are skipped with a warning. `live` shows the progress.
 * @throws ConfigError if an input is unreadable or invalid, or if there are no spans.
 */
export async function readRecordings(paths: readonly string[], live?: Terminal['live']): Promise<Recording> {
  let bytes = 0;
  const advance = (file: string, size: number): void => {
    const isDue = bytes === 0 || Math.floor((bytes + size) / MB) > Math.floor(bytes / MB);
    bytes += size;
    if (isDue) live?.(`  read ${Math.floor(bytes / MB)} MB · ${file === '-' ? 'stdin' : basename(file)}`);
  };
  const parts: Recording[] = [];
  const skipped: string[] = [];
  let count = 0;
  for (const path of new Set(paths)) {
    const inFolder = path === '-' ? undefined : filesIn(path);
    for (const file of inFolder ?? [path]) {
      try {
        const part = await readRecording(file, (size) => advance(file, size));
        count += part.spans.length;
        checkSpanCount(count, file);
        parts.push(part);
      } catch (error) {
        if (inFolder === undefined || !isUnknownFormat(error)) throw error;
        skipped.push(file);
      }
    }
  }
  const warnings = parts.flatMap((part) => part.warnings);
  const hidden = warnings.splice(MAX_FILE_WARNINGS).length;
  if (hidden > 0) warnings.push(`Left out ${counted(hidden, 'more warning')}. Pass fewer files to see them.`);
  if (skipped.length > 0)
    warnings.push(
      `Skipped ${counted(skipped.length, 'file')} without spans, such as ${skipped[0]}. Pass it alone to see why.`,
    );
  if (count === 0) {
    const expected = [
      'at least one complete span, in a folder in .json, .jsonl, .ndjson, .csv or .tsv files.',
      ...warnings,
    ];
    throw new ConfigError(WHAT, paths.join(' '), expected.join(' '));
  }
  const spans = parts.flatMap((part) => part.spans);
  const merged = parts.length > 1 ? mergeSpans(spans, '') : { spans, warnings: [] };
  return { spans: merged.spans, warnings: [...warnings, ...merged.warnings] };
}

/** Lists the recordings of a folder in a fixed order, without hidden files. Returns `undefined` for a file. */
function filesIn(path: string): string[] | undefined {
  try {
    if (!statSync(path).isDirectory()) return undefined;
    return readdirSync(path, { withFileTypes: true })
      .filter(({ name }) => !name.startsWith('.') && name !== 'node_modules')
      .flatMap((entry) => {
        const child = join(path, entry.name);
        return entry.isDirectory() ? (filesIn(child) ?? []) : EXTENSION.test(entry.name) ? child : [];
      })
      .toSorted();
  } catch (error) {
    throw error instanceof ConfigError ? error : unreadable(path, WHAT, error);
  }
}

async function readRecording(path: string, onRead: (size: number) => void): Promise<Recording> {
  const name = path === '-' ? 'stdin' : path;
  const reader = new SpanReader(name);
  const decoding = new TextDecoding(name, WHAT);
  let head: Buffer | undefined = Buffer.alloc(0);
  const start = (bytes: Buffer): void => {
    rejectBinary(bytes.toString('latin1', 0, HEAD), name);
    reader.add(decoding.text(bytes, false));
  };
  for await (const bytes of bytesOf(path, WHAT)) {
    onRead(bytes.length);
    if (head === undefined) reader.add(decoding.text(bytes, false));
    else {
      head = Buffer.concat([head, bytes]);
      if (head.length < HEAD) continue;
      start(head);
      head = undefined;
    }
  }
  if (head !== undefined) start(head);
  // The decoder is not flushed: an incomplete last character is part of a truncated line, which the reader reports.
  return reader.end();
}

function rejectBinary(head: string, name: string): void {
  const known = BINARY.find(([pattern]) => pattern.test(head));
  if (known !== undefined) throw unknownFormat(name, known[1], known[2]);
  const isUtf16 = /^(?:ÿþ|þÿ|(?:[\t-~]\0){2}|(?:\0[\t-~]){2})/.test(head);
  const controlCharacters = head.replace(/[\t\n\r -ÿ]/g, '').length;
  if (isUtf16 || controlCharacters <= head.length / 50) return;
  const fix =
    'Export JSON instead, for example with "format: json" in the file exporter of the OpenTelemetry Collector';
  throw unknownFormat(name, 'binary data, such as protobuf or Thrift', fix);
}
