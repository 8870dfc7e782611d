/**
 * Maglev hashing (D. Eisenbud et al., "Maglev: a fast and reliable software network load balancer", NSDI 2016, §3.4).
 * The lookup table has M slots, where M is a prime much larger than the number of members. Members take turns to claim
 * the next free slot in their own permutation. A lookup is one modulo and one array read, and members of equal weight
 * differ by at most one slot.
 *
 * This balance costs some disruption. When a member leaves, its slots are reassigned and a few others change owner too
 * (fewer for larger M, as the paper measures). Unlike on a ring, unrelated keys may therefore move.
 *
 * Weighted members take turns in proportion to their weights, as in Envoy's Maglev.
 */
import { ConfigError, checkOptions, type OptionFields } from '../../sim/index.ts';
import type { HashFunction } from './hash-function.ts';
import { murmur3 } from './murmur3.ts';
import { remaining, weightedMembers, type Members, type Placement, type WeightedMember } from './placement.ts';

export interface MaglevOptions {
  /** The members, as names or with weights. There must be at least one. */
  readonly members: Members;
  /**
   * The table size, a prime greater than the number of members. The paper uses 65,537 and 655,373.
   * @defaultValue `65537`
   */
  readonly size?: number;
  /**
   * The hash function.
   * @defaultValue `murmur3`
   */
  readonly hash?: HashFunction;
}

const MAGLEV_OPTIONS: OptionFields<MaglevOptions> = {
  members: 'a list of at least one member',
  size: true,
  hash: true,
};

/** The order in which a member tries slots: offset, offset + skip, offset + 2·skip, … modulo the table size. */
export interface MaglevPermutation {
  /** The first slot, from 0 to size − 1. */
  readonly offset: number;
  /** The step between slots, from 1 to size − 1. */
  readonly skip: number;
  /** The member's weight, above 0. Members with the highest weight claim a slot in every round. */
  readonly weight: number;
}

/** Builds a Maglev lookup table, which holds the member index for each slot. */
export function maglevTable(permutations: readonly MaglevPermutation[], size: number): Int32Array {
  const table = new Int32Array(size).fill(-1);
  const heaviest = Math.max(...permutations.map(({ weight }) => weight));
  const next = permutations.map(({ offset }) => offset);
  const owed = permutations.map(() => 0);
  for (let filled = 0; ;) {
    for (const [member, { skip, weight }] of permutations.entries()) {
      const credit = (owed[member] as number) + weight;
      // The heaviest members get a turn in every round. The others get one when they have accumulated enough credit.
      owed[member] = credit >= heaviest ? credit - heaviest : credit;
      if (credit < heaviest) continue;
      let slot = next[member] as number;
      while (table[slot] !== -1) slot = (slot + skip) % size;
      table[slot] = member;
      next[member] = (slot + skip) % size;
      if (++filled === size) return table;
    }
  }
}

/**
 * Creates a placement that uses Maglev consistent hashing, a lookup table with nearly equal shares.
 * @throws ConfigError if an option is invalid.
 */
export function maglev(options: MaglevOptions): Placement {
  checkOptions(options, MAGLEV_OPTIONS, 'maglev');
  const { members, size = 65_537, hash = murmur3 } = options;
  const weighted = weightedMembers(members, 'maglev.members');
  if (!isPrime(size) || size <= weighted.length)
    throw new ConfigError('maglev.size', size, `a prime above the number of members, ${weighted.length}`);
  return place(weighted, size, hash);
}

function place(members: readonly WeightedMember[], size: number, hash: HashFunction): Placement {
  const permutations = members.map(({ id, weight }) => ({
    offset: hash(id, 1) % size,
    skip: (hash(id, 2) % (size - 1)) + 1,
    weight,
  }));
  const table = maglevTable(permutations, size);
  const at = (slot: number): string => (members[table[slot] as number] as WeightedMember).id;
  return {
    name: 'maglev',
    members: members.map(({ id }) => id),
    owner: (key) => at(hash(key) % size),
    owners(key, n) {
      const found: string[] = [];
      const first = hash(key) % size;
      // Scan the table only once, because a member with a tiny weight may have no slot.
      for (let i = 0; i < size && found.length < Math.min(n, members.length); i++) {
        const member = at((first + i) % size);
        if (!found.includes(member)) found.push(member);
      }
      for (const { id } of members) if (found.length < n && !found.includes(id)) found.push(id);
      return found;
    },
    with: (id, weight = 1) => maglev({ members: [...members, { id, weight }], size, hash }),
    without: (id) => place(remaining(members, id, 'maglev'), size, hash),
  };
}

function isPrime(n: number): boolean {
  if (!Number.isInteger(n) || n < 2 || n > 10_000_000) return false;
  for (let divisor = 2; divisor * divisor <= n; divisor++) if (n % divisor === 0) return false;
  return true;
}
