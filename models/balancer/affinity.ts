/**
 * Session affinity (sticky sessions): the requests of a session go to the same backend while it is available,
 * overriding the balancing policy.
 *
 * With a *stick table*, as in HAProxy, the load balancer stores the mapping. Clients need no support, but the table is
 * lost in a crash and is not shared between load balancers. With a *cookie*, the load balancer writes the backend's
 * name into the response and reads it from the next request. This works across load balancers, but clients must return
 * the cookie.
 *
 * In both cases, a session moves to another backend when its own fails, and loses any state that only that backend
 * held.
 */
import {
  checkOptions,
  oneOf,
  parseDuration,
  wholeNumber,
  type Duration,
  type Micros,
  type OptionFields,
} from '../../sim/index.ts';

export interface StickTableOptions {
  /** Selects a stick table in the load balancer. */
  readonly kind: 'table';
  /** Returns the session id of a request, or `''` if it has none. */
  readonly sessionOf: (message: string, payload: unknown) => string;
  /**
   * The idle time after which a session is removed from the table.
   * @defaultValue `'30min'`
   */
  readonly expire?: Duration;
  /**
   * The maximum number of sessions in the table, at least 1. The least recently used session is evicted first.
   * @defaultValue `100_000`
   */
  readonly size?: number;
}

export interface StickyCookieOptions {
  /** Selects a cookie that the client returns. */
  readonly kind: 'cookie';
  /** Returns the backend name in a request's cookie, or undefined if there is no cookie. */
  readonly read: (message: string, payload: unknown) => string | undefined;
  /** Returns a copy of the response with the backend name in a cookie. It must not modify `reply`. */
  readonly write: (reply: unknown, backend: string) => unknown;
}

export type AffinityOptions = StickTableOptions | StickyCookieOptions;

const TABLE_OPTIONS: OptionFields<StickTableOptions> = {
  kind: 'table or cookie',
  sessionOf: 'a function of a message and its payload',
  expire: true,
  size: true,
};

const COOKIE_OPTIONS: OptionFields<StickyCookieOptions> = {
  kind: 'table or cookie',
  read: 'a function of a message and its payload',
  write: 'a function of a reply and the name of a backend',
};

export interface StuckSession {
  readonly backend: number;
  readonly seenAt: Micros;
}

/** Maps sessions to backends, least recently used first. */
export type StickTable = Map<string, StuckSession>;

/** Validated affinity options. */
export interface Affinity {
  /** Returns the name of the backend that a request's cookie points to. */
  readonly cookie: ((message: string, payload: unknown) => string | undefined) | undefined;
  readonly write: ((reply: unknown, backend: string) => unknown) | undefined;
  readonly sessionOf: ((message: string, payload: unknown) => string) | undefined;
  /** Looks up the backend of a session in the stick table. */
  find(table: StickTable, session: string, now: Micros): number | undefined;
  /** Binds a session to a backend and marks it as just used. */
  stick(table: StickTable, session: string, backend: number, now: Micros): void;
}

/**
 * Validates the affinity options.
 * @throws ConfigError if an option is invalid.
 */
export function affinity(options: AffinityOptions): Affinity {
  const kind = oneOf(options.kind, ['table', 'cookie'], 'balancer.affinity.kind');
  checkOptions(options, kind === 'table' ? TABLE_OPTIONS : COOKIE_OPTIONS, 'balancer.affinity');
  if (options.kind === 'cookie') {
    const none = (): undefined => undefined;
    return { cookie: options.read, write: options.write, sessionOf: undefined, find: none, stick: none };
  }
  const expire = parseDuration(options.expire ?? '30min', 'balancer.affinity.expire');
  const { size = 100_000 } = options;
  wholeNumber(size, 'balancer.affinity.size');
  return {
    cookie: undefined,
    write: undefined,
    sessionOf: options.sessionOf,
    find(table, session, now) {
      const stuck = table.get(session);
      return stuck === undefined || now - stuck.seenAt > expire ? undefined : stuck.backend;
    },
    stick(table, session, backend, now) {
      table.delete(session);
      table.set(session, { backend, seenAt: now });
      if (table.size <= size) return;
      for (const oldest of table.keys()) {
        table.delete(oldest);
        return;
      }
    },
  };
}
