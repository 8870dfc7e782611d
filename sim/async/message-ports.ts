/** Delivers the messages of a `MessageChannel` within one node. The ports are real, but Node's event loop never reads them. */
import type { MessagePort } from 'node:worker_threads';
import { withRealHost } from '../world/host/calls.ts';
import type { Owner, Replacement } from '../world/host/functions.ts';
import { startTimer } from '../world/host/timers.ts';
import { currentLoop } from './current-loop.ts';
import { builtIn } from './host-process.ts';
import type { NodeLoop } from './node-loop.ts';
import { isStandardStream, THREAD } from './refused-io.ts';

const ends = new WeakMap<object, End>();

class End {
  readonly loop: NodeLoop;
  peer: End = this;
  private readonly port: MessagePort;
  private isClosed = false;
  /** Set once either end has closed. The messages that were posted before that still arrive. */
  private isClosing = false;

  constructor(loop: NodeLoop, port: MessagePort) {
    this.loop = loop;
    this.port = port;
    ends.set(port, this);
    const { close } = port;
    const method = (value: () => void): PropertyDescriptor => ({ value, configurable: true, writable: true });
    // Node calls `ref` when a port gets its first listener.
    Object.defineProperties(port, { ref: method(() => this.wake()), close: method((...args) => this.close(...args)) });
    loop.node.world.cleanUps.push(() => close.call(port.removeAllListeners()));
  }

  get isOpen(): boolean {
    return !this.isClosing;
  }

  wake(): void {
    if (this.loop.admits('uses a message port')) startTimer(this.loop.host, 'setImmediate', [() => this.receive()]);
  }

  /** Each message has its own turn, because Node runs promise jobs between two messages. */
  private receive(): void {
    const { port } = this;
    if (this.isClosed) return;
    const hasListener = port.listenerCount('message') > 0;
    const received = hasListener ? builtIn('node:worker_threads').receiveMessageOnPort(port) : undefined;
    if (received !== undefined) {
      this.wake();
      port.emit('message', received.message);
    } else if (this.isClosing) {
      this.isClosed = true;
      port.dispatchEvent(new (builtIn('node:vm').runInThisContext('Event') as typeof Event)('close'));
    }
  }

  private close(done?: () => void): void {
    if (done !== undefined) this.port.once('close', done);
    this.port.removeAllListeners('message');
    for (const end of [this, this.peer]) {
      end.isClosing = true;
      end.wake();
    }
  }
}

const channel: Replacement = {
  call: (_, args, original, self) => Reflect.apply(original, self, args),
  create(_host, instance) {
    const loop = currentLoop();
    if (loop === undefined) return instance();
    const ports = withRealHost(instance) as Record<'port1' | 'port2', MessagePort>;
    const first = new End(loop, ports.port1);
    const second = new End(loop, ports.port2);
    first.peer = second;
    second.peer = first;
    return ports;
  },
};

const posting: Replacement = {
  call(host, args, original, self) {
    const loop = currentLoop();
    const end = ends.get(self as object);
    if (end === undefined && loop !== undefined && !isStandardStream(host.site()))
      throw loop.rejectIo(THREAD, 'a node can post only on a MessageChannel that it has created itself');
    if (end?.isOpen === false) return undefined;
    end?.peer.wake();
    return Reflect.apply(original, self, args);
  },
};

export const MESSAGE_PORTS: readonly Owner[] = [
  { path: [], replacements: { MessageChannel: channel } },
  { path: ['node:worker_threads'], replacements: { MessageChannel: channel } },
  { path: ['node:worker_threads', 'MessagePort', 'prototype'], replacements: { postMessage: posting } },
];
