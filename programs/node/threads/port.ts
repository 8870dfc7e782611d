/** The native side of a `MessagePort`: it delivers the messages of an endpoint in one thread. */
import { AsyncResource } from 'node:async_hooks';
import type { Task } from '../../os/base/event-loop.ts';
import { bindingOf } from '../realm/internals.ts';
import type { Thread } from '../runtime/thread.ts';
import { refusal } from '../runtime/unsupported.ts';
import { clone, detach } from './clone.ts';
import { CLOSED, Endpoint, type Message } from './endpoint.ts';

type Hooks = Record<symbol, ((...args: unknown[]) => void) | undefined>;
type Symbols = Readonly<Record<'oninit' | 'handle_onclose' | 'messaging_transfer_symbol', symbol>>;

/** As in Node, a port yields to the event loop after this many messages. */
const MAX_BATCH = 1_000;
const DISPATCH = Symbol.for('nodejs.internal.kHybridDispatch');
const RECEIVED_PORTS = Symbol.for('nodejs.internal.kCurrentlyReceivingPorts');

const symbols = (): Symbols => bindingOf('symbols');
const ports = new WeakMap<object, Port>();
const openPorts = new WeakMap<Thread, Set<Port>>();

/** Returns the native side of a `MessagePort`, or undefined for any other value. */
export const portOf = (value: unknown): Port | undefined => ports.get(value as object);

function openPortsOf(thread: Thread): Set<Port> {
  const known = openPorts.get(thread);
  if (known !== undefined) return known;
  const open = new Set<Port>();
  openPorts.set(thread, open);
  thread.onEnd(() => {
    for (const port of open) port.endpoint?.close();
  });
  return open;
}

export class Port {
  /** The `MessagePort` that the program sees. */
  readonly object: object;
  /** Absent after the port has been closed or transferred. */
  endpoint: Endpoint | undefined;
  state: 'open' | 'closing' | 'closed' = 'open';
  isReferenced = false;
  private isStarted = false;
  private pending: Task | undefined;
  private readonly thread: Thread;
  private readonly resource = new AsyncResource('MESSAGEPORT');

  constructor(thread: Thread, endpoint: Endpoint) {
    this.thread = thread;
    this.endpoint = endpoint;
    const { prototype } = thread.library('internal/worker/io')['MessagePort'] as { readonly prototype: object };
    this.object = Object.create(prototype) as object;
    ports.set(this.object, this);
    openPortsOf(thread).add(this);
    (this.object as Hooks)[symbols().oninit]?.();
    endpoint.onArrival = () => this.schedule();
    this.schedule();
  }

  setReferenced(isReferenced: boolean): void {
    if (this.state !== 'open') return;
    this.isReferenced = isReferenced;
    this.thread.loop.hold(this, isReferenced);
  }

  setStarted(isStarted: boolean): void {
    this.isStarted = isStarted;
    this.schedule();
  }

  /** Returns undefined if the port is closed. */
  post(value: unknown, transfer: readonly unknown[]): boolean | undefined {
    this.thread.assertRunning();
    const message = pack(value, transfer, this);
    const peers = this.state === 'open' ? this.endpoint?.peers : undefined;
    if (peers?.some((peer) => message.transferred.includes(peer))) {
      const warning = 'The target port was posted to itself, and the communication channel was lost';
      (this.thread.process as unknown as NodeJS.Process).emitWarning(warning);
    } else if (peers !== undefined && peers.length > 0) {
      for (const [i, peer] of peers.entries()) peer.receive(i === 0 ? message : pack(message.value, []));
      return true;
    }
    for (const endpoint of message.transferred) endpoint.close();
    return peers === undefined ? undefined : true;
  }

  /** Removes the next message, if there is one. */
  take(): Unpacked | undefined {
    const message = this.endpoint?.inbox.shift();
    if (message === CLOSED) this.close();
    return message === undefined || message === CLOSED ? undefined : unpack(this.thread, message);
  }

