/** Handles the incoming frames that carry messages: DATA, HEADERS and PUSH_PROMISE. */
import { connectionError, rejectStream, streamError } from './errors.ts';
import { CATEGORY, CODE, FLAG, SETTING, TYPE, decodePriority, readUint31, type Frame } from './frames.ts';
import type { Field } from './hpack.ts';
import type { MessageRules } from './message.ts';
import type { Session } from './session.ts';
import type { Stream } from './stream.ts';

/** Returns the payload without its padding, or undefined if the padding is longer than the payload. */
export function unpadded({ flags, payload }: Frame): Buffer | undefined {
  if ((flags & FLAG.padded) === 0) return payload;
  const end = payload.length - (payload[0] ?? 0);
  return end < 1 ? undefined : payload.subarray(1, end);
}

export function receiveData(session: Session, frame: Frame): void {
  const { id, flags, payload } = frame;
  const stream = session.streams.get(id);
  const data = unpadded(frame);
  if (id === 0 || data === undefined || session.isIdle(id)) return session.terminate(CODE.protocol);
  if (stream?.hasReceivedEnd) return session.terminate(CODE.streamClosed);
  const isEarly = stream?.state === 'reserved' || (stream?.state === 'opening' && session.isLocal(id));
  if (isEarly) return session.terminate(CODE.protocol);
  if (!session.window.receive(payload.length)) return session.terminate(CODE.flowControl);
  session.consume(0, payload.length);
  if (stream === undefined || stream.state === 'closing') return;
  if (!stream.window.receive(payload.length)) return session.terminate(CODE.flowControl);
  if (session.ignoresInput) return;
  if (data.length < payload.length) session.consume(id, payload.length - data.length);
  if (data.length > 0 && !stream.message.data(data.length))
    return session.terminate(session.options.promotesStreamErrors ? CODE.protocol : CODE.internal);
  if (data.length > 0) session.listener.onData(id, data);
  if ((flags & FLAG.endStream) === 0) return payload.length === 0 ? session.listener.onInvalidFrame() : undefined;
  if (session.streams.get(id) !== stream) return;
  if (stream.message.isComplete) session.listener.onDataEnd(id);
  else rejectStream(session, id, CODE.protocol);
  stream.hasReceivedEnd = true;
  if (stream.message.isComplete) session.closeIfDone(stream);
}

const acceptsStreams = (session: Session): boolean => session.phase === 'open' && session.sentGoaway === undefined;

/** Checks the limit of concurrent streams. Exceeding it is a connection error once the peer has acknowledged it. */
function hasCapacityFor(session: Session, id: number): boolean {
  const { incoming } = session.count;
  if (incoming >= session.local[SETTING.maxConcurrentStreams]) connectionError(session);
  else if (!acceptsStreams(session)) return false;
  else if (incoming >= session.submitted[SETTING.maxConcurrentStreams]) streamError(session, id, CODE.refusedStream);
  else return true;
  return false;
}

/** Advances the stream of a HEADERS frame. Returns the category of the block, or undefined if it is ignored. */
function beginHeaders(session: Session, id: number): number | undefined {
  const { isServer } = session.options;
  const stream = session.streams.get(id);
  if (stream === undefined) {
    if (id === 0 || (isServer ? session.isLocal(id) : session.isIdle(id))) return void connectionError(session);
    if (!session.isIdle(id)) return undefined;
    session.lastReceivedId = id;
    if (!hasCapacityFor(session, id)) return undefined;
    session.open(id, false);
    session.lastProcessedId = id;
    return CATEGORY.request;
  }
  if (stream.hasReceivedEnd) return void connectionError(session, CODE.streamClosed);
  if (stream.state === 'closing') return undefined;
  if (stream.state === 'reserved') {
    if (!hasCapacityFor(session, id)) return undefined;
    session.fulfil(stream);
    return CATEGORY.pushResponse;
  }
  if (isServer || stream.state === 'open') return CATEGORY.other;
  stream.state = 'open';
  return CATEGORY.response;
}

/** Reserves the stream of a PUSH_PROMISE frame. Returns undefined if the block is ignored. */
function beginPromise(session: Session, id: number, promised: number): number | undefined {
  const { options, local, submitted } = session;
  if (options.isServer || local[SETTING.enablePush] === 0 || !session.isLocal(id)) return void connectionError(session);
  if (!acceptsStreams(session)) return undefined;
  if (session.isLocal(promised) || !session.isIdle(promised) || session.isIdle(id))
    return void connectionError(session);
  session.lastReceivedId = promised;
  const parent = session.streams.get(id);
  const isUnwanted = submitted[SETTING.enablePush] === 0 || session.count.reserved >= options.maxReservedStreams;
  if (parent === undefined || parent.state === 'closing' || isUnwanted)
    return void session.reset(promised, CODE.cancel);
  if (parent.hasReceivedEnd) return void connectionError(session, CODE.streamClosed);
  session.open(promised, true).hasSentEnd = true;
  session.lastProcessedId = promised;
  return CATEGORY.request;
}

/** Returns the valid fields of a block, or undefined if the message is malformed. */
function validate(
  session: Session,
  stream: Stream,
  category: number,
  isEnd: boolean,
  all: Field[],
): Field[] | undefined {
  const { message } = stream;
  const { isServer, isStrict } = session.options;
  const allowsProtocol = isServer && session.submitted[SETTING.enableConnectProtocol] === 1;
  const rules: MessageRules = { allowsProtocol, isStrict };
  let fields: Field[] | undefined;
  if (category === CATEGORY.request) fields = message.request(all, rules, stream.isPromised);
  else if (category !== CATEGORY.other || message.awaitsFinalResponse) fields = message.response(all, rules);
  else if (isEnd) fields = message.trailers(all, rules);
  return isEnd && !message.isComplete ? undefined : fields;
}

/** Handles a complete header block, whose payload has no padding. */
export function receiveHeaders(session: Session, { type, flags, id, payload }: Frame): void {
  const isPromise = type === TYPE.pushPromise;
  const prefix = isPromise ? 4 : flags & FLAG.priority ? 5 : 0;
  if (payload.length < prefix) return connectionError(session, CODE.frameSize);
  const priority = prefix === 5 ? decodePriority(payload) : undefined;
  if (priority?.parent === id) return connectionError(session);
  const subject = isPromise ? readUint31(payload, 0) : id;
  const category = isPromise ? beginPromise(session, id, subject) : beginHeaders(session, id);
  // A block that is ignored still changes the compression table.
  const all = session.decoder.decode(payload.subarray(prefix));
  if (all === undefined) return session.terminate(CODE.compression);
  const stream = session.streams.get(subject);
  if (category === undefined || stream === undefined) return;
  if (!session.listener.admits(subject)) return session.reset(subject, CODE.enhanceYourCalm);
  stream.weight = priority?.weight ?? stream.weight;
  const isEnd = !isPromise && (flags & FLAG.endStream) !== 0;
  const fields = validate(session, stream, category, isEnd, all);
  if (fields === undefined) streamError(session, subject, CODE.protocol);
  else session.listener.onHeaders(subject, category, flags, fields);
  stream.hasReceivedEnd = isEnd;
  if (fields !== undefined) session.closeIfDone(stream);
}
