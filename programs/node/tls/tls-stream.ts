/** The data path of a TLS handle: it connects the codec to the handle below and to the thread's event loop. */
import { executionAsyncId } from 'node:async_hooks';
import type { Tap } from '../../os/network/network.ts';
import { PENDING, StreamHandle, type Completion } from '../network/stream-handle.ts';
import { uv } from '../../os/base/linux.ts';
import { nodeRequire } from '../realm/internals.ts';
import { drainer } from '../realm/turn.ts';
import type { Thread } from '../runtime/thread.ts';
import { Codec } from './codec.ts';
import { toBuffer } from '../../os/tls/der.ts';
import type { NativeContext, NativeRequest } from './native.ts';
import { RecordReader, RecordWriter } from './records.ts';
import { standInsOf, type Endpoint } from './stand-ins.ts';

const WRITES = ['writeBuffer', 'writev', ...['Utf8', 'Latin1', 'Ascii', 'Ucs2'].map((name) => `write${name}String`)];

/** The open codecs of each thread. A pending native write is never garbage-collected, and would keep its run alive. */
const codecs = new WeakMap<Thread, Set<Codec>>();

function codecsOf(thread: Thread): Set<Codec> {
  if (!codecs.has(thread)) {
    const open = new Set<Codec>();
    const release = (): void => {
      for (const codec of open) codec.release();
      open.clear();
    };
    codecs.set(thread, open);
    thread.onEnd(release);
    thread.machine.onRunEnd(release);
  }
  return codecs.get(thread) as Set<Codec>;
}

export class TlsStream extends StreamHandle {
  readonly #below: StreamHandle;
  readonly #codec: Codec;
  readonly #reader: RecordReader;
  readonly #writer: RecordWriter;
  /** Whether reads come from the event loop, with no code of the program below them on the stack. */
  readonly #readsFromLoop: boolean;
  #isDecoding = false;
  #mayRunTicks = false;
  #hasEnded = false;
  #queued = 0;
  /** Empty writes that wait for the handshake, so that a shutdown after them does not cut it off. */
  readonly #early: Completion[] = [];
  /** Writes leave the machine only after the handshake, so a tap learns of them then. */
  readonly #untapped: (() => void)[] = [];
  /** The write that Node's library is starting. Newer releases get the request only as its result. */
  #starting: { request: NativeRequest | null } | undefined;

