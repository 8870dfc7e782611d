/**
 * Names WebSocket messages by their type, and pairs them with their responses. The protocol itself has no responses.
 * Pings and Socket.IO's acknowledgements are paired exactly. Any other message of the server responds to the message
 * with which it shares the most values, among those that the server has read. If there is none, it is a push.
 */
import { isUtf8 } from 'node:buffer';
import type { Call, Decoder, Messages, WebSocketUpgrade } from './decoder.ts';
import { maskedKey } from './masks.ts';
import { FrameReader, type WebSocketMessage } from './websocket-frames.ts';

interface Described {
  /** The type of the message, without ids. */
  readonly type: string;
  readonly text: string;
  /** Set for the messages of the protocol itself, which carry no data of the application. */
  readonly isControl?: boolean;
  /** Set if the protocol defines the pairing: a request and its response have the same key. */
  readonly asks?: string | undefined;
  readonly answers?: string | undefined;
  readonly isError?: boolean;
  /** Set if the pairing must be inferred: the values in JSON, or the words of other text. */
  readonly values?: readonly unknown[];
  readonly id?: unknown;
}

interface Waiting {
  readonly call: Call;
  readonly message: Described;
}

/** Longer messages are not parsed, and only their start is kept. */
const MAX_PARSED = 65_536;
const MAX_HEX = 16;
const MAX_VALUES = 32;
/** Most old messages without a response are one-way, so only the latest ones are candidates. */
const MAX_WAITING = 64;
/** The fields that usually hold the type of a JSON message. */
const TYPE_FIELDS = ['type', 'event', 'method', 'action', 'command', 'cmd', 'op', 'kind', 'msg', 'a', 't'];
const ENGINE_IO_TYPES = ['open', 'close', 'ping', 'pong', '', 'upgrade', 'noop'];
const SOCKET_IO_TYPES = ['connect', 'disconnect', 'event', 'ack', 'connect error', 'event', 'ack'];
/** A Socket.IO packet has a type, a number of attachments, a namespace, an id for its acknowledgement, and JSON. */
const SOCKET_IO_PACKET = /^4([0-6])(?:\d+-)?(?:(\/[^,]*),?)?(\d*)(?:\["([^"\\]*)")?/;

