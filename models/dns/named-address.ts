/**
 * The client-side stub for a service that is known by name. It resolves the name and forwards every message to the
 * resulting address.
 *
 * The connection is reused for as long as the address responds, or for at most `connectedFor`, even if DNS has changed.
 * After a failure, the stub resolves the name again and prefers an address other than the one that failed. It never
 * retries a request that may have taken effect.
 */
import { CallError, checkOptions, defineModel, parsePeriod, reject, s } from '../../sim/internal.ts';
import type { Actor, Context, Duration, Flow, Micros, NodeRef, OptionFields } from '../../sim/index.ts';
import type { ResolverProtocol } from './dns-protocol.ts';

export interface NamedAddressOptions {
  /** The DNS name of the service. */
  readonly name: string;
  /** The resolver to query. */
  readonly resolver: NodeRef<ResolverProtocol>;
  /** The region of the client. */
  readonly region: string;
  /**
   * The maximum lifetime of a connection. Must be positive.
   * @defaultValue As long as the other end responds.
   */
  readonly connectedFor?: Duration;
  /**
   * The timeout for each request. The stub does not notice the failure of a request that its caller abandons earlier.
   * Must be positive.
   * @defaultValue `'1s'`
   */
  readonly timeout?: Duration;
  /**
   * The role of the node.
   * @defaultValue `'name'`
   */
  readonly role?: string;
}

const OPTIONS: OptionFields<NamedAddressOptions> = {
  name: 'the name of a service',
  resolver: 'a resolver node',
  region: 'the name of a region',
  connectedFor: true,
  timeout: true,
  role: true,
};

export interface NamedAddressState {
  connection: { readonly to: NodeRef; readonly until: Micros } | undefined;
  /** The address that failed most recently. */
  failed: string | undefined;
}

/**
 * Creates a client-side proxy that resolves a DNS name and forwards requests over a persistent connection. Counters:
 * `connections`, `failures`.
 * @throws ConfigError if an option is invalid.
 */
export function namedAddress<P>(options: NamedAddressOptions): Actor<NamedAddressState, P> {
  checkOptions(options, OPTIONS, 'namedAddress');
  const { name, region, role = 'name' } = options;
  const timeout = parsePeriod(options.timeout ?? s(1), 'namedAddress.timeout');
  const life =
    options.connectedFor === undefined ? Infinity : parsePeriod(options.connectedFor, 'namedAddress.connectedFor');
  type Own = Context<NamedAddressState>;

  function* connect(ctx: Own): Flow<NodeRef> {
    const { addresses } = yield* ctx.call(options.resolver, 'resolve', { name, from: region }, { timeout });
    const { failed } = ctx.state;
    const to = addresses.find(({ id }) => id !== failed) ?? addresses[0];
    if (to === undefined) throw reject('unreachable', `${name} has no address for ${region}`);
    ctx.count('connections');
    ctx.update((state) => {
      state.connection = { to: { id: to.id, index: to.index }, until: ctx.clock.monotonic + life };
    });
    return to;
  }

  const actor = defineModel<NamedAddressState, Record<never, never>>({
    role,
    init: () => ({ connection: undefined, failed: undefined }),
    *forward(message, payload, ctx) {
      const { connection } = ctx.state;
      const isOpen = connection !== undefined && ctx.clock.monotonic < connection.until;
      const to = isOpen ? { id: connection.to.id, index: connection.to.index } : yield* connect(ctx);
      try {
        return yield* ctx.forward(to, message, payload, { timeout });
      } catch (error) {
        if (error instanceof CallError && error.kind !== 'rejected') {
          ctx.count('failures');
          ctx.update((state) => {
            if (state.connection?.to.id === to.id) state.connection = undefined;
            state.failed = to.id;
          });
        }
        throw error;
      }
    },
  });
  return actor as unknown as Actor<NamedAddressState, P>;
}
