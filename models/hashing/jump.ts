/**
 * Jump consistent hash (J. Lamping, E. Veach, "A fast, minimal memory, consistent hash algorithm", 2014). A short loop
 * computes a key's bucket without any table. The distribution is even, and growing from N to N + 1 buckets moves
 * 1/(N+1) of the keys.
 *
 * Buckets are numbered, so only the last one can be removed cheaply. Removing any other renumbers the later members and
 * moves unrelated keys. The algorithm suits shards that always have *some* node, not caches that join and leave.
 */
import { checkOptions, type OptionFields } from '../../sim/index.ts';
import type { HashFunction } from './hash-function.ts';
import { murmur3 } from './murmur3.ts';
import { remaining, unweighted, weightedMembers, type Placement } from './placement.ts';

export interface JumpOptions {
  /** The members, in bucket order. */
  readonly members: readonly string[];
  /**
   * The hash function.
   * @defaultValue `murmur3`
   */
  readonly hash?: HashFunction;
}

const JUMP_OPTIONS: OptionFields<JumpOptions> = { members: 'a list of names', hash: true };

/** The high and low 32 bits of 2862933555777941757. */
const FACTOR_HIGH = 0x27bb2ee6;
const FACTOR_LOW = 0x87b0b0fd;

/** Returns the upper 32 bits of the product of two unsigned 32-bit integers. */
function highProduct(a: number, b: number): number {
  const a1 = a >>> 16;
  const a0 = a & 0xffff;
  const b1 = b >>> 16;
  const b0 = b & 0xffff;
  const middle = a1 * b0 + Math.floor((a0 * b0) / 0x10000);
  return (a1 * b1 + Math.floor(middle / 0x10000) + Math.floor(((middle % 0x10000) + a0 * b1) / 0x10000)) >>> 0;
}

/**
 * Computes the jump consistent hash (figure 1 of the paper) of a 64-bit key, given as two unsigned halves. Returns a
 * bucket from 0 to `buckets` − 1. `buckets` must be at least 1.
 */
export function jumpHash(high: number, low: number, buckets: number): number {
  let bucket = -1;
  let next = 0;
  let keyHigh = high >>> 0;
  let keyLow = low >>> 0;
  while (next < buckets) {
    bucket = next;
    // key = key · 2862933555777941757 + 1, modulo 2^64
    const upper = highProduct(keyLow, FACTOR_LOW) + Math.imul(keyHigh, FACTOR_LOW) + Math.imul(keyLow, FACTOR_HIGH);
    keyLow = (Math.imul(keyLow, FACTOR_LOW) + 1) >>> 0;
    keyHigh = (upper + (keyLow === 0 ? 1 : 0)) >>> 0;
    next = Math.floor((bucket + 1) * (2 ** 31 / ((keyHigh >>> 1) + 1)));
  }
  return bucket;
}

/**
 * Creates a placement that uses jump consistent hashing, which needs no table but can cheaply remove only the last
 * member.
 * @throws ConfigError if an option is invalid.
 */
export function jump(options: JumpOptions): Placement {
  checkOptions(options, JUMP_OPTIONS, 'jump');
  const { members, hash = murmur3 } = options;
  weightedMembers(members, 'jump.members');
  const n = members.length;
  const bucketOf = (key: string): number => jumpHash(hash(key, 1), hash(key), n);
  return {
    name: 'jump',
    members,
    owner: (key) => members[bucketOf(key)] as string,
    owners(key, wanted) {
      const found = [members[bucketOf(key)] as string];
      // Choose further replicas by hashing the key with a salt, as the paper suggests.
      for (let salt = 1; found.length < Math.min(wanted, n); salt++) {
        const member = members[bucketOf(`${key}#${salt}`)] as string;
        if (!found.includes(member)) found.push(member);
      }
      return found;
    },
    with: (member, weight = 1) => jump({ members: [...members, unweighted(member, weight, 'jump')], hash }),
    without: (member) => jump({ members: remaining(members, member, 'jump'), hash }),
  };
}
