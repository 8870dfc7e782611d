/**
 * The rules of a shared HTTP cache: whether a response may be stored, how long it is fresh, and when it may be served
 * stale (RFC 9111, 3 and 4.2; RFC 5861). Products differ where the standard leaves a choice, and sometimes where it
 * does not. Each difference is an option (see cdn-products.ts).
 */
import {
  checkOptions,
  ConfigError,
  NEVER,
  numberWithin,
  oneOf,
  parseDuration,
  s,
  type Duration,
  type Micros,
  type OptionFields,
} from '../../sim/internal.ts';
import { directivesOf, LONGEST, secondsOf, targetedDirectives, type Directives } from './cache-control.ts';
import { parseHttpDate } from './http-date.ts';
import { lowerCased, type HttpRequest, type HttpResponse } from './http-message.ts';

export interface HttpRulesOptions {
  /**
   * The TTL of cacheable responses that do not specify one.
   * @defaultValue A tenth of the time since `Last-Modified`.
   */
  readonly defaultTtl?: Duration;
  /**
   * The minimum TTL. It overrides the response's headers, even `private`, so a positive value can leak private
   * responses.
   * @defaultValue `0`
   */
  readonly minTtl?: Duration;
  /**
   * The minimum TTL of errors (status 400 and above), or false to never store them.
   * @defaultValue `0`, which follows their headers.
   */
  readonly errorTtl?: Duration | false;
  /**
   * The `stale-while-revalidate` period for responses that do not specify one, or false to disable the feature.
   * @defaultValue `0`
   */
  readonly staleWhileRevalidate?: Duration | false;
  /**
   * The `stale-if-error` period for responses that do not specify one, or false to disable the feature.
   * @defaultValue `0`
   */
  readonly staleIfError?: Duration | false;
  /**
   * How long a stale response is kept for revalidation.
   * @defaultValue Until it is evicted.
   */
  readonly keep?: Duration;
  /**
   * Whether to respect and send the `Age` header. If false, content can be twice as old when it passes through two
   * caches.
   * @defaultValue `true`
   */
  readonly age?: boolean;
  /**
   * Whether to store variants by the `Vary` header. If false, responses with `Vary` are not stored.
   * @defaultValue `true`
   */
  readonly vary?: boolean;
  /**
   * Whether `CDN-Cache-Control` takes precedence over all other caching headers.
   * @defaultValue `true`
   */
  readonly targeted?: boolean;
  /**
   * The `Cache-Control` response directives to ignore.
   * @defaultValue None.
   */
  readonly ignoreDirectives?: readonly string[];
  /**
   * The status codes of the responses that may be stored.
   * @defaultValue All that HTTP allows.
   */
  readonly statuses?: readonly number[];
  /**
   * Heuristic freshness, derived from `Last-Modified` for responses that specify none, or false to disable it.
   * `defaultTtl` takes precedence.
   * @defaultValue Enabled.
   */
  readonly heuristic?: HeuristicOptions | false;
  /**
   * Whether the time since a response's `Date` counts as its age, if that is greater than `Age` (RFC 9111, 4.2.3).
   * @defaultValue `false`
   */
  readonly apparentAge?: boolean;
  /**
   * Whether `Expires` is compared with the response's `Date` or with the cache's own clock.
   * @defaultValue `'date'`
   */
  readonly expiresFrom?: 'date' | 'clock';
  /**
   * Whether a response with `Set-Cookie` is stored with that field, stored without it, or not stored.
   * @defaultValue `'store'`
   */
  readonly setCookie?: 'store' | 'strip' | 'uncacheable';
  /**
   * Whether responses with `no-cache` are stored for revalidation.
   * @defaultValue `true`
   */
  readonly storesNoCache?: boolean;
  /**
   * Whether `Pragma: no-cache` in a response prevents storing it.
   * @defaultValue `false`
   */
  readonly responsePragma?: boolean;
  /**
   * Stores responses that HTTP forbids sharing: those to requests with `Authorization`, or those with `Vary: *`.
   * @defaultValue None.
   */
  readonly storesDespite?: readonly ('authorization' | 'vary-star')[];
}

