import zlib from 'node:zlib';
import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { kafka } from '../../services/kafka/kafka.ts';
import { APIS } from '../../services/kafka/protocol/apis.ts';
import { buildBatch, isIntact, placeBatch, recordsOf, splitBatches } from '../../services/kafka/protocol/batch.ts';
import { MalformedMessage, Reader, Writer } from '../../services/kafka/protocol/bytes.ts';
import { decompress } from '../../services/kafka/protocol/compression.ts';
import { ERROR_CODES } from '../../services/kafka/protocol/errors.ts';
import { FrameReader, MAX_FRAME } from '../../services/kafka/protocol/frames.ts';
import { decode, encode } from '../../services/kafka/protocol/schema.ts';

const check = (property, numRuns = 100) => fc.assert(property, { seed: 38, numRuns });
const bytes = fc.uint8Array({ maxLength: 40 }).map((array) => Buffer.from(array));

function valuesOf(type, version) {
  if (version < (type.first ?? 0) || version > (type.last ?? Infinity)) return fc.constant(type.fallback);
  const bound = 2 ** (8 * type.size - 1);
  const values = {
    int: () => (type.size === 8 ? fc.maxSafeInteger() : fc.integer({ min: -bound, max: bound - 1 })),
    boolean: fc.boolean,
    error: () => fc.constantFrom(...Object.keys(ERROR_CODES)),
    uuid: () => fc.uint8Array({ minLength: 16, maxLength: 16 }).map((array) => Buffer.from(array).toString('hex')),
    string: () => fc.oneof(fc.string(), fc.constant('é'.repeat(70))),
    bytes: () => bytes,
    array: () => fc.array(valuesOf(type.item, version), { maxLength: 2 }),
    struct: () => fc.record(Object.fromEntries(type.fields.map(([name, one]) => [name, valuesOf(one, version)]))),
  }[type.kind]();
  return type.isNullable ? fc.option(values) : values;
}

const MESSAGES = Object.values(APIS).flatMap(({ min, max, flexible, request, response }) =>
  Array.from({ length: max - min + 1 }, (_, i) => ({ version: min + i, isFlexible: min + i >= flexible })).flatMap(
    (format) => [request, response].map((type) => ({ type, format })),
  ),
);

test('every version of every message survives encoding, and a truncated one is rejected @slow', async () => {
  for (const { type, format } of MESSAGES)
    await check(
      fc.property(valuesOf(type, format.version), fc.nat(), (value, cut) => {
        const writer = new Writer();
        encode(type, value, writer, format);
        const whole = writer.finish();
        const reader = new Reader(whole);
        expect(decode(type, reader, format)).toEqual(value);
        expect(reader.remaining).toBe(0);
        if (whole.length > 0)
          expect(() => decode(type, new Reader(whole.subarray(0, cut % whole.length)), format)).toThrow(
            MalformedMessage,
          );
      }),
      3,
    );
});

test('a flexible version has compact lengths, and its tagged fields are skipped', () => {
  const request = new Reader(Buffer.from('0267' + '00000007' + '026d' + '00' + '010502abcd', 'hex'));
  const decoded = decode(APIS.Heartbeat.request, request, { version: 4, isFlexible: true });
  expect([decoded, request.remaining]).toEqual([{ group: 'g', generation: 7, memberId: 'm', instanceId: null }, 0]);
});

test('frames survive any split of the stream, and one above the limit is rejected at its header', async () => {
  const header = (length) => new Writer().int(4, length).finish();
  await check(
    fc.property(fc.array(bytes), fc.integer({ min: 1, max: 60 }), (frames, step) => {
      const stream = Buffer.concat(frames.flatMap((frame) => [header(frame.length), frame]));
      const reader = new FrameReader();
      const found = [];
      for (let at = 0; at < stream.length; at += step) {
        reader.add(stream.subarray(at, at + step));
        for (let frame; (frame = reader.next());) found.push(frame);
      }
      expect(found).toEqual(frames);
    }),
  );
  const reader = new FrameReader();
  reader.add(header(MAX_FRAME + 1));
  expect(() => reader.next()).toThrow(MalformedMessage);
});

