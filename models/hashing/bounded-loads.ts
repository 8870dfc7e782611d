/**
 * Consistent hashing with bounded loads (V. Mirrokni, M. Thorup, M. Zadimoghaddam, SODA 2018). No member may have more
 * than c times its fair share. If a key's owner is full, the key goes to the next member with spare capacity, in the
 * placement's order.
 *
 * The factor c trades balance (1 is as even as possible) against affinity (∞ is the plain placement). The paper shows
 * that, with c = 1 + ε, adding or removing a member moves O(1/ε²) keys per key of its own, independent of the number of
 * members. The paper rounds some capacities up and others down. This model rounds all up, so when c·K/N passes an
 * integer, every capacity grows by one and more keys move.
 *
 * Vimeo and HAProxy (`hash-balance-factor`) use the number of in-flight requests as the load. On a ring, the next
 * member is the next point clockwise, as in the paper. Any other placement with a preference order works too.
 */
import { numberWithin } from '../../sim/index.ts';
import type { Placement } from './placement.ts';

/**
 * Validates the balance factor c.
 * @throws ConfigError unless it is above 1.
 */
export const balanceFactor = (factor: number, field: string): number => numberWithin(factor, field, { above: 1 });

/**
 * Returns a member's maximum load under consistent hashing with bounded loads: ⌈factor · total · share⌉. `total`
 * includes the item being placed. `share` is the member's fraction of the total weight (1/n for equal weights). The
 * capacities add up to more than the total, so some member always has room.
 */
export const boundedCapacity = (total: number, share: number, factor: number): number =>
  // In floating point, 3 · 1.1 is slightly above 3.3. Without the correction, an integer bound could be off by one.
  Math.ceil(factor * total * share - 1e-9);

/**
 * Assigns keys to members by consistent hashing with bounded loads. Keys are placed in the given order, and no member
 * gets more than ⌈factor · keys / members⌉.
 */
export function boundedAssignment(
  placement: Placement,
  keys: readonly string[],
  factor: number,
): ReadonlyMap<string, string> {
  const { members } = placement;
  const capacity = boundedCapacity(keys.length, 1 / members.length, balanceFactor(factor, 'boundedAssignment: factor'));
  const loads = new Map(members.map((member) => [member, 0]));
  const assignment = new Map<string, string>();
  for (const key of keys) {
    const member = firstWithCapacity(placement, key, (one) => (loads.get(one) as number) < capacity);
    loads.set(member, (loads.get(member) as number) + 1);
    assignment.set(key, member);
  }
  return assignment;
}

/** Returns the first member in the key's preference order that has spare capacity, or the owner if none has. */
export function firstWithCapacity(placement: Placement, key: string, hasCapacity: (member: string) => boolean): string {
  const owner = placement.owner(key);
  if (hasCapacity(owner)) return owner;
  // The second or third member usually has room, so compute the full list only if needed.
  for (const n of [4, placement.members.length]) {
    const found = placement.owners(key, n).find(hasCapacity);
    if (found !== undefined) return found;
  }
  return owner;
}
