/**
 * The state of an HTTP/2 session (RFC 9113): its settings, streams, windows and queues of outgoing frames.
 *
 * It follows nghttp2 in the order of frames, in its limits and in its reaction to errors, because Node's library and
 * programs depend on them. Simplification: streams share the connection in turn, whatever their priority.
 */
import { EMPTY, ERROR, MAX_31_BITS, MAX_PAYLOAD, SETTING, TYPE, CODE, decodeSettings, uint32 } from './frames.ts';
import type { Frame, Priority, SettingList } from './frames.ts';
import { Decoder, Encoder, type Field } from './hpack.ts';
import { ReceiveWindow, Stream, type Body } from './stream.ts';

export interface SessionOptions {
  readonly isServer: boolean;
  readonly maxEncoderTable: number;
  readonly maxReservedStreams: number;
  readonly maxHeaderBlock: number;
  /** The peer's limit of concurrent streams until its first SETTINGS frame arrives. */
  readonly peerMaxStreams: number;
  readonly padding: 'none' | 'aligned' | 'max';
  readonly maxSettings: number;
  /** The token bucket for RST_STREAM frames that a server receives. The rate is per second. */
  readonly resetBurst: number;
  readonly resetRate: number;
  /** Whether a field is dropped if its value begins or ends with whitespace. */
  readonly isStrict: boolean;
  /** Whether a malformed message ends the session instead of its stream. */
  readonly promotesStreamErrors: boolean;
}

/** The events of a session. A listener may call back into the session. */
export interface SessionListener {
  /** Returns the time in microseconds. */
  now(): number;
  /** A header block begins. Returns false to reject its stream. */
  admits(id: number): boolean;
  onHeaders(id: number, category: number, flags: number, fields: readonly Field[]): void;
  onData(id: number, bytes: Buffer): void;
  onDataEnd(id: number): void;
  onStreamClose(id: number, code: number): void;
  onSettings(settings: SettingList): void;
  onSettingsAck(): void;
  onPing(payload: Buffer, isAck: boolean): void;
  onPriority(id: number, priority: Priority): void;
  onGoaway(code: number, lastId: number, data: Buffer): void;
  onAltsvc(id: number, origin: string, value: string): void;
  onOrigin(origins: string[]): void;
  /** The peer has sent an invalid frame. `error` is given if the program must learn of it. */
  onInvalidFrame(error?: number): void;
  onError(error: number): void;
  onFrameNotSent(id: number, type: number, code: number): void;
}

/** A HEADERS or PUSH_PROMISE frame. Its fields are compressed when it is sent. */
export interface HeaderItem {
  readonly kind: 'request' | 'response' | 'information' | 'trailers' | 'promise';
  readonly id: number;
  readonly fields: readonly Field[];
  readonly body?: Body | undefined;
  readonly priority?: Priority | undefined;
  readonly promised?: number;
  /** The error code, if a request was reset before it was sent. */
  cancelled?: number;
}

export interface ControlItem extends Frame {
  readonly kind?: undefined;
  /** Called when the frame has been serialised. */
  readonly sent?: () => void;
}

const UNLIMITED = 0xffff_ffff;
const DEFAULT_WINDOW = 65_535;

type Settings = Record<(typeof SETTING)[keyof typeof SETTING], number> & Record<number, number>;

const defaultSettings = (): Settings => ({
  [SETTING.headerTableSize]: 4096,
  [SETTING.enablePush]: 1,
  [SETTING.maxConcurrentStreams]: UNLIMITED,
  [SETTING.initialWindowSize]: DEFAULT_WINDOW,
  [SETTING.maxFrameSize]: MAX_PAYLOAD,
  [SETTING.maxHeaderListSize]: UNLIMITED,
  [SETTING.enableConnectProtocol]: 0,
});

