/**
 * Immediate failover to the next address when one is unreachable, as in database drivers and HTTP clients that know
 * several addresses for a service. It does not retry requests that the service rejected.
 *
 * On a stream, a connection reset reveals that a process is down, but not whether the request had started. Use it only
 * for requests that are read-only or have an idempotency key.
 */
import {
  CallError,
  checkOptions,
  ConfigError,
  oneOf,
  wholeNumber,
  type NodeRef,
  type OptionFields,
} from '../../sim/index.ts';
import { callNext, initialRotation, type Rotation, type RotationState } from './address-rotation.ts';
import type { Policy, PolicyHost } from './policy.ts';

export interface NextAddressOptions {
  /** The number of addresses, at least 1. Each is tried once. */
  readonly addresses: number;
  /**
   * One node for each address. If set, the policy chooses the target of each attempt, so it must be the innermost one.
   * It then skips a node for 5 s after three consecutive timeouts.
   * @defaultValue The caller chooses.
   */
  readonly targets?: readonly NodeRef[];
  /**
   * The names of the `targets` that are in service, until a response announces others.
   * @defaultValue All targets.
   */
  readonly members?: readonly string[];
  /**
   * The distance to each of the `targets`. The nearest healthy ones are used.
   * @defaultValue All are equally near.
   */
  readonly distances?: readonly number[];
  /**
   * How to choose among equally near `targets`.
   * @defaultValue `'rotate'`
   */
  readonly routing?: 'rotate' | 'random';
  /**
   * The name of the policy, which prefixes its metrics.
   * @defaultValue `'next address'`
   */
  readonly name?: string;
}

const NEXT_ADDRESS_OPTIONS: OptionFields<NextAddressOptions> = {
  addresses: 'an integer equal to the number of targets of the call',
  targets: true,
  members: true,
  distances: true,
  routing: true,
  name: true,
};

/** The rejection codes that also cause a failover, because the node is not the primary or leader. */
const ELSEWHERE: readonly string[] = ['not-primary', 'not-leader'];
const cannotBeReached = ({ kind, code }: CallError): boolean => kind === 'reset' || ELSEWHERE.includes(code);

function rotationOf(
  { addresses, targets, members, distances, routing }: NextAddressOptions,
  name: string,
): Rotation | undefined {
  if ((targets ?? members ?? distances ?? routing) === undefined) return undefined;
  if (!Array.isArray(targets) || targets.length !== addresses)
    throw new ConfigError(`${name}.targets`, targets, 'one node for each address');
  if (members !== undefined && !Array.isArray(members))
    throw new ConfigError(`${name}.members`, members, 'a list of names');
  const isValid = Array.isArray(distances) && distances.length === addresses && distances.every(Number.isFinite);
  if (distances !== undefined && !isValid)
    throw new ConfigError(`${name}.distances`, distances, 'one number for each address');
  return {
    targets,
    members: members ?? targets.map(({ id }) => id),
    distances: distances ?? targets.map(() => 0),
    isRandom: oneOf(routing ?? 'rotate', ['rotate', 'random'], `${name}.routing`) === 'random',
  };
}

/**
 * Creates a policy that fails over to the next target immediately after a connection reset. Counter: `<name>` for
 * failovers.
 * @throws ConfigError if an option is invalid.
 */
export function nextAddress(options: NextAddressOptions): Policy<RotationState | null> {
  checkOptions(options, NEXT_ADDRESS_OPTIONS, 'nextAddress');
  const { name = 'next address' } = options;
  const addresses = wholeNumber(options.addresses, `${name}.addresses`);
  const rotation = rotationOf(options, name);
  return {
    name,
    init: () => (rotation === undefined ? null : initialRotation(rotation)),
    *around(call, scope, host) {
      const { ctx, named } = host;
      const used: number[] = [];
      for (let tried = 1; ; tried++) {
        try {
          const next = { ...scope, attempt: scope.attempt + tried - 1 };
          if (rotation === undefined) return yield* call(next);
          return yield* callNext(rotation, used, call, next, host as PolicyHost<RotationState>);
        } catch (error) {
          if (!(error instanceof CallError) || !cannotBeReached(error) || tried >= addresses) throw error;
          if (ctx.clock.monotonic >= scope.expires) throw error;
        }
        ctx.count(named(''));
      }
    },
  };
}