function parsed(text: string): Readonly<Record<string, unknown>> {
  if (!/^\s*[[{]/.test(text)) return {};
  try {
    return JSON.parse(text) as Record<string, unknown>;
  } catch {
    return {};
  }
}

/** Returns the first strings and numbers, outermost first. */
function valuesIn(json: object): readonly unknown[] {
  const queue: unknown[] = [json];
  const values: unknown[] = [];
  for (const value of queue) {
    if (typeof value === 'string' || typeof value === 'number') values.push(value);
    else if (typeof value === 'object' && value !== null) queue.push(...Object.values(value).slice(0, MAX_VALUES));
    if (values.length === MAX_VALUES) break;
  }
  return values;
}

function describeText(text: string): Described {
  const json = parsed(text);
  const isType = (value: unknown): value is string => typeof value === 'string' && /^[\w./:-]{1,64}$/.test(value);
  // Text protocols such as STOMP start with a command in capitals.
  const type = [...TYPE_FIELDS, '0'].map((field) => json[field]).find(isType) ?? /^[A-Z]{2,12}(?=\s|$)/.exec(text)?.[0];
  const values = Object.keys(json).length > 0 ? valuesIn(json) : [text, ...text.split(/\s+/, MAX_VALUES)];
  const isError = Boolean(json.error) || type?.toLowerCase() === 'error';
  return { type: maskedKey(type ?? ''), text, values, id: json.id, isError };
}

function describeEngineIo(text: string): Described {
  const [, code, namespace = '/', id, event] = SOCKET_IO_PACKET.exec(text) ?? [];
  const type = code === undefined ? ENGINE_IO_TYPES[Number.parseInt(text.charAt(0))] : SOCKET_IO_TYPES[Number(code)];
  if (!type) return { ...describeText(text.replace(/^4/, '')), text };
  const key = `${namespace} ${id}`;
  if (type === 'event')
    return { type: (event ?? type).split(' ', 4).map(maskedKey).join(' '), text, asks: id ? key : undefined };
  if (type === 'ack') return { type, text, answers: key };
  const control = { type, text: `${text} (${type})`, isControl: true };
  if (type === 'ping') return { ...control, asks: 'heartbeat' };
  if (type === 'pong') return { ...control, answers: 'heartbeat' };
  return type.startsWith('connect') ? { ...control, asks: key, answers: key, isError: type !== 'connect' } : control;
}

/** Programs often send text in binary frames. */
const isText = (payload: Buffer): boolean =>
  isUtf8(payload) && !/[^\t\n\r -\xff]/.test(payload.toString('latin1', 0, MAX_PARSED));

function formatBinary(payload: Buffer): string {
  const hex = payload.toString('hex', 0, MAX_HEX).replace(/..\B/g, '$& ');
  return `(binary, ${payload.length} B) ${hex}${payload.length > MAX_HEX ? ' …' : ''}`.trimEnd();
}

function describe({ type, payload }: WebSocketMessage, isEngineIo: boolean): Described {
  if (payload === undefined) return { type: '', text: '(compressed)', values: [] };
  if (type === 'ping') return { type, text: type, isControl: true, asks: `ping ${payload.toString('hex')}` };
  if (type === 'pong') return { type, text: type, isControl: true, answers: `ping ${payload.toString('hex')}` };
  if (type === 'close') {
    const reason = payload.length < 2 ? '' : ` ${payload.readUInt16BE()} ${payload.toString('utf8', 2)}`;
    return { type, text: `${type}${reason}`.trimEnd(), isControl: true };
  }
  // In Engine.IO, a binary message is an attachment of the packet before it.
  if (type === 'binary' && isEngineIo) return { type, text: formatBinary(payload) };
  if (type === 'binary' && !isText(payload)) return { type, text: formatBinary(payload), values: [] };
  const text = payload.toString('utf8', 0, MAX_PARSED) || '(empty)';
  return isEngineIo ? describeEngineIo(text) : describeText(text);
}

const nameOf = ({ type }: Described): string => `WS ${type}`.trimEnd();

/** Returns the index of the request to which a message of the server responds, or -1. */
function requestIndex(waiting: readonly Waiting[], response: Described, readAt: WebSocketReads): number {
  const { answers, values, id } = response;
  if (answers !== undefined) return waiting.findIndex(({ message }) => message.asks === answers);
  if (values === undefined) return -1;
  const candidates = waiting.flatMap(({ call, message }, index) => {
    const at = readAt(call);
    const hasOtherId = id !== undefined && message.id !== undefined && id !== message.id;
    if (at === undefined || message.values === undefined || hasOtherId) return [];
    return { index, at, shared: message.values.filter((value) => values.includes(value)).length };
  });
  // Without shared values, the server most likely handles its latest read, in order.
  return candidates.sort((a, b) => b.shared - a.shared || b.at - a.at)[0]?.index ?? -1;
}

/** Returns a number that is greater for each later read of the server, or undefined if it has not read the request. */
type WebSocketReads = (call: Call) => number | undefined;

export function webSocketDecoder(messages: Messages, { target }: WebSocketUpgrade, readAt: WebSocketReads): Decoder {
  const isEngineIo = /[?&]EIO=\d/.test(target);
  const fromClient = new FrameReader();
  const fromServer = new FrameReader();
  const waiting: Waiting[] = [];
  /** The names of the requests that have had a response. */
  const answered = new Set<string>();
  const oneWay = (message: Described): void =>
    messages.message(nameOf(message), { text: `WS ${message.text}`, isControl: message.isControl, isOneWay: true });
  const send = (message: Described): void => {
    const { text, isControl, asks, values } = message;
    if (asks === undefined && values === undefined) return oneWay(message);
    const name = nameOf(message);
    const isOneWay = asks === undefined && !answered.has(name);
    const call = messages.request(name, undefined, { text: `WS ${text}`, isControl, isOneWay });
    if (waiting.push({ call, message }) > MAX_WAITING) waiting.shift();
  };
  const respond = (message: Described): void => {
    const index = requestIndex(waiting, message, readAt);
    if (index < 0) return oneWay(message);
    const [{ call }] = waiting.splice(index, 1) as [Waiting];
    answered.add(call.name);
    messages.response(call, message.isError === true, undefined, message.text);
  };
  return {
    fromClient(bytes) {
      for (const message of fromClient.read(bytes)) send(describe(message, isEngineIo));
    },
    fromServer(bytes) {
      for (const message of fromServer.read(bytes)) respond(describe(message, isEngineIo));
    },
  };
}