export class Session {
  readonly options: SessionOptions;
  readonly listener: SessionListener;
  readonly encoder: Encoder;
  readonly decoder: Decoder = new Decoder();
  /** This side's settings: those that the peer has acknowledged, and those that were submitted last. */
  readonly local: Settings = defaultSettings();
  readonly submitted: Settings = defaultSettings();
  readonly remote: Settings = defaultSettings();
  readonly unacknowledged: SettingList[] = [];
  readonly streams: Map<number, Stream> = new Map();
  /** The numbers of concurrent streams by initiator, and of streams that the peer has promised. */
  readonly count: Record<'outgoing' | 'incoming' | 'reserved', number> = { outgoing: 0, incoming: 0, reserved: 0 };
  readonly window: ReceiveWindow = new ReceiveWindow(DEFAULT_WINDOW);
  sendWindow: number = DEFAULT_WINDOW;
  /** The queues in order of precedence: SETTINGS and PING, other frames, headers that start a stream, and bodies. */
  readonly urgent: ControlItem[] = [];
  readonly regular: (ControlItem | HeaderItem)[] = [];
  readonly starting: HeaderItem[] = [];
  readonly sending: Set<Stream> = new Set();
  nextId: number;
  /** The last stream that this side has started, and the last that the peer has tried to start and has started. */
  lastSentId = 0;
  lastReceivedId = 0;
  lastProcessedId = 0;
  /** The last stream ids of the GOAWAY frames that were sent and received. */
  sentGoaway: number | undefined;
  receivedGoaway: number | undefined;
  /** A session is `terminating` while its final GOAWAY waits to be sent. */
  phase: 'open' | 'terminating' | 'terminated' = 'open';
  ignoresInput = false;

  constructor(options: SessionOptions, listener: SessionListener) {
    this.options = options;
    this.listener = listener;
    this.encoder = new Encoder(options.maxEncoderTable);
    this.nextId = options.isServer ? 2 : 1;
    this.remote[SETTING.maxConcurrentStreams] = options.peerMaxStreams;
  }

  get wantsRead(): boolean {
    if (this.phase === 'terminated') return false;
    return this.streams.size > 0 || (this.sentGoaway === undefined && this.receivedGoaway === undefined);
  }

  get wantsWrite(): boolean {
    if (this.phase === 'terminated') return false;
    const hasData = this.sending.size > 0 && this.sendWindow > 0;
    return this.urgent.length > 0 || this.regular.length > 0 || hasData || (this.starting.length > 0 && this.mayStart);
  }

  get isClosing(): boolean {
    return this.phase !== 'open' || !(this.wantsRead || this.wantsWrite);
  }

  /** Whether the peer allows another concurrent stream. */
  get mayStart(): boolean {
    return this.count.outgoing < this.remote[SETTING.maxConcurrentStreams];
  }

  // Streams.

  isLocal(id: number): boolean {
    return id > 0 && (id % 2 === 0) === this.options.isServer;
  }

  /** Whether no frame has started this stream yet. */
  isIdle(id: number): boolean {
    return id > (this.isLocal(id) ? this.lastSentId : this.lastReceivedId);
  }

  open(id: number, isPromised: boolean): Stream {
    const { initialWindowSize } = SETTING;
    const stream = new Stream(id, isPromised, this.remote[initialWindowSize], this.local[initialWindowSize]);
    this.streams.set(id, stream);
    this.tally(stream, 1);
    return stream;
  }

  /** Turns a promised stream into an open one. */
  fulfil(stream: Stream): void {
    this.tally(stream, -1);
    stream.isPromised = false;
    stream.state = 'open';
    this.tally(stream, 1);
  }

  private tally({ id, isPromised }: Stream, change: number): void {
    if (!this.isLocal(id)) this.count[isPromised ? 'reserved' : 'incoming'] += change;
    else if (!isPromised) this.count.outgoing += change;
  }

  close(id: number, code: number): void {
    const stream = this.streams.get(id);
    if (stream === undefined) return;
    this.streams.delete(id);
    this.sending.delete(stream);
    this.tally(stream, -1);
    this.listener.onStreamClose(id, code);
  }

  closeIfDone(stream: Stream): void {
    if (stream.hasSentEnd && stream.hasReceivedEnd) this.close(stream.id, CODE.none);
  }

