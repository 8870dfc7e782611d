/** Record batches (message format 2), which are the same on the wire and in the log. */
import { MalformedMessage, Reader, Writer } from './bytes.ts';
import { decompress } from './compression.ts';

/** The positions of the header's fields. The checksum covers everything from the attributes on. */
const AT = { length: 8, epoch: 12, magic: 16, checksum: 17, attributes: 21, maxTimestamp: 35, records: 61 } as const;
const FLAG = { appendTime: 8, transactional: 16, control: 32 } as const;
const CODECS = ['none', 'gzip', 'snappy', 'lz4', 'zstd'];

export interface ProducerIdentity {
  /** -1 unless the producer is idempotent. */
  readonly producerId: number;
  readonly producerEpoch: number;
}

export interface Batch extends ProducerIdentity {
  readonly bytes: Buffer;
  readonly offset: number;
  /** The offset after the last record. */
  readonly end: number;
  /** The leader epoch in which the batch was appended. */
  readonly epoch: number;
  readonly codec: string | undefined;
  readonly hasAppendTime: boolean;
  readonly isTransactional: boolean;
  readonly isControl: boolean;
  readonly firstTimestamp: number;
  readonly maxTimestamp: number;
  readonly sequence: number;
  readonly count: number;
}

export interface RecordContent {
  readonly key: Buffer | null;
  readonly value: Buffer | null;
  readonly headers: readonly (readonly [string, Buffer | null])[];
}

export interface LogRecord extends RecordContent {
  readonly offset: number;
  readonly timestamp: number;
}

let crcTable: Int32Array | undefined;

/** Returns the CRC-32C of a batch. */
function checksumOf(bytes: Buffer): number {
  const table = (crcTable ??= new Int32Array(256).map((_, byte) => {
    let crc = byte;
    for (let bit = 0; bit < 8; bit++) crc = (crc >>> 1) ^ (crc & 1 ? 0x82f63b78 : 0);
    return crc;
  }));
  let crc = -1;
  for (let i: number = AT.attributes; i < bytes.length; i++)
    crc = (crc >>> 8) ^ (table[(crc ^ (bytes[i] as number)) & 255] as number);
  return ~crc;
}

export const isIntact = ({ bytes }: Batch): boolean => bytes.readInt32BE(AT.checksum) === checksumOf(bytes);

/** @throws MalformedMessage */
export function splitBatches(bytes: Buffer): Batch[] {
  const batches: Batch[] = [];
  for (const reader = new Reader(bytes); reader.remaining > 0;) {
    const length = new Reader(bytes, bytes.length - reader.remaining + AT.length).int(4);
    batches.push(parseBatch(reader.bytes(AT.epoch + length)));
  }
  return batches;
}

/** @throws MalformedMessage */
export function parseBatch(bytes: Buffer): Batch {
  if (bytes.length < AT.records || bytes[AT.magic] !== 2) throw new MalformedMessage('not a record batch of format 2');
  const offset = new Reader(bytes).int(8);
  const reader = new Reader(bytes, AT.attributes);
  const attributes = reader.int(2);
  return {
    bytes,
    offset,
    epoch: bytes.readInt32BE(AT.epoch),
    codec: CODECS[attributes & 7],
    hasAppendTime: (attributes & FLAG.appendTime) !== 0,
    isTransactional: (attributes & FLAG.transactional) !== 0,
    isControl: (attributes & FLAG.control) !== 0,
    end: offset + reader.int(4) + 1,
    firstTimestamp: reader.int(8),
    maxTimestamp: reader.int(8),
    producerId: reader.int(8),
    producerEpoch: reader.int(2),
    sequence: reader.int(4),
    count: reader.int(4),
  };
}

/** Returns a copy with its place in a log. `appendTime` replaces the timestamps of its records. */
export function placeBatch(batch: Batch, offset: number, epoch: number, appendTime?: number): Batch {
  const bytes = Buffer.from(batch.bytes);
  bytes.writeBigInt64BE(BigInt(offset));
  bytes.writeInt32BE(epoch, AT.epoch);
  if (appendTime !== undefined) {
    bytes.writeInt16BE(bytes.readInt16BE(AT.attributes) | FLAG.appendTime, AT.attributes);
    bytes.writeBigInt64BE(BigInt(appendTime), AT.maxTimestamp);
    bytes.writeInt32BE(checksumOf(bytes), AT.checksum);
  }
  return parseBatch(bytes);
}

