/** A limit on the connections of a store, like Redis's `maxclients` or PostgreSQL's `max_connections`. */
import { checkOptions, ConfigError, reject, wholeNumber, wrapActor } from '../../sim/internal.ts';
import type { Actor, Context, Flow, OptionFields } from '../../sim/index.ts';
import type { ComponentProtocol } from '../base/component-request.ts';

export interface ConnectionLimitOptions<S, P> {
  /** The store, which must handle `ask` in an optional flow. */
  readonly store: Actor<S, P>;
  /** The maximum number of `ask` requests in progress and idle connections of pools, at least 1. */
  readonly maxConnections: number;
}

const OPTIONS: OptionFields<ConnectionLimitOptions<never, never>> = {
  store: 'a store, such as kvStore()',
  maxConnections: 'an integer of at least 1',
};

interface Connected {
  /** The number of requests in progress. Absent until the first one. */
  openConnections?: number;
}

/** Runs `serve` on one of `max` connections, or rejects the request if all are in use. */
export function* onConnection<S, T>(max: number, serve: () => Flow<T>, own: Context<S>): Flow<T> {
  const ctx = own as unknown as Context<Connected>;
  const change = (by: number): void =>
    ctx.connections.setActive(
      ctx.update((state) => (state.openConnections = (state.openConnections ?? 0) + by)),
      max,
    );
  if ((ctx.state.openConnections ?? 0) + ctx.connections.idle >= max) {
    ctx.count('too-many-connections');
    throw reject('too-many-connections', `all ${max} connections of ${ctx.self.id} are in use`);
  }
  change(1);
  try {
    return yield* serve();
  } finally {
    change(-1);
  }
}

/**
 * Adds a connection limit to a store. A request holds its connection until the store has responded, even if the caller
 * has timed out. Counter: `too-many-connections`.
 * @throws ConfigError if an option is invalid.
 */
export function connectionLimit<S, P extends ComponentProtocol>(options: ConnectionLimitOptions<S, P>): Actor<S, P> {
  const { store } = checkOptions(options, OPTIONS as OptionFields<ConnectionLimitOptions<S, P>>, 'connectionLimit');
  const max = wholeNumber(options.maxConnections, 'connectionLimit.maxConnections');
  const flows = store.optionalFlows as Actor<S, ComponentProtocol>['optionalFlows'];
  const ask = flows?.ask;
  if (ask === undefined) throw new ConfigError('connectionLimit.store', store.role, 'a store that handles `ask`');
  const limited: typeof flows = {
    ...flows,
    // The holder of a lock has its connection already.
    ask: (request, ctx) =>
      request.lock === undefined ? onConnection(max, () => ask(request, ctx), ctx) : ask(request, ctx),
  };
  return wrapActor(store, { optionalFlows: limited } as Partial<Actor<S, P>>);
}
