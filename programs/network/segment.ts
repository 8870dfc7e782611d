/** What travels between machines: plain data, one message of the simulation each. `data` is latin1 text, a letter a byte. */
export interface Segment {
  readonly kind: SegmentKind;
  /** Address of the machine that sent it. */
  readonly source: string;
  /** Ports. */
  readonly from: number;
  readonly to: number;
  /** Position of the first byte in its stream. */
  readonly seq?: number;
  /** Position up to which everything has been received. */
  readonly ack?: number;
  /** Bytes that the sender would take. */
  readonly window?: number;
  readonly data?: string;
}

/** Names of the messages, as reports and faults have them. */
export const SEGMENT_KINDS = ['connect', 'accept', 'ack', 'data', 'end', 'reset', 'datagram'] as const;

export type SegmentKind = (typeof SEGMENT_KINDS)[number];

/** Of Ethernet, IP and TCP. */
const HEADERS = 66;

export const sizeOf = ({ data }: Segment): number => HEADERS + (data?.length ?? 0);

/** Bytes as the `data` of a segment. */
export const lettersOf = ({ buffer, byteOffset, byteLength }: Uint8Array): string =>
  Buffer.from(buffer, byteOffset, byteLength).toString('latin1');

const BEYOND_ASCII = /[\u0080-\uffff]/;
const KEEP_ASCII: ReadonlySet<string> = new Set(['utf8', 'latin1', 'ascii']);

/** The same for a text. Most protocols speak ASCII, which needs no way through a buffer. */
export const encoded = (text: string, encoding: BufferEncoding): string =>
  KEEP_ASCII.has(encoding) && !BEYOND_ASCII.test(text) ? text : Buffer.from(text, encoding).toString('latin1');
