/**
 * A virtual IP address, which stays the same for clients while the machine behind it changes. The node models the
 * network switch. It learns the owner from the latest claim (an advertisement or a gratuitous ARP) and forwards traffic
 * there.
 *
 * It does no health checks: traffic to a dead owner is lost until the next claim. If two nodes claim the address, the
 * most recent claim wins.
 */
import { checkOptions, defineModel, parsePeriod, reject, type OptionFields } from '../../sim/internal.ts';
import type { Actor, Duration, NodeRef } from '../../sim/index.ts';

export interface VirtualAddressOptions {
  /**
   * The timeout for a forwarded request. It should be longer than any caller's timeout.
   * @defaultValue `'30s'`
   */
  readonly timeout?: Duration;
  /**
   * The role of the node.
   * @defaultValue `'address'`
   */
  readonly role?: string;
}

const VIRTUAL_ADDRESS_OPTIONS: OptionFields<VirtualAddressOptions> = {
  timeout: true,
  role: true,
};

export interface VirtualAddressProtocol {
  claim(payload: { readonly owner: NodeRef }): void;
}

export interface VirtualAddressState {
  /** The node that claimed the address most recently. */
  owner: NodeRef | undefined;
}

/**
 * Creates a virtual (floating) IP address that forwards every message except `claim` to its current owner. Counter:
 * `moves`.
 * @throws ConfigError if an option is invalid.
 */
export function virtualAddress<P>(
  options: VirtualAddressOptions = {},
): Actor<VirtualAddressState, P & VirtualAddressProtocol> {
  checkOptions(options, VIRTUAL_ADDRESS_OPTIONS, 'virtualAddress');
  const timeout = parsePeriod(options.timeout ?? '30s', 'virtualAddress.timeout');
  const actor = defineModel<VirtualAddressState, VirtualAddressProtocol>({
    role: options.role ?? 'address',
    init: () => ({ owner: undefined }),
    on: {
      claim(state, { owner }, ctx) {
        if (state.owner?.id === owner.id) return;
        state.owner = { id: owner.id, index: owner.index };
        ctx.count('moves');
        ctx.note(`is now at ${owner.id}`);
      },
    },
    *forward(message, payload, ctx) {
      const { owner } = ctx.state;
      if (owner === undefined) throw reject('unreachable', 'no node has claimed the address');
      return yield* ctx.forward({ id: owner.id, index: owner.index }, message, payload, { timeout });
    },
  });
  return actor as unknown as Actor<VirtualAddressState, P & VirtualAddressProtocol>;
}
