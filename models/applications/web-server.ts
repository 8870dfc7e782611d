/**
 * A stateful or stateless web server with sessions.
 *
 * A *stateful* server keeps sessions in memory. It needs sticky routing, and its sessions are lost in a crash, a
 * deployment or a scale-in. A *stateless* server keeps sessions in a shared store, so any server can handle any
 * request. This costs one store call per request and makes the store a critical dependency.
 *
 * Guarantee: with stateless servers and a durable store, a user stays logged in whichever servers crash.
 */
import {
  ConfigError,
  checkOptions,
  defineModel,
  parseDuration,
  reject,
  type OptionFields,
  type Actor,
  type Context,
  type Duration,
  type Flow,
  type NodeRef,
} from '../../sim/internal.ts';
import type { KvProtocol } from '../storage/kv-protocol.ts';

export interface WebServerOptions {
  /** Where sessions are kept: `in-memory`, or in a key-value store that all servers share. */
  readonly sessions: 'in-memory' | NodeRef<KvProtocol>;
  /**
   * The timeout for each call to the store.
   * @defaultValue `'100ms'`
   */
  readonly timeout?: Duration;
  /**
   * The CPU time per request.
   * @defaultValue `'1ms'`
   */
  readonly serviceTime?: Duration;
  /**
   * The role of the node.
   * @defaultValue `'web'`
   */
  readonly role?: string;
}

const WEB_SERVER_OPTIONS: OptionFields<WebServerOptions> = {
  sessions: 'in-memory, or a store node',
  timeout: true,
  serviceTime: true,
  role: true,
};

export interface WebProtocol {
  login(payload: { readonly user: string }): { readonly session: string };
  /** Serves a page. Rejected with `no-session` if the session is unknown. */
  page(payload: { readonly session: string }): { readonly user: string };
}

export interface WebServerState {
  /** Maps session ids to users. Only a stateful server uses it. */
  sessions: Map<string, string>;
  /** The next session number. Together with the boot time, it keeps session ids unique across restarts. */
  next: number;
  booted: number;
}

/**
 * Creates a web server that keeps sessions in memory (stateful) or in a shared store (stateless). Counters: `logins`,
 * `pages`, and `strangers` for requests with an unknown session.
 * @throws ConfigError if an option is invalid.
 */
export function webServer(options: WebServerOptions): Actor<WebServerState, WebProtocol> {
  checkOptions(options, WEB_SERVER_OPTIONS, 'webServer');
  const timeout = parseDuration(options.timeout ?? '100ms', 'webServer.timeout');
  const service = parseDuration(options.serviceTime ?? '1ms', 'webServer.serviceTime');
  if (options.sessions !== 'in-memory' && typeof options.sessions !== 'object')
    throw new ConfigError('webServer.sessions', options.sessions, 'in-memory, or a store node');
  const store = options.sessions === 'in-memory' ? undefined : options.sessions;
  return defineModel<WebServerState, WebProtocol>({
    role: options.role ?? 'web',
    init: (ctx) => ({ sessions: new Map(), next: 1, booted: ctx.clock.monotonic }),
    flows: {
      *login({ user }, ctx): Flow<{ session: string }> {
        yield* ctx.work(service);
        const session = ctx.update((state) => `${ctx.self.id}/${state.booted}/${state.next++}`);
        if (store === undefined) ctx.update((state) => void state.sessions.set(session, user));
        else yield* ctx.call(store, 'put', { key: session, value: user }, { timeout });
        ctx.count('logins');
        return { session };
      },
      *page({ session }, ctx): Flow<{ user: string }> {
        yield* ctx.work(service);
        const user =
          store === undefined ? ctx.state.sessions.get(session) : yield* stored(ctx, store, session, timeout);
        if (user === undefined) {
          ctx.count('strangers');
          throw reject('no-session', `${ctx.self.id} has no session ${session}`);
        }
        ctx.count('pages');
        return { user };
      },
    },
  });
}

function* stored(
  ctx: Context<WebServerState>,
  store: NodeRef<KvProtocol>,
  session: string,
  timeout: number,
): Flow<string | undefined> {
  const { found, value } = yield* ctx.call(store, 'get', { key: session }, { timeout });
  return found ? (value as string) : undefined;
}
