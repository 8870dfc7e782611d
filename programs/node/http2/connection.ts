/** Reports the events of a session to Node's library, and applies the limits that Node adds to those of nghttp2. */
import type { AsyncResource } from 'node:async_hooks';
import { asyncResource } from '../network/handle.ts';
import type { Thread } from '../runtime/thread.ts';
import { native, type Buffers, type Options } from './buffers.ts';
import { makeCallback, type Callback, type Callbacks } from './callbacks.ts';
import { fatalError } from '../../os/protocols/http2/errors.ts';
import { CODE, ERROR, SETTING, type Priority, type SettingList } from '../../os/protocols/http2/frames.ts';
import { sizeOf, type Field } from '../../os/protocols/http2/hpack.ts';
import { Session, type SessionListener } from '../../os/protocols/http2/session.ts';
import { SessionStatistics } from './statistics.ts';
import { Http2StreamHandle } from './stream-handle.ts';
import { Transport } from './transport.ts';

/** What the sessions of one thread share. */
export interface Environment {
  readonly thread: Thread;
  readonly buffers: Buffers;
  readonly callbacks: Callbacks;
}

/** The object that Node's library holds for a session. */
interface Owner {
  readonly ongracefulclosecomplete?: () => void;
}

/** Reports to the program whether a PING or SETTINGS frame was acknowledged. */
export type Acknowledgement = (isAcknowledged: boolean, payload?: Buffer) => void;

/** The approximate size of a native stream, which counts towards `maxSessionMemory`. */
const STREAM_MEMORY = 500;

/** Returns a copy with memory of its own, so that a program cannot see other bytes through its `buffer`. */
const copyOf = (bytes: Buffer): Buffer => Buffer.from(new Uint8Array(bytes).buffer);

export class Connection implements SessionListener {
  readonly thread: Thread;
  readonly buffers: Buffers;
  readonly callbacks: Callbacks;
  readonly options: Options;
  readonly session: Session;
  readonly transport: Transport;
  readonly statistics: SessionStatistics;
  readonly resource: AsyncResource = asyncResource('HTTP2SESSION');
  /** The library writes its numbers of listeners and two limits here. */
  readonly fields: Uint8Array = new Uint8Array(native().kSessionUint8FieldCount);
  readonly streams: Map<number, Http2StreamHandle> = new Map();
  readonly pings: Acknowledgement[] = [];
  readonly settings: Acknowledgement[] = [];
  readonly remoteCustomSettings: Map<number, number> = new Map();
  /** The bytes that streams have written and that have not been sent yet. */
  queuedBytes = 0;
  isClosingGracefully = false;
  private readonly owner: Owner;
  private invalidFrames = 0;
  private rejectedStreams = 0;

  constructor({ thread, buffers, callbacks }: Environment, owner: Owner, isServer: boolean) {
    this.thread = thread;
    this.buffers = buffers;
    this.callbacks = callbacks;
    this.owner = owner;
    this.options = buffers.readOptions(isServer);
    this.session = new Session(this.options, this);
    this.transport = new Transport(thread, this.session, () => this.checkClose());
    if (this.options.connectionWindow !== undefined) this.session.resizeWindow(this.options.connectionWindow);
    this.statistics = new SessionStatistics(thread);
    this.limitAt(native().kSessionMaxInvalidFrames)[0] = 1000;
    this.limitAt(native().kSessionMaxRejectedStreams)[0] = 100;
  }

  get hasPendingData(): boolean {
    return this.session.wantsRead || this.session.wantsWrite;
  }

  call(callback: Callback | undefined, ...args: unknown[]): void {
    makeCallback(this.thread, this.resource, () => callback?.apply(this.owner, args));
  }

  add(stream: Http2StreamHandle): void {
    this.streams.set(stream.id(), stream);
    this.statistics.streamBegan(this.streams.size);
  }

  remove(stream: Http2StreamHandle, duration: number): void {
    this.streams.delete(stream.id());
    this.statistics.streamEnded(duration);
  }

  private limitAt(offset: number): Uint32Array {
    return new Uint32Array(this.fields.buffer, offset, 1);
  }

  private hasBit(bit: number): boolean {
    return ((this.fields[native().kBitfield] as number) & (1 << bit)) !== 0;
  }

  private hasMemoryFor(bytes: number): boolean {
    return this.queuedBytes + this.streams.size * STREAM_MEMORY + bytes <= this.options.maxMemory;
  }

