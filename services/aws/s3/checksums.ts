/** The checksum algorithms of S3. */
import { createHash } from 'node:crypto';
import { crc32 } from 'node:zlib';

export interface Checksum {
  /** The name as in headers, such as `crc32`. */
  readonly algorithm: string;
  readonly type: 'FULL_OBJECT' | 'COMPOSITE';
  readonly value: string;
}

/** Returns a reflected CRC of 32 or 64 bits, given the two halves of its polynomial. */
function crc(polynomialHigh: number, polynomialLow: number): (data: Buffer) => Buffer {
  const isWide = polynomialHigh !== 0;
  let table: Int32Array | undefined;
  const createTable = (): Int32Array => {
    const entries = new Int32Array(512);
    for (let byte = 0; byte < 256; byte++) {
      let high = 0;
      let low = byte;
      for (let bit = 0; bit < 8; bit++) {
        const mask = -(low & 1);
        low = ((low >>> 1) | (high << 31)) ^ (polynomialLow & mask);
        high = (high >>> 1) ^ (polynomialHigh & mask);
      }
      entries.set([high, low], 2 * byte);
    }
    return entries;
  };
  return (data) => {
    const entries = (table ??= createTable());
    let high = isWide ? -1 : 0;
    let low = -1;
    for (let i = 0; i < data.length; i++) {
      const at = 2 * ((low ^ (data[i] as number)) & 0xff);
      low = ((low >>> 8) | (high << 24)) ^ (entries[at + 1] as number);
      high = (high >>> 8) ^ (entries[at] as number);
    }
    return isWide ? bigEndian(~high, ~low) : bigEndian(~low);
  };
}

function bigEndian(...words: readonly number[]): Buffer {
  const bytes = Buffer.alloc(4 * words.length);
  for (const [i, word] of words.entries()) bytes.writeInt32BE(word | 0, 4 * i);
  return bytes;
}

const CRCS: Readonly<Record<string, (data: Buffer) => Buffer>> = {
  crc32: (data) => bigEndian(crc32(data)),
  crc32c: crc(0, 0x82f63b78),
  crc64nvme: crc(0x9a6c9329, 0xac4bc9b5),
};

export const ALGORITHMS: readonly string[] = [...Object.keys(CRCS), 'sha1', 'sha256', 'sha512', 'md5'];

/** Returns a checksum in Base64. */
export const checksumOf = (algorithm: string, data: Buffer): string =>
  (CRCS[algorithm]?.(data) ?? createHash(algorithm).update(data).digest()).toString('base64');

export const checksumHeaders = (checksum: Checksum | undefined): Record<string, string> =>
  checksum ? { [`x-amz-checksum-${checksum.algorithm}`]: checksum.value, 'x-amz-checksum-type': checksum.type } : {};

export const checksumField = (algorithm: string): string => `Checksum${algorithm.toUpperCase()}`;

export const checksumFields = (checksum: Checksum | undefined): Record<string, string> =>
  checksum ? { [checksumField(checksum.algorithm)]: checksum.value } : {};
