/** The standard's `WebSocket`, without its opening handshake. Both ends use it. */
import type { InContext } from '../async/async-context.ts';
import { currentLoop } from '../async/current-loop.ts';
import { builtIn } from '../async/host-process.ts';
import { Delay, type NodeLoop } from '../async/node-loop.ts';
import { builtInTypeOf } from '../base/values/kinds.ts';
import { s, type Micros } from '../base/time.ts';
import type { Frame } from './frames.ts';
import type { WebEnd } from './web-end.ts';

export const STATES = { CONNECTING: 0, OPEN: 1, CLOSING: 2, CLOSED: 3 } as const;
export const NO_STATUS = 1005;
export const ABNORMAL = 1006;
/** How long the package `ws` and Chromium wait for the answer to a close frame. Node's own client has no limit. */
export const CLOSE_TIMEOUT = { server: s(30), browser: s(20) } as const;
const NAMES = { message: 'WS message', ping: 'WS ping', pong: 'WS pong', close: 'WS close' } as const;

export interface Surroundings {
  readonly loop: NodeLoop;
  readonly inContext: InContext;
  /** The user's code that has created the socket. */
  readonly site: Error | undefined;
  readonly closeTimeout: Micros | undefined;
}

/** What the protocol needs from the object that the user's code has. */
export interface SocketEvents {
  opened?(protocol: string): void;
  received(type: 'message' | 'ping' | 'pong', body: string | Uint8Array): void;
  closed(code: number, reason: string): void;
}

/** Returns a copy of binary data, and anything else as text. */
export function bodyOf(data: unknown): string | Uint8Array {
  if (ArrayBuffer.isView(data)) return new Uint8Array(data.buffer, data.byteOffset, data.byteLength).slice();
  const isBuffer = typeof data === 'object' && data !== null && builtInTypeOf(data)?.endsWith('ArrayBuffer');
  return isBuffer ? new Uint8Array(data as ArrayBuffer).slice() : Buffer.from(String(data)).toString();
}

export class SocketProtocol {
  state: (typeof STATES)[keyof typeof STATES] = STATES.CONNECTING;
  end: WebEnd | undefined = undefined;
  readonly surroundings: Surroundings;
  private readonly events: SocketEvents;
  private closeTimer: Delay | undefined = undefined;
  /** The frames behind a `Blob` that is still being read. */
  private queue: Promise<void> | undefined = undefined;

  constructor(surroundings: Surroundings, events: SocketEvents) {
    this.surroundings = surroundings;
    this.events = events;
  }

  send(type: 'message' | 'ping' | 'pong', data: unknown): void {
    if (this.state !== STATES.OPEN) return;
    if (builtInTypeOf(Object(data)) !== 'Blob') this.write({ type, body: bodyOf(data) });
    else this.write((data as Blob).arrayBuffer().then((bytes) => ({ type, body: bodyOf(bytes) })));
  }

  private write(
    frame: Extract<Frame, { type: keyof typeof NAMES }> | Promise<Extract<Frame, { type: keyof typeof NAMES }>>,
  ): void {
    if (this.queue === undefined && 'type' in frame) return this.end?.write(frame, NAMES[frame.type]);
    const queue = Promise.all([frame, this.queue]).then(([ready]) => {
      if (this.queue === queue) this.queue = undefined;
      this.end?.write(ready, NAMES[ready.type]);
    });
    this.queue = queue;
  }

  close(code: number, reason: string): void {
    if (this.state === STATES.CONNECTING) return this.terminate();
    if (this.state !== STATES.OPEN) return;
    this.state = STATES.CLOSING;
    this.write({ type: 'close', code, reason });
    const { loop, closeTimeout } = this.surroundings;
    if (closeTimeout === undefined) return;
    this.closeTimer = new Delay(closeTimeout);
    loop.begin(this.closeTimer, () => this.closed());
  }

  /** Ends the connection without a close frame, and reports that after `delay`. */
  terminate(delay = 0): void {
    if (this.state === STATES.CLOSED) return;
    if (delay === 0) this.state = STATES.CLOSING;
    this.end?.close();
    this.surroundings.loop.begin(new Delay(delay), () => this.closed());
  }

  received(frame: Frame): void {
    if (frame.type === 'upgraded') {
      this.state = STATES.OPEN;
      this.emit(() => this.events.opened?.(frame.protocol));
    } else if (frame.type === 'close') {
      if (this.state === STATES.OPEN) this.end?.write(frame, NAMES.close);
      this.finish(frame.code, frame.reason);
    } else if (frame.type === 'message' || frame.type === 'ping' || frame.type === 'pong') {
      if (frame.type === 'ping') this.send('pong', frame.body);
      this.emit(() => this.events.received(frame.type, frame.body));
    }
  }

  closed(): void {
    this.finish(ABNORMAL, '');
  }

  private finish(code: number, reason: string): void {
    if (this.state === STATES.CLOSED) return;
    this.state = STATES.CLOSED;
    this.closeTimer?.cancel();
    this.end?.close();
    this.emit(() => this.events.closed(code, reason));
  }

  private emit(event: () => void): void {
    const { loop, inContext, site } = this.surroundings;
    loop.node.world.guards.asyncObserver?.resumed?.(loop.node, site);
    inContext(event);
  }
}

/** Dispatches an event with these fields. */
export function fire(target: EventTarget, type: string, fields: object = {}): void {
  const node = currentLoop()?.node;
  const observer = node?.world.guards.asyncObserver;
  if (node !== undefined && observer?.handles !== undefined)
    for (const listener of builtIn('node:events').getEventListeners(target, type)) observer.handles(node, listener);
  target.dispatchEvent(Object.assign(new Event(type), fields));
}

/** Returns the data of a binary message in the form that `binaryType` asks for. */
export function binaryOf(bytes: Uint8Array, binaryType: string): unknown {
  const { buffer } = bytes.slice();
  return binaryType === 'arraybuffer' ? buffer : binaryType === 'blob' ? new Blob([buffer]) : Buffer.from(buffer);
}

/** Gives a class of sockets the constants of its states, and the properties such as `onmessage`. */
export function addStandardMembers(type: { readonly prototype: EventTarget }): void {
  Object.defineProperty(type.prototype, Symbol.toStringTag, { value: 'WebSocket', configurable: true });
  for (const [name, value] of Object.entries(STATES))
    for (const owner of [type, type.prototype]) Object.defineProperty(owner, name, { value, enumerable: true });
  for (const name of ['open', 'message', 'error', 'close']) {
    const handlers = new WeakMap<EventTarget, unknown>();
    Object.defineProperty(type.prototype, `on${name}`, {
      configurable: true,
      enumerable: true,
      get(this: EventTarget): unknown {
        return handlers.get(this) ?? null;
      },
      set(this: EventTarget, handler: unknown): void {
        const call = (event: Event): unknown =>
          (handlers.get(this) as ((event: Event) => unknown) | null)?.call(this, event);
        if (!handlers.has(this)) this.addEventListener(name, call);
        handlers.set(this, typeof handler === 'function' ? handler : null);
      },
    });
  }
}
