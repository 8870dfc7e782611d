/** The handle of an `Http2Session`. */
import { asyncResource } from '../network/handle.ts';
import type { StreamHandle } from '../network/stream-handle.ts';
import { isCustomSetting } from './buffers.ts';
import { makeCallback, type Callback } from './callbacks.ts';
import { Connection, type Acknowledgement, type Environment } from './connection.ts';
import { DEFAULT_WEIGHT, TYPE, withLength } from '../../os/protocols/http2/frames.ts';
import type { Body } from '../../os/protocols/http2/stream.ts';
import { EMPTY_PAYLOAD, Http2StreamHandle, decodeHeaderList, priorityOf, type HeaderList } from './stream-handle.ts';

const SERVER = 0;

/** Copies the bytes of any typed array or DataView. */
const bytesOf = (view: ArrayBufferView): Buffer =>
  Buffer.from(new Uint8Array(view.buffer, view.byteOffset, view.byteLength));

export class Http2SessionHandle {
  declare ondone?: (() => void) | null;
  declare ongracefulclosecomplete?: () => void;
  readonly fields: Uint8Array;
  chunksSentSinceLastWrite = 0;
  readonly #connection: Connection;
  #isDestroyed = false;

  constructor(environment: Environment, type: number) {
    this.#connection = new Connection(environment, this, type === SERVER);
    this.fields = this.#connection.fields;
  }

  getAsyncId(): number {
    return this.#connection.resource.asyncId();
  }

  // The socket.

  consume(socket: StreamHandle): void {
    this.#connection.transport.attach(socket);
  }

  /** Handles bytes that the socket had read before the session began. */
  receive(bytes: Uint8Array): void {
    this.#connection.transport.receive(bytesOf(bytes));
  }

  updateChunksSent(): number {
    return (this.chunksSentSinceLastWrite = this.#connection.transport.writes);
  }

  // Frames.

  /** Returns the new stream, or an error number. */
  request(headers: HeaderList, options: number, ...rest: Parameters<typeof priorityOf>): Http2StreamHandle | number {
    const { session, streams, transport } = this.#connection;
    const priority = priorityOf(...rest);
    const isDefault = priority.parent === 0 && priority.weight === DEFAULT_WEIGHT && !priority.isExclusive;
    const body: Body | undefined = options & EMPTY_PAYLOAD ? undefined : (limit) => streams.get(id)?.takeBody(limit);
    const id = session.request(decodeHeaderList(headers), body, isDefault ? undefined : priority);
    transport.schedule();
    return id < 0 ? id : new Http2StreamHandle(this.#connection, id, options);
  }

  ping(given: ArrayBufferView | undefined, callback: Callback): boolean {
    const connection = this.#connection;
    const done = this.#acknowledgement('HTTP2PING', (isAcknowledged, duration, payload) => {
      connection.statistics.pingRtt = duration as number;
      callback(isAcknowledged, duration, payload);
    });
    if (connection.pings.length >= connection.options.maxPings) {
      done(false);
      return false;
    }
    const payload = given ? bytesOf(given) : Buffer.alloc(8);
    if (!given) payload.writeBigUInt64LE(BigInt(Math.round(connection.now())) * 1000n);
    connection.pings.push(done);
    connection.session.urgent.push({ type: TYPE.ping, flags: 0, id: 0, payload });
    connection.transport.schedule();
    return true;
  }

  settings(callback: Callback): boolean {
    const { buffers, options, session, settings, transport } = this.#connection;
    const done = this.#acknowledgement('HTTP2SETTINGS', callback);
    const payload = buffers.packSettings();
    if (payload === undefined || settings.length >= options.maxPendingSettings) {
      done(false);
      return false;
    }
    settings.push(done);
    session.settings(payload);
    transport.schedule();
    return true;
  }

  /** The callback runs in the current async context, and also gets the elapsed time in milliseconds. */
  #acknowledgement(type: string, callback: Callback): Acknowledgement {
    const connection = this.#connection;
    const resource = asyncResource(type);
    const start = connection.now();
    return (isAcknowledged, payload) =>
      makeCallback(connection.thread, resource, () => {
        callback(isAcknowledged, (connection.now() - start) / 1000, payload);
        resource.emitDestroy();
      });
  }

  goaway(code: number, lastId: number, data: ArrayBufferView | undefined): void {
    const { session, transport } = this.#connection;
    session.goaway(code, (lastId | 0) > 0 ? lastId | 0 : session.lastProcessedId, data && bytesOf(data));
    transport.schedule();
  }

  altsvc(id: number, origin: string, value: string): void {
    this.#send(TYPE.altsvc, id, [withLength(origin), Buffer.from(value, 'latin1')]);
  }

  /** Each origin ends with a null byte. */
  origin(origins: string): void {
    this.#send(TYPE.origin, 0, origins.split('\0').slice(0, -1).map(withLength));
  }

  #send(type: number, id: number, parts: readonly Buffer[]): void {
    this.#connection.session.regular.push({ type, flags: 0, id, payload: Buffer.concat(parts) });
    this.#connection.transport.schedule();
  }

  // State.

  setNextStreamID(given: number): boolean {
    const { session } = this.#connection;
    const id = given | 0;
    if (!session.isLocal(id) || id < session.nextId) return false;
    session.nextId = id;
    return true;
  }

  setLocalWindowSize(size: number): number {
    this.#connection.session.resizeWindow(size);
    this.#connection.transport.schedule();
    return 0;
  }

  refreshState(): void {
    this.#connection.buffers.writeSessionState(this.#connection.session);
  }

  localSettings(): void {
    const { buffers, session } = this.#connection;
    const all = Object.entries(session.submitted).map(([id, value]) => [Number(id), value] as const);
    const custom = all.filter(([id]) => isCustomSetting(id));
    buffers.writeSettings(session.local, custom);
  }

  remoteSettings(): void {
    const { buffers, session, remoteCustomSettings } = this.#connection;
    buffers.writeSettings(session.remote, [...remoteCustomSettings]);
  }

  // Closing.

  hasPendingData(): boolean {
    return this.#connection.hasPendingData;
  }

  setGracefulClose(): void {
    this.#connection.isClosingGracefully = true;
  }

  destroy(code: number | undefined, isSocketClosed: boolean): void {
    if (this.#isDestroyed) return;
    this.#isDestroyed = true;
    const connection = this.#connection;
    connection.transport.close(code ?? 0, isSocketClosed, () => connection.call(this.ondone ?? undefined));
    for (const done of connection.pings.splice(0)) connection.thread.loop.soon(() => done(false));
    connection.statistics.finish(connection.transport, connection.options.isServer);
  }
}