/**
 * Returns undefined if this version of Node lacks the batch's codec.
 * @throws MalformedMessage
 */
export function recordsOf(batch: Batch): LogRecord[] | undefined {
  const body = decompress(batch.codec, batch.bytes.subarray(AT.records));
  if (body === undefined) return undefined;
  const reader = new Reader(body);
  const records: LogRecord[] = [];
  while (reader.remaining > 0) records.push(readRecord(new Reader(reader.bytes(reader.varint())), batch));
  return records;
}

function readRecord(reader: Reader, batch: Batch): LogRecord {
  const field = (): Buffer | null => {
    const length = reader.varint();
    return length < 0 ? null : reader.bytes(length);
  };
  reader.int(1);
  const created = batch.firstTimestamp + reader.varint();
  const offset = batch.offset + reader.varint();
  const key = field();
  const value = field();
  const headers: [string, Buffer | null][] = [];
  for (let count = reader.varint(); count > 0; count--)
    headers.push([reader.bytes(reader.varint()).toString(), field()]);
  return { offset, timestamp: batch.hasAppendTime ? batch.maxTimestamp : created, key, value, headers };
}

interface BatchOptions extends Partial<Pick<Batch, 'isTransactional' | 'isControl' | 'sequence'>> {
  readonly producer?: ProducerIdentity | undefined;
  /** The number of offsets that the batch takes, if it is not the number of records. */
  readonly span?: number;
}

export function buildBatch(records: readonly RecordContent[], timestamp: number, options: BatchOptions = {}): Batch {
  const { producer, sequence = -1, span = records.length } = options;
  const attributes = (options.isTransactional ? FLAG.transactional : 0) | (options.isControl ? FLAG.control : 0);
  const writer = new Writer().bytes(Buffer.alloc(AT.attributes)).int(2, attributes);
  writer.int(4, span - 1);
  writer.int(8, timestamp).int(8, timestamp);
  writer.int(8, producer?.producerId ?? -1).int(2, producer?.producerEpoch ?? -1);
  writer.int(4, sequence).int(4, records.length);
  records.forEach(({ key, value, headers }, i) => {
    const record = new Writer().int(1, 0).varint(0).varint(i);
    const field = (bytes: Buffer | null): Writer =>
      bytes === null ? record.varint(-1) : record.varint(bytes.length).bytes(bytes);
    [key, value].forEach(field);
    record.varint(headers.length);
    for (const [name, content] of headers) [Buffer.from(name), content].forEach(field);
    writer.varint(record.finish().length).bytes(record.finish());
  });
  const bytes = writer.finish();
  bytes.writeInt32BE(bytes.length - AT.epoch, AT.length);
  bytes[AT.magic] = 2;
  bytes.writeInt32BE(checksumOf(bytes), AT.checksum);
  return parseBatch(bytes);
}

/** The end of a transaction in one partition. */
export interface Marker extends ProducerIdentity {
  readonly isCommit: boolean;
  /** Identifies the coordinator's decision, so that a delayed copy of the marker cannot end a later transaction. */
  readonly decision: string;
}

export function buildMarker(marker: Marker, timestamp: number): Batch {
  const key = Buffer.from([0, 0, 0, marker.isCommit ? 1 : 0]);
  const record: RecordContent = { key, value: Buffer.alloc(6), headers: [[marker.decision, null]] };
  return buildBatch([record], timestamp, { producer: marker, isTransactional: true, isControl: true });
}

export function markerIn(batch: Batch): Marker {
  const [{ key, headers }] = recordsOf(batch) as [LogRecord];
  const { producerId, producerEpoch } = batch;
  return { producerId, producerEpoch, isCommit: key?.[3] === 1, decision: headers[0]?.[0] ?? '' };
}
