/** Handles the incoming frames that control a session or a stream. */
import { connectionError, fatalError, streamError } from './errors.ts';
import { CODE, EMPTY, ERROR, FLAG, MAX_31_BITS, MAX_PAYLOAD, SETTING, TYPE } from './frames.ts';
import { decodePriority, decodeSettings, readUint31, type Frame } from './frames.ts';
import type { Session } from './session.ts';

/** A peer is flooding the session if this many acknowledgements are waiting to be sent. */
const MAX_WAITING_ACKS = 1000;

function acknowledge(session: Session, type: number, payload: Buffer): void {
  if (session.urgent.length >= MAX_WAITING_ACKS) fatalError(session, ERROR.flooded);
  else if (!session.isClosing) session.urgent.push({ type, flags: FLAG.ack, id: 0, payload });
}

export function receivePriority(session: Session, { id, payload }: Frame): void {
  if (payload.length !== 5) return connectionError(session, CODE.frameSize);
  const priority = decodePriority(payload);
  if (id === 0 || priority.parent === id) return connectionError(session);
  const stream = session.streams.get(id);
  if (stream !== undefined && session.options.isServer) stream.weight = priority.weight;
  session.listener.onPriority(id, priority);
}

export function receiveReset(session: Session, { id, payload }: Frame): void {
  if (payload.length !== 4) return connectionError(session, CODE.frameSize);
  if (id === 0 || session.isIdle(id)) return connectionError(session);
  session.close(id, payload.readUInt32BE(0));
}

/** Returns the error code for an invalid setting of the peer. */
function errorOfSetting({ options, remote }: Session, id: number, value: number): number | undefined {
  if (id === SETTING.initialWindowSize) return value > MAX_31_BITS ? CODE.flowControl : undefined;
  const isInvalid =
    (id === SETTING.enablePush && value > (options.isServer ? 1 : 0)) ||
    (id === SETTING.maxFrameSize && (value < MAX_PAYLOAD || value >= 2 ** 24)) ||
    (id === SETTING.enableConnectProtocol && (value > 1 || (!options.isServer && value < remote[id])));
  return isInvalid ? CODE.protocol : undefined;
}

export function receiveSettings(session: Session, { id, flags, payload }: Frame): void {
  const isAck = (flags & FLAG.ack) !== 0;
  if (payload.length % 6 !== 0 || (isAck && payload.length > 0)) return connectionError(session, CODE.frameSize);
  if (id !== 0) return connectionError(session);
  if (isAck) return applyLocalSettings(session);
  const settings = decodeSettings(payload);
  if (settings.length > session.options.maxSettings) return session.terminate(CODE.enhanceYourCalm);
  for (const [setting, value] of settings) {
    const code = errorOfSetting(session, setting, value);
    if (code !== undefined) return connectionError(session, code);
    if (setting === SETTING.headerTableSize) session.encoder.limit(value);
    if (setting === SETTING.initialWindowSize)
      for (const stream of session.streams.values()) {
        stream.sendWindow += value - session.remote[setting];
        if (stream.sendWindow > MAX_31_BITS) session.reset(stream.id, CODE.flowControl);
        session.resume(stream.id);
      }
    session.remote[setting] = value;
  }
  acknowledge(session, TYPE.settings, EMPTY);
  session.listener.onSettings(settings);
}

function applyLocalSettings(session: Session): void {
  const settings = session.unacknowledged.shift();
  if (settings === undefined) return connectionError(session);
  for (const [setting, value] of settings) {
    if (setting === SETTING.headerTableSize) session.decoder.limit(value);
    if (setting === SETTING.initialWindowSize)
      for (const stream of session.streams.values()) {
        stream.window.size = value;
        session.consume(stream.id, 0);
      }
    session.local[setting] = value;
  }
  session.listener.onSettingsAck();
}

export function receivePing(session: Session, { id, flags, payload }: Frame): void {
  if (payload.length !== 8) return connectionError(session, CODE.frameSize);
  if (id !== 0) return connectionError(session);
  const isAck = (flags & FLAG.ack) !== 0;
  if (!isAck) acknowledge(session, TYPE.ping, payload);
  session.listener.onPing(payload, isAck);
}

export function receiveGoaway(session: Session, { id, payload }: Frame): void {
  if (payload.length < 8) return connectionError(session, CODE.frameSize);
  const lastId = readUint31(payload, 0);
  const isInvalid = (lastId > 0 && !session.isLocal(lastId)) || lastId > (session.receivedGoaway ?? MAX_31_BITS);
  if (id !== 0 || isInvalid) return connectionError(session);
  session.receivedGoaway = lastId;
  session.listener.onGoaway(payload.readUInt32BE(4), lastId, payload.subarray(8));
  session.refuseAfter(lastId, true);
}

export function receiveWindowUpdate(session: Session, { id, payload }: Frame): void {
  if (payload.length !== 4) return connectionError(session, CODE.frameSize);
  if (session.isIdle(id)) return connectionError(session);
  const target = id === 0 ? session : session.streams.get(id);
  const increment = readUint31(payload, 0);
  if (target === undefined) return;
  if (increment === 0) return connectionError(session);
  if (target.sendWindow + increment > MAX_31_BITS)
    return id === 0 ? connectionError(session, CODE.flowControl) : streamError(session, id, CODE.flowControl);
  target.sendWindow += increment;
  session.resume(id);
}

/** Handles an ALTSVC frame (RFC 7838), which names either an origin or a stream. */
export function receiveAltsvc(session: Session, { id, payload }: Frame): void {
  if (session.options.isServer) return;
  const end = payload.length < 2 ? Infinity : 2 + payload.readUInt16BE(0);
  if (end > payload.length) return connectionError(session, CODE.frameSize);
  const origin = payload.toString('latin1', 2, end);
  const value = payload.toString('latin1', end);
  if ((id === 0) === (origin === '') || value === '') return session.listener.onInvalidFrame();
  if (id === 0 || session.streams.has(id)) session.listener.onAltsvc(id, origin, value);
}

/** Handles an ORIGIN frame (RFC 8336). */
export function receiveOrigin(session: Session, { id, payload }: Frame): void {
  if (session.options.isServer || id !== 0) return;
  const origins: string[] = [];
  for (let at = 0; at < payload.length;) {
    const end = at + 2 > payload.length ? Infinity : at + 2 + payload.readUInt16BE(at);
    if (end > payload.length) return;
    if (end > at + 2) origins.push(payload.toString('latin1', at + 2, end));
    at = end;
  }
  session.listener.onOrigin(origins);
}
