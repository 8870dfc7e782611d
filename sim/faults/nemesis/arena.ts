/**
 * The state of schedule generation: which nodes each fault family may target, when faults may happen, and which nodes
 * are already down.
 */
import type { Micros } from '../../base/time.ts';
import type { RandomStream } from '../../random/stream.ts';
import type { FaultFamily } from '../core/family.ts';
import { OF_MANAGED, type ResolvedLimits } from './limits.ts';
import type { NemesisNode, NemesisTopology } from './topology.ts';

/** The interval in which a fault is active. */
export interface Window {
  readonly at: Micros;
  readonly for: Micros;
}

interface Down extends Window {
  readonly node: NemesisNode;
}

export class Arena {
  readonly nodes: readonly NemesisNode[];
  readonly unrestricted: boolean;
  protected readonly limits: ResolvedLimits;
  private readonly down: Down[] = [];
  /** The unit to which times are rounded, so that schedules are readable: 1 ms, or 1 µs in a very short run. */
  private readonly grain: Micros;

  constructor(topology: NemesisTopology, limits: ResolvedLimits, unrestricted: boolean) {
    this.nodes = topology.nodes;
    this.limits = limits;
    this.unrestricted = unrestricted;
    this.grain = limits.minDuration >= 10_000 ? 1_000 : 1;
  }

  /** The effects that a bad version may have. */
  get releaseEffects(): ResolvedLimits['releaseEffects'] {
    return this.limits.releaseEffects;
  }

  /** Only a declared bound allows it: no machine keeps running while its monotonic clock stands still. */
  get mayStopTimers(): boolean {
    return (this.limits.timing.drift ?? 0) >= 1_000_000;
  }

  /** Returns the nodes that a fault family may target. */
  targets(family: FaultFamily): readonly NemesisNode[] {
    return this.nodes.filter((node) => this.allows(node, family));
  }

  /** Returns the services that may fail over. Any member can be the primary, so the limits must allow the family on all. */
  failoverTargets(family: FaultFamily = 'crash'): readonly NemesisNode[] {
    if (this.limits.families?.includes(family) === false) return [];
    return this.nodes.filter(
      ({ id, members }) =>
        members?.[0] === id && this.nodes.every((node) => !members.includes(node.id) || this.allows(node, family)),
    );
  }

  /** Returns whether the limits allow a family, on at least one node. */
  offers(family: FaultFamily): boolean {
    return (this.limits.families?.includes(family) ?? true) && this.targets(family).length > 0;
  }

  protected allows({ id, role, hasProcess, isManaged }: NemesisNode, family: FaultFamily): boolean {
    const { spare, roles } = this.limits;
    if (isManaged && !OF_MANAGED.includes(family)) return false;
    return !spare.has(id) && (roles[role]?.includes(family) ?? true) && (family !== 'shutdown' || hasProcess === true);
  }

  /** Returns whether a family may target every node. */
  all(family: FaultFamily): boolean {
    return this.targets(family).length === this.nodes.length;
  }

  /** Returns the number of nodes with the role. */
  sizeOf(role: string): number {
    return this.nodes.filter((node) => node.role === role).length;
  }

  /** Returns the maximum number of nodes with the role that may be down at the same time. */
  mayBeDown(role: string): number {
    if (this.unrestricted) return Infinity;
    const { maxConcurrentDown } = this.limits;
    return maxConcurrentDown === 'minority' ? Math.max(1, Math.ceil(this.sizeOf(role) / 2) - 1) : maxConcurrentDown;
  }

  /** Samples an interval for a fault. A higher severity allows a longer one. `least` is the minimum useful length. */
  window(random: RandomStream, severity: number, least: Micros = 1): Window | undefined {
    const { begin, heal, minDuration, maxDuration } = this.limits;
    const shortest = Math.max(minDuration, least);
    if (shortest > maxDuration) return undefined;
    const longest = shortest + Math.floor((maxDuration - shortest) * severity);
    const length = this.whole(random.between(shortest, longest), shortest);
    return { at: this.whole(random.between(begin, heal - length), begin), for: length };
  }

  /** Returns the part of a window between the fractions `from` and `to` (0 to 1). */
  within(window: Window, from: number, to: number): Window {
    const at = window.at + this.whole(Math.floor(window.for * from), 0);
    const until = window.at + (to === 1 ? window.for : this.whole(Math.floor(window.for * to), 0));
    return { at, for: Math.max(1, until - at) };
  }

  /** Rounds a time down to the grain, but not below `least`. */
  whole(time: Micros, least: Micros): Micros {
    return Math.max(least, time - (time % this.grain));
  }

  /**
   * Reserves nodes as down during a window. Returns false if too many nodes of one role would then be down at the same
   * time.
   */
  claim(nodes: readonly NemesisNode[], window: Window): boolean {
    if (!this.unrestricted) {
      const next = [...this.down, ...nodes.map((node) => ({ node, ...window }))];
      for (const role of new Set(nodes.map((node) => node.role))) {
        if (mostAtOnce(next.filter(({ node }) => node.role === role)) > this.mayBeDown(role)) return false;
      }
    }
    for (const node of nodes) this.down.push({ node, ...window });
    return true;
  }
}

/** Returns the largest number of nodes that are down at one instant. Windows include both ends. */
function mostAtOnce(down: readonly Down[]): number {
  let most = 0;
  for (const { at } of down) {
    const there = down.filter((other) => other.at <= at && at <= other.at + other.for);
    most = Math.max(most, new Set(there.map(({ node }) => node.id)).size);
  }
  return most;
}
