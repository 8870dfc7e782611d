/** A packet between machines, sent as one simulated message. `data` is latin1 text, one character per byte. */
export interface Segment {
  readonly kind: SegmentKind;
  /** The sender's address. */
  readonly source: string;
  /** The destination address, if it is a loopback, multicast or broadcast address. */
  readonly target?: string;
  /** The source and destination ports. */
  readonly from: number;
  readonly to: number;
  /** The sequence number of the first byte. */
  readonly seq?: number;
  /** The next sequence number that the sender expects. */
  readonly ack?: number;
  /** The sequence number of a segment that has arrived out of order: a selective acknowledgement. */
  readonly sack?: number;
  /** Like a TCP timestamp, it identifies a retransmission or a tail loss probe. The response returns it as `echo`. */
  readonly stamp?: number;
  readonly echo?: number;
  /** Whether the sender uses Nagle's algorithm. Only such a sender gets delayed acknowledgements. */
  readonly usesNagle?: boolean;
  /** The sender's receive window, in bytes. */
  readonly window?: number;
  /**
   * The sender's and the receiver's identifiers of the connection. Like TCP's initial sequence numbers, they tell it from
   * an earlier connection between the same ports.
   */
  readonly tag?: number;
  readonly peerTag?: number;
  /** Whether the receiver must respond: to a keep-alive or window probe, or to a datagram for a closed port. */
  readonly isProbe?: boolean;
  /** Whether this datagram reports that a port is closed, as ICMP does. */
  readonly isUnreachable?: boolean;
  readonly data?: string;
}

/** A segment that is being built. */
export type Draft = { -readonly [K in keyof Segment]: Segment[K] };

/** The message names that reports and faults use. */
export const SEGMENT_KINDS = ['connect', 'accept', 'ack', 'data', 'end', 'reset', 'datagram'] as const;

export type SegmentKind = (typeof SEGMENT_KINDS)[number];

/** The combined size of the Ethernet, IP and TCP headers. */
const HEADERS = 66;
/** The data that fits into one Ethernet packet. */
export const MSS = 1448;

export const sizeOf = ({ data }: Segment): number => HEADERS + (data?.length ?? 0);

/** Converts bytes to the `data` of a segment. */
export const toLatin1 = ({ buffer, byteOffset, byteLength }: Uint8Array): string =>
  Buffer.from(buffer, byteOffset, byteLength).toString('latin1');

/** V8 keeps an array of up to this length on its heap, and would have to move it for native code. */
const SHORT = 64;

/** It accepts any Uint8Array, which saves creating a Buffer. */
const latin1Write: (this: Uint8Array, text: string, at: number, length: number) => number =
  Buffer.prototype.latin1Write;

/** Converts the `data` of a segment to bytes, in `target` or in new memory. */
export function fromLatin1(data: string, target: Uint8Array = new Uint8Array(data.length)): Uint8Array {
  if (data.length > SHORT) latin1Write.call(target, data, 0, data.length);
  else for (let i = 0; i < data.length; i++) target[i] = data.charCodeAt(i);
  return target;
}

const BEYOND_ASCII = /[\u0080-\uffff]/;
const KEEP_ASCII: ReadonlySet<string> = new Set(['utf8', 'latin1', 'ascii']);

/** Converts a string to the `data` of a segment. ASCII, which most protocols use, needs no conversion. */
export const encoded = (text: string, encoding: BufferEncoding): string =>
  KEEP_ASCII.has(encoding) && !BEYOND_ASCII.test(text) ? text : Buffer.from(text, encoding).toString('latin1');
