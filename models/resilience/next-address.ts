/**
 * Immediate failover to the next address when one is unreachable, as in database drivers and HTTP clients that know
 * several addresses for a service. It does not retry requests that the service rejected.
 *
 * On a stream, a connection reset reveals that a process is down, but not whether the request had started. Use it only
 * for requests that are read-only or have an idempotency key.
 */
import { CallError, checkOptions, wholeNumber, type OptionFields } from '../../sim/index.ts';
import type { Policy } from './policy.ts';

export interface NextAddressOptions {
  /** The number of addresses, at least 1. Each is tried once. */
  readonly addresses: number;
  /**
   * The name of the policy, which prefixes its metrics.
   * @defaultValue `'next address'`
   */
  readonly name?: string;
}

const NEXT_ADDRESS_OPTIONS: OptionFields<NextAddressOptions> = {
  addresses: 'an integer equal to the number of targets of the call',
  name: true,
};

/** The rejection codes that also cause a failover, because the node is not the primary or leader. */
const ELSEWHERE: readonly string[] = ['not-primary', 'not-leader'];
const cannotBeReached = ({ kind, code }: CallError): boolean => kind === 'reset' || ELSEWHERE.includes(code);

/**
 * Creates a policy that fails over to the next target immediately after a connection reset. Counter: `<name>` for
 * failovers.
 * @throws ConfigError if an option is invalid.
 */
export function nextAddress(options: NextAddressOptions): Policy<null> {
  checkOptions(options, NEXT_ADDRESS_OPTIONS, 'nextAddress');
  const { name = 'next address' } = options;
  const addresses = wholeNumber(options.addresses, `${name}.addresses`);
  return {
    name,
    init: () => null,
    *around(call, scope, { ctx, named }) {
      for (let tried = 1; ; tried++) {
        try {
          return yield* call({ ...scope, attempt: scope.attempt + tried - 1 });
        } catch (error) {
          if (!(error instanceof CallError) || !cannotBeReached(error) || tried >= addresses) throw error;
          if (ctx.clock.monotonic >= scope.expires) throw error;
        }
        ctx.count(named(''));
      }
    },
  };
}
