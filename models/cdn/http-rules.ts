/**
 * What a shared cache may do with an answer: keep it, for how long it is fresh, and when it may be served stale (RFC 9111, 3 and 4.2; RFC 5861).
 *
 * Products differ in what the standard leaves open, and in some of what it does not: each such difference is an option (cdn-products.ts).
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
} from '../../sim/index.ts';
import { directivesOf, LONGEST, secondsOf, targetedDirectives, type Directives } from './cache-control.ts';
import { parseHttpDate } from './http-date.ts';
import { lowerCased, type HttpRequest, type HttpResponse } from './http-message.ts';

export interface HttpRulesOptions {
  /** Freshness of answers that name none and may be kept all the same. Default: a tenth of the time since `Last-Modified`. */
  readonly defaultTtl?: Duration;
  /** Whatever an answer says it is fresh for at least that long, also a private one. Default 0, and wise. */
  readonly minTtl?: Duration;
  /** Errors (status 400 and above) are fresh for at least that long; false: they are not kept. Default 0: for as long as they say. */
  readonly errorTtl?: Duration | false;
  /** How long a stale answer is served while it is fetched anew, where the answer does not say it; false: never. Default 0. */
  readonly staleWhileRevalidate?: Duration | false;
  /** How long a stale answer is served while the origin fails, where the answer does not say it; false: never. Default 0. */
  readonly staleIfError?: Duration | false;
  /** How long a stale answer is kept, to ask whether it has changed. Default: until it has to make room. */
  readonly keep?: Duration;
  /** Counts the time that an answer has spent in other caches, and tells its own (`Age`). Default true; false doubles the age of what is served behind another cache. */
  readonly age?: boolean;
  /** Tells apart answers by the fields that `Vary` names; false: does not keep any that has one. Default true. */
  readonly vary?: boolean;
  /** Heeds `CDN-Cache-Control` before all others. Default true. */
  readonly targeted?: boolean;
  /** Directives of `Cache-Control` that it overlooks. Default none. */
  readonly overlooks?: readonly string[];
  /** Only responses with these status codes are stored. Default: all that HTTP allows. */
  readonly statuses?: readonly number[];
  /** Freshness derived from `Last-Modified`, for responses that specify none; false disables it. `defaultTtl` takes precedence. */
  readonly heuristic?: HeuristicOptions | false;
  /** Counts the time since a response's `Date` as its age, if that is more than `Age` (RFC 9111, 4.2.3). Default false. */
  readonly apparentAge?: boolean;
  /** Whether `Expires` is compared with the response's `Date` or with the cache's own clock. Default `date`. */
  readonly expiresFrom?: 'date' | 'clock';
  /** A response with `Set-Cookie` is stored with that field, stored without it, or not stored. Default `store`. */
  readonly setCookie?: 'store' | 'strip' | 'uncacheable';
  /** Stores responses with `no-cache` in order to revalidate them. Default true. */
  readonly storesNoCache?: boolean;
  /** Does not store a response with `Pragma: no-cache`. Default false. */
  readonly responsePragma?: boolean;
  /** Stores responses that HTTP forbids it to share: those to requests with `Authorization`, or with `Vary: *`. Default: none. */
  readonly storesDespite?: readonly ('authorization' | 'vary-star')[];
}

export interface HeuristicOptions {
  /** The lifetime is this fraction of the time since `Last-Modified`. Default 0.1. */
  readonly fraction?: number;
  /** The shortest lifetime of a response that has `Last-Modified`. Default 0. */
  readonly minTtl?: Duration;
  /** Restricts the heuristic to these status codes. Default: all that HTTP allows. */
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
  overlooks: true,
  statuses: true,
  heuristic: true,
  apparentAge: true,
  expiresFrom: true,
  setCookie: true,
  storesNoCache: true,
  responsePragma: true,
  storesDespite: true,
};

/** What an answer allows, from when it was asked for. */
export interface Terms {
  /** Its age when it was asked for. */
  readonly age: Micros;
  readonly lifetime: Micros;
  /** After that it is served while it is fetched anew, or while the origin fails. */
  readonly staleWhileRevalidate: Micros;
  readonly staleIfError: Micros;
}

/** Kept without being told to (RFC 9110, 15.1). */
const HEURISTIC = [200, 203, 204, 300, 301, 308, 404, 405, 410, 414, 501];

/** The others whose meaning for a cache is known: `must-understand` asks for that (RFC 9111, 5.2.2.3). */
const UNDERSTOOD = [201, 202, 302, 303, 307, 400, 401, 403, 409, 422, 429, 500, 502, 503, 504];

/** Whoever says one of them wants no stale answer, whatever happens. */
export const STRICT = ['must-revalidate', 'proxy-revalidate', 's-maxage', 'no-cache'];