  static {
    // Node takes the description of a failed write from its request, which the base class does not pass on.
    for (const name of WRITES) {
      const write = Reflect.get(StreamHandle.prototype, name) as (...args: unknown[]) => unknown;
      Reflect.set(this.prototype, name, function (this: TlsStream, request: NativeRequest | null, ...rest: unknown[]) {
        const starting = (this.#starting = { request });
        const result = write.call(this, request, ...rest);
        if (typeof result === 'object') starting.request = result;
        return result;
      });
    }
  }

  constructor(thread: Thread, below: StreamHandle, context: NativeContext, isServer: boolean, own: Endpoint) {
    super(thread, 'TLSWRAP');
    const standIns = standInsOf(thread.machine.run);
    this.fd = below.fd;
    this.#below = below;
    this.takeTapOf(below);
    this.#readsFromLoop = #readsFromLoop in below ? below.#readsFromLoop : !('readBuffer' in below);
    this.#reader = new RecordReader(standIns);
    this.#writer = new RecordWriter(standIns, own);
    this.#codec = new Codec(context, isServer, {
      send: (ciphertext, done) => this.#send(ciphertext, done),
      received: (cleartext) => this.callBack(() => this.emitData(cleartext)),
      ended: () => this.#end(uv('EOF')),
      uncaught: (error) => thread.uncaught(error),
    });
    codecsOf(thread).add(this.#codec);
    below.consumeWith({
      data: (bytes) => this.#decode(bytes, this.#readsFromLoop),
      end: (status) => (status === uv('EOF') ? this.#codec.decodeEnd() : this.#end(status)),
    });
  }

  protected get codec(): Codec {
    return this.#codec;
  }
  protected get reader(): RecordReader {
    return this.#reader;
  }

  /** Call it when a handshake is complete. */
  protected established(): void {
    this.#writer.isEstablished = true;
    for (const report of this.#untapped.splice(0)) report();
    for (const done of this.#early.splice(0)) this.thread.loop.after(0, () => done(0));
  }

  /** Calls the program from native code. Node runs the ticks and promise jobs after each such callback. */
  protected callBack(act: () => void): void {
    this.within(() => this.#codec.guard(act)());
    if (this.#mayRunTicks && this.#codec.isOutermost && !this.thread.hasEnded) runTicks(this.thread);
  }

  // Reading.

  readStart(): number {
    return this.#below.readStart();
  }
  readStop(): number {
    return this.#below.readStop();
  }

  /** Takes bytes that the socket below had read before TLS started. */
  receive(bytes: ArrayBufferView): void {
    this.#decode(toBuffer(bytes).toString('latin1'), false);
  }

  #decode(bytes: string, mayRunTicks: boolean): void {
    this.#reader.push(bytes);
    if (this.#isDecoding) return;
    this.#isDecoding = true;
    this.#mayRunTicks = mayRunTicks;
    try {
      let followsHandshake = false;
      for (let record; (record = this.#reader.next()) !== undefined;) {
        // Node decodes a whole read at once, so its handshake messages and its first response leave in one write.
        if (followsHandshake) this.#below.joinWrites();
        followsHandshake = !this.#writer.isEstablished;
        this.decodeRecord(record);
      }
    } finally {
      this.#isDecoding = this.#mayRunTicks = false;
    }
  }

  protected decodeRecord(record: Buffer): void {
    this.#codec.decode(record);
  }

  #end(status: number): void {
    if (this.#hasEnded) return;
    this.#hasEnded = status === uv('EOF');
    this.emitEnd(status);
  }

  // Writing.

  override get writeQueueSize(): number {
    return this.#queued;
  }

  protected doWrite(bytes: string, done: Completion): number {
    const write = this.#starting;
    this.#starting = undefined;
    let isStarting = true;
    let result = PENDING;
    this.#writer.cleartext += bytes.length;
    this.#codec.write(bytes, (status, description) => {
      if (write?.request && description) write.request.error = description;
      // As in Node, a write succeeds in a later phase of the loop, but fails at once.
      if (status === 0 && !this.#writer.isEstablished) this.#early.push(done);
      else if (status === 0) this.thread.loop.after(0, () => done(0));
      else if (isStarting) result = status;
      else this.callBack(() => done(status));
    });
    isStarting = false;
    return result;
  }

  protected override tapWrite(tap: Tap, bytes: string): void {
    if (this.#writer.isEstablished) tap.wrote(bytes, this);
    else this.#untapped.push(() => tap.wrote(bytes, this));
  }

  protected doShutdown(done: Completion): number {
    this.#codec.shutdown((status) => {
      if (status === 0) this.#below.sendEnd(done);
      else this.thread.loop.soon(() => done(status));
    });
    return 0;
  }

  #send(ciphertext: Buffer, done: Completion): number | undefined {
    const bytes = this.#writer.write(ciphertext);
    if (bytes === '') return 0;
    const status = this.#below.trySend(bytes, (result) => {
      this.#queued -= bytes.length;
      done(result);
    });
    if (status !== PENDING) return status;
    this.#queued += bytes.length;
    return undefined;
  }

  /** The handle below keeps its writes in order, so there is nothing to wait for. */
  writesIssuedByPrevListenerDone(): void {}

  destroySSL(): void {
    if (!codecsOf(this.thread).delete(this.#codec)) return;
    this.#below.consumeWith(undefined);
    this.#codec.destroy();
    for (const done of this.#early.splice(0)) done(uv('ECANCELED'));
  }
}

function runTicks(thread: Thread): void {
  const context = executionAsyncId();
  for (;;) {
    try {
      return drainer()();
    } catch (error) {
      // A tick that throws leaves its async context open, which would abort the process in native code.
      const { emitAfter } = nodeRequire('internal/async_hooks') as { readonly emitAfter: (id: number) => void };
      while (executionAsyncId() !== context) emitAfter(executionAsyncId());
      thread.uncaught(error);
    }
  }
}
