/** Serialises the frames that a session has queued, as far as flow control and the limit of concurrent streams allow. */
import { CODE, EMPTY, FLAG, HEADER_SIZE, MAX_PAYLOAD, PREFACE, SETTING, TYPE } from './frames.ts';
import { encodeFrame, encodePriority, frameHeader, uint32 } from './frames.ts';
import type { ControlItem, HeaderItem, Session } from './session.ts';
import type { Stream } from './stream.ts';

/** The most bytes that padding adds, including its length field. */
const MAX_PADDING = 256;

/** Returns nghttp2's upper bound for the size of a header block, to which `maxSendHeaderBlockLength` applies. */
const sizeBound = ({ fields }: HeaderItem): number =>
  fields.reduce((sum, { name, value }) => sum + 12 + name.length + value.length, 17);

export class Sender {
  frames = 0;
  private readonly session: Session;
  private output: Uint8Array[];

  constructor(session: Session) {
    this.session = session;
    this.output = session.options.isServer ? [] : [Buffer.from(PREFACE, 'latin1')];
  }

  /** Returns the bytes of all frames that can be sent now. */
  take(): Uint8Array[] {
    const { session } = this;
    for (;;) {
      const item =
        session.urgent.shift() ?? session.regular.shift() ?? (session.mayStart ? session.starting.shift() : undefined);
      if (item === undefined) {
        const [stream] = session.sending;
        if (stream === undefined || session.sendWindow <= 0) break;
        this.sendData(stream);
      } else if (item.kind === undefined) this.sendControl(item);
      else this.sendHeaders(item);
    }
    const { output } = this;
    this.output = [];
    return output;
  }

  private sendControl(item: ControlItem): void {
    const { session } = this;
    const isEssential = item.type === TYPE.goaway || (item.type === TYPE.settings && item.flags === 0);
    if (!isEssential && session.isClosing) return;
    const isForStream = item.id !== 0 && (item.type === TYPE.windowUpdate || item.type === TYPE.altsvc);
    if (isForStream && (session.streams.get(item.id)?.state ?? 'closing') === 'closing') return;
    this.output.push(encodeFrame(item));
    this.frames++;
    item.sent?.();
  }

  private sendHeaders(item: HeaderItem): void {
    const { session } = this;
    const { kind, id, body, promised } = item;
    const stream = kind === 'request' ? session.open(id, false) : session.streams.get(id);
    const obstacle = this.obstacleTo(item, stream);
    if (obstacle !== undefined || stream === undefined) {
      const type = kind === 'promise' ? TYPE.pushPromise : TYPE.headers;
      if (typeof obstacle === 'number') session.listener.onFrameNotSent(id, type, obstacle);
      if (kind === 'request') session.close(id, item.cancelled ?? CODE.refusedStream);
      if (promised !== undefined) session.close(promised, CODE.internal);
      return;
    }
    const isEnd = body === undefined && kind !== 'information' && kind !== 'promise';
    this.writeBlock(item, isEnd);
    if (kind === 'request' || kind === 'promise') session.lastSentId = promised ?? id;
    if (kind === 'request') stream.message.method = item.fields.find(({ name }) => name === ':method')?.value;
    else if (stream.isPromised) session.fulfil(stream);
    stream.weight = item.priority?.weight ?? stream.weight;
    stream.body ??= body;
    stream.hasSentEnd = isEnd;
    session.resume(id);
    session.closeIfDone(stream);
  }

  /** Returns why headers cannot be sent: an error code for the program, or `closing`, which is not reported. */
  private obstacleTo(item: HeaderItem, stream: Stream | undefined): number | 'closing' | undefined {
    const { session } = this;
    if (stream === undefined || item.cancelled !== undefined) return 'closing';
    if (session.isClosing) return item.kind === 'request' ? CODE.internal : 'closing';
    if (stream.hasSentEnd) return CODE.internal;
    if (stream.state === 'closing') return 'closing';
    if (item.kind === 'promise' && session.remote[SETTING.enablePush] === 0) return CODE.internal;
    const startsStream = item.kind === 'request' || item.kind === 'promise' || stream.isPromised;
    if (startsStream && session.receivedGoaway !== undefined) return CODE.internal;
    return sizeBound(item) > session.options.maxHeaderBlock ? CODE.frameSize : undefined;
  }

  private writeBlock({ id, fields, priority, promised }: HeaderItem, isEnd: boolean): void {
    const prefix = promised !== undefined ? uint32(promised) : priority ? encodePriority(priority) : EMPTY;
    let block = Buffer.concat([prefix, this.session.encoder.encode(fields)]);
    let type: number = promised === undefined ? TYPE.headers : TYPE.pushPromise;
    let flags = (isEnd ? FLAG.endStream : 0) | (priority ? FLAG.priority : 0);
    const padding = this.paddingFor(block.length, MAX_PAYLOAD);
    if (padding > 0) {
      block = Buffer.concat([Buffer.of(padding - 1), block, Buffer.alloc(padding - 1)]);
      flags |= FLAG.padded;
    }
    for (let at = 0; at === 0 || at < block.length; at += MAX_PAYLOAD) {
      if (at + MAX_PAYLOAD >= block.length) flags |= FLAG.endHeaders;
      this.output.push(encodeFrame({ type, flags, id, payload: block.subarray(at, at + MAX_PAYLOAD) }));
      type = TYPE.continuation;
      flags = 0;
    }
    this.frames++;
  }

  /** Sends one DATA frame, and moves the stream to the end of the line. */
  private sendData(stream: Stream): void {
    const { session, output } = this;
    session.sending.delete(stream);
    const limit = Math.min(stream.sendWindow, session.sendWindow, MAX_PAYLOAD);
    if (limit <= 0 || stream.state === 'closing' || session.isClosing) return;
    const part = stream.body?.(limit);
    if (part === undefined) return;
    const { chunks, size, next } = part;
    if (next !== 'data') stream.body = undefined;
    if (size === 0 && next === 'trailers') return;
    const padding = this.paddingFor(size, limit);
    const flags = (next === 'end' ? FLAG.endStream : 0) | (padding > 0 ? FLAG.padded : 0);
    output.push(frameHeader(TYPE.data, flags, stream.id, size + padding));
    if (padding > 0) output.push(Buffer.of(padding - 1));
    for (const chunk of chunks) output.push(chunk);
    if (padding > 1) output.push(Buffer.alloc(padding - 1));
    this.frames++;
    stream.sendWindow -= size + padding;
    session.sendWindow -= size + padding;
    stream.hasSentEnd = next === 'end';
    session.resume(stream.id);
    session.closeIfDone(stream);
  }

  /** Returns the number of bytes to add to a payload. */
  private paddingFor(size: number, limit: number): number {
    const { padding } = this.session.options;
    if (padding === 'none') return 0;
    return Math.min(limit - size, padding === 'max' ? MAX_PADDING : -(size + HEADER_SIZE) & 7);
  }
}
