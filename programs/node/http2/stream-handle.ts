/** The handle of an `Http2Stream`. */
import { PENDING, StreamHandle, type Completion } from '../network/stream-handle.ts';
import { uv } from '../../os/base/linux.ts';
import { makeCallback } from './callbacks.ts';
import type { Connection } from './connection.ts';
import { SETTING, TYPE, encodePriority, type Priority } from '../../os/protocols/http2/frames.ts';
import type { Field } from '../../os/protocols/http2/hpack.ts';
import type { Body, BodyPart } from '../../os/protocols/http2/stream.ts';
import { StreamStatistics } from './statistics.ts';

/** The fields as `name\0value\0flags`, one after the other, and their number. */
export type HeaderList = readonly [text: string, count: number];

/** The bits of the `options` argument. */
export const EMPTY_PAYLOAD = 1;
const WANTS_TRAILERS = 2;
/** Signals to Node's library that a shutdown is already complete. */
const SYNCHRONOUS = 1;

export function decodeHeaderList([wide, count]: HeaderList): Field[] {
  const text = Buffer.from(wide, 'latin1').toString('latin1');
  const fields: Field[] = [];
  for (let at = 0; at < text.length;) {
    const middle = text.indexOf('\0', at);
    const end = text.indexOf('\0', middle + 1);
    // A field contains a null byte. Node then sends one invalid field, so that the peer rejects the message.
    if (fields.length === count || middle < 0 || end < 0) return [{ name: '\0', value: '\0' }];
    const name = text.slice(at, middle).replace(/[A-Z]/g, (letter) => letter.toLowerCase());
    fields.push({ name, value: text.slice(middle + 1, end), isSensitive: text[end + 1] === '\x01' });
    at = end + 2;
  }
  return fields;
}

export const priorityOf = (parent: number, weight: number, isExclusive: boolean): Priority => ({
  parent,
  weight: Math.min(256, Math.max(1, weight)),
  isExclusive,
});

export class Http2StreamHandle extends StreamHandle {
  /** Called when the stream is destroyed. */
  declare ondestroy?: () => void;
  /** The setting that was in force when the stream began. */
  readonly maxHeaderListSize: number;
  readonly #connection: Connection;
  readonly #id: number;
  readonly #statistics: StreamStatistics;
  readonly #writes: { bytes: Buffer; readonly done: Completion }[] = [];
  #isWritable: boolean;
  #wantsTrailers: boolean;
  #isReading = false;
  #isDestroyed = false;
  /** The bytes that were delivered while the stream was paused. They return to the window when it resumes. */
  #unread = 0;

  constructor(connection: Connection, id: number, options: number) {
    super(connection.thread, 'HTTP2STREAM');
    this.maxHeaderListSize = connection.session.local[SETTING.maxHeaderListSize];
    this.#connection = connection;
    this.#id = id;
    this.#statistics = new StreamStatistics(connection.thread);
    this.#isWritable = (options & EMPTY_PAYLOAD) === 0;
    this.#wantsTrailers = (options & WANTS_TRAILERS) !== 0;
    connection.add(this);
  }

  id(): number {
    return this.#id;
  }

  refreshState(): void {
    this.#connection.buffers.writeStreamState(this.#connection.session.streams.get(this.#id));
  }

  // Calls from the connection.

  receiveHeaders(): void {
    this.#statistics.mark('timeToFirstHeader');
  }

