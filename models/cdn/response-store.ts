/**
 * What an HTTP cache has stored: for each address the answers that differ by what `Vary` names (RFC 9111, 4.1), with tags by which they can be purged.
 *
 * Plain data and functions; the table and who leaves it when it is full are those of every cache here.
 */
import { canonicalJson, copyOf, NEVER, type Micros, type RandomStream } from '../../sim/index.ts';
import { CacheShape, type CacheTable } from '../cache/cache-table.ts';
import type { EvictionPolicy } from '../cache/policy.ts';
import { partFrom, strongTag, together, wholeOf, type Pieces } from './byte-ranges.ts';
import { listed, type HttpHeaders, type HttpResponse } from './http-message.ts';
import type { Terms } from './http-rules.ts';

/** What is to be forgotten: an address with all that `Vary` tells apart, all that carry a tag, or everything. */
export interface Purge {
  readonly url?: string;
  readonly tag?: string;
  /** It becomes stale, and is served where stale answers are; else it is gone. Default false. */
  readonly soft?: boolean;
}

export interface StoredResponse extends Terms {
  readonly status: number;
  readonly headers: HttpHeaders;
  readonly body: unknown;
  /** Names that `Vary` has, and what the request had there. */
  readonly selectedBy: readonly (readonly [name: string, value: string])[];
  /** When it was asked for, on the cache's own clock. */
  readonly askedAt: Micros;
  /** What there is of the body, when that is not all. */
  readonly pieces?: Pieces;
}

export type StoredTable<S> = CacheTable<StoredResponse[], S>;

/** Variants of one address: the oldest goes. */
const MOST_VARIANTS = 50;
/** Fields by which products tag answers: Varnish's and Fastly's, Cloudflare's. */
const TAG_FIELDS = ['surrogate-key', 'cache-tag'];

const selecting = (headers: HttpHeaders, name: string): string => listed(headers[name]).join(', ');

/** An answer to a request with the fields `asked`, as it is kept. */
export const storedResponse = (
  asked: HttpHeaders,
  { status, headers, body }: HttpResponse,
  terms: Terms,
  askedAt: Micros,
): StoredResponse => {
  const names = listed(headers['vary']).map((name) => name.toLowerCase());
  return { ...terms, status, headers, body, selectedBy: names.map((name) => [name, selecting(asked, name)]), askedAt };
};

/** Whether it answers a request with these fields. */
export const isFor = ({ selectedBy }: StoredResponse, asked: HttpHeaders): boolean =>
  selectedBy.every(([name, value]) => selecting(asked, name) === value);

/** What it answers to these fields, for `answerTo` to finish; undefined: not all that they ask for is there. */
export const pageFrom = (
  { status, headers, body, pieces }: StoredResponse,
  asked: HttpHeaders,
): HttpResponse | undefined => (pieces === undefined ? { status, headers, body } : partFrom(pieces, headers, asked));

/** What has come, with what was there of the same page. */
export function completed(fresh: StoredResponse, old: StoredResponse | undefined): StoredResponse {
  const { pieces, ...whole } = fresh;
  const tag = strongTag(fresh.headers);
  const isSame = old !== undefined && tag !== undefined && strongTag(old.headers) === tag;
  if (pieces === undefined) return fresh;
  if (isSame && old.pieces === undefined) return { ...whole, body: old.body };
  const all = isSame && old.pieces !== undefined ? together(old.pieces, pieces) : pieces;
  const text = wholeOf(all);
  return text === undefined ? { ...whole, pieces: all } : { ...whole, body: text };
}

/** Fresh for so long yet; below 0: stale for so long. */
export const freshFor = ({ askedAt, age, lifetime }: StoredResponse, now: Micros): Micros =>
  lifetime - age - (now - askedAt);

/** Holds options only. */
export class StoredPages<S> {
  private readonly shape: CacheShape<StoredResponse[], S>;
  private readonly keep: Micros;

  /** Throws ConfigError. */
  constructor(capacity: number, policy: EvictionPolicy<S>, keep: Micros) {
    this.shape = new CacheShape(capacity, policy);
    this.keep = keep;
  }

  readonly empty = (): StoredTable<S> => this.shape.empty();

  /** What is there for a request; `headers` with names in small letters. Counts as use. */
  find(table: StoredTable<S>, url: string, headers: HttpHeaders, now: Micros): StoredResponse | undefined {
    const variants = this.shape.lookup(table, url, now)?.value ?? [];
    const found = variants.findLast((one) => isFor(one, headers));
    return found !== undefined && now < this.lastUse(found) ? copyOf(found) : undefined;
  }

  /** When nobody can want it any more. */
  private lastUse(one: StoredResponse): Micros {
    const useful = Math.max(one.staleWhileRevalidate, one.staleIfError) + this.keep;
    return Math.min(NEVER, one.askedAt - one.age + one.lifetime + useful);
  }

  /** Returns the address that had to make room. */
  store(table: StoredTable<S>, url: string, stored: StoredResponse, random: RandomStream): string | undefined {
    const others = (table.entries.get(url)?.value ?? []).filter(
      ({ selectedBy }) => canonicalJson(selectedBy) !== canonicalJson(stored.selectedBy),
    );
    const value = [...others, copyOf(stored)].slice(-MOST_VARIANTS);
    const expires = Math.max(...value.map((one) => this.lastUse(one)));
    return this.shape.insert(table, url, { value, filled: stored.askedAt, expires, took: 0 }, random);
  }

  /** Returns how many addresses it met. */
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
        // Stale from now on: its grace begins.
        return purge.soft === true ? [{ ...one, lifetime: Math.min(one.lifetime, one.age + now - one.askedAt) }] : [];
      });
      if (left.length === 0) this.shape.remove(table, url);
      else entry.value = left;
    }
    return met;
  }
}
