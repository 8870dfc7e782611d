/** The types of the API that the function of an async node receives. */
import type { Duration } from '../base/time.ts';
import type { Invocation } from '../history/history.ts';
import type { MessageOf, NodeRef, Payload, Reply } from '../world/actors/actor.ts';
import type { CallError } from '../world/calls/call-error.ts';

// oxlint-disable-next-line no-explicit-any -- Messages need not be typed, and `unknown` would need a cast at each use.
export type Untyped = any;

/** An instance of a global class, which a project declares only with the types of Node or of the DOM. */
export type Global<Name extends string> = typeof globalThis extends Record<Name, { prototype: infer T }> ? T : Untyped;

/** The protocol of nodes that may send and receive any message. */
export type AnyProtocol = Record<string, (body: Untyped) => Untyped>;

/** The handlers of a protocol's messages. `from` is the sender's name. */
export type AsyncHandlers<P> = {
  readonly [M in keyof P]?: (body: Payload<P, M>, from: string) => Reply<P, M> | PromiseLike<Reply<P, M>>;
};

/** The keys that `storage.list` returns. They are ordered as by `<`. */
export interface KeyRange {
  /**
   * The text with which each key begins.
   * @defaultValue Any key.
   */
  readonly prefix?: string;
  /**
   * The first key, inclusive.
   * @defaultValue No lower bound.
   */
  readonly start?: string;
  /**
   * The key before which the range ends.
   * @defaultValue No upper bound.
   */
  readonly end?: string;
  /**
   * Whether the last key comes first.
   * @defaultValue `false`
   */
  readonly reverse?: boolean;
  /**
   * The maximum number of entries.
   * @defaultValue No limit.
   */
  readonly limit?: number;
}

/** One change of `storage.batch`. */
export type StorageChange =
  | { readonly type: 'put'; readonly key: string; readonly value: unknown }
  | { readonly type: 'delete'; readonly key: string };

/**
 * A key-value store on the node's disk. A change is atomic, and durable when its promise resolves: a crash before that may lose
 * it. A read sees all earlier changes, and waits until those that it returns are durable. It never returns one whose fsync has failed. Values are copied, as by `structuredClone`.
 */
export interface NodeStorage {
  /** Returns the value of `key`, or undefined. */
  get<T = Untyped>(key: string): Promise<T>;
  /** Stores a value. It rejects with a `CallError` if the disk is full or its fsync fails. If that is not caught, the node crashes. */
  put(key: string, value: unknown): Promise<void>;
  /** Removes a key, if it exists. */
  delete(key: string): Promise<void>;
  /** Applies several changes in order, and atomically: a read or a crash sees all of them or none. */
  batch(changes: readonly StorageChange[]): Promise<void>;
  /** Returns the entries of a range, in the order of their keys. */
  list<T = Untyped>(range?: KeyRange): Promise<[key: string, value: T][]>;
}

/** One end of a connection, which delivers messages in order and without gaps until it closes. It is an `EventEmitter`. */
export interface Connection<T = Untyped> {
  /** The name of the node at the other end. */
  readonly peer: string;
  /** False once this end has called `close`, or has learned that the connection is closed. */
  readonly isOpen: boolean;
  /** Sends a copy of `message`. A connection that is not open discards it. */
  send(message: T): void;
  /** Closes the connection. The peer first receives the messages that were sent. */
  close(): void;
  /** Messages wait until there is a listener. */
  on(event: 'message', listener: (message: T) => void): this;
  /** `close` is emitted once. `error` is present if the connection broke, and messages may then have been lost. */
  on(event: 'close', listener: (error?: Error & CallError) => void): this;
  once: this['on'];
  off: this['on'];
}

/** The server's end of a WebSocket. It has the standard's events and methods, and those of the package `ws`. */
export interface ServerSocket {
  readonly readyState: 0 | 1 | 2 | 3;
  /** The first of the client's subprotocols, or an empty string. */
  readonly protocol: string;
  send(data: string | ArrayBufferLike | ArrayBufferView, ...optionsAndCallback: Untyped[]): void;
  close(code?: number, reason?: string): void;
  /** Ends the connection without a close frame, so that the client gets the code 1006. */
  terminate(): void;
  /** The client answers by itself, which emits `pong`. */
  ping(data?: string | Uint8Array): void;
  /** `message` has a `Buffer` and whether it is binary, and `close` the code and the reason. A message without a listener is lost. */
  on(event: string, listener: (...args: Untyped[]) => unknown): this;
  once: this['on'];
  off: this['on'];
  addEventListener(type: string, listener: (event: Untyped) => unknown): void;
  removeEventListener: this['addEventListener'];
  [member: string]: Untyped;
}