  private checkClose(): void {
    const isTerminated = this.session.phase !== 'open' && !this.transport.isClosing && !this.isClosingGracefully;
    if (isTerminated && !this.hasPendingData) this.onError(ERROR.protocol);
    if (this.isClosingGracefully && !this.hasPendingData) this.call(this.owner.ongracefulclosecomplete);
  }

  // Events of the session.

  now(): number {
    return this.thread.machine.monotonic();
  }

  admits(id: number): boolean {
    if (this.streams.has(id)) return true;
    if (this.streams.size < this.session.local[SETTING.maxConcurrentStreams] && this.hasMemoryFor(STREAM_MEMORY)) {
      this.rejectedStreams = 0;
      return true;
    }
    const [limit = 0] = this.limitAt(native().kSessionMaxRejectedStreams);
    if (this.rejectedStreams++ > limit) fatalError(this.session, ERROR.callbackFailure);
    return false;
  }

  onHeaders(id: number, category: number, flags: number, fields: readonly Field[]): void {
    const stream = this.streams.get(id) ?? new Http2StreamHandle(this, id, 0);
    const size = fields.reduce((sum, field) => sum + sizeOf(field), 0);
    const isTooLarge = size > stream.maxHeaderListSize || !this.hasMemoryFor(size);
    if (isTooLarge || fields.length > this.options.maxHeaderPairs) return this.session.reset(id, CODE.enhanceYourCalm);
    const flat = fields.flatMap(({ name, value }) => [name, value]);
    const sensitive = fields.filter(({ isSensitive }) => isSensitive).map(({ name }) => name);
    stream.receiveHeaders();
    this.call(this.callbacks.headers, stream, id, category, flags, flat, sensitive);
  }

  onData(id: number, bytes: Buffer): void {
    this.streams.get(id)?.receiveData(bytes);
  }

  onDataEnd(id: number): void {
    this.streams.get(id)?.receiveEnd();
  }

  onStreamClose(id: number, code: number): void {
    this.streams.get(id)?.receiveClose(code);
  }

  onSettings(settings: SettingList): void {
    const { kBitfield, kSessionRemoteSettingsIsUpToDate, kSessionHasRemoteSettingsListeners } = native();
    (this.fields[kBitfield] as number) &= ~(1 << kSessionRemoteSettingsIsUpToDate);
    for (const [id, value] of settings)
      if (this.options.customSettings.includes(id)) this.remoteCustomSettings.set(id, value);
    if (this.hasBit(kSessionHasRemoteSettingsListeners)) this.call(this.callbacks.settings);
  }

  onSettingsAck(): void {
    this.settings.shift()?.(true);
  }

  onPing(payload: Buffer, isAck: boolean): void {
    if (!isAck) {
      if (this.hasBit(native().kSessionHasPingListeners)) this.call(this.callbacks.ping, copyOf(payload));
    } else if (this.pings.length === 0) this.onError(ERROR.protocol);
    else this.pings.shift()?.(true, copyOf(payload));
  }

  onPriority(id: number, { parent, weight, isExclusive }: Priority): void {
    if (this.fields[native().kSessionPriorityListenerCount] === 0) return;
    this.call(this.callbacks.priority, id, parent, weight, isExclusive);
  }

  onGoaway(code: number, lastId: number, data: Buffer): void {
    this.call(this.callbacks.goaway, code, lastId, data.length > 0 ? copyOf(data) : undefined);
  }

  onAltsvc(id: number, origin: string, value: string): void {
    if (this.hasBit(native().kSessionHasAltsvcListeners)) this.call(this.callbacks.altsvc, id, origin, value);
  }

  onOrigin(origins: string[]): void {
    this.call(this.callbacks.origin, origins);
  }

  onInvalidFrame(error?: number): void {
    const [limit = 0] = this.limitAt(native().kSessionMaxInvalidFrames);
    if (this.invalidFrames++ > limit) {
      this.session.ignoresInput = true;
      this.call(this.callbacks.error, ERROR.callbackFailure, 'ERR_HTTP2_TOO_MANY_INVALID_FRAMES');
    } else if (error !== undefined) {
      this.session.terminate(error === ERROR.protocol ? CODE.protocol : CODE.streamClosed);
      this.onError(error);
    }
  }

  onError(error: number): void {
    this.call(this.callbacks.error, error);
  }

  onFrameNotSent(id: number, type: number, code: number): void {
    this.call(this.callbacks.frameError, id, type, code);
  }
}
