/** Splits the input of a session into frames, joins header blocks, and passes each frame to its handler. */
import { receiveAltsvc, receiveGoaway, receiveOrigin, receivePing, receivePriority } from './control-frames.ts';
import { receiveReset, receiveSettings, receiveWindowUpdate } from './control-frames.ts';
import { connectionError, fatalError } from './errors.ts';
import { CODE, EMPTY, ERROR, FLAG, HEADER_SIZE, PREFACE, SETTING, TYPE, readUint31, type Frame } from './frames.ts';
import type { Session } from './session.ts';
import { receiveData, receiveHeaders, unpadded } from './stream-frames.ts';

const MAX_CONTINUATIONS = 8;

/** Frames of other types are ignored. */
const HANDLERS: Readonly<Record<number, (session: Session, frame: Frame) => void>> = {
  [TYPE.data]: receiveData,
  [TYPE.priority]: receivePriority,
  [TYPE.reset]: receiveReset,
  [TYPE.settings]: receiveSettings,
  [TYPE.ping]: receivePing,
  [TYPE.goaway]: receiveGoaway,
  [TYPE.windowUpdate]: receiveWindowUpdate,
  [TYPE.altsvc]: receiveAltsvc,
  [TYPE.origin]: receiveOrigin,
};

export class Receiver {
  frames = 0;
  private readonly session: Session;
  private input = EMPTY;
  /** The part of the client's preface that has not arrived yet. */
  private preface: string;
  /** The header block that awaits a CONTINUATION frame. */
  private block: Frame | undefined;
  private continuations = 0;
  /** The token bucket for RST_STREAM frames, and the second in which it was last filled. */
  private resets: number;
  private filledAt = 0;

  constructor(session: Session) {
    this.session = session;
    this.preface = session.options.isServer ? PREFACE : '';
    this.resets = session.options.resetBurst;
  }

  /** Handles all frames that `bytes` completes. The receiver keeps `bytes`, so the caller must not change them. */
  receive(bytes: Buffer): void {
    const { session } = this;
    if (session.ignoresInput) return;
    this.input = this.input.length === 0 ? bytes : Buffer.concat([this.input, bytes]);
    if (this.preface !== '') {
      const start = this.input.toString('latin1', 0, this.preface.length);
      if (!this.preface.startsWith(start)) return fatalError(session, ERROR.badPreface);
      this.preface = this.preface.slice(start.length);
      this.input = this.input.subarray(start.length);
    }
    for (let frame = this.next(); frame !== undefined; frame = this.next()) this.handle(frame);
  }

  private next(): Frame | undefined {
    const { session, input } = this;
    if (input.length < HEADER_SIZE || session.ignoresInput || !session.wantsRead) return undefined;
    const size = input.readUIntBE(0, 3);
    const type = input.readUInt8(3);
    const flags = input.readUInt8(4);
    if (this.frames === 0 && (type !== TYPE.settings || flags & FLAG.ack)) {
      session.listener.onError(ERROR.protocol);
      return void session.terminate(CODE.protocol);
    }
    if (size > session.local[SETTING.maxFrameSize]) return void session.terminate(CODE.frameSize);
    const end = HEADER_SIZE + size;
    if (input.length < end) return undefined;
    this.input = input.subarray(end);
    return { type, flags, id: readUint31(input, 5), payload: input.subarray(HEADER_SIZE, end) };
  }

  private handle(frame: Frame): void {
    const { session, block } = this;
    const { type } = frame;
    if (block !== undefined || type === TYPE.continuation) {
      if (type !== TYPE.continuation || frame.id !== block?.id) return session.terminate(CODE.protocol);
      if (++this.continuations > MAX_CONTINUATIONS) return fatalError(session, ERROR.tooManyContinuations);
      const flags = block.flags | (frame.flags & FLAG.endHeaders);
      return this.collect({ ...block, flags, payload: Buffer.concat([block.payload, frame.payload]) });
    }
    // The assumed limit applies only until the peer's first SETTINGS frame.
    if (this.frames++ === 0) session.remote[SETTING.maxConcurrentStreams] = 0xffff_ffff;
    if (type === TYPE.headers || type === TYPE.pushPromise) {
      const payload = unpadded(frame);
      this.continuations = 0;
      return payload === undefined ? connectionError(session) : this.collect({ ...frame, payload });
    }
    HANDLERS[type]?.(session, frame);
    if (type === TYPE.reset && session.options.isServer) this.limitResets();
  }

  private collect(block: Frame): void {
    this.block = block.flags & FLAG.endHeaders ? undefined : block;
    if (this.block === undefined) receiveHeaders(this.session, block);
  }

  /** Sends GOAWAY to a client that resets streams too fast, which is nghttp2's defence against rapid resets. */
  private limitResets(): void {
    const { session } = this;
    const { resetBurst, resetRate } = session.options;
    if (this.resets < 0 || session.sentGoaway !== undefined) return;
    const second = Math.floor(session.listener.now() / 1e6);
    this.resets = Math.min(resetBurst, this.resets + (second - this.filledAt) * resetRate) - 1;
    this.filledAt = second;
    if (this.resets < 0) session.goaway(CODE.internal, session.lastReceivedId);
  }
}