test('a batch keeps its records and its checksum when it gets its place in a log', async () => {
  const field = fc.option(bytes);
  const record = fc.record({
    key: field,
    value: field,
    headers: fc.array(fc.tuple(fc.string(), field), { maxLength: 2 }),
  });
  await check(
    fc.property(fc.array(record, { minLength: 1 }), fc.nat(), fc.nat(), (records, offset, timestamp) => {
      const [batch] = splitBatches(placeBatch(buildBatch(records, 5), offset, 3, timestamp).bytes);
      expect([isIntact(batch), batch.epoch, batch.end]).toEqual([true, 3, offset + records.length]);
      expect(recordsOf(batch)).toEqual(records.map((one, i) => ({ ...one, offset: offset + i, timestamp })));
      batch.bytes[batch.bytes.length - 1] ^= 1;
      expect(isIntact(batch)).toBe(false);
    }),
    40,
  );
});

test.each([
  [{ broker: 3 }, 'brokers'],
  [{ brokers: 0 }, 'kafka.brokers'],
  [{ replicationFactor: 2 }, 'kafka.replicationFactor'],
  [{ topics: ['orders'] }, 'kafka.topics'],
  [{ topics: { 'a b': {} } }, 'kafka.topics'],
  [{ brokers: 2, topics: { a: { minInSyncReplicas: 3 } } }, 'kafka.topics.a.minInSyncReplicas'],
  [{ config: { 'retention.m': 1 } }, 'retention.ms'],
  [{ config: { 'retention.ms': 'long' } }, 'kafka.config.retention.ms'],
  [{ fsync: 'yes' }, 'kafka.fsync'],
  [{ replicaLagTime: '1ms' }, 'kafka.replicaLagTime'],
])('kafka(%j) is rejected', (options, text) => {
  expect(() => kafka(options)).toThrow(text);
});

const TEXT = `${Array.from({ length: 30 }, (_, n) => n)} ${'ab'.repeat(200)} 10,11,12 and the end`;
// The codecs of @platformatic/kafka have compressed these two.
const SNAPPY = Buffer.from(
  '9QPwVTAsMSwyLDMsNCw1LDYsNyw4LDksMTAsMTEsMTIsMTMsMTQsMTUsMTYsMTcsMTgsMTksMjAsMjEsMjIsMjMsMjQsMjUsMjYsMjcsMjgsMjkgYWJhYmFi/gYA/gYA/gYA/gYA/gYA/gYAGQYAIDHNLCBhbmQgdGhlIGVuZA==',
  'base64',
);
const LZ4 = Buffer.from(
  'BCJNGGBAgmkAAAD/QzAsMSwyLDMsNCw1LDYsNyw4LDksMTAsMTEsMTIsMTMsMTQsMTUsMTYsMTcsMTgsMTksMjAsMjEsMjIsMjMsMjQsMjUsMjYsMjcsMjgsMjkgYWICAP98FCDNAcAgYW5kIHRoZSBlbmQAAAAA',
  'base64',
);
const XERIAL = new Writer().bytes(Buffer.from('\x82SNAPPY\0', 'latin1')).int(4, 1).int(4, 1);
for (const block of [SNAPPY, SNAPPY]) XERIAL.int(4, block.length).bytes(block);

test.each([
  ['snappy', SNAPPY, 1],
  ['snappy', XERIAL.finish(), 2],
  ['lz4', LZ4, 1],
  ['gzip', zlib.gzipSync(TEXT), 1],
  ...(zlib.zstdCompressSync ? [['zstd', zlib.zstdCompressSync(TEXT), 1]] : []),
])('%s is decompressed, and rejected without its first bytes (%#)', (codec, body, count) => {
  expect(String(decompress(codec, body))).toBe(TEXT.repeat(count));
  expect(() => decompress(codec, body.subarray(3))).toThrow(MalformedMessage);
});

test('the records of a snappy batch can be read', () => {
  const plain = buildBatch([{ key: null, value: Buffer.from('paid'), headers: [] }], 0);
  const body = plain.bytes.subarray(61);
  const packed = Buffer.concat([plain.bytes.subarray(0, 61), Buffer.of(body.length, (body.length - 1) << 2), body]);
  expect(recordsOf({ ...plain, codec: 'snappy', bytes: packed })).toEqual(recordsOf(plain));
});