export interface HeuristicOptions {
  /**
   * The freshness lifetime as a fraction of the time since `Last-Modified`.
   * @defaultValue `0.1`
   */
  readonly fraction?: number;
  /**
   * The minimum lifetime of a response that has `Last-Modified`.
   * @defaultValue `0`
   */
  readonly minTtl?: Duration;
  /**
   * The status codes to which the heuristic applies.
   * @defaultValue All that HTTP allows.
   */
  readonly statuses?: readonly number[];
}

const HEURISTIC_OPTIONS: OptionFields<HeuristicOptions> = { fraction: true, minTtl: true, statuses: true };

export const HTTP_RULES_OPTIONS: OptionFields<HttpRulesOptions> = {
  defaultTtl: true,
  minTtl: true,
  errorTtl: true,
  staleWhileRevalidate: true,
  staleIfError: true,
  keep: true,
  age: true,
  vary: true,
  targeted: true,
  ignoreDirectives: true,
  statuses: true,
  heuristic: true,
  apparentAge: true,
  expiresFrom: true,
  setCookie: true,
  storesNoCache: true,
  responsePragma: true,
  storesDespite: true,
};

/** The caching periods of a response, measured from the time of its request. */
export interface CachingTerms {
  /** The age of the response at the time of the request. */
  readonly age: Micros;
  readonly lifetime: Micros;
  /**
   * How long after its lifetime the response may be served during revalidation. `staleIfError` is the same for origin
   * failures.
   */
  readonly staleWhileRevalidate: Micros;
  readonly staleIfError: Micros;
}

/** The status codes that are heuristically cacheable (RFC 9110, 15.1). */
const HEURISTIC = [200, 203, 204, 300, 301, 308, 404, 405, 410, 414, 501];

/** The other status codes whose caching rules this cache knows, as `must-understand` requires (RFC 9111, 5.2.2.3). */
const UNDERSTOOD = [201, 202, 302, 303, 307, 400, 401, 403, 409, 422, 429, 500, 502, 503, 504];

/** The directives that forbid serving a stale response under any circumstances. */
export const STRICT = ['must-revalidate', 'proxy-revalidate', 's-maxage', 'no-cache'];

const seconds = (value: number): Micros => s(Math.min(value, LONGEST));

/** Holds configuration only, no simulation state. */
export class HttpRules {
  readonly keep: Micros;
  readonly tellsAge: boolean;
  private readonly options: HttpRulesOptions;
  private readonly least: Micros;
  private readonly leastOfErrors: Micros;
  private readonly leastHeuristic: Micros;
  private readonly usual: Micros | undefined;
  private readonly stale: Readonly<Record<'staleWhileRevalidate' | 'staleIfError', Micros | false>>;

  /** @throws ConfigError if an option is invalid. `field` is the prefix of the field name. */
  constructor(options: HttpRulesOptions, field: string) {
    this.options = options;
    const { ignoreDirectives = [] } = options;
    if (!Array.isArray(ignoreDirectives))
      throw new ConfigError(`${field}.ignoreDirectives`, ignoreDirectives, 'a list of directives');
    checkStorageOptions(options, field);
    this.leastHeuristic = parseDuration((options.heuristic || {}).minTtl ?? 0, `${field}.heuristic.minTtl`);
    const { defaultTtl, minTtl = 0, errorTtl = 0, keep, age = true } = options;
    this.usual = defaultTtl === undefined ? undefined : parseDuration(defaultTtl, `${field}.defaultTtl`);
    this.least = parseDuration(minTtl, `${field}.minTtl`);
    this.leastOfErrors = parseDuration(errorTtl || 0, `${field}.errorTtl`);
    this.keep = keep === undefined ? NEVER : parseDuration(keep, `${field}.keep`);
    this.tellsAge = age;
    const { staleWhileRevalidate = 0, staleIfError = 0 } = options;
    const given = (value: Duration | false, name: string): Micros | false =>
      value !== false && parseDuration(value, `${field}.${name}`);
    this.stale = {
      staleWhileRevalidate: given(staleWhileRevalidate, 'staleWhileRevalidate'),
      staleIfError: given(staleIfError, 'staleIfError'),
    };
  }

