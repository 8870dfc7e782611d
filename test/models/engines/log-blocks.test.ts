import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { crc32c, LOG_BLOCK_BYTES, logBlocks, logContents } from '../../../models/index.ts';

/** Returns a record with distinctive contents. */
const record = (length: number, seed = 1): Uint8Array =>
  Uint8Array.from({ length }, (_, i) => (i * 31 + seed * 7 + (i >>> 8)) & 0xff);

/** Converts bytes to a string, which is faster to compare. */
const textOf = (bytes: Uint8Array): string => Buffer.from(bytes).toString('latin1');

const read = (file: Uint8Array) => {
  const { records, damage } = logContents(file);
  return { records: records.map(textOf), damage };
};

const lengths = (records: readonly Uint8Array[]): number[] => records.map(({ length }) => length);

/** Returns the offset, length and type of each fragment. */
function fragments(file: Uint8Array): [at: number, length: number, kind: number][] {
  const found: [number, number, number][] = [];
  for (let at = 0; at < file.length;) {
    if (LOG_BLOCK_BYTES - (at % LOG_BLOCK_BYTES) < 7) at += LOG_BLOCK_BYTES - (at % LOG_BLOCK_BYTES);
    const length = (file[at + 4] as number) + (file[at + 5] as number) * 256;
    found.push([at, length, file[at + 6] as number]);
    at += 7 + length;
  }
  return found;
}

test.each([
  ['32 zero bytes', new Uint8Array(32), 0x8a9136aa],
  ['32 times ff', new Uint8Array(32).fill(0xff), 0x62a8ab43],
  ['the check text', new TextEncoder().encode('123456789'), 0xe3069283],
])('[G1a] CRC32C of %s', (_name, bytes, sum) => {
  expect(crc32c(bytes)).toBe(sum);
  expect(crc32c(bytes.subarray(5), crc32c(bytes.subarray(0, 5)))).toBe(sum);
});

describe('[G1a] the format of a log', () => {
  const records = [record(1_000), record(97_270, 2), record(8_000, 3)];
  const file = logBlocks(records);

  test('records of 1,000, 97,270 and 8,000 bytes', () => {
    expect(fragments(file)).toEqual([
      [0, 1_000, 1],
      [1_007, 31_754, 2],
      [LOG_BLOCK_BYTES, 32_761, 3],
      [2 * LOG_BLOCK_BYTES, 32_755, 4],
      [3 * LOG_BLOCK_BYTES, 8_000, 1],
    ]);
    expect([...file.subarray(3 * LOG_BLOCK_BYTES - 6, 3 * LOG_BLOCK_BYTES)]).toEqual([0, 0, 0, 0, 0, 0]);
    expect(read(file)).toEqual({ records: records.map(textOf), damage: [] });
  });

  test('a record starts with an empty fragment if only its header fits in the block', () => {
    const tight = logBlocks([record(LOG_BLOCK_BYTES - 14), record(10)]);
    expect(fragments(tight).slice(1)).toEqual([
      [LOG_BLOCK_BYTES - 7, 0, 2],
      [LOG_BLOCK_BYTES, 10, 4],
    ]);
    expect(lengths(logContents(tight).records)).toEqual([LOG_BLOCK_BYTES - 14, 10]);
  });

  test('a truncated last record is dropped and not reported as damage', () => {
    const texts = records.map(textOf);
    expect(read(file.subarray(0, file.length - 1))).toEqual({ records: texts.slice(0, 2), damage: [] });
    expect(read(file.subarray(0, 2 * LOG_BLOCK_BYTES))).toEqual({ records: texts.slice(0, 1), damage: [] });
  });

  test('a wrong checksum drops the rest of its block, and is reported', () => {
    const spoilt = file.slice();
    spoilt[500] = (spoilt[500] as number) ^ 1;
    const { records: left, damage } = read(spoilt);
    expect(left).toEqual([textOf(record(8_000, 3))]);
    expect(damage[0]).toEqual({ at: 0, bytes: LOG_BLOCK_BYTES, reason: 'checksum' });
  });

  test('the beginning of one record is never joined to the end of another', () => {
    const long = [record(40_000, 4), record(40_000, 5), record(10, 6)];
    const spoilt = logBlocks(long);
    // Corrupt the block that holds the end of the first record and the start of the second.
    spoilt[LOG_BLOCK_BYTES + 8] = (spoilt[LOG_BLOCK_BYTES + 8] as number) ^ 1;
    const { records: left, damage } = read(spoilt);
    expect(left).toEqual([textOf(record(10, 6))]);
    expect(damage.map(({ reason }) => reason)).toEqual(['no end', 'checksum', 'no beginning']);
  });
});

test('after corruption of any byte, only records that were written are read @slow', async () => {
  const sizes = fc.array(fc.oneof(fc.nat(50), fc.integer({ min: 30_000, max: 70_000 })), {
    minLength: 1,
    maxLength: 6,
  });
  await fc.assert(
    fc.property(sizes, fc.nat(), fc.integer({ min: 1, max: 255 }), (wanted, place, change) => {
      const records = wanted.map((length, i) => record(length, i + 1));
      const file = logBlocks(records);
      expect(read(file)).toEqual({ records: records.map(textOf), damage: [] });
      const at = place % file.length;
      file[at] = (file[at] as number) ^ change;
      const texts = records.map(textOf);
      let from = 0;
      for (const found of read(file).records) {
        from = texts.indexOf(found, from) + 1;
        expect(from).toBeGreaterThan(0);
      }
    }),
    { numRuns: 40 },
  );
});