  /** Closes the streams of one initiator that a GOAWAY excludes. */
  refuseAfter(lastId: number, areLocal: boolean): void {
    for (const id of [...this.streams.keys()])
      if (id > lastId && this.isLocal(id) === areLocal) this.close(id, CODE.refusedStream);
  }

  /** Lets a stream send, because it has new data or a larger window. */
  resume(id: number): void {
    const stream = this.streams.get(id);
    if (stream?.body !== undefined && stream.sendWindow > 0) this.sending.add(stream);
  }

  // Submitting frames.

  /** Returns the id of the new stream, or an error number. */
  request(fields: readonly Field[], body: Body | undefined, priority: Priority | undefined): number {
    const id = this.nextId;
    if (priority?.parent === id) return ERROR.invalidArgument;
    if (id > MAX_31_BITS) return ERROR.noStreamId;
    this.nextId += 2;
    this.starting.push({ kind: 'request', id, fields, body, priority });
    return id;
  }

  /** Returns the id of the promised stream, or an error number. */
  promise(id: number, fields: readonly Field[]): number {
    const promised = this.nextId;
    if (promised > MAX_31_BITS) return ERROR.noStreamId;
    this.nextId += 2;
    if (!this.streams.has(id)) return ERROR.streamClosed;
    this.open(promised, true).hasReceivedEnd = true;
    this.regular.push({ kind: 'promise', id, fields, promised });
    return promised;
  }

  headers(item: HeaderItem): void {
    (this.streams.get(item.id)?.state === 'reserved' ? this.starting : this.regular).push(item);
  }

  /** Resets a stream. A request that has not been sent yet is withdrawn instead. */
  reset(id: number, code: number): void {
    const stream = this.streams.get(id);
    if (stream?.state === 'closing') return;
    if (stream !== undefined) stream.state = 'closing';
    else if (this.isLocal(id)) {
      const request = this.starting.find((item) => item.id === id);
      if (request !== undefined) request.cancelled ??= code;
      return;
    }
    this.regular.push({ type: TYPE.reset, flags: 0, id, payload: uint32(code), sent: () => this.close(id, code) });
  }

  settings(payload: Buffer): void {
    const settings = decodeSettings(payload);
    for (const [id, value] of settings) this.submitted[id] = value;
    this.unacknowledged.push(settings);
    this.urgent.push({ type: TYPE.settings, flags: 0, id: 0, payload });
  }

  goaway(code: number, wanted: number, data: Uint8Array = EMPTY, isFinal = false): void {
    if (this.isLocal(wanted)) return;
    const lastId = Math.min(wanted, this.sentGoaway ?? MAX_31_BITS);
    const sent = (): void => {
      this.sentGoaway = lastId;
      if (isFinal) this.phase = 'terminated';
      this.refuseAfter(lastId, false);
    };
    const payload = Buffer.concat([uint32(lastId), uint32(code), data]);
    this.regular.push({ type: TYPE.goaway, flags: 0, id: 0, payload, sent });
  }

  /** Ends the session with a final GOAWAY. */
  terminate(code: number): void {
    if (this.phase !== 'open') return;
    this.phase = 'terminating';
    this.ignoresInput = true;
    this.goaway(code, this.lastProcessedId, EMPTY, true);
  }

  // Flow control.

  /** Returns bytes that the program has read to the window of a stream, or with id 0 to that of the session. */
  consume(id: number, count: number): void {
    const window = id === 0 ? this.window : this.streams.get(id)?.window;
    if (window !== undefined) this.grant(id, window, window.consume(count));
  }

  resizeWindow(size: number): void {
    this.grant(0, this.window, this.window.resize(size));
  }

  private grant(id: number, window: ReceiveWindow, increment: number): void {
    if (increment === 0) return;
    window.isUpdating = true;
    const sent = (): void => {
      window.isUpdating = false;
      if (!this.streams.get(id)?.hasReceivedEnd) this.consume(id, 0);
    };
    this.regular.push({ type: TYPE.windowUpdate, flags: 0, id, payload: uint32(increment), sent });
  }
}
