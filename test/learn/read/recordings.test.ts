import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { gzipSync } from 'node:zlib';
import { expect, test } from '@jest/globals';
import { readRecordings } from '../../../cli/learn/recordings.ts';
import { temporaryFolder } from '../../support/folders.ts';
import { FORMATS, SAMPLE, span } from './writers.ts';

const folder = temporaryFolder('recordings');

const save = (name, bytes) => {
  const path = join(folder, name);
  mkdirSync(dirname(path), { recursive: true });
  writeFileSync(path, bytes);
  return path;
};

test.each([
  ['UTF-8 with a byte order mark', (text) => `\ufeff${text}`],
  ['UTF-16', (text) => Buffer.from(`\ufeff${text}`, 'utf16le')],
  ['big-endian UTF-16', (text) => Buffer.from(`\ufeff${text}`, 'utf16le').swap16()],
  ['gzip', (text) => gzipSync(text)],
])('a file of several chunks is read as %s', async (_name, encode) => {
  const spans = Array.from({ length: 600 }, (_, id) => span(id + 4096, { name: '語'.repeat(20) }));
  for (const write of [FORMATS.otlp, FORMATS.csv])
    expect(await readRecordings([save('file', encode(write(spans)))])).toMatchObject({ spans, warnings: [] });
});

test('a folder gives the spans of its recordings once, and skips other files', async () => {
  save('all/a.json', FORMATS.jaeger(SAMPLE.slice(0, 2)));
  save('all/b/c.csv.gz', gzipSync(FORMATS.csv(SAMPLE.slice(1))));
  save('all/labels.json', '{"fault":"cpu"}');
  save('all/.hidden.json', FORMATS.otlp([span(9)]));
  expect(await readRecordings([join(folder, 'all')])).toMatchObject({
    spans: SAMPLE,
    warnings: [expect.stringContaining('labels.json'), expect.stringContaining('1 duplicate')],
  });
});

test.each([
  ['protobuf', Buffer.from('0a8f010a1c0a1a0a0c736572766963652e6e616d65', 'hex'), /protobuf.*JSON/],
  ['zstd', Buffer.from('28b52ffd0458', 'hex'), /zstd/],
  ['a ZIP archive', Buffer.from('504b03041400', 'hex'), /ZIP/],
  ['truncated gzip', gzipSync(FORMATS.otlp(SAMPLE)).subarray(0, 100), /unexpected end/],
  ['a recording without spans', '{"resourceSpans":[]}', /at least one/],
])('%s is rejected with its cause', async (_name, bytes, message) => {
  const error = { name: 'ConfigError', message: expect.stringMatching(message) };
  await expect(readRecordings([save('bad', bytes)])).rejects.toMatchObject(error);
});

test('a missing file is rejected', async () => {
  await expect(readRecordings([join(folder, 'missing')])).rejects.toMatchObject({ name: 'ConfigError' });
});