  /** Emits the next message. Returns false if there is none. */
  emitNext(): boolean {
    const message = this.take();
    if (message === undefined) return false;
    const object = this.object as Record<symbol, unknown> & Hooks;
    Reflect.set(object, RECEIVED_PORTS, message.ports);
    this.resource.runInAsyncScope(() => object[DISPATCH]?.(message.value, 'message', undefined));
    Reflect.set(object, RECEIVED_PORTS, undefined);
    return true;
  }

  close(): void {
    if (this.state !== 'open') return;
    this.state = 'closing';
    this.thread.loop.close(() => {
      this.release()?.close();
      this.state = 'closed';
      this.thread.loop.hold(this, false);
      openPortsOf(this.thread).delete(this);
      this.resource.runInAsyncScope(() => (this.object as Hooks)[symbols().handle_onclose]?.());
      this.resource.emitDestroy();
    });
  }

  /** Gives up the endpoint. */
  release(): Endpoint | undefined {
    const { endpoint } = this;
    this.endpoint = undefined;
    if (endpoint !== undefined) endpoint.onArrival = undefined;
    return endpoint;
  }

  private get isReadable(): boolean {
    const next = this.endpoint?.inbox.first;
    return next !== undefined && (this.isStarted || next === CLOSED);
  }

  private schedule(): void {
    if (this.pending !== undefined || this.state !== 'open' || !this.isReadable) return;
    const deliver = (): void => this.deliver(Math.min(MAX_BATCH, this.endpoint?.inbox.length ?? 0));
    const { loop } = this.thread;
    this.pending = loop.isInResult ? loop.after(0, deliver, false) : loop.nextPoll(deliver);
  }

  /** Each message has its own turn. The next one is scheduled first, because a listener can throw. */
  private deliver(count: number): void {
    this.pending = undefined;
    if (count === 0 || !this.isReadable) return this.schedule();
    this.pending = this.thread.loop.after(0, () => this.deliver(count - 1), false);
    this.emitNext();
  }
}

const cloneError = (message: string): Error => new DOMException(message, 'DataCloneError');

/** Whether Node's library implements the transfer of this object, as it does for streams and file handles. */
export const isTransferredByNode = (item: unknown): boolean => symbols().messaging_transfer_symbol in Object(item);

/** Copies a value and takes the objects in `transfer` from their owner. */
export function pack(value: unknown, transfer: readonly unknown[], source?: Port): Message {
  const moved = new Set<Port>();
  const others: object[] = [];
  for (const item of transfer) {
    const port = portOf(item);
    if (port === undefined) {
      if (isTransferredByNode(item))
        throw refusal(`transferring a ${(item as object).constructor.name}`, 'send its data through a MessagePort');
      others.push(item as object);
    } else if (port === source) throw cloneError('Transfer list contains source port');
    else if (port.state !== 'open') throw cloneError('MessagePort in transfer list is already detached');
    else if (moved.has(port)) throw cloneError('Transfer list contains duplicate MessagePort');
    else moved.add(port);
  }
  const copy = clone(value, (object) => {
    const port = portOf(object);
    if (port === undefined || moved.has(port)) return port?.endpoint;
    throw cloneError('Object that needs transfer was found in message but not listed in transferList');
  });
  detach(others);
  for (const port of moved) port.close();
  return { value: copy, transferred: [...moved].flatMap((port) => port.release() ?? []) };
}

export interface Unpacked {
  readonly value: unknown;
  readonly ports: readonly object[];
}

/** Gives the transferred ports of a message to a thread. */
export function unpack(thread: Thread, { value, transferred }: Message): Unpacked {
  if (transferred.length === 0) return { value, ports: [] };
  const made = new Map<object, object>(transferred.map((endpoint) => [endpoint, new Port(thread, endpoint).object]));
  return { value: clone(value, (object) => made.get(object)), ports: [...made.values()] };
}

/** Returns the two ports of a new channel. */
export function makeChannel(thread: Thread): readonly [Port, Port] {
  const group = new Set<Endpoint>();
  return [new Port(thread, new Endpoint(group)), new Port(thread, new Endpoint(group))];
}
