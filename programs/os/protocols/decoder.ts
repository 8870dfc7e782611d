/** The interface of the decoders that name the messages of a connection. Bytes are latin1 strings. */
import type { CallParameters, CallSelector } from '../../../sim/trace/call-log.ts';

export type { CallParameters, CallSelector };

/** The data that a call uses, as its service declares it: tables, whole keys, buckets, queues, topics or routes. */
export interface Access {
  readonly reads: readonly string[];
  /** A COMMIT has the writes of its transaction. */
  readonly writes: readonly string[];
  /** Set inside a transaction, whose writes last only if it commits. */
  readonly isPending?: boolean;
  /** Set if it may also use other data, as a stored procedure does. */
  readonly isOpaque?: boolean;
  /** Set for an SQL statement that writes, and also reads beyond the rows that it locks, as in a subquery or a trigger. */
  readonly checksFirst?: true;
  /** Set if it may pass work to a consumer through a key or a channel. */
  readonly mayQueue?: boolean;
}

/** The values of a request, for reports: the words of a Redis command, an SQL statement, or the id of an HTTP/2 stream. */
export interface CallContent {
  readonly stream?: number;
  readonly words?: readonly string[];
  readonly statement?: string | undefined;
  /** Formats the request with the values that earlier messages have carried, such as the parameters of a statement. */
  readonly describe?: (() => string) | undefined;
  /** Without it, the call uses no data. */
  readonly access?: (() => Access) | undefined;
  /** Only a run with a call log calls it. */
  readonly parameters?: (() => CallParameters) | undefined;
  /** The text of a WebSocket message, which its bytes do not show. */
  readonly text?: string;
  /** Set for a WebSocket message without data of the application, such as a ping. */
  readonly isControl?: boolean | undefined;
  /** Set if no response is expected. One may still come. */
  readonly isOneWay?: boolean;
}

export interface WebSocketUpgrade {
  /** The target of the handshake's request. */
  readonly target: string;
  /** The bytes that the server has written after its response. */
  readonly rest: string;
}

/** A request. Its response refers to the same object. */
export interface Call extends CallContent {
  readonly name: string;
  /** Distinguishes calls of the same name. */
  readonly detail?: string | undefined;
}

/** A stream can be silent for any time. A cancelled or one-way request expects nothing. */
export type Expected = 'response' | 'stream' | 'nothing';

/** Receives the messages that a write has completed. */
export interface Messages {
  request(name: string, detail?: string, content?: CallContent): Call;
  /** `isServerError` is given for HTTP: whether the status is 5xx, or a gRPC status that corresponds to it. `text` is given for WebSocket. */
  response(call: Call, isError: boolean, isServerError?: boolean, text?: string): void;
  /** Reports a change in what the client waits for. At first, it is a response. */
  expects?(call: Call, expected: Expected): void;
  /** Reports a message that gets no response. */
  message(name: string, content?: CallContent): void;
  /** Reports that the rest of the connection has another protocol. */
  upgraded(webSocket?: WebSocketUpgrade): void;
}

/** Gets what each end writes. It may throw if the bytes are malformed. */
export interface Decoder {
  fromClient(bytes: string): void;
  fromServer(bytes: string): void;
}

/** Decodes any protocol: each write of the client is a request, and the server's next write responds to the last one. */
export class OpaqueDecoder implements Decoder {
  private readonly messages: Messages;
  private readonly name: string;
  private last: Call | undefined;

  constructor(messages: Messages, port: number) {
    this.messages = messages;
    this.name = `TCP ${port}`;
  }

  fromClient(): void {
    this.last = this.messages.request(this.name);
  }

  fromServer(): void {
    if (this.last === undefined) this.messages.message(this.name);
    else this.messages.response(this.last, false);
    this.last = undefined;
  }
}

/** Holds the bytes that have not been decoded. Joining strings is cheap until they are read. */
export class Unread {
  text = '';

  /** Removes and returns `length` bytes, if there are as many. */
  take(length: number): string | undefined {
    const { text } = this;
    if (text.length < length) return undefined;
    this.text = text.slice(length);
    return text.slice(0, length);
  }

  /** Removes and returns the bytes up to and including `end`. */
  through(end: string): string | undefined {
    const at = this.text.indexOf(end);
    return at < 0 ? undefined : this.take(at + end.length);
  }
}

/** Reads an unsigned big-endian integer. */
export function integerAt(bytes: string, at: number, size: number): number {
  let value = 0;
  for (let i = 0; i < size; i++) value = value * 256 + bytes.charCodeAt(at + i);
  return value;
}

/** Joins the first few distinct names. */
export function listed(names: readonly string[], separator = ', '): string {
  const distinct = [...new Set(names)];
  return [...distinct.slice(0, 3), ...(distinct.length > 3 ? ['…'] : [])].join(separator);
}
