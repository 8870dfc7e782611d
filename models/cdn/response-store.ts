/**
 * The storage of an HTTP cache: for each URL, the response variants selected by `Vary` (RFC 9111, 4.1), with tags for
 * purging. It consists of plain data and functions, and uses the same table and eviction policies as the other caches.
 */
import { canonicalJson, copyOf, NEVER, type Micros, type RandomStream } from '../../sim/index.ts';
import { CacheShape, type CacheTable } from '../cache/cache-table.ts';
import type { EvictionPolicy } from '../cache/policy.ts';
import { partFrom, strongTag, mergePieces, wholeOf, type Pieces } from './byte-ranges.ts';
import { splitList, type HttpHeaders, type HttpResponse } from './http-message.ts';
import type { CachingTerms } from './http-rules.ts';

/** Selects what to purge: all variants of a URL, all responses with a tag, or everything if neither is given. */
export interface Purge {
  readonly url?: string;
  readonly tag?: string;
  /**
   * Whether to mark the responses as stale (soft purge) instead of deleting them, so that they can still be served
   * where stale content is allowed.
   * @defaultValue `false`
   */
  readonly soft?: boolean;
}

export interface StoredResponse extends CachingTerms {
  readonly status: number;
  readonly headers: HttpHeaders;
  readonly body: unknown;
  /** The header names in `Vary`, with the values that the request had. */
  readonly selectedBy: readonly (readonly [name: string, value: string])[];
  /** The time of the request, on the cache's clock. */
  readonly askedAt: Micros;
  /** The stored parts of the body, if it is incomplete. */
  readonly pieces?: Pieces;
}

export type StoredTable<S> = CacheTable<StoredResponse[], S>;

/** The maximum number of variants per URL. The oldest is evicted first. */
const MAX_VARIANTS = 50;
/** The header fields that carry purge tags: Varnish's and Fastly's, then Cloudflare's. */
const TAG_FIELDS = ['surrogate-key', 'cache-tag'];

const selecting = (headers: HttpHeaders, name: string): string => splitList(headers[name]).join(', ');

/** Builds the stored form of a response to a request with the headers `asked`. */
export const storedResponse = (
  asked: HttpHeaders,
  { status, headers, body }: HttpResponse,
  terms: CachingTerms,
  askedAt: Micros,
): StoredResponse => {
  const names = splitList(headers['vary']).map((name) => name.toLowerCase());
  return { ...terms, status, headers, body, selectedBy: names.map((name) => [name, selecting(asked, name)]), askedAt };
};

/** Returns whether the stored variant matches a request with these headers. */
export const isFor = ({ selectedBy }: StoredResponse, asked: HttpHeaders): boolean =>
  selectedBy.every(([name, value]) => selecting(asked, name) === value);

/**
 * Builds a response from a stored one, before the client's conditions are applied. Returns undefined if the stored
 * parts do not cover the request.
 */
export const responseFrom = (
  { status, headers, body, pieces }: StoredResponse,
  asked: HttpHeaders,
): HttpResponse | undefined => (pieces === undefined ? { status, headers, body } : partFrom(pieces, headers, asked));

/** Merges a new partial response with the stored parts of the same representation. */
export function mergeStoredParts(fresh: StoredResponse, old: StoredResponse | undefined): StoredResponse {
  const { pieces, ...whole } = fresh;
  const tag = strongTag(fresh.headers);
  const isSame = old !== undefined && tag !== undefined && strongTag(old.headers) === tag;
  if (pieces === undefined) return fresh;
  if (isSame && old.pieces === undefined) return { ...whole, body: old.body };
  const all = isSame && old.pieces !== undefined ? mergePieces(old.pieces, pieces) : pieces;
  const text = wholeOf(all);
  return text === undefined ? { ...whole, pieces: all } : { ...whole, body: text };
}

/** Returns the remaining freshness, which is negative if the response is stale. */
export const freshFor = ({ askedAt, age, lifetime }: StoredResponse, now: Micros): Micros =>
  lifetime - age - (now - askedAt);

/** Holds configuration only, no simulation state. */
export class ResponseStore<S> {
  private readonly shape: CacheShape<StoredResponse[], S>;
  private readonly keep: Micros;

  /** @throws ConfigError if the capacity or policy is invalid. */
  constructor(capacity: number, policy: EvictionPolicy<S>, keep: Micros) {
    this.shape = new CacheShape(capacity, policy);
    this.keep = keep;
  }

  readonly empty = (): StoredTable<S> => this.shape.empty();

  /** Looks up the variant for a request and records the access. Header names must be in lower case. */
  find(table: StoredTable<S>, url: string, headers: HttpHeaders, now: Micros): StoredResponse | undefined {
    const variants = this.shape.lookup(table, url, now)?.value ?? [];
    const found = variants.findLast((one) => isFor(one, headers));
    return found !== undefined && now < this.lastUse(found) ? copyOf(found) : undefined;
  }

  /** Returns the time after which the response can be neither served nor revalidated. */
  private lastUse(one: StoredResponse): Micros {
    const useful = Math.max(one.staleWhileRevalidate, one.staleIfError) + this.keep;
    return Math.min(NEVER, one.askedAt - one.age + one.lifetime + useful);
  }

  /** Stores a response and returns the URL that was evicted for it, if any. */
  store(table: StoredTable<S>, url: string, stored: StoredResponse, random: RandomStream): string | undefined {
    const others = (table.entries.get(url)?.value ?? []).filter(
      ({ selectedBy }) => canonicalJson(selectedBy) !== canonicalJson(stored.selectedBy),
    );
    const value = [...others, copyOf(stored)].slice(-MAX_VARIANTS);
    const expires = Math.max(...value.map((one) => this.lastUse(one)));
    return this.shape.insert(table, url, { value, filled: stored.askedAt, expires, took: 0 }, random);
  }

  /** Applies a purge and returns the number of URLs that matched. */
  purge(table: StoredTable<S>, purge: Purge, now: Micros): number {
    const isMeant = ({ headers }: StoredResponse): boolean =>
      purge.tag === undefined ||
      TAG_FIELDS.some((field) => headers[field]?.split(/[\s,]+/).includes(purge.tag as string) === true);
    const urls = purge.url === undefined ? [...table.entries.keys()] : [purge.url];
    let met = 0;
    for (const url of urls) {
      const entry = table.entries.get(url);
      if (entry === undefined || !entry.value.some(isMeant)) continue;
      met++;
      const left = entry.value.flatMap((one) => {
        if (!isMeant(one)) return [one];
        // A soft purge makes the response stale now, which starts its grace period.
        return purge.soft === true ? [{ ...one, lifetime: Math.min(one.lifetime, one.age + now - one.askedAt) }] : [];
      });
      if (left.length === 0) this.shape.remove(table, url);
      else entry.value = left;
    }
    return met;
  }
}
