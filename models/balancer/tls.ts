/**
 * TLS termination at a load balancer. A client's first request pays for a full handshake with asymmetric cryptography,
 * and later requests reuse the connection. An idle connection is closed, and the next one resumes the session cheaply
 * (RFC 8446, section 2.2).
 *
 * The session cache is in memory. After a crash no client can resume, so all clients pay for a full handshake at the
 * same time.
 */
import {
  checkOptions,
  compile,
  constant,
  ms,
  parseDuration,
  parsePeriod,
  wholeNumber,
  type Context,
  type Distribution,
  type Duration,
  type Flow,
  type Micros,
  type OptionFields,
  type Sampler,
} from '../../sim/index.ts';

export interface TlsOptions {
  /** Returns the id of the client whose connection carries the request. */
  readonly clientOf: (message: string, payload: unknown) => string;
  /**
   * The CPU time of a full handshake.
   * @defaultValue A constant 1 ms.
   */
  readonly handshake?: Distribution;
  /**
   * The CPU time of a session resumption.
   * @defaultValue A constant 50 µs.
   */
  readonly resumption?: Distribution;
  /**
   * The idle time after which a connection is closed. Must be positive.
   * @defaultValue `'60s'`
   */
  readonly idle?: Duration;
  /**
   * How long a session can be resumed after its last request. 0 disables resumption.
   * @defaultValue `'5min'`
   */
  readonly sessionsFor?: Duration;
  /**
   * The size of the session cache, at least 1. The least recently used session is evicted first.
   * @defaultValue `20_000`
   */
  readonly sessions?: number;
}

const OPTIONS: OptionFields<TlsOptions> = {
  clientOf: 'a function of a message and its payload',
  handshake: true,
  resumption: true,
  idle: true,
  sessionsFor: true,
  sessions: true,
};

/** Maps each client to the time of its last request, least recent first. */
export type TlsSessions = Map<string, Micros>;

/** Implements TLS termination. Holds configuration only, no simulation state. */
export class TlsTerminator {
  private readonly options: TlsOptions;
  private readonly handshake: Sampler;
  private readonly resumption: Sampler;
  private readonly idle: Micros;
  private readonly sessionsFor: Micros;
  private readonly sessions: number;

  /** @throws ConfigError if an option is invalid. */
  constructor(options: TlsOptions) {
    checkOptions(options, OPTIONS, 'balancer.tls');
    this.options = options;
    this.handshake = compile(options.handshake ?? constant(ms(1)), 'balancer.tls.handshake');
    this.resumption = compile(options.resumption ?? constant(50), 'balancer.tls.resumption');
    this.idle = parsePeriod(options.idle ?? '60s', 'balancer.tls.idle');
    this.sessionsFor = parseDuration(options.sessionsFor ?? '5min', 'balancer.tls.sessionsFor');
    this.sessions = wholeNumber(options.sessions ?? 20_000, 'balancer.tls.sessions');
  }

  /** Performs the handshake or resumption, if any, that must precede a request. */
  *greet<S extends { tls?: TlsSessions }>(message: string, payload: unknown, ctx: Context<S>): Flow {
    const client = this.options.clientOf(message, payload);
    const seenAt = ctx.state.tls?.get(client) ?? -Infinity;
    const silent = ctx.clock.monotonic - seenAt;
    if (silent >= this.idle) {
      const resumes = silent < this.sessionsFor;
      ctx.count(resumes ? 'resumptions' : 'handshakes');
      yield* ctx.work((resumes ? this.resumption : this.handshake).sample(ctx.random));
    }
    ctx.update((state) => {
      const sessions = (state.tls ??= new Map());
      sessions.delete(client);
      sessions.set(client, ctx.clock.monotonic);
      if (sessions.size > this.sessions) sessions.delete(sessions.keys().next().value as string);
    });
  }
}
