/**
 * One member's view of another's status, and the precedence between two such views (SWIM §4.2).
 *
 * Only a member itself raises its incarnation, to refute a suspicion. The higher incarnation wins. Within one
 * incarnation, suspect overrides alive, dead overrides suspect, and left overrides all. In the paper, dead overrides
 * any incarnation because members never return. Here they can restart, so an old death must not override a new
 * incarnation.
 */

/** The status of a member. `left` means that it announced its own departure. */
export type MemberStatus = 'alive' | 'suspect' | 'dead' | 'left';

export interface Opinion {
  readonly status: MemberStatus;
  readonly incarnation: number;
}

const RANK: Readonly<Record<MemberStatus, number>> = { alive: 0, suspect: 1, dead: 2, left: 3 };

/** Returns whether `now` takes precedence over `before`. */
export const overrides = (now: Opinion, before: Opinion): boolean =>
  now.incarnation > before.incarnation ||
  (now.incarnation === before.incarnation && RANK[now.status] > RANK[before.status]);

/** Returns whether the member may still be running, and so should be probed and used for indirect probes. */
export const isPresent = ({ status }: Opinion): boolean => status === 'alive' || status === 'suspect';
