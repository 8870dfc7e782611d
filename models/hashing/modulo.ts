/**
 * Modulo hashing: hash(key) mod N, the naive baseline for the other placements. It is cheap and as even as the hash,
 * but unsuitable if N can change. A key stays in place only if both remainders agree, so growing from N to N + 1
 * members moves N/(N+1) of all keys (80 % when a fifth cache joins four).
 *
 * Members are numbered in the given order, and a new member is added last.
 */
import { checkOptions, type OptionFields } from '../../sim/index.ts';
import type { HashFunction } from './hash-function.ts';
import { murmur3 } from './murmur3.ts';
import { remaining, unweighted, weightedMembers, type Placement } from './placement.ts';

export interface ModuloOptions {
  /** The members, in bucket order. */
  readonly members: readonly string[];
  /**
   * The hash function.
   * @defaultValue `murmur3`
   */
  readonly hash?: HashFunction;
}

const MODULO_OPTIONS: OptionFields<ModuloOptions> = { members: 'a list of names', hash: true };

/**
 * Creates a placement that uses modulo hashing, hash(key) mod N, which moves most keys when N changes.
 * @throws ConfigError if an option is invalid.
 */
export function modulo(options: ModuloOptions): Placement {
  checkOptions(options, MODULO_OPTIONS, 'modulo');
  const { members, hash = murmur3 } = options;
  weightedMembers(members, 'modulo.members');
  const at = (i: number): string => members[i % members.length] as string;
  return {
    name: 'modulo',
    members,
    owner: (key) => at(hash(key)),
    owners(key, n) {
      const first = hash(key) % members.length;
      return Array.from({ length: Math.min(n, members.length) }, (_, i) => at(first + i));
    },
    with: (member, weight = 1) => modulo({ members: [...members, unweighted(member, weight, 'modulo')], hash }),
    without: (member) => modulo({ members: remaining(members, member, 'modulo'), hash }),
  };
}