/** The request that has opened a WebSocket, in the form of `node:http`. */
export interface UpgradeRequest {
  /** The path and the query. */
  readonly url: string;
  /** The names are in lower case. */
  readonly headers: Readonly<Record<string, string | undefined>>;
  /** `remoteAddress` is the name of the client's node. */
  readonly socket: { readonly remoteAddress: string };
}

/** The handlers of `node.serve`. An app of Hono or a Worker is such an object. */
export interface WebServer {
  /**
   * Answers a request. If it throws, the response has the status 500, but a programming error fails the run.
   * @defaultValue Each request gets the status 426.
   */
  readonly fetch?: (request: Global<'Request'>) => Global<'Response'> | PromiseLike<Global<'Response'>>;
  /**
   * Handles a WebSocket that has opened.
   * @defaultValue Each WebSocket fails to open.
   */
  readonly websocket?: (socket: ServerSocket, request: UpgradeRequest) => unknown;
}

/** The options of `asyncNodes` for `fetch`, `WebSocket` and `EventSource`. */
export interface WebOptions {
  /**
   * Further host names, for all nodes. Each leads to a node or a model, or is unreachable if it is `false`. A name may have a port.
   * `{ node: 'api', http2: true }` states that the host speaks HTTP/2, so a browser is not limited to six connections.
   * @defaultValue Only the names of the nodes.
   */
  readonly hosts?:
    | Readonly<Record<string, string | NodeRef | false | { readonly node: string | NodeRef; readonly http2?: boolean }>>
    | undefined;
  /**
   * The idle time after which the node probes a web connection, and so finds a peer that has crashed. `false` means never.
   * @defaultValue `'60s'` for the connections that it opens, or `'45s'` in a browser, and `false` for those that it accepts.
   */
  readonly keepAlive?: Duration | false | undefined;
  /**
   * The time for which the node retransmits data on a web connection, before that breaks.
   * @defaultValue `'15m'`
   */
  readonly giveUpAfter?: Duration | undefined;
}

/** An async node's view of the world. `S` is the state that it shows, and `P` is the protocol of its role. */
export interface AsyncNode<S = Untyped, P = AnyProtocol> {
  /** The node's name. */
  readonly id: string;
  /** The other nodes of the same `asyncNodes` call. */
  readonly peers: readonly string[];
  /** Sends a one-way message to any node, by name or by reference. */
  send<M extends MessageOf<P>>(to: string, message: M, body?: Payload<P, M>): void;
  send<Q, M extends MessageOf<Q>>(to: NodeRef<Q>, message: M, body?: Payload<Q, M>): void;
  /**
   * Sends a request, and returns the reply. It rejects with an `Error` that is also a `CallError`, by default after 500 ms
   * without a reply. As elsewhere, a numeric `timeout` is in µs: write `'2s'`. `Infinity` means none.
   */
  call<M extends MessageOf<P>>(to: string, message: M, body?: Payload<P, M>, timeout?: Duration): Promise<Reply<P, M>>;
  call<Q, M extends MessageOf<Q>>(
    to: NodeRef<Q>,
    message: M,
    body?: Payload<Q, M>,
    timeout?: Duration,
  ): Promise<Reply<Q, M>>;
  /**
   * Handles messages and requests, with one function or one for each message. Until then, they wait. A handler's result is the
   * reply. To answer with an error, it throws `reject(code)`. An error of `storage` crashes the node, and any other
   * exception fails the run.
   */
  listen(handler: ((message: MessageOf<P>, body: Untyped, from: string) => unknown) | AsyncHandlers<P>): void;
  /** Opens a connection to another async node. It rejects with a `CallError` if that is down, or unreachable for 15 s. */
  connect<T = Untyped>(to: string | NodeRef): Promise<Connection<T>>;
  /** Handles the connections that other nodes open. Until then, they wait. */
  accept<T = Untyped>(handler: (connection: Connection<T>) => unknown): void;
  /** Handles the `fetch` requests and WebSockets for `http://<id>/`, with any port and with TLS. Until then, they wait. */
  serve(server: WebServer): void;
  /** The only data that survives a crash. */
  readonly storage: NodeStorage;
  /** `state` is called after each turn of the event loop. Checks and reports see its result, and until then `{}`. It must be synchronous. */
  show(state: () => S): void;
  /**
   * Records `work` in the history, for checks such as `linearizable`. If it rejects, so does the result. The outcome is then
   * unknown, unless the error is a definite `CallError`, or that of a `fetch` and the node has sent and stored nothing meanwhile.
   */
  operation<T>(invocation: Invocation, work: () => T | PromiseLike<T>): Promise<T>;
}
