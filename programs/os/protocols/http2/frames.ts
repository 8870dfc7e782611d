/** The wire format of HTTP/2 (RFC 9113), and the error numbers of nghttp2 that Node's library expects. */

export const PREFACE = 'PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n';
export const HEADER_SIZE = 9;
/** The largest payload that every peer accepts. Like nghttp2, a session never sends a larger one. */
export const MAX_PAYLOAD = 16_384;
/** The largest stream id and flow-control window. */
export const MAX_31_BITS = 0x7fff_ffff;

export const TYPE = {
  data: 0,
  headers: 1,
  priority: 2,
  reset: 3,
  settings: 4,
  pushPromise: 5,
  ping: 6,
  goaway: 7,
  windowUpdate: 8,
  continuation: 9,
  altsvc: 10,
  origin: 12,
} as const;

export const FLAG = { endStream: 1, ack: 1, endHeaders: 4, padded: 8, priority: 32 } as const;

export const SETTING = {
  headerTableSize: 1,
  enablePush: 2,
  maxConcurrentStreams: 3,
  initialWindowSize: 4,
  maxFrameSize: 5,
  maxHeaderListSize: 6,
  enableConnectProtocol: 8,
} as const;

/** The error codes of RST_STREAM and GOAWAY frames. */
export const CODE = {
  none: 0,
  protocol: 1,
  internal: 2,
  flowControl: 3,
  streamClosed: 5,
  frameSize: 6,
  refusedStream: 7,
  cancel: 8,
  compression: 9,
  enhanceYourCalm: 11,
} as const;

/** The error numbers of nghttp2. */
export const ERROR = {
  invalidArgument: -501,
  protocol: -505,
  noStreamId: -509,
  streamClosed: -510,
  badPreface: -903,
  callbackFailure: -902,
  flooded: -904,
  tooManyContinuations: -905,
} as const;

/** The role of a header block, numbered as in nghttp2. */
export const CATEGORY = { request: 0, response: 1, pushResponse: 2, other: 3 } as const;

export interface Frame {
  readonly type: number;
  readonly flags: number;
  readonly id: number;
  readonly payload: Buffer;
}

export interface Priority {
  readonly parent: number;
  readonly weight: number;
  readonly isExclusive: boolean;
}

export const DEFAULT_WEIGHT = 16;

/** The entries of a SETTINGS frame. */
export type SettingList = readonly (readonly [id: number, value: number])[];

export const EMPTY: Buffer = Buffer.alloc(0);

export function frameHeader(type: number, flags: number, id: number, size: number): Buffer {
  const header = Buffer.alloc(HEADER_SIZE);
  header.writeUInt32BE(size * 256 + type, 0);
  header[4] = flags;
  header.writeUInt32BE(id, 5);
  return header;
}

export const encodeFrame = ({ type, flags, id, payload }: Frame): Buffer =>
  Buffer.concat([frameHeader(type, flags, id, payload.length), payload]);

export function uint32(value: number): Buffer {
  const bytes = Buffer.alloc(4);
  bytes.writeUInt32BE(value >>> 0);
  return bytes;
}

/** Reads a stream id or a window increment, without the reserved bit. */
export const readUint31 = (bytes: Buffer, at: number): number => bytes.readUInt32BE(at) & MAX_31_BITS;

/** Encodes a Latin-1 string after its 16-bit length, as ALTSVC and ORIGIN frames do. */
export const withLength = (text: string): Buffer =>
  Buffer.concat([uint32(text.length).subarray(2), Buffer.from(text, 'latin1')]);

export const encodePriority = ({ parent, weight, isExclusive }: Priority): Buffer =>
  Buffer.concat([uint32(parent | (isExclusive ? 1 << 31 : 0)), Buffer.of(weight - 1)]);

export const decodePriority = (bytes: Buffer): Priority => ({
  parent: readUint31(bytes, 0),
  weight: bytes.readUInt8(4) + 1,
  isExclusive: bytes.readUInt8(0) >= 128,
});

export const decodeSettings = (payload: Buffer): SettingList =>
  Array.from({ length: payload.length / 6 }, (_, i) => [payload.readUInt16BE(6 * i), payload.readUInt32BE(6 * i + 2)]);
