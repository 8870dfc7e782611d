/** Names HTTP/2 requests by method and route, and gRPC calls by their full path. */
import { FLAG, HEADER_SIZE, MAX_31_BITS, PREFACE, TYPE } from './http2/frames.ts';
import { Decoder as HeaderDecoder } from './http2/hpack.ts';
import { isServerError } from '../network/status.ts';
import {
  integerAt,
  Unread,
  type Call,
  type CallContent,
  type Decoder,
  type Expected,
  type Messages,
} from './decoder.ts';
import { pathParameters, routeAccess } from './http.ts';
import { maskedRoute } from './masks.ts';

/** A DATA frame, a reset or a complete header block. */
interface Part {
  readonly id: number;
  readonly isLast: boolean;
  readonly headers?: ReadonlyMap<string, string>;
  readonly hasData: boolean;
  readonly isReset?: boolean;
}

/** Reads one direction of a connection. */
class PartReader {
  private readonly unread = new Unread();
  private readonly headers = new HeaderDecoder();
  private frameHeader: string | undefined;
  /** The frame that began the current header block, and the block so far. */
  private opening = { type: 0, flags: 0 };
  private block = '';

  constructor() {
    this.headers.limit(MAX_31_BITS);
  }

  *read(bytes: string): Generator<Part> {
    const { unread } = this;
    unread.text += bytes;
    for (;;) {
      const header = (this.frameHeader ??= unread.take(HEADER_SIZE));
      const payload = header && unread.take(integerAt(header, 0, 3));
      if (header === undefined || payload === undefined) return;
      this.frameHeader = undefined;
      const part = this.partOf(header.charCodeAt(3), header.charCodeAt(4), integerAt(header, 5, 4), payload);
      if (part !== undefined) yield part;
    }
  }

  private partOf(type: number, flags: number, id: number, payload: string): Part | undefined {
    if (type === TYPE.data) return { id, isLast: (flags & FLAG.endStream) !== 0, hasData: payload !== '' };
    if (type === TYPE.reset) return { id, isLast: false, hasData: false, isReset: true };
    if (type === TYPE.continuation) this.block += payload;
    else if (type === TYPE.headers || type === TYPE.pushPromise) {
      const isPadded = (flags & FLAG.padded) !== 0;
      const start = Number(isPadded) + (type === TYPE.pushPromise ? 4 : flags & FLAG.priority ? 5 : 0);
      this.block = payload.slice(start, payload.length - (isPadded ? payload.charCodeAt(0) : 0));
      this.opening = { type, flags };
    } else return undefined;
    if ((flags & FLAG.endHeaders) === 0) return undefined;
    const fields = this.headers.decode(Buffer.from(this.block, 'latin1'));
    if (fields === undefined) throw new Error('invalid header block');
    if (this.opening.type === TYPE.pushPromise) return undefined;
    const headers = new Map(fields.map(({ name, value }) => [name, value]));
    return { id, isLast: (this.opening.flags & FLAG.endStream) !== 0, headers, hasData: false };
  }
}

interface Stream {
  readonly name: string;
  readonly isGrpc: boolean;
  readonly content: CallContent;
  call?: Call;
  isError?: boolean;
  isServerError?: boolean;
  hasResponse?: boolean;
  hasResponseData?: boolean;
}

function streamOf(headers: ReadonlyMap<string, string>): Stream {
  const isGrpc = headers.get('content-type')?.startsWith('application/grpc') === true;
  const path = headers.get(':path') ?? '';
  const method = `${headers.get(':method')}`;
  const content = { access: () => routeAccess({ method, target: path }), parameters: () => pathParameters(path) };
  return { name: `${method} ${isGrpc ? path : maskedRoute(path)}`, isGrpc, content };
}

/** A gRPC call counts with its first message. The further messages of a stream are one-way messages. */
export function http2Decoder(messages: Messages): Decoder {
  const requests = new PartReader();
  const responses = new PartReader();
  const streams = new Map<number, Stream>();
  let preface = PREFACE.length;
  const reportExpected = (id: number, { call }: Stream, expected: Expected): void => {
    if (messages.expects === undefined) return;
    if (call !== undefined) messages.expects(call, expected);
    if (expected === 'nothing') streams.delete(id);
  };
  return {
    fromClient(bytes) {
      const frames = bytes.slice(preface);
      preface -= bytes.length - frames.length;
      for (const { id, isLast, headers, hasData, isReset } of requests.read(frames)) {
        if (headers?.has(':method') === true) streams.set(id, streamOf(headers));
        const stream = streams.get(id);
        if (stream === undefined) continue;
        const isMessage = stream.isGrpc && hasData;
        if (stream.call === undefined && (isLast || isMessage))
          stream.call = messages.request(stream.name, undefined, { stream: id, ...stream.content });
        else if (isMessage) messages.message(stream.name);
        reportExpected(id, stream, isReset ? 'nothing' : isLast && !stream.hasResponse ? 'response' : 'stream');
      }
    },
    fromServer(bytes) {
      for (const { id, isLast, headers, hasData, isReset } of responses.read(bytes)) {
        const stream = streams.get(id);
        if (stream === undefined) continue;
        const status = Number(headers?.get(':status'));
        const grpcStatus = Number(headers?.get('grpc-status'));
        stream.isError ||= status >= 400 || grpcStatus > 0;
        stream.isServerError ||= isServerError(status, grpcStatus);
        if (stream.isGrpc && hasData && stream.hasResponseData === true) messages.message(stream.name);
        stream.hasResponseData ||= hasData;
        stream.hasResponse = true;
        reportExpected(id, stream, isReset ? 'nothing' : 'stream');
        if (!isLast) continue;
        streams.delete(id);
        if (stream.call !== undefined) messages.response(stream.call, stream.isError, stream.isServerError);
      }
    },
  };
}
