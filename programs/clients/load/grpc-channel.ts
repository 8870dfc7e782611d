/** A minimal gRPC client on Node's `http2`: https://github.com/grpc/grpc/blob/master/doc/PROTOCOL-HTTP2.md */
import type * as Http2 from 'node:http2';
import { wordList } from '../../../sim/base/word-list.ts';
import type { Thread } from '../../node/runtime/thread.ts';
import type { Route } from './instances.ts';

/** gRPC's status codes. The index is the number. */
export const STATUSES = wordList(`
  OK CANCELLED UNKNOWN INVALID_ARGUMENT DEADLINE_EXCEEDED NOT_FOUND ALREADY_EXISTS PERMISSION_DENIED
  RESOURCE_EXHAUSTED FAILED_PRECONDITION ABORTED OUT_OF_RANGE UNIMPLEMENTED INTERNAL UNAVAILABLE DATA_LOSS
  UNAUTHENTICATED
`);

export interface CallListener {
  /** The server has ended the call with a status. */
  answered(status: string, messages: readonly Buffer[]): void;
  /** The call has ended without a status. `isUnsent` means that the server certainly did not process it. */
  failed(reason: string, isUnsent: boolean): void;
}

/** Each message has a prefix: one byte that says whether it is compressed, and four for its length. */
const PREFIX = 5;
/** The error codes of HTTP/2. */
const REFUSED_STREAM = 7;
const CANCEL = 8;

export function framed(messages: readonly Buffer[]): Buffer {
  return Buffer.concat(
    messages.flatMap((message) => {
      const prefix = Buffer.alloc(PREFIX);
      prefix.writeUInt32BE(message.length, 1);
      return [prefix, message];
    }),
  );
}

function unframed(bytes: Buffer): readonly Buffer[] {
  const messages: Buffer[] = [];
  for (let at = 0; at + PREFIX <= bytes.length; at += PREFIX + bytes.readUInt32BE(at + 1))
    messages.push(bytes.subarray(at + PREFIX, at + PREFIX + bytes.readUInt32BE(at + 1)));
  return messages;
}

interface Connection {
  readonly session: Http2.ClientHttp2Session;
  hasConnected: boolean;
  /** Whether it has reached another instance than the intended one. It then takes no further calls. */
  isFallback?: boolean;
  error?: NodeJS.ErrnoException;
}

/** The connection to one target. The next call after its end opens a new one. */
export class Channel {
  private readonly open: (options: object | undefined) => Http2.ClientHttp2Session;
  private current: Connection | undefined;

  constructor(thread: Thread, target: URL, tls: object) {
    this.open = (options) =>
      (thread.library('http2') as unknown as typeof Http2).connect(target, { ...tls, ...options });
  }

  private connection(route: Route | undefined): Connection {
    const { current } = this;
    if (current !== undefined && !current.isFallback && !current.session.closed && !current.session.destroyed)
      return current;
    const connection: Connection = { session: this.open(route?.options), hasConnected: false };
    connection.session.on('connect', (_session, { remoteAddress }) => {
      connection.hasConnected = true;
      connection.isFallback = route !== undefined && remoteAddress !== route.address;
    });
    connection.session.on('error', (error: Error) => (connection.error = error));
    return (this.current = connection);
  }

  /** Starts a call, and returns a function that cancels it. */
  call(
    headers: Readonly<Record<string, string>>,
    body: Buffer,
    route: Route | undefined,
    listener: CallListener,
  ): () => void {
    const connection = this.connection(route);
    const stream = connection.session.request({
      ':method': 'POST',
      'content-type': 'application/grpc',
      te: 'trailers',
      'grpc-accept-encoding': 'identity',
      ...headers,
    });
    const chunks: Buffer[] = [];
    const received: Record<string, unknown> = {};
    let failure: NodeJS.ErrnoException | undefined;
    for (const event of ['response', 'trailers']) stream.on(event, (fields: object) => Object.assign(received, fields));
    stream.on('data', (chunk: Buffer) => chunks.push(chunk));
    stream.on('error', (error: Error) => (failure = (error.cause as Error | undefined) ?? error));
    stream.on('close', () => {
      if (connection.isFallback) connection.session.close();
      const status = received['grpc-status'];
      if (status !== undefined)
        return listener.answered(STATUSES[Number(status)] ?? 'UNKNOWN', unframed(Buffer.concat(chunks)));
      const http = received[':status'] ?? 200;
      const reason =
        http === 200 ? ((connection.error ?? failure)?.code ?? 'connection closed') : `status ${http as number}`;
      listener.failed(reason, !connection.hasConnected || stream.rstCode === REFUSED_STREAM);
    });
    stream.end(body);
    return () => {
      if (connection.hasConnected) return stream.close(CANCEL);
      // The retries of a connection attempt back off, so a new attempt notices sooner that the server is back.
      stream.destroy();
      connection.session.close();
    };
  }
}
