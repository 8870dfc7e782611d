/**
 * LevelDB's log file format, which stores records in blocks of 32,768 bytes.
 *
 * A record is one fragment, or a sequence of first, middle and last fragments. A fragment never crosses a block
 * boundary and has a 7-byte header: checksum, length and type. If fewer than 7 bytes of a block remain, they are filled
 * with zeros. After corruption, a reader can therefore resume at the next block. It loses the records that have a
 * fragment in the damaged block, and never joins parts of different records.
 */
import { crc32c } from './crc32c.ts';

/** The size of a log block, in bytes. */
export const LOG_BLOCK_BYTES = 32_768;
const HEADER_BYTES = 7;

const WHOLE = 1;
const FIRST = 2;
const MIDDLE = 3;
const LAST = 4;

/**
 * Masks a checksum by rotating it and adding a constant, as LevelDB does, because a CRC of data that contains CRCs is
 * weak.
 */
const masked = (crc: number): number => (((crc >>> 15) | (crc << 17)) + 0xa282ead8) >>> 0;

/** Encodes records as a WAL file in LevelDB's block format. */
export function logBlocks(records: readonly Uint8Array[]): Uint8Array {
  const pieces: Uint8Array[] = [];
  let offset = 0;
  const put = (piece: Uint8Array): void => {
    pieces.push(piece);
    offset += piece.length;
  };
  for (const record of records) {
    let from = 0;
    for (let isBegun = false; !isBegun || from < record.length;) {
      const left = LOG_BLOCK_BYTES - (offset % LOG_BLOCK_BYTES);
      if (left < HEADER_BYTES) {
        put(new Uint8Array(left));
        continue;
      }
      const to = Math.min(record.length, from + left - HEADER_BYTES);
      put(fragment(record.subarray(from, to), kindOf(!isBegun, to === record.length)));
      from = to;
      isBegun = true;
    }
  }
  const file = new Uint8Array(offset);
  offset = 0;
  for (const piece of pieces) {
    file.set(piece, offset);
    offset += piece.length;
  }
  return file;
}

function kindOf(begins: boolean, ends: boolean): number {
  if (begins) return ends ? WHOLE : FIRST;
  return ends ? LAST : MIDDLE;
}

function fragment(data: Uint8Array, kind: number): Uint8Array {
  const bytes = new Uint8Array(HEADER_BYTES + data.length);
  const view = new DataView(bytes.buffer);
  view.setUint32(0, masked(crc32c(data, crc32c(Uint8Array.of(kind)))), true);
  view.setUint16(4, data.length, true);
  bytes[6] = kind;
  bytes.set(data, HEADER_BYTES);
  return bytes;
}

/** A damaged part of a log file that the reader skipped. */
export interface LogDamage {
  /** The byte offset of the damage in the file. */
  readonly at: number;
  /** The length of the damage, in bytes. */
  readonly bytes: number;
  /** The kind of damage. */
  readonly reason: 'checksum' | 'length' | 'no beginning' | 'no end';
}

/** The result of reading a log file. */
export interface LogContents {
  /** The intact records, in order. */
  readonly records: readonly Uint8Array[];
  /**
   * The damaged parts. A truncated last record is not damage: the writer crashed before it acknowledged that record.
   */
  readonly damage: readonly LogDamage[];
}

interface Fragment {
  readonly at: number;
  readonly kind: number;
  readonly data: Uint8Array;
}

/** Decodes a file written by `logBlocks`, skipping and reporting any corruption. */
export function logContents(file: Uint8Array): LogContents {
  const records: Uint8Array[] = [];
  const damage: LogDamage[] = [];
  let begun: Fragment[] = [];
  const dropBegun = (): void => {
    const [first] = begun;
    if (first !== undefined) damage.push({ at: first.at, bytes: sizeOf(begun), reason: 'no end' });
    begun = [];
  };
  for (const found of fragmentsOf(file)) {
    if ('reason' in found) {
      dropBegun();
      damage.push(found);
    } else if (found.kind === WHOLE || found.kind === FIRST) {
      dropBegun();
      if (found.kind === WHOLE) records.push(found.data);
      else begun = [found];
    } else if (begun.length === 0) {
      damage.push({ at: found.at, bytes: found.data.length, reason: 'no beginning' });
    } else {
      begun.push(found);
      if (found.kind !== LAST) continue;
      records.push(joined(begun));
      begun = [];
    }
  }
  return { records, damage };
}

const sizeOf = (fragments: readonly Fragment[]): number => fragments.reduce((sum, { data }) => sum + data.length, 0);

function joined(fragments: readonly Fragment[]): Uint8Array {
  const record = new Uint8Array(sizeOf(fragments));
  let offset = 0;
  for (const { data } of fragments) {
    record.set(data, offset);
    offset += data.length;
  }
  return record;
}

function* fragmentsOf(file: Uint8Array): Iterable<Fragment | LogDamage> {
  const view = new DataView(file.buffer, file.byteOffset, file.byteLength);
  for (let block = 0; block < file.length; block += LOG_BLOCK_BYTES) {
    const end = Math.min(file.length, block + LOG_BLOCK_BYTES);
    const isLast = end === file.length;
    let at = block;
    while (end - at >= HEADER_BYTES) {
      const length = view.getUint16(at + 4, true);
      const kind = file[at + 6] as number;
      const next = at + HEADER_BYTES + length;
      if (next > end) {
        // At the end of the file this is an interrupted write. Elsewhere the length is corrupt.
        if (!isLast) yield { at, bytes: end - at, reason: 'length' };
        break;
      }
      const data = file.slice(at + HEADER_BYTES, next);
      const sum = masked(crc32c(data, crc32c(Uint8Array.of(kind))));
      if (view.getUint32(at, true) !== sum || kind < WHOLE || kind > LAST) {
        // The length itself may be corrupt, so the rest of this block cannot be trusted.
        yield { at, bytes: end - at, reason: 'checksum' };
        break;
      }
      yield { at, kind, data };
      at = next;
    }
  }
}
