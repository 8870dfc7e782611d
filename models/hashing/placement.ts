/**
 * The interface of placements, which assign each key to a member.
 *
 * A placement is an immutable value. The same members and weights give the same assignment, however they were added, so
 * clients agree without coordination. `with` and `without` return a new placement. Algorithms differ in how many keys
 * then move: fewer moves keep a cache warm and let a store copy less data.
 */
import { ConfigError, numberWithin } from '../../sim/index.ts';

/** An immutable assignment of keys to members. */
export interface Placement {
  readonly name: string;
  /** The members, at least one. They are sorted by name, unless the algorithm depends on their order (jump, modulo). */
  readonly members: readonly string[];
  /** Returns the member that owns `key`. */
  owner(key: string): string;
  /**
   * Returns `n` distinct members for `key`, starting with its owner, or all members if there are fewer. Use them as
   * replicas or as fallbacks.
   */
  owners(key: string, n: number): readonly string[];
  /**
   * Returns a placement with one more member. `weight` is its relative capacity, above 0, and is 1 if omitted.
   * @throws ConfigError if the member already exists, or if the weight is invalid or the algorithm does not support
   * weights.
   */
  with(member: string, weight?: number): Placement;
  /**
   * Returns a placement without the member.
   * @throws ConfigError if the member is unknown or is the only one.
   */
  without(member: string): Placement;
}

/** A member and its relative capacity, which must be above 0. */
export interface WeightedMember {
  readonly id: string;
  readonly weight: number;
}

/** A list of members, each given as a name (weight 1) or with an explicit weight. */
export type Members = readonly (string | WeightedMember)[];

/**
 * Validates members and sorts them by name.
 * @throws ConfigError if the list is empty, or has a duplicate or an invalid weight.
 */
export function weightedMembers(members: Members, field: string): readonly WeightedMember[] {
  const weighted = members.map((member) => (typeof member === 'string' ? { id: member, weight: 1 } : member));
  if (weighted.length === 0 || new Set(weighted.map(({ id }) => id)).size < weighted.length)
    throw new ConfigError(field, members, 'at least one member, each once');
  for (const { id, weight } of weighted) {
    numberWithin(weight, `${field}: weight of ${id}`, { above: 0, max: 1_000_000 });
  }
  return weighted.toSorted((a, b) => (a.id < b.id ? -1 : 1));
}

/**
 * Returns `member` for an algorithm that does not support weights.
 * @throws ConfigError unless the weight is 1.
 */
export function unweighted(member: string, weight: number, field: string): string {
  if (weight !== 1)
    throw new ConfigError(
      `${field}: weight of ${member}`,
      weight,
      '1, because this placement does not support weights',
    );
  return member;
}

/**
 * Returns `members` without the member `id`.
 * @throws ConfigError if it is unknown or is the only member.
 */
export function remaining<M extends string | WeightedMember>(
  members: readonly M[],
  id: string,
  field: string,
): readonly M[] {
  const left = members.filter((member) => (typeof member === 'string' ? member : member.id) !== id);
  if (left.length === members.length || left.length === 0) {
    const names = members.map((member) => (typeof member === 'string' ? member : member.id));
    throw new ConfigError(
      `${field}: without`,
      id,
      `a member that is not the only one; the members are ${names.join(', ')}`,
    );
  }
  return left;
}
