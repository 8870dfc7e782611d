/**
 * Determines the sides of a partition from the members' heartbeat reports, and the views that a side would succeed. A
 * link counts only if it works in both directions.
 */
import type { MemberSettings } from './member-settings.ts';
import type { Heard, MemberState, View } from './member-state.ts';
import type { Split, SplitBrainResolver } from './resolver.ts';

/**
 * Returns a subset of `names` that can all reach each other. It repeatedly removes the member with the most broken
 * links, and the last one in a tie.
 */
export function mutuallyReachable(
  names: readonly string[],
  hears: (name: string) => readonly string[],
): readonly string[] {
  let left = [...names];
  for (;;) {
    const missing = left.map(
      (a) => left.filter((b) => a !== b && !(hears(a).includes(b) && hears(b).includes(a))).length,
    );
    const most = Math.max(0, ...missing);
    if (most === 0) return left;
    left = left.filter((_, i) => i !== missing.lastIndexOf(most));
  }
}

/**
 * Returns the nodes that this node currently hears, including itself. A node that was unreachable must be heard without
 * a gap for twice `stableAfter`. Otherwise a flapping node would keep every side unstable and block all writes.
 */
export function heardNow(
  { peers }: MemberState,
  self: string,
  now: number,
  settings: MemberSettings,
): readonly string[] {
  const isHeard = ({ at, since }: Heard): boolean =>
    now - at <= settings.timeout && (since === 0 || now - since >= 2 * settings.stableAfter);
  return [self, ...Object.keys(peers).filter((name) => isHeard(peers[name] as Heard))];
}

/**
 * Returns the distinct successor views that these members have agreed to but not installed, as far as this node knows.
 */
export function attemptsOf(names: readonly string[], state: MemberState, self: string): readonly View[] {
  const all = names.flatMap((name) => (name === self ? state : state.peers[name])?.attempts ?? []);
  return all.filter((view, i) => all.findIndex((other) => isSameView(view, other)) === i);
}

export const isSameView = (a: View, b: View): boolean => a.epoch === b.epoch && a.members.join() === b.members.join();

/** A side of the view with this epoch. */
export interface ViewSplit extends Split {
  readonly epoch: number;
}

/**
 * Returns the splits that a new view of `members` must survive: one of the base view, and one of each attempted view
 * that it replaces.
 */
export const splitsOf = (
  base: View,
  kept: readonly string[],
  attempts: readonly View[],
  members: readonly string[],
): readonly ViewSplit[] => [
  { epoch: base.epoch, view: base.members, side: kept },
  ...attempts.map((one) => ({
    epoch: one.epoch,
    view: one.members,
    side: one.members.filter((name) => members.includes(name)),
  })),
];

export const isWhole = ({ view, side }: Split): boolean => side.length === view.length;

/** Returns whether the resolver lets the side survive every one of these splits. */
export const survivesAll = (splits: readonly Split[], { survives }: SplitBrainResolver): boolean =>
  splits.every((split) => isWhole(split) || survives(split));