  receiveData(bytes: Buffer): void {
    this.#statistics.mark('timeToFirstByte');
    makeCallback(this.thread, undefined, () => this.emitData(bytes.toString('latin1')));
    if (this.#isReading) this.#connection.session.consume(this.#id, bytes.length);
    else this.#unread += bytes.length;
  }

  receiveEnd(): void {
    makeCallback(this.thread, undefined, () => this.emitEnd(uv('EOF')));
  }

  receiveClose(code: number): void {
    let isKnown: unknown;
    this.#call(() => (isKnown = this.#connection.callbacks.streamClose.call(this, code)));
    // The stream can close before the library has seen it.
    if (!isKnown) this.destroy();
  }

  /** Takes the payload of the next DATA frame from the pending writes. */
  takeBody(limit: number): BodyPart | undefined {
    if (this.#isDestroyed) return undefined;
    const chunks: Buffer[] = [];
    let size = 0;
    for (let write = this.#writes[0]; write !== undefined && size < limit; write = this.#writes[0]) {
      const chunk = write.bytes.subarray(0, limit - size);
      chunks.push(chunk);
      size += chunk.length;
      write.bytes = write.bytes.subarray(chunk.length);
      if (write.bytes.length > 0) break;
      this.#writes.shift();
      this.#connection.transport.completions.push(write.done);
    }
    this.#connection.queuedBytes -= size;
    this.#statistics.mark('timeToFirstByteSent');
    if (this.#isWritable || this.#writes.length > 0) return size === 0 ? undefined : { chunks, size, next: 'data' };
    if (!this.#wantsTrailers) return { chunks, size, next: 'end' };
    this.#wantsTrailers = false;
    this.#call(() => this.#connection.callbacks.trailers.call(this));
    return { chunks, size, next: 'trailers' };
  }

  #call(act: () => void): void {
    makeCallback(this.thread, undefined, () => this.within(act));
  }

  // Reading and writing.

  readStart(): number {
    this.#isReading = true;
    return this.consumeInbound(0);
  }

  /** Returns the bytes that the program has read to the window. `buffered` is the number that it has yet to read. */
  consumeInbound(buffered: number): number {
    const count = Math.max(0, this.#unread - buffered);
    this.#connection.session.consume(this.#id, count);
    this.#unread -= count;
    return this.#submitted();
  }

  readStop(): number {
    this.#isReading = false;
    return 0;
  }

  protected doWrite(bytes: string, done: Completion): number {
    if (!this.#isWritable || this.#isDestroyed) return uv('EOF');
    this.#writes.push({ bytes: Buffer.from(bytes, 'latin1'), done });
    this.#connection.queuedBytes += bytes.length;
    this.#connection.session.resume(this.#id);
    this.#submitted();
    return PENDING;
  }

  protected doShutdown(): number {
    if (this.#isDestroyed) return uv('EPIPE');
    this.#isWritable = false;
    this.#connection.session.resume(this.#id);
    this.#submitted();
    return SYNCHRONOUS;
  }

  // Frames.

  respond(headers: HeaderList, options: number): number {
    this.#wantsTrailers ||= (options & WANTS_TRAILERS) !== 0;
    const hasBody = this.#isWritable && (options & EMPTY_PAYLOAD) === 0;
    const body: Body | undefined = hasBody ? (limit) => this.takeBody(limit) : undefined;
    this.#connection.session.headers({ kind: 'response', id: this.#id, fields: decodeHeaderList(headers), body });
    return this.#submitted();
  }

  info(headers: HeaderList): number {
    this.#connection.session.headers({ kind: 'information', id: this.#id, fields: decodeHeaderList(headers) });
    return this.#submitted();
  }

  trailers(headers: HeaderList): number {
    const { session } = this.#connection;
    const fields = decodeHeaderList(headers);
    const stream = session.streams.get(this.#id);
    // Without fields, Node ends the stream with an empty DATA frame.
    if (fields.length > 0) session.headers({ kind: 'trailers', id: this.#id, fields });
    else if (stream !== undefined) stream.body = (limit) => this.takeBody(limit);
    session.resume(this.#id);
    return this.#submitted();
  }

  pushPromise(headers: HeaderList, options: number): Http2StreamHandle | number {
    const id = this.#connection.session.promise(this.#id, decodeHeaderList(headers));
    this.#submitted();
    return id < 0 ? id : new Http2StreamHandle(this.#connection, id, options);
  }

  priority(parent: number, weight: number, isExclusive: boolean, isSilent: boolean): void {
    const { session } = this.#connection;
    const priority = priorityOf(parent, weight, isExclusive);
    const sent = (): void => {
      const stream = session.streams.get(this.#id);
      if (stream !== undefined) stream.weight = priority.weight;
    };
    if (isSilent) return sent();
    session.regular.push({ type: TYPE.priority, flags: 0, id: this.#id, payload: encodePriority(priority), sent });
    this.#submitted();
  }

  rstStream(code: number): void {
    this.#connection.transport.reset(this.#id, code);
  }

  destroy(): void {
    if (this.#isDestroyed) return;
    this.#isDestroyed = true;
    this.#connection.transport.expedite(this.#id);
    this.#connection.remove(this, this.#statistics.finish(this.#id, this));
    for (const { bytes, done } of this.#writes.splice(0)) {
      this.#connection.queuedBytes -= bytes.length;
      this.thread.loop.soon(() => done(uv('ECANCELED')));
    }
    this.ondestroy?.();
  }

  #submitted(): 0 {
    this.#connection.transport.schedule();
    return 0;
  }
}
