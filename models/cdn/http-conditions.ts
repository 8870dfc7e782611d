/** Conditional requests (RFC 9110, 13): a cache asks whether an answer has changed, and says so to who asks it. */
import { missingIn, partFrom, partOf, rangeIn, strongTag, type Pieces } from './byte-ranges.ts';
import { parseHttpDate } from './http-date.ts';
import { listed, lowerCased, type HttpHeaders, type HttpRequest, type HttpResponse } from './http-message.ts';

const CONDITIONS = ['if-none-match', 'if-modified-since', 'if-match', 'if-unmodified-since', 'if-range'];
/** What a 304 repeats (RFC 9110, 15.4.5), with the age that every answer of a cache has. */
const REPEATED = ['age', 'cache-control', 'content-location', 'date', 'etag', 'expires', 'last-modified', 'vary'];

/** The fields to ask upstream with: the caller's conditions are judged here, by what is stored. */
export function askingAgain(headers: HttpHeaders, stored: { readonly headers: HttpHeaders } | undefined): HttpHeaders {
  const asked = Object.entries(headers).filter(([name]) => !CONDITIONS.includes(name));
  const { etag, 'last-modified': modified } = stored?.headers ?? {};
  if (etag !== undefined) asked.push(['if-none-match', etag]);
  if (modified !== undefined) asked.push(['if-modified-since', modified]);
  return Object.fromEntries(asked);
}

/**
 * The same for a cache that keeps pieces: it asks for the part that its caller wants, or for what is missing of the whole, if that still belongs to what it has
 * (RFC 9111, 3.4 and 4.3.1).
 */
export function askingForPiece(
  headers: HttpHeaders,
  stored: { readonly headers: HttpHeaders; readonly pieces?: Pieces } | undefined,
): HttpHeaders {
  const condition = headers['if-range'];
  const theirs: HttpHeaders = condition === undefined ? {} : { 'if-range': condition };
  const again = { ...askingAgain(headers, stored), ...theirs };
  // What it has would do, if it is still so.
  if (stored?.pieces === undefined || partFrom(stored.pieces, stored.headers, headers) !== undefined) return again;
  const plain = askingAgain(headers, undefined);
  if (rangeIn(headers['range'], stored.pieces.length) !== undefined) return { ...plain, ...theirs };
  const [missing, tag] = [missingIn(stored.pieces), strongTag(stored.headers)];
  const { range: _, ...whole } = plain;
  if (missing === undefined || tag === undefined) return whole;
  return { ...whole, range: `bytes=${missing.first}-${missing.last}`, 'if-range': tag };
}

/** Addresses of which nothing stored is valid after this answer to a request that changes something (RFC 9111, 4.4). */
export function changedBy(url: string, { status, headers }: HttpResponse): readonly string[] {
  const { location, 'content-location': content } = lowerCased(headers);
  return status < 400 ? [url, location, content].filter((one) => one !== undefined) : [];
}

/** Fields that are about one connection (RFC 9110, 7.6.1): they are neither kept nor passed on. */
const OF_A_CONNECTION = ['connection', 'keep-alive', 'proxy-connection', 'te', 'transfer-encoding', 'upgrade'];
/** Fields that are meant for one proxy (RFC 9111, 3.1). */
const OF_A_PROXY = ['proxy-authenticate', 'proxy-authentication-info', 'proxy-authorization'];
/** What a 304 says of them is about itself (RFC 9111, 3.2). */
const OF_THE_BODY = ['content-encoding', 'content-length', 'content-range', 'content-type'];

const without = (headers: HttpHeaders, names: readonly string[]): HttpHeaders =>
  Object.fromEntries(Object.entries(headers).filter(([name]) => !names.includes(name)));

/**
 * An upstream's answer as it is kept and passed on, with names in small letters; after a 304 what is stored, with what is new about it
 * (RFC 9111, 4.3.4).
 */
export function understood(answer: HttpResponse, stored: HttpResponse | undefined): HttpResponse {
  const lower = lowerCased(answer.headers);
  const named = listed(lower['connection']).map((name) => name.toLowerCase());
  const headers = without(lower, [...OF_A_CONNECTION, ...OF_A_PROXY, ...named]);
  if (answer.status !== 304 || stored === undefined) return { ...answer, headers };
  const { status, body } = stored;
  return { status, headers: { ...without(stored.headers, ['age', 'date']), ...without(headers, OF_THE_BODY) }, body };
}

/** By weak comparison. */
const tag = (value: string): string => value.replace(/^W\//, '');

function isUnchanged(asked: HttpHeaders, { headers }: HttpResponse): boolean {
  // Without a date of its own change it changed at the latest when it was made.
  const { etag, date, 'last-modified': modified = date } = headers;
  const tags = asked['if-none-match'];
  if (tags !== undefined)
    return tags.trim() === '*' || (etag !== undefined && listed(tags).some((one) => tag(one) === tag(etag)));
  const since = parseHttpDate(asked['if-modified-since']);
  const changed = parseHttpDate(modified);
  return since !== undefined && changed !== undefined && changed <= since;
}

/** The answer as the caller has asked for it: without a body after `HEAD`, as 304 when the caller has it already, or the part that it wants. */
export function answerTo({ method }: HttpRequest, asked: HttpHeaders, response: HttpResponse): HttpResponse {
  const { status, headers } = response;
  if ((status === 200 || status === 206) && isUnchanged(asked, response)) {
    return {
      status: 304,
      headers: Object.fromEntries(Object.entries(headers).filter(([name]) => REPEATED.includes(name))),
    };
  }
  return method === 'HEAD' ? { status, headers } : partOf(response, asked);
}
