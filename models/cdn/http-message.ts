/** The HTTP messages between browsers, caches and origins, reduced to what caching needs (RFC 9110). */
import { byName } from '../../sim/index.ts';
import type { FeedPosition } from '../cache/invalidation-feed.ts';

/** Header fields. Names are case-insensitive, and repeated fields are joined with commas. */
export type HttpHeaders = Readonly<Record<string, string>>;

export interface HttpRequest {
  /** The request method, such as `GET`, `HEAD` or `POST`. */
  readonly method: string;
  /** The path and query, such as `/news?page=2`. */
  readonly url: string;
  readonly headers?: HttpHeaders;
  readonly body?: unknown;
  /** In a request between caches, the position in the purge log that the response must reflect. */
  readonly purged?: FeedPosition;
  /** The endpoint of the `ask` request that caused this one. */
  readonly endpoint?: string;
  /** The priority of the `ask` request that caused this one. */
  readonly priority?: number;
  /** The id that all attempts of a generic read share. */
  readonly readId?: string;
}

type RequestClass = Pick<HttpRequest, 'endpoint' | 'priority' | 'readId'>;

/** Returns the fields that a read keeps on its way through a cache. */
export const requestClassOf = ({ endpoint, priority, readId }: RequestClass): RequestClass => ({
  ...(endpoint === undefined ? {} : { endpoint }),
  ...(priority === undefined ? {} : { priority }),
  ...(readId === undefined ? {} : { readId }),
});

export interface HttpResponse {
  readonly status: number;
  readonly headers: HttpHeaders;
  readonly body?: unknown;
}

export interface HttpProtocol {
  request(request: HttpRequest): HttpResponse;
}

/** Returns a copy of the headers with lower-case names. */
export function lowerCased(headers: HttpHeaders = {}): Record<string, string> {
  const lower: Record<string, string> = byName();
  for (const [name, value] of Object.entries(headers)) lower[name.toLowerCase()] = value;
  return lower;
}

/** Splits a comma-separated header value such as `Vary` or `If-None-Match`. */
export const splitList = (value = ''): string[] =>
  value
    .split(',')
    .map((member) => member.trim())
    .filter((member) => member !== '');

/** Returns whether the method is safe, that is, read-only (RFC 9110, 9.2.1). */
export const isSafe = (method: string): boolean => ['GET', 'HEAD', 'OPTIONS', 'TRACE'].includes(method);

/** Returns whether the status is an error to which `stale-if-error` applies (RFC 5861, 4). */
export const isServerError = (status: number): boolean => [500, 502, 503, 504].includes(status);
