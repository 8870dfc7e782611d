/** The messages of HTTP and WebSocket connections, and how reports show them. */
import { parsedIfJson } from '../base/values/json-text.ts';

export type HeaderList = [name: string, value: string][];

/** A part of a body. The first one travels with the head. */
export interface BodyPart {
  readonly body: Uint8Array;
  readonly isLast: boolean;
}

export interface RequestHead {
  readonly method: string;
  readonly url: string;
  readonly headers: HeaderList;
}

export interface ResponseHead {
  readonly status: number;
  readonly statusText: string;
  readonly headers: HeaderList;
}

export type Frame =
  | ({ readonly type: 'request' } & RequestHead & BodyPart)
  | ({ readonly type: 'response' } & ResponseHead & BodyPart)
  | ({ readonly type: 'body' } & BodyPart)
  | { readonly type: 'upgrade'; readonly url: string; readonly headers: HeaderList }
  | { readonly type: 'upgraded'; readonly protocol: string }
  | { readonly type: 'message' | 'ping' | 'pong'; readonly body: string | Uint8Array }
  | { readonly type: 'close'; readonly code: number; readonly reason: string }
  | { readonly type: 'probe' };

export type FrameOf<Type> = Extract<Frame, { readonly type: Type }>;

/** Node rejects the head of a request or a response that has more bytes. */
export const LONGEST_HEAD = 16_384;

export const sizeOfHeaders = (headers: HeaderList): number =>
  headers.reduce((size, [name, value]) => size + name.length + value.length, 0);

const LONGEST_PATH = 60;
const LONGEST_BINARY = 32;

/** Returns the name of a request in reports, such as `POST /push`. */
export const requestName = (method: string, url: string): string =>
  `${method} ${new URL(url).pathname.slice(0, LONGEST_PATH)}`;

/** Returns the name of a request for a WebSocket or an event stream. */
export function subscriptionOf(frame: FrameOf<'upgrade' | 'request'>): string | undefined {
  if (frame.type === 'upgrade') return requestName('WS', frame.url);
  const isStream = frame.headers.some(([name, value]) => name === 'accept' && value === 'text/event-stream');
  return isStream && frame.method === 'GET' ? requestName('GET', frame.url) : undefined;
}

/** Returns a body as parsed JSON or as text, and otherwise its first bytes. */
export function shownBody(body: string | Uint8Array): unknown {
  if (body.length === 0) return undefined;
  if (typeof body === 'string') return parsedIfJson(body);
  const text = new TextDecoder().decode(body);
  if (!/[^\P{Cc}\t\n\r]|\uFFFD/u.test(text)) return parsedIfJson(text);
  const hex = Buffer.from(body.subarray(0, LONGEST_BINARY)).toString('hex');
  return `${body.length} bytes: ${hex}${body.length > LONGEST_BINARY ? '…' : ''}`;
}

export function shownFrame(frame: Frame | undefined): unknown {
  if (frame?.type === 'close') return { code: frame.code, ...(frame.reason && { reason: frame.reason }) };
  const query = frame !== undefined && 'url' in frame ? new URL(frame.url).search : '';
  const body = frame !== undefined && 'body' in frame ? shownBody(frame.body) : undefined;
  return query === '' ? body : { query, body };
}
