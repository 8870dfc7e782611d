/**
 * Range requests (RFC 9110, 14) and the combining of partial content (RFC 9111, 3.4).
 *
 * Each character of a string body counts as one byte, and other bodies are indivisible. Only single ranges are
 * supported. A request for several ranges gets the whole body, which HTTP allows.
 */
import { parseHttpDate } from './http-date.ts';
import type { HttpHeaders, HttpResponse } from './http-message.ts';

/** A byte range that includes both ends. */
export interface ByteRange {
  readonly first: number;
  readonly last: number;
}

/** The stored parts of a body. */
export interface Pieces {
  readonly length: number;
  /** The parts in order, with a gap between any two. */
  readonly pieces: readonly { readonly first: number; readonly text: string }[];
}

/**
 * Parses a `Range` header. Returns `none` if the range is unsatisfiable, or undefined (the whole body) if the header is
 * absent or malformed.
 */
export function rangeIn(value: string | undefined, length: number): ByteRange | 'none' | undefined {
  const [, first, last = '', suffix] = /^\s*bytes\s*=\s*(?:(\d+)-(\d*)|-(\d+))\s*$/i.exec(value ?? '') ?? [];
  if (suffix !== undefined) {
    const bytes = Math.min(Number(suffix), length);
    return bytes === 0 ? 'none' : { first: length - bytes, last: length - 1 };
  }
  if (first === undefined || (last !== '' && Number(last) < Number(first))) return undefined;
  if (Number(first) >= length) return 'none';
  return { first: Number(first), last: last === '' ? length - 1 : Math.min(Number(last), length - 1) };
}

/** Returns the ETag if it is a strong validator. */
export const strongTag = ({ etag }: HttpHeaders): string | undefined =>
  etag?.startsWith('"') === true ? etag : undefined;

/** Evaluates `If-Range`: whether the client's parts belong to the current representation (RFC 9110, 13.1.5). */
function isOfSamePage(condition: string | undefined, headers: HttpHeaders): boolean {
  if (condition === undefined) return true;
  if (/^\s*(W\/)?"/.test(condition)) return condition.trim() === strongTag(headers);
  const [asked, modified, date] = [condition, headers['last-modified'], headers['date']].map(parseHttpDate);
  // A modification date less than a second before `Date` is a weak validator, because the resource may have changed
  // again in that second.
  return asked !== undefined && asked === modified && date !== undefined && date - modified >= 1_000_000;
}

const sliceOf = ({ first, last }: ByteRange, text: string, from = 0): string =>
  text.slice(first - from, last - from + 1);

const partial = (headers: HttpHeaders, range: ByteRange, length: number, body: string): HttpResponse => ({
  status: 206,
  headers: { ...headers, 'content-range': `bytes ${range.first}-${range.last}/${length}` },
  body,
});

const unsatisfiable = (length: number): HttpResponse => ({
  status: 416,
  headers: { 'content-range': `bytes */${length}` },
});

/** Returns the range of a response that the request headers ask for, or the whole response. */
export function partOf(response: HttpResponse, asked: HttpHeaders): HttpResponse {
  const { status, headers, body } = response;
  if (status !== 200 || typeof body !== 'string' || !isOfSamePage(asked['if-range'], headers)) return response;
  const range = rangeIn(asked['range'], body.length);
  if (range === undefined) return response;
  return range === 'none' ? unsatisfiable(body.length) : partial(headers, range, body.length, sliceOf(range, body));
}

/** Serves the requested range from stored parts. Returns undefined if they do not cover it. */
export function partFrom(
  { length, pieces }: Pieces,
  headers: HttpHeaders,
  asked: HttpHeaders,
): HttpResponse | undefined {
  if (!isOfSamePage(asked['if-range'], headers)) return undefined;
  const range = rangeIn(asked['range'], length);
  if (range === undefined) return undefined;
  if (range === 'none') return unsatisfiable(length);
  const piece = pieces.find(({ first, text }) => first <= range.first && range.last < first + text.length);
  return piece && partial(headers, range, length, sliceOf(range, piece.text, piece.first));
}

/** Returns the part in a 206 response, or undefined if it has no valid `Content-Range`. */
export function piecesIn({ status, headers, body }: HttpResponse): Pieces | undefined {
  const [, first, last, length] = /^\s*bytes\s+(\d+)-(\d+)\/(\d+)\s*$/i.exec(headers['content-range'] ?? '') ?? [];
  if (status !== 206 || first === undefined || typeof body !== 'string') return undefined;
  if (body.length !== Number(last) - Number(first) + 1) return undefined;
  return { length: Number(length), pieces: [{ first: Number(first), text: body }] };
}

/** Merges two sets of parts of the same representation. */
export function mergePieces(a: Pieces, b: Pieces): Pieces {
  const pieces: { first: number; text: string }[] = [];
  for (const { first, text } of [...a.pieces, ...b.pieces].toSorted((x, y) => x.first - y.first)) {
    const before = pieces.at(-1);
    const overlap = before === undefined ? -1 : before.first + before.text.length - first;
    if (before === undefined || overlap < 0) pieces.push({ first, text });
    else before.text += text.slice(overlap);
  }
  return { length: b.length, pieces };
}

/** Returns the whole body if no part is missing. */
export const wholeOf = ({ length, pieces: [first] }: Pieces): string | undefined =>
  first?.text.length === length ? first.text : undefined;

/** Returns the missing range if there is exactly one gap. */
export function missingIn({ length, pieces }: Pieces): ByteRange | undefined {
  const gaps: ByteRange[] = [];
  let from = 0;
  for (const { first, text } of pieces) {
    if (first > from) gaps.push({ first: from, last: first - 1 });
    from = first + text.length;
  }
  if (from < length) gaps.push({ first: from, last: length - 1 });
  return gaps.length === 1 ? gaps[0] : undefined;
}
