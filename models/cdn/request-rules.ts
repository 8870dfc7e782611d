/** How a request restricts the use of stored responses (RFC 9111, 5.2.1). Shared caches may ignore this, and many do. */
import { ConfigError, oneOf, s, type Micros, type OptionFields } from '../../sim/index.ts';
import { directivesOf, LONGEST, secondsOf, type Directives } from './cache-control.ts';
import type { HttpHeaders } from './http-message.ts';
import { STRICT } from './http-rules.ts';
import type { StoredResponse } from './response-store.ts';

const DIRECTIVES = ['max-age', 'max-stale', 'min-fresh', 'no-cache', 'no-store', 'only-if-cached', 'pragma'] as const;

export interface RequestRulesOptions {
  /**
   * The `Cache-Control` request directives that the cache respects when it decides whether to use a stored response.
   * `pragma` stands for `Pragma: no-cache`. The response to a request with `no-store` is never stored.
   * @defaultValue None.
   */
  readonly requestDirectives?: readonly (typeof DIRECTIVES)[number][];
  /**
   * Requests with one of these header fields, such as `cookie`, bypass the cache.
   * @defaultValue None.
   */
  readonly bypassHeaders?: readonly string[];
}

export const REQUEST_RULES_OPTIONS: OptionFields<RequestRulesOptions> = {
  requestDirectives: true,
  bypassHeaders: true,
};

/** Holds configuration only, no simulation state. Header names must be in lower case. */
export class RequestRules {
  private readonly respected: readonly string[];
  private readonly bypassHeaders: readonly string[];

  /** @throws ConfigError if an option is invalid. `field` is the prefix of the field name. */
  constructor({ requestDirectives = [], bypassHeaders = [] }: RequestRulesOptions, field: string) {
    if (!Array.isArray(requestDirectives))
      throw new ConfigError(`${field}.requestDirectives`, requestDirectives, 'a list of directives');
    if (!Array.isArray(bypassHeaders) || !bypassHeaders.every((name) => typeof name === 'string'))
      throw new ConfigError(`${field}.bypassHeaders`, bypassHeaders, 'a list of header names');
    this.respected = requestDirectives.map((name) => oneOf(name, DIRECTIVES, `${field}.requestDirectives`));
    this.bypassHeaders = bypassHeaders.map((name) => name.toLowerCase());
  }

  bypasses(headers: HttpHeaders): boolean {
    return this.bypassHeaders.some((name) => headers[name] !== undefined);
  }

  /** Whether the client prefers an error to a request to the upstream. */
  isCacheOnly(headers: HttpHeaders): boolean {
    return this.respected.length > 0 && this.directives(headers).has('only-if-cached');
  }

  /** How long a response that is fresh for `left` remains acceptable to this request; -Infinity if it is not acceptable. */
  acceptableFor(headers: HttpHeaders, stored: StoredResponse, left: Micros): Micros {
    if (this.respected.length === 0) return left;
    const directives = this.directives(headers);
    const limit = (name: string): Micros | undefined =>
      directives.has(name)
        ? s(directives.get(name) === true ? LONGEST : (secondsOf(directives, name) ?? 0))
        : undefined;
    const isForced = ['no-cache', 'no-store', 'pragma'].some((name) => directives.has(name));
    const isTooOld = stored.lifetime - left >= (limit('max-age') ?? Infinity);
    if (isForced || isTooOld || left < (limit('min-fresh') ?? -Infinity)) return -Infinity;
    const control = directivesOf(stored.headers['cache-control']);
    return STRICT.some((name) => control.has(name)) ? left : left + (limit('max-stale') ?? 0);
  }

  private directives(headers: HttpHeaders): Directives {
    const all = new Map(directivesOf(headers['cache-control']));
    if (directivesOf(headers['pragma']).has('no-cache')) all.set('pragma', true);
    return new Map([...all].filter(([name]) => this.respected.includes(name)));
  }
}
