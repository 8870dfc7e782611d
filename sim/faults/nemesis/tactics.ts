/** The settings of the reactive nemesis. Each run draws its own (swarm testing), because no one setting suits every bug. */
import type { Micros } from '../../base/time.ts';
import type { RandomStream } from '../../random/stream.ts';
import type { ResolvedLimits } from './limits.ts';
import type { Move } from './moves.ts';

export interface Tactics {
  readonly moves: readonly Move[];
  /** The time before which steps are only counted. */
  readonly from: Micros;
  /** The probability of a fault after the first step of a kind. */
  readonly injectionRate: number;
  /** The probability that a new fault ends an active one. */
  readonly healChance: number;
  /** The probability that a node's change of phase ends one of its faults. */
  readonly healChanceAtTurn: number;
  /** The probability that a rare kind of step gets the same move as last time. */
  readonly habit: number;
  /** The probability that a step is skipped because its node is not the target of the last fault. */
  readonly focus: number;
  /** Whether lengths are uniform instead of log-uniform. Such faults tend to last until a later step ends them. */
  readonly isLasting: boolean;
  /** Whether a lasting condition, such as a slow node, comes first. */
  readonly hasBackground: boolean;
}

export function drawTactics(random: RandomStream, moves: readonly Move[], { begin, heal }: ResolvedLimits): Tactics {
  const share = random.pick([0.35, 0.6]);
  const kept = moves.filter(() => random.chance(share));
  // An early start leaves time for chains. A late one saves the faults for steps that only occur late.
  const lateness = random.next();
  return {
    moves: kept.length > 0 ? kept : moves,
    from: begin + Math.floor((heal - begin) * 0.9 * lateness * lateness * lateness * lateness),
    injectionRate: random.pick([0.03, 0.1, 0.3]),
    healChance: random.pick([0.1, 0.5, 0.9]),
    healChanceAtTurn: random.pick([0, 0.5]),
    habit: random.pick([0, 0.8]),
    focus: random.pick([0, 0, 0.8]),
    isLasting: random.chance(0.5),
    hasBackground: random.chance(1 / 3),
  };
}
