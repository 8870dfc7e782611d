/**
 * Consistent hashing on a ring (D. Karger et al., "Consistent hashing and random trees", STOC 1997). Members and keys
 * are hashed to points on a circle, and a key belongs to the first member at or after its point. When a member joins or
 * leaves, only its own keys move: K/N of K keys on average.
 *
 * One point per member would be very uneven, with a standard deviation of a share as large as its mean. Each member
 * therefore has many *virtual nodes* (Dynamo, SOSP 2007; Ketama, 2007). With N members and v virtual nodes each, the
 * deviation is √((N−1)/(N·v+1)) of the mean, or 10 % at v = 100 (J. Lamping, E. Veach, 2014). A member of weight w has
 * w times as many points.
 *
 * If two members' points collide, which is rare with 32 bits, the member whose name sorts first wins.
 */
import { checkOptions, wholeNumber, type OptionFields } from '../../sim/index.ts';
import { countBelow } from '../../sim/base/binary-search.ts';
import type { HashFunction } from './hash-function.ts';
import { murmur3 } from './murmur3.ts';
import { remaining, weightedMembers, type Members, type Placement, type WeightedMember } from './placement.ts';

export interface HashRingOptions {
  /** The members, as names or with weights. There must be at least one. */
  readonly members: Members;
  /**
   * The number of virtual nodes for a member of weight 1, from 1 to 100,000.
   * @defaultValue `100`
   */
  readonly virtualNodes?: number;
  /**
   * The hash function.
   * @defaultValue `murmur3`
   */
  readonly hash?: HashFunction;
}

const HASH_RING_OPTIONS: OptionFields<HashRingOptions> = {
  members: 'a list of at least one member',
  virtualNodes: true,
  hash: true,
};

/** A consistent hashing ring. It is a placement that can also report how evenly it divides the keys. */
export interface HashRing extends Placement {
  /** Returns the fraction of the ring that each member owns. The fractions sum to 1. This iterates over all points. */
  shares(): ReadonlyMap<string, number>;
  with(member: string, weight?: number): HashRing;
  without(member: string): HashRing;
}

/** Each point is packed with its owner for sorting: point · 2^20 + owner is exact in a double. */
const OWNERS = 2 ** 20;
const CIRCLE = 2 ** 32;

/**
 * Creates a consistent hashing ring with virtual nodes and weighted members.
 * @throws ConfigError if an option is invalid.
 */
export function hashRing(options: HashRingOptions): HashRing {
  checkOptions(options, HASH_RING_OPTIONS, 'hashRing');
  const { virtualNodes = 100, hash = murmur3 } = options;
  wholeNumber(virtualNodes, 'hashRing.virtualNodes', { max: 100_000 });
  return new Ring(weightedMembers(options.members, 'hashRing.members'), virtualNodes, hash);
}

class Ring implements HashRing {
  readonly name = 'hash-ring';
  readonly members: readonly string[];
  private readonly weighted: readonly WeightedMember[];
  private readonly virtualNodes: number;
  private readonly hash: HashFunction;
  private readonly points: Float64Array;

  constructor(weighted: readonly WeightedMember[], virtualNodes: number, hash: HashFunction) {
    this.weighted = weighted;
    this.members = weighted.map(({ id }) => id);
    this.virtualNodes = virtualNodes;
    this.hash = hash;
    const counts = weighted.map(({ weight }) => Math.max(1, Math.round(virtualNodes * weight)));
    this.points = new Float64Array(counts.reduce((sum, count) => sum + count, 0));
    let next = 0;
    weighted.forEach(({ id }, owner) => {
      for (let i = 0; i < (counts[owner] as number); i++) this.points[next++] = hash(`${id}#${i}`) * OWNERS + owner;
    });
    this.points.sort();
  }

  owner(key: string): string {
    return this.ownerAt(this.first(key));
  }

  owners(key: string, n: number): readonly string[] {
    const found: string[] = [];
    const wanted = Math.min(n, this.members.length);
    // Every member has at least one point, so one pass around the ring finds them all.
    for (let at = this.first(key); found.length < wanted; at = (at + 1) % this.points.length) {
      const member = this.ownerAt(at);
      if (!found.includes(member)) found.push(member);
    }
    return found;
  }

  with(member: string, weight = 1): HashRing {
    const weighted = weightedMembers([...this.weighted, { id: member, weight }], 'hashRing.members');
    return new Ring(weighted, this.virtualNodes, this.hash);
  }

  without(member: string): HashRing {
    return new Ring(remaining(this.weighted, member, 'hashRing'), this.virtualNodes, this.hash);
  }

  shares(): ReadonlyMap<string, number> {
    const { points } = this;
    const arcs = new Float64Array(this.members.length);
    let before = Math.floor((points[points.length - 1] as number) / OWNERS) - CIRCLE;
    for (const entry of points) {
      const point = Math.floor(entry / OWNERS);
      const owner = entry % OWNERS;
      arcs[owner] = (arcs[owner] as number) + (point - before) / CIRCLE;
      before = point;
    }
    return new Map(this.members.map((member, owner) => [member, arcs[owner] as number]));
  }

  private ownerAt(at: number): string {
    return this.members[(this.points[at] as number) % OWNERS] as string;
  }

  /** Returns the index of the first point at or after the key's hash. */
  private first(key: string): number {
    const { points } = this;
    const from = this.hash(key) * OWNERS;
    const index = countBelow(points, from);
    return index === points.length ? 0 : index;
  }
}
