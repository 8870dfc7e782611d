/** An arena that is narrowed to one step of a run: its node is the only target, and every fault starts right after it. */
import type { Micros } from '../../base/time.ts';
import type { RandomStream } from '../../random/stream.ts';
import type { Fault } from '../core/fault.ts';
import { FAULT_TRAITS } from '../core/traits.ts';
import { Arena, type Window } from './arena.ts';
import type { FaultFamily } from '../core/family.ts';
import { idsOf } from './generator.ts';
import type { ResolvedLimits } from './limits.ts';
import type { NemesisProfile } from './profile.ts';
import type { NemesisNode, NemesisTopology } from './topology.ts';

/** What the reactive nemesis may do in one run. */
export interface Setting {
  readonly topology: NemesisTopology;
  readonly limits: ResolvedLimits;
  readonly profile: NemesisProfile;
  /** Whether schedules may have a standing skew. By default they may if the profile has clock faults. */
  readonly skewsClocks?: boolean | undefined;
  /** The first call of a search takes some runs. */
  readonly clockUse?: (() => ClockUse) | undefined;
  /** Returns whether async nodes use `fetch` or WebSockets. It shares those runs. */
  readonly usesWeb?: (() => boolean) | undefined;
}

/** How a scenario uses wall clocks. */
export interface ClockUse {
  /** Whether a node reads `performance.timeOrigin`, which only an offset from before its boot changes. */
  readonly readsStart?: boolean;
  /** The nodes that read their wall clock. */
  readonly readers: readonly string[];
  /** Whether a constant skew changes what the nodes do, even without other faults. */
  readonly comparesClocks: boolean;
}

export interface Situation {
  readonly random: RandomStream;
  /** The time of the step. */
  readonly now: Micros;
  readonly node: NemesisNode;
  readonly peer: NemesisNode | undefined;
  readonly hasUnsynced: boolean;
  readonly isLasting: boolean;
  /** The time by which the faults exceed their minimum length. If absent, their length is sampled. */
  readonly length?: Micros;
  /** The nodes that a fault has released, but that have not started yet. */
  readonly booting: readonly string[];
  /** The faults so far, and how many more may be added. */
  readonly faults: readonly Fault[];
  readonly room: number;
}

/** Samples a length, so that each order of magnitude is equally likely. */
export function logUniform(random: RandomStream, least: Micros, most: Micros): Micros {
  const bounds = [least];
  for (let bound = 2 * least; bound < most; bound *= 2) bounds.push(bound);
  const low = random.pick(bounds);
  return random.between(low, Math.max(low, Math.min(most, 2 * low)));
}

/** Returns the faults that may end right after `now`. */
export const mayEnd = (faults: readonly Fault[], now: Micros, { minDuration }: ResolvedLimits): Fault[] =>
  faults.filter(
    ({ kind, at, for: length = 0 }) =>
      FAULT_TRAITS[kind].canEndEarly && at + minDuration <= now && now + 1 < at + length,
  );

export class TargetedArena extends Arena {
  readonly random: RandomStream;
  readonly node: NemesisNode;
  readonly peer: NemesisNode | undefined;
  readonly hasUnsynced: boolean;
  readonly room: number;
  readonly usesWeb: boolean;
  /** The start of the new faults. If another fault may end first, it leaves one microsecond for that. */
  readonly at: Micros;
  /** The fault that must end to let the last claim succeed. */
  displaced: Fault | undefined;
  private readonly situation: Situation;

  constructor({ topology, limits, profile, usesWeb }: Setting, situation: Situation) {
    super(topology, limits, profile.unrestricted);
    this.situation = situation;
    this.random = situation.random;
    this.node = situation.node;
    this.peer = situation.peer;
    this.hasUnsynced = situation.hasUnsynced;
    this.room = situation.room;
    this.usesWeb = usesWeb?.() === true;
    this.at = situation.now + (mayEnd(situation.faults, situation.now, limits).length > 0 ? 2 : 1);
  }

  mayHit(node: NemesisNode, family: FaultFamily): boolean {
    return (this.limits.families?.includes(family) ?? true) && this.allows(node, family);
  }

  override targets(family: FaultFamily): readonly NemesisNode[] {
    return this.mayHit(this.node, family) ? [this.node] : [];
  }

  everyTarget(family: FaultFamily): '*' | string[] {
    const nodes = super.targets(family);
    return nodes.length === this.nodes.length ? '*' : idsOf(nodes);
  }

  sameRole(family: FaultFamily): readonly NemesisNode[] {
    // All programs have one role, so their group says which are instances of the same program.
    const { role, group, hasProcess } = this.node;
    return super.targets(family).filter((one) => one.role === role && (hasProcess !== true || one.group === group));
  }

  override window(): Window {
    const { heal, minDuration, maxDuration } = this.limits;
    const { random, isLasting, length: extra } = this.situation;
    if (extra !== undefined) return { at: this.at, for: Math.min(heal - this.at, maxDuration, minDuration + extra) };
    const length = isLasting ? random.between(minDuration, maxDuration) : logUniform(random, minDuration, maxDuration);
    return { at: this.at, for: Math.min(heal - this.at, length) };
  }

  /**
   * A node that is still booting counts as down. If too many nodes of the role would be down, a paused one resumes for
   * this one. A crashed one cannot come back in time.
   */
  override claim([node]: readonly NemesisNode[], _window: Window): boolean {
    const { faults, now, booting } = this.situation;
    const { id, role } = node as NemesisNode;
    const nodeOf = (fault: Fault): string => (fault as { readonly node: string }).node;
    const ofRole = new Set(idsOf(this.nodes.filter((one) => one.role === role)));
    const down = faults.filter(
      (fault) =>
        FAULT_TRAITS[fault.kind].takesDown && ofRole.has(nodeOf(fault)) && now <= fault.at + (fault.for ?? Infinity),
    );
    if (down.some((fault) => nodeOf(fault) === id)) return false;
    const excess =
      new Set([id, ...down.map(nodeOf), ...booting.filter((one) => ofRole.has(one))]).size - this.mayBeDown(role);
    if (excess <= 0) return true;
    if (excess === 1) this.displaced = mayEnd(down, now, this.limits).find(({ kind }) => kind === 'pause');
    return this.displaced !== undefined;
  }
}
