/**
 * Turns the cleartext of one TCP connection into steps of both machines. Each write is decoded once. Its messages are
 * reported for the writer at once, and for the other end when its program has read that far.
 */
import type { World } from '../../sim/internal.ts';
import { PREFACE } from '../os/protocols/http2/frames.ts';
import type { Tap } from '../os/network/network.ts';
import {
  OpaqueDecoder,
  type Call,
  type CallContent,
  type Decoder,
  type Messages,
  type WebSocketUpgrade,
} from '../os/protocols/decoder.ts';
import { HTTP_REQUEST, httpDecoder } from '../os/protocols/http.ts';
import { http2Decoder } from '../os/protocols/http2.ts';
import { maskedRoute } from '../os/protocols/masks.ts';
import { webSocketDecoder } from '../os/protocols/websocket.ts';
import { asHost, asSimulator } from '../os/base/as-host.ts';

type Node = ReturnType<World['named']>;

export type Action = Parameters<NonNullable<World['steps']>['report']>[1] & {
  /** The text of a WebSocket response, for the call log. */
  readonly text?: string | undefined;
};

/** Returns a decoder if the client's first write to the server belongs to the protocol. */
type Protocol = (messages: Messages, bytes: string, server: Node) => Decoder | undefined;

const protocols: Protocol[] = [];

/** Called when a service's module loads, so that programs that speak its protocol, such as proxies, are decoded too. */
export const addProtocol = (protocol: Protocol): void => void protocols.push(protocol);

/** Recognises the protocol by the client's first write. */
export function decoderFor(messages: Messages, bytes: string, server: Node): Decoder | undefined {
  if (bytes.startsWith(PREFACE)) return http2Decoder(messages);
  for (const protocol of protocols) {
    const decoder = protocol(messages, bytes, server);
    if (decoder !== undefined) return decoder;
  }
  if (!HTTP_REQUEST.test(bytes)) return undefined;
  return httpDecoder(messages, ({ method, target }) => `${method} ${maskedRoute(target)}`);
}

/** Recognises the protocol by the first write of either end. `port` is the server's. */
export function firstDecoder(
  messages: Messages,
  isClient: boolean,
  bytes: string,
  server: Node,
  port: number,
): Decoder {
  // An HTTP/2 server can send its settings before the client has written anything.
  if (!isClient && bytes.startsWith('\x04\0\0\0\0\0', 3) && bytes[0] === '\0') return http2Decoder(messages);
  // An SMTP server starts with a greeting.
  const isOpening = isClient || bytes.startsWith('220 ');
  return (isOpening && decoderFor(messages, bytes, server)) || new OpaqueDecoder(messages, port);
}

/** One direction of the connection. */
interface Direction {
  readonly from: Node;
  readonly to: Node;
  written: number;
  read: number;
  /** The actions of the receiver, each with the position at which it happens. */
  readonly unread: { readonly at: number; readonly action: Action }[];
}

const directionOf = (from: Node, to: Node): Direction => ({ from, to, written: 0, read: 0, unread: [] });

const receiving = (verb: Action['verb']): Action['verb'] => (verb === 'sends' ? 'receives' : 'resumes');

export class Conversation implements Messages {
  /** Whether the calls go to the call log, which needs their values, instead of becoming steps. */
  isLogged = false;
  private readonly port: number;
  private readonly requests: Direction;
  private readonly responses: Direction;
  private readonly connection: { closedAt?: number } = {};
  private decoder: Decoder | undefined;
  /** The messages of the write that is being decoded. */
  private decoded: Pick<Action, 'verb' | 'name' | 'call' | 'text'>[] = [];
  /** Set for WebSocket: the position in `requests` after the read that completed each request. */
  private reads: WeakMap<object, number> | undefined;
  private wasClientLast = false;

  /** `port` is the server's. */
  constructor(client: Node, server: Node, port: number) {
    this.port = port;
    this.requests = directionOf(client, server);
    this.responses = directionOf(server, client);
  }

  get isWebSocket(): boolean {
    return this.reads !== undefined;
  }

  tap(isClient: boolean, report: (action: Action) => void): Tap {
    const [outgoing, incoming] = isClient ? [this.requests, this.responses] : [this.responses, this.requests];
    return {
      wrote: (bytes) => {
        if (bytes === '' || (!this.isLogged && outgoing.from.world.steps === undefined)) return;
        outgoing.written += bytes.length;
        const alias = this.reads && this.aliasOfWrite(isClient);
        // Decoding must not use the program's pool of buffers.
        asHost(() => this.decode(isClient, bytes));
        for (const { verb, name, call, text } of this.decoded.splice(0)) {
          report({ verb, name, peer: outgoing.to, call, body: bytes, text, alias });
          const action = {
            verb: receiving(verb),
            name,
            peer: outgoing.from,
            call,
            alias: alias && { verb: receiving(alias.verb), name: alias.name },
          };
          outgoing.unread.push({ at: outgoing.written, action });
        }
      },
      read: ({ length }) => {
        const { unread } = incoming;
        // A server can read the start of a TLS handshake before it starts TLS.
        incoming.read = Math.min(incoming.read + length, incoming.written);
        const next = unread.findIndex(({ at }) => at > incoming.read);
        for (const { action } of unread.splice(0, next < 0 ? unread.length : next)) {
          if (!isClient && action.call !== undefined) this.reads?.set(action.call, incoming.read);
          report(action);
        }
      },
      closed: () => {
        if (isClient) this.connection.closedAt ??= outgoing.from.world.now;
      },
    };
  }

  request(name: string, detail?: string, content?: CallContent): Call {
    const declared = content?.access;
    const access = declared && (() => asSimulator(declared));
    const call = { name, detail, connection: this.connection, ...(this.isLogged && content), access };
    this.decoded.push({ verb: 'sends', name, call });
    return call;
  }

  response(call: Call, isError: boolean, _isServerError?: boolean, text?: string): void {
    this.decoded.push({ verb: isError ? 'rejects' : 'replies', name: call.name, call, text });
  }

  /** The call log has the one-way messages whose content is known. */
  message(name: string, content?: CallContent): void {
    if (this.isLogged && content !== undefined) this.request(name, undefined, content);
    else this.decoded.push({ verb: 'sends', name });
  }

  upgraded(webSocket?: WebSocketUpgrade): void {
    if (webSocket === undefined) {
      this.decoder = new OpaqueDecoder(this, this.port);
      return;
    }
    const reads = (this.reads = new WeakMap<object, number>());
    this.decoder = webSocketDecoder(this, webSocket, (call) => reads.get(call));
    this.decoder.fromServer(webSocket.rest);
  }

  /** Returns the action that a write is in an unknown protocol. Faults can name WebSocket messages in that way too. */
  private aliasOfWrite(isClient: boolean): Action['alias'] {
    const verb = !isClient && this.wasClientLast ? 'replies' : 'sends';
    this.wasClientLast = isClient;
    return { verb, name: `TCP ${this.port}` };
  }

  private decode(isClient: boolean, bytes: string): void {
    const decoder = (this.decoder ??= firstDecoder(this, isClient, bytes, this.requests.to, this.port));
    try {
      if (isClient) decoder.fromClient(bytes);
      else decoder.fromServer(bytes);
    } catch {
      this.upgraded();
      this.decode(isClient, bytes);
    }
  }
}