const seconds = (value: number): Micros => s(Math.min(value, LONGEST));

/** Holds options only. */
export class HttpRules {
  readonly keep: Micros;
  readonly tellsAge: boolean;
  private readonly options: HttpRulesOptions;
  private readonly least: Micros;
  private readonly leastOfErrors: Micros;
  private readonly leastHeuristic: Micros;
  private readonly usual: Micros | undefined;
  private readonly stale: Readonly<Record<'staleWhileRevalidate' | 'staleIfError', Micros | false>>;

  /** `field` names the options in errors. Throws ConfigError. */
  constructor(options: HttpRulesOptions, field: string) {
    this.options = options;
    const { overlooks = [] } = options;
    if (!Array.isArray(overlooks)) throw new ConfigError(`${field}.overlooks`, overlooks, 'a list of directives');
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

  /** What an answer allows that came `delay` after it had been asked for; undefined: it may not be kept. Header names are in small letters. `receivedAt`: on the cache's wall clock. */
  terms(request: HttpRequest, { status, headers }: HttpResponse, receivedAt: Micros): Terms | undefined {
    const control = this.control(headers);
    const forced = status >= 400 ? Math.max(this.least, this.leastOfErrors) : this.least;
    const asked = lowerCased(request.headers);
    const mayKeep = this.mayKeep(status, headers, control, asked);
    if (forced === 0 && !mayKeep) return undefined;
    const isStrict = STRICT.some((name) => control.has(name));
    // What is kept against its will is kept no longer than it is forced to.
    const own = !mayKeep || control.has('no-cache') ? 0 : this.lifetime(status, headers, control, receivedAt);
    const given = (usual: Micros | false, directive: string): Micros => {
      if (usual === false || isStrict) return 0;
      const told = secondsOf(control, directive);
      return told === undefined ? usual : seconds(told);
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
    // Dates have whole seconds.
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

  /** The directives that count here. */
  private control(headers: HttpResponse['headers']): Directives {
    const { targeted = true, overlooks = [] } = this.options;
    const own = targeted ? targetedDirectives(headers['cdn-cache-control']) : undefined;
    if (own !== undefined) return new Map([...own, [TARGETED, true]]);
    const all = directivesOf(headers['cache-control']);
    return overlooks.length === 0 ? all : new Map([...all].filter(([name]) => !overlooks.includes(name)));
  }

  /** RFC 9111, 3. */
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
    const isTold =
      ['public', 'max-age', 's-maxage'].some((name) => control.has(name)) || headers['expires'] !== undefined;
    return isTold || HEURISTIC.includes(status);
  }

  /** RFC 9111, 4.2.1 and 4.2.2. */
  private lifetime(status: number, headers: HttpResponse['headers'], control: Directives, receivedAt: Micros): Micros {
    const told = secondsOf(control, 's-maxage') ?? secondsOf(control, 'max-age');
    if (told !== undefined) return seconds(told);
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

/** Throws ConfigError. */
function checkStorageOptions(options: HttpRulesOptions, field: string): void {
  const { statuses, heuristic = false, expiresFrom = 'date', setCookie = 'store', storesDespite = [] } = options;
  oneOf(expiresFrom, ['date', 'clock'], `${field}.expiresFrom`);
  oneOf(setCookie, ['store', 'strip', 'uncacheable'], `${field}.setCookie`);
  if (!Array.isArray(storesDespite)) throw new ConfigError(`${field}.storesDespite`, storesDespite, 'a list');
  for (const rule of storesDespite) oneOf(rule, ['authorization', 'vary-star'], `${field}.storesDespite`);
  checkStatuses(statuses, `${field}.statuses`);
  if (heuristic === false) return;
  checkOptions(heuristic, HEURISTIC_OPTIONS, `${field}.heuristic`);
  numberWithin(heuristic.fraction ?? 0, `${field}.heuristic.fraction`, { least: 0 });
  checkStatuses(heuristic.statuses, `${field}.heuristic.statuses`);
}

function checkStatuses(statuses: readonly number[] | undefined, field: string): void {
  if (statuses !== undefined && !(Array.isArray(statuses) && statuses.every((status) => Number.isInteger(status))))
    throw new ConfigError(field, statuses, 'a list of status codes, such as [200, 404]');
}

/** Stands among the directives of a targeted field, whose names are never so. */
const TARGETED = 'CDN-Cache-Control';

/** Of several values the first counts; what is no number is no age. */
function ageOf(value: string): number {
  const [, digits] = /^\s*(\d+)\s*(?:,|$)/.exec(value) ?? [];
  return digits === undefined ? 0 : Number(digits);
}
