/** Conditional requests (RFC 9110, 13): revalidation with the upstream, and 304 responses to clients. */
import { missingIn, partFrom, partOf, rangeIn, strongTag, type Pieces } from './byte-ranges.ts';
import { parseHttpDate } from './http-date.ts';
import { splitList, lowerCased, type HttpHeaders, type HttpRequest, type HttpResponse } from './http-message.ts';

const CONDITIONS = ['if-none-match', 'if-modified-since', 'if-match', 'if-unmodified-since', 'if-range'];
/** The header fields that a 304 repeats (RFC 9110, 15.4.5), plus `Age`, which every cached response has. */
const REPEATED = ['age', 'cache-control', 'content-location', 'date', 'etag', 'expires', 'last-modified', 'vary'];

/**
 * Builds the headers for revalidating a stored response. The client's own conditions are removed, because this cache
 * evaluates them.
 */
export function revalidationHeaders(
  headers: HttpHeaders,
  stored: { readonly headers: HttpHeaders } | undefined,
): HttpHeaders {
  const asked = Object.entries(headers).filter(([name]) => !CONDITIONS.includes(name));
  const { etag, 'last-modified': modified } = stored?.headers ?? {};
  if (etag !== undefined) asked.push(['if-none-match', etag]);
  if (modified !== undefined) asked.push(['if-modified-since', modified]);
  return Object.fromEntries(asked);
}

/**
 * Builds the upstream headers for a cache that stores partial content. It requests the client's range, or the missing
 * range if the stored parts are still current (RFC 9111, 3.4 and 4.3.1).
 */
export function rangeRequestHeaders(
  headers: HttpHeaders,
  stored: { readonly headers: HttpHeaders; readonly pieces?: Pieces } | undefined,
): HttpHeaders {
  const condition = headers['if-range'];
  const theirs: HttpHeaders = condition === undefined ? {} : { 'if-range': condition };
  const again = { ...revalidationHeaders(headers, stored), ...theirs };
  // The stored content covers the request, so it only needs revalidation.
  if (stored?.pieces === undefined || partFrom(stored.pieces, stored.headers, headers) !== undefined) return again;
  const plain = revalidationHeaders(headers, undefined);
  if (rangeIn(headers['range'], stored.pieces.length) !== undefined) return { ...plain, ...theirs };
  const missing = missingIn(stored.pieces);
  const tag = strongTag(stored.headers);
  const { range: _, ...whole } = plain;
  if (missing === undefined || tag === undefined) return whole;
  return { ...whole, range: `bytes=${missing.first}-${missing.last}`, 'if-range': tag };
}

/** Returns the URLs that this response to an unsafe request invalidates (RFC 9111, 4.4). */
export function invalidatedUrls(url: string, { status, headers }: HttpResponse): readonly string[] {
  const { location, 'content-location': content } = lowerCased(headers);
  return status < 400 ? [url, location, content].filter((one) => one !== undefined) : [];
}

/** The hop-by-hop header fields, which are neither stored nor forwarded (RFC 9110, 7.6.1). */
const OF_A_CONNECTION = ['connection', 'keep-alive', 'proxy-connection', 'te', 'transfer-encoding', 'upgrade'];
/** The header fields that apply to a single proxy (RFC 9111, 3.1). */
const OF_A_PROXY = ['proxy-authenticate', 'proxy-authentication-info', 'proxy-authorization'];
/** The header fields that a 304 must not update, because they describe its own body (RFC 9111, 3.2). */
const OF_THE_BODY = ['content-encoding', 'content-length', 'content-range', 'content-type'];

const without = (headers: HttpHeaders, names: readonly string[]): HttpHeaders =>
  Object.fromEntries(Object.entries(headers).filter(([name]) => !names.includes(name)));

/**
 * Prepares an upstream response for storing and forwarding: lower-cases the header names and removes hop-by-hop fields.
 * For a 304, returns the stored response with updated headers (RFC 9111, 4.3.4).
 */
export function normaliseResponse(answer: HttpResponse, stored: HttpResponse | undefined): HttpResponse {
  const lower = lowerCased(answer.headers);
  const named = splitList(lower['connection']).map((name) => name.toLowerCase());
  const headers = without(lower, [...OF_A_CONNECTION, ...OF_A_PROXY, ...named]);
  if (answer.status !== 304 || stored === undefined) return { ...answer, headers };
  const { status, body } = stored;
  return { status, headers: { ...without(stored.headers, ['age', 'date']), ...without(headers, OF_THE_BODY) }, body };
}

/** Strips the weakness prefix, for weak comparison of ETags. */
const tag = (value: string): string => value.replace(/^W\//, '');

function isUnchanged(asked: HttpHeaders, { headers }: HttpResponse): boolean {
  // Without `Last-Modified`, `Date` is the latest time at which the resource can have changed.
  const { etag, date, 'last-modified': modified = date } = headers;
  const tags = asked['if-none-match'];
  if (tags !== undefined)
    return tags.trim() === '*' || (etag !== undefined && splitList(tags).some((one) => tag(one) === tag(etag)));
  const since = parseHttpDate(asked['if-modified-since']);
  const changed = parseHttpDate(modified);
  return since !== undefined && changed !== undefined && changed <= since;
}

/**
 * Adapts a response to the request: a 304 if the client's copy is current, no body for `HEAD`, or the requested range.
 */
export function responseForRequest({ method }: HttpRequest, asked: HttpHeaders, response: HttpResponse): HttpResponse {
  const { status, headers } = response;
  if ((status === 200 || status === 206) && isUnchanged(asked, response)) {
    return {
      status: 304,
      headers: Object.fromEntries(Object.entries(headers).filter(([name]) => REPEATED.includes(name))),
    };
  }
  return method === 'HEAD' ? { status, headers } : partOf(response, asked);
}
