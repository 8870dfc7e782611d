/**
 * Rendezvous hashing, or highest random weight (D. G. Thaler, C. V. Ravishankar, "Using name-based mappings to increase
 * hit rates", IEEE/ACM ToN 1998). Every member gets a score for the key, and the highest score wins. The only state is
 * the member list, and the distribution is as even as a random one. When a member leaves, its keys spread evenly over
 * the others and no other key moves. A lookup costs one hash per member.
 *
 * With weights, the score is −weight / ln(u), where u is the hash scaled to (0, 1). A member then owns a key with a
 * probability proportional to its weight, and changing a weight moves keys only from or to that member (J. Schindler,
 * C. Resch, "Weighted distributed hash tables", 2005, logarithmic method).
 */
import { checkOptions, maths, type OptionFields } from '../../sim/index.ts';
import type { HashFunction } from './hash-function.ts';
import { murmur3 } from './murmur3.ts';
import { remaining, weightedMembers, type Members, type Placement, type WeightedMember } from './placement.ts';

export interface RendezvousOptions {
  /** The members, as names or with weights. There must be at least one. */
  readonly members: Members;
  /**
   * The hash function.
   * @defaultValue `murmur3`
   */
  readonly hash?: HashFunction;
}

const RENDEZVOUS_OPTIONS: OptionFields<RendezvousOptions> = { members: 'a list of at least one member', hash: true };

/**
 * Creates a placement that uses rendezvous hashing (highest random weight), a form of consistent hashing that needs no
 * ring.
 * @throws ConfigError if an option is invalid.
 */
export function rendezvous(options: RendezvousOptions): Placement {
  checkOptions(options, RENDEZVOUS_OPTIONS, 'rendezvous');
  const { members, hash = murmur3 } = options;
  return place(weightedMembers(members, 'rendezvous.members'), hash);
}

function place(members: readonly WeightedMember[], hash: HashFunction): Placement {
  const equal = members.every(({ weight }) => weight === members[0]?.weight);
  const score = ({ id, weight }: WeightedMember, key: string): number => {
    const h = hash(`${id}/${key}`);
    // With equal weights, the logarithm does not change the order and can be skipped.
    return equal ? h : -weight / maths.ln((h + 0.5) / 2 ** 32);
  };
  return {
    name: 'rendezvous',
    members: members.map(({ id }) => id),
    owner(key) {
      let owner = '';
      let best = -Infinity;
      for (const member of members) {
        const mine = score(member, key);
        if (mine <= best) continue;
        best = mine;
        owner = member.id;
      }
      return owner;
    },
    owners: (key, n) =>
      members
        .map((member) => ({ id: member.id, score: score(member, key) }))
        // Members are sorted by name and the sort is stable, so the first name wins a tie, as in `owner`.
        .toSorted((a, b) => b.score - a.score)
        .slice(0, n)
        .map(({ id }) => id),
    with: (id, weight = 1) => place(weightedMembers([...members, { id, weight }], 'rendezvous.members'), hash),
    without: (id) => place(remaining(members, id, 'rendezvous'), hash),
  };
}