  /**
   * Returns the caching periods of a response, or undefined if it may not be stored. Header names must be in lower
   * case. `receivedAt` is on the cache's wall clock.
   */
  terms(request: HttpRequest, { status, headers }: HttpResponse, receivedAt: Micros): CachingTerms | undefined {
    const control = this.control(headers);
    const forced = status >= 400 ? Math.max(this.least, this.leastOfErrors) : this.least;
    const asked = lowerCased(request.headers);
    const mayKeep = this.mayKeep(status, headers, control, asked);
    if (forced === 0 && !mayKeep) return undefined;
    const isStrict = STRICT.some((name) => control.has(name));
    // An uncacheable response that a minimum TTL forces into the cache gets only that TTL.
    const own = !mayKeep || control.has('no-cache') ? 0 : this.lifetime(status, headers, control, receivedAt);
    const given = (usual: Micros | false, directive: string): Micros => {
      if (usual === false || isStrict) return 0;
      const specified = secondsOf(control, directive);
      return specified === undefined ? usual : seconds(specified);
    };
    return {
      age: this.initialAge(headers, receivedAt),
      lifetime: Math.max(own, forced),
      staleWhileRevalidate: given(this.stale.staleWhileRevalidate, 'stale-while-revalidate'),
      staleIfError: given(this.stale.staleIfError, 'stale-if-error'),
    };
  }

  /** The header fields that are stored with a response. */
  storedHeaders(headers: HttpResponse['headers']): HttpResponse['headers'] {
    if (this.options.setCookie !== 'strip') return headers;
    const { 'set-cookie': _, ...rest } = headers;
    return rest;
  }

  private initialAge(headers: HttpResponse['headers'], receivedAt: Micros): Micros {
    const reported = this.tellsAge && headers['age'] !== undefined ? seconds(ageOf(headers['age'])) : 0;
    const date = this.options.apparentAge === true ? parseHttpDate(headers['date']) : undefined;
    // HTTP dates have a resolution of one second.
    return date === undefined ? reported : Math.max(reported, s(Math.floor((receivedAt - date) / s(1))));
  }

  /** Whether the options exclude a response that HTTP may allow the cache to store. */
  private isExcluded(status: number, headers: HttpResponse['headers'], control: Directives): boolean {
    const { statuses, setCookie, storesNoCache, responsePragma } = this.options;
    return (
      statuses?.includes(status) === false ||
      (setCookie === 'uncacheable' && headers['set-cookie'] !== undefined) ||
      (storesNoCache === false && control.has('no-cache')) ||
      (responsePragma === true && directivesOf(headers['pragma']).has('no-cache'))
    );
  }

  /** Returns the directives that apply to this cache. */
  private control(headers: HttpResponse['headers']): Directives {
    const { targeted = true, ignoreDirectives = [] } = this.options;
    const own = targeted ? targetedDirectives(headers['cdn-cache-control']) : undefined;
    if (own !== undefined) return new Map([...own, [TARGETED, true]]);
    const all = directivesOf(headers['cache-control']);
    return ignoreDirectives.length === 0 ? all : new Map([...all].filter(([name]) => !ignoreDirectives.includes(name)));
  }

