/**
 * A web site visitor who logs in, views pages, and logs in again when the session is lost. Requests stick to the server
 * that responded last and fail over to the next one. The history records logins and page views. A page view that is
 * rejected with `no-session` is recorded as failed with that code.
 */
import {
  CallError,
  ConfigError,
  KeyedRandom,
  checkOptions,
  compile,
  defineModel,
  parseDuration,
  type OptionFields,
  type Actor,
  type Context,
  type Distribution,
  type Duration,
  type Flow,
  type Micros,
  type NodeRef,
} from '../../sim/internal.ts';
import type { WebProtocol } from './web-server.ts';

export interface VisitorOptions {
  /** The web servers to send requests to, at least one. */
  readonly servers: readonly NodeRef<WebProtocol>[];
  /**
   * The think time between requests.
   * @defaultValue Exponential with a mean of 200 ms.
   */
  readonly think?: Distribution;
  /**
   * The timeout for each attempt.
   * @defaultValue `'300ms'`
   */
  readonly timeout?: Duration;
  /** The time on the visitor's clock after which no request starts. */
  readonly until: Duration;
  /**
   * The role of the node.
   * @defaultValue `'client'`
   */
  readonly role?: string;
}

const VISITOR_OPTIONS: OptionFields<VisitorOptions> = {
  servers: 'a list of servers',
  think: true,
  timeout: true,
  until: 'a duration such as "250ms"',
  role: true,
};

export interface VisitorState {
  /** The session id, or undefined if the visitor is not logged in. */
  session: string | undefined;
  /** The index of the server that responded last. */
  server: number;
}

type VisitorContext = Context<VisitorState>;

/**
 * Creates a client that logs in to a web site and views pages, using sticky sessions with failover. Counter:
 * `logged-out`.
 * @throws ConfigError if an option is invalid.
 */
export function visitor(options: VisitorOptions): Actor<VisitorState, Record<never, never>> {
  checkOptions(options, VISITOR_OPTIONS, 'visitor');
  const { servers } = options;
  if (servers.length === 0) throw new ConfigError('visitor.servers', servers, 'at least one server');
  const think = compile(options.think ?? { kind: 'exponential', mean: '200ms' }, 'visitor.think');
  const timeout = parseDuration(options.timeout ?? '300ms', 'visitor.timeout');
  const until = parseDuration(options.until, 'visitor.until');
  return defineModel<VisitorState, Record<never, never>>({
    role: options.role ?? 'client',
    init: (ctx) => ({ session: undefined, server: ctx.self.index % servers.length }),
    start: (_state, ctx) => ctx.spawn(visit(ctx)),
    phase: ({ session }) => (session === undefined ? 'stranger' : 'known'),
  });

  function* visit(ctx: VisitorContext): Flow {
    const draws = new KeyedRandom(ctx.random.seed, `visitor/${ctx.self.id}`);
    for (let n = 0; ; n++) {
      yield* ctx.sleep(think.sample(draws.at(n)));
      if (ctx.clock.monotonic >= until) return;
      const { session } = ctx.state;
      if (session === undefined) yield* login(ctx);
      else yield* page(ctx, session);
    }
  }

  function* login(ctx: VisitorContext): Flow {
    const user = ctx.self.id;
    const id = ctx.invoked({ f: 'login', key: user });
    try {
      const { session } = (yield* ask(ctx, 'login', { user })) as { session: string };
      ctx.update((state) => (state.session = session));
      ctx.completed(id, 'ok', session);
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
      ctx.completed(id, error.definite ? 'fail' : 'info', error.code);
    }
  }

  function* page(ctx: VisitorContext, session: string): Flow {
    const id = ctx.invoked({ f: 'page', key: ctx.self.id, input: session });
    try {
      yield* ask(ctx, 'page', { session });
      ctx.completed(id, 'ok', session);
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
      if (error.code === 'no-session') {
        ctx.count('logged-out');
        ctx.update((state) => (state.session = undefined));
      }
      ctx.completed(id, error.definite ? 'fail' : 'info', error.code);
    }
  }

  /** Tries each server at most once, starting with the one that responded last. */
  function* ask(ctx: VisitorContext, message: 'login' | 'page', payload: object): Flow<unknown> {
    for (let attempt = 1; ; attempt++) {
      const target = servers[ctx.state.server] as NodeRef;
      try {
        return yield* ctx.forward(target, message, payload, { timeout: timeout as Micros });
      } catch (error) {
        if (!(error instanceof CallError) || error.code === 'no-session' || attempt >= servers.length) throw error;
        ctx.update((state) => (state.server = (state.server + 1) % servers.length));
      }
    }
  }
}
