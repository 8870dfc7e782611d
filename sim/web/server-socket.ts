/** The server's end of a WebSocket, with the standard's events and those of the package `ws`. */
import type { EventEmitter } from 'node:events';
import { builtIn } from '../async/host-process.ts';
import type { ServerSocket, UpgradeRequest } from '../async/node-api.ts';
import { Delay } from '../async/node-loop.ts';
import { requestName, type FrameOf } from './frames.ts';
import {
  ABNORMAL,
  addStandardMembers,
  binaryOf,
  bodyOf,
  fire,
  NO_STATUS,
  SocketProtocol,
  STATES,
  type Surroundings,
} from './socket.ts';
import type { WebEnd } from './web-end.ts';
import { HANDLE } from '../base/values/kinds.ts';

const LONGEST_REASON = 123;
const LONGEST_PING = 125;

type Callback = (error?: Error | null) => void;

const isValidCode = (code: number): boolean =>
  (code >= 1000 && code <= 1014 && (code < 1004 || code > ABNORMAL)) || (code >= 3000 && code <= 4999);

class AcceptedSocket extends EventTarget {
  static readonly [HANDLE] = true;
  static {
    addStandardMembers(this);
  }

  declare emit: EventEmitter['emit'];
  readonly protocol: string;
  readonly bufferedAmount = 0;
  readonly extensions = '';
  binaryType = 'nodebuffer';
  isPaused = false;
  readonly #protocol: SocketProtocol;
  /** The events of the connection that wait for `resume`. */
  readonly #unread: (() => void)[] = [];

  constructor(end: WebEnd, subprotocol: string, surroundings: Surroundings) {
    super();
    this.protocol = subprotocol;
    this.#protocol = new SocketProtocol(surroundings, {
      received: (type, body) => {
        if (type !== 'message') return void this.emit(type, Buffer.from(body));
        const isBinary = typeof body !== 'string';
        const data = isBinary ? binaryOf(body, this.binaryType) : body;
        this.emit(type, isBinary ? data : Buffer.from(body), isBinary);
        fire(this, type, { data });
      },
      closed: (code, reason) => {
        this.emit('close', code, Buffer.from(reason));
        fire(this, 'close', { code, reason, wasClean: code !== ABNORMAL });
      },
    });
    Object.assign(this.#protocol, { end, state: STATES.OPEN });
    end.reader = {
      received: (frame) => this.#read(() => this.#protocol.received(frame)),
      closed: () => this.#read(() => this.#protocol.closed()),
    };
  }

  #read(event: () => void): void {
    if (this.isPaused || this.#unread.length > 0) this.#unread.push(event);
    else event();
  }

  pause(): void {
    this.isPaused = true;
  }

  resume(): void {
    this.isPaused = false;
    if (this.#unread.length === 0) return;
    this.#protocol.surroundings.loop.begin(new Delay(0), () => {
      if (this.isPaused) return;
      this.#unread.shift()?.();
      if (!this.isPaused) this.resume();
    });
  }

  get readyState(): number {
    return this.#protocol.state;
  }

  send(given: unknown, ...rest: unknown[]): void {
    // As in `ws`, an array holds bytes, and `Buffer.from` throws for an object that is not serialised.
    const isReady = /^(string|number)$/.test(typeof given) || ArrayBuffer.isView(given) || given instanceof Blob;
    const data = isReady ? given : Buffer.from((given ?? []) as number[]);
    const { binary } = Object(rest[0]) as { readonly binary?: boolean };
    if (binary === undefined) return this.#write('message', data, rest);
    const bytes = Buffer.from(bodyOf(data));
    this.#write('message', binary ? bytes : bytes.toString(), rest);
  }

  ping(...args: unknown[]): void {
    this.#write('ping', typeof args[0] === 'function' ? '' : (args[0] ?? ''), args);
  }

  pong(...args: unknown[]): void {
    this.#write('pong', typeof args[0] === 'function' ? '' : (args[0] ?? ''), args);
  }

  #write(type: 'message' | 'ping' | 'pong', data: unknown, args: unknown[]): void {
    const { readyState } = this;
    const done = args.find((arg) => typeof arg === 'function') as Callback | undefined;
    if (type !== 'message' && readyState === STATES.OPEN && Buffer.byteLength(bodyOf(data)) > LONGEST_PING)
      throw new RangeError(`The data size must not be greater than ${LONGEST_PING} bytes`);
    this.#protocol.send(type, data);
    if (done === undefined) return;
    const text = `WebSocket is not open: readyState ${readyState} (${Object.keys(STATES)[readyState]})`;
    process.nextTick(done, readyState === STATES.OPEN ? null : new Error(text));
  }

  close(code?: number, reason: unknown = ''): void {
    if (this.readyState !== STATES.OPEN) return;
    if (code !== undefined && !isValidCode(code))
      throw new TypeError('First argument must be a valid error code number');
    if (Buffer.byteLength(String(reason)) > LONGEST_REASON)
      throw new RangeError(`The message must not be greater than ${LONGEST_REASON} bytes`);
    this.#protocol.close(code ?? NO_STATUS, code === undefined ? '' : String(reason));
  }

  terminate(): void {
    this.#protocol.terminate();
  }

  /** Reports show it in a node's state. */
  toJSON(): string {
    return `[${Object.keys(STATES)[this.readyState]?.toLowerCase()} WebSocket from ${this.#protocol.end?.peer.node.id}]`;
  }
}

/** The methods of an `EventEmitter` work on any object. They are added late, because a browser has no such class. */
function addEmitterMethods({ prototype }: typeof AcceptedSocket): void {
  for (const [name, method] of Object.entries(builtIn('node:events').EventEmitter.prototype))
    if (typeof method === 'function')
      Object.defineProperty(prototype, name, { value: method, writable: true, configurable: true });
}

/** Completes the handshake, and returns the arguments of the handler. */
export function acceptSocket(
  end: WebEnd,
  frame: FrameOf<'upgrade'>,
  surroundings: Surroundings,
): [ServerSocket, UpgradeRequest] {
  if (!('emit' in AcceptedSocket.prototype)) addEmitterMethods(AcceptedSocket);
  const { pathname, search } = new URL(frame.url);
  const headers = Object.fromEntries(frame.headers);
  const protocol = headers['sec-websocket-protocol']?.split(', ')[0] ?? '';
  const socket = new AcceptedSocket(end, protocol, surroundings);
  // Libraries that expect a `Request` call `headers.get`.
  Object.defineProperty(headers, 'get', { value: (name: string) => headers[name.toLowerCase()] ?? null });
  end.write({ type: 'upgraded', protocol }, `${requestName('WS', frame.url)} → 101`);
  const request = { method: 'GET', url: pathname + search, headers, socket: { remoteAddress: end.peer.node.id } };
  return [socket as unknown as ServerSocket, request];
}