  /** Returns whether the response may be stored (RFC 9111, 3). */
  private mayKeep(
    status: number,
    headers: HttpResponse['headers'],
    control: Directives,
    asked: HttpResponse['headers'],
  ): boolean {
    const { vary } = headers;
    const { storesDespite = [] } = this.options;
    if (this.isExcluded(status, headers, control)) return false;
    if (status < 200 || status === 206 || status === 304) return false;
    if (status >= 400 && this.options.errorTtl === false) return false;
    const isUnderstood = HEURISTIC.includes(status) || UNDERSTOOD.includes(status);
    if (control.has('must-understand') ? !isUnderstood : control.has('no-store')) return false;
    if (control.has('private')) return false;
    if (directivesOf(asked['cache-control']).has('no-store')) return false;
    if (vary !== undefined && this.options.vary === false) return false;
    if (vary?.includes('*') === true && !storesDespite.includes('vary-star')) return false;
    const isOpen = ['public', 's-maxage', 'must-revalidate'].some((name) => control.has(name));
    if (asked['authorization'] !== undefined && !isOpen && !storesDespite.includes('authorization')) return false;
    const isReported =
      ['public', 'max-age', 's-maxage'].some((name) => control.has(name)) || headers['expires'] !== undefined;
    return isReported || HEURISTIC.includes(status);
  }

  /** Calculates the freshness lifetime (RFC 9111, 4.2.1 and 4.2.2). */
  private lifetime(status: number, headers: HttpResponse['headers'], control: Directives, receivedAt: Micros): Micros {
    const specified = secondsOf(control, 's-maxage') ?? secondsOf(control, 'max-age');
    if (specified !== undefined) return seconds(specified);
    // Without a valid Date, the time of receipt takes its place.
    const date = parseHttpDate(headers['date']) ?? receivedAt;
    const from = this.options.expiresFrom === 'clock' ? receivedAt : date;
    if (headers['expires'] !== undefined && !control.has(TARGETED))
      return Math.max(0, (parseHttpDate(headers['expires']) ?? from) - from);
    if (!HEURISTIC.includes(status) && !control.has('public')) return 0;
    if (this.usual !== undefined) return this.usual;
    const { heuristic = {} } = this.options;
    const modified = parseHttpDate(headers['last-modified']);
    if (modified === undefined || heuristic === false || heuristic.statuses?.includes(status) === false) return 0;
    return Math.max(this.leastHeuristic, Math.floor((date - modified) * (heuristic.fraction ?? 0.1)));
  }
}

/** @throws ConfigError if a storage option is invalid. */
function checkStorageOptions(options: HttpRulesOptions, field: string): void {
  const { statuses, heuristic = false, expiresFrom = 'date', setCookie = 'store', storesDespite = [] } = options;
  oneOf(expiresFrom, ['date', 'clock'], `${field}.expiresFrom`);
  oneOf(setCookie, ['store', 'strip', 'uncacheable'], `${field}.setCookie`);
  if (!Array.isArray(storesDespite)) throw new ConfigError(`${field}.storesDespite`, storesDespite, 'a list');
  for (const rule of storesDespite) oneOf(rule, ['authorization', 'vary-star'], `${field}.storesDespite`);
  checkStatuses(statuses, `${field}.statuses`);
  if (heuristic === false) return;
  checkOptions(heuristic, HEURISTIC_OPTIONS, `${field}.heuristic`);
  numberWithin(heuristic.fraction ?? 0, `${field}.heuristic.fraction`, { min: 0 });
  checkStatuses(heuristic.statuses, `${field}.heuristic.statuses`);
}

function checkStatuses(statuses: readonly number[] | undefined, field: string): void {
  if (statuses !== undefined && !(Array.isArray(statuses) && statuses.every((status) => Number.isInteger(status))))
    throw new ConfigError(field, statuses, 'a list of status codes, such as [200, 404]');
}

/**
 * Marks directives that came from `CDN-Cache-Control`. Real directive names are in lower case, so it cannot collide.
 */
const TARGETED = 'CDN-Cache-Control';

/** Parses `Age`. The first of several values wins, and a non-numeric value counts as 0. */
function ageOf(value: string): number {
  const [, digits] = /^\s*(\d+)\s*(?:,|$)/.exec(value) ?? [];
  return digits === undefined ? 0 : Number(digits);
}
