/**
 * Tracks which faults hold each node down or paused. Crashes, crash loops and outages may overlap, and a node restarts
 * when the last one releases it. A crash without a restart leaves the node down until a `restart` fault.
 */
import { credit, type Effect } from '../../world/effect.ts';
import { crash, destroy, pause, restart, resume, wipe, type CrashSign } from '../../world/nodes/lifecycle.ts';
import type { Node } from '../../world/nodes/node.ts';
import { restartProcess } from '../../world/nodes/process.ts';
import type { World } from '../../world/world.ts';

export class Outages {
  private readonly world: World;
  private readonly holds = new Map<Node, Effect[]>();
  private readonly left = new Set<Node>();

  constructor(world: World) {
    this.world = world;
  }

  /** Crashes the node and holds it down until `releaseHold`. */
  hold(node: Node, effect: Effect, sign?: CrashSign): void {
    this.holds.set(node, [...(this.holds.get(node) ?? []), effect]);
    this.crash(node, effect, sign);
  }

  /** Keeps the node's process from starting until `releaseHold`, or without an effect until a `restart` fault. */
  holdProcess(node: Node, effect: Effect | undefined): void {
    if (effect === undefined) this.left.add(node);
    else this.holds.set(node, [...(this.holds.get(node) ?? []), effect]);
    node.isHeld = true;
  }

  /** Releases a hold and restarts the node. If other faults still hold it, they are credited with an effect instead. */
  releaseHold(node: Node, effect: Effect): void {
    const holds = this.holds.get(node) ?? [];
    const at = holds.indexOf(effect);
    if (at < 0) return;
    holds.splice(at, 1);
    if (holds.length > 0) credit(holds);
    else if (!this.left.has(node)) {
      node.isHeld = false;
      restartProcess(this.world, node);
    }
  }

  /** Crashes the node and leaves it down until a `restart` fault. */
  leave(node: Node, effect: Effect): void {
    this.left.add(node);
    this.crash(node, effect);
  }

  /**
   * Crashes the node and restarts it immediately. A node that other faults hold down stays down, but one that was left
   * down starts.
   */
  reboot(node: Node, effect: Effect): void {
    this.crash(node, effect);
    this.left.delete(node);
    if ((this.holds.get(node) ?? []).length > 0) return;
    node.isHeld = false;
    if (restart(this.world, node)) effect.count++;
  }

  /** Erases the node's disk. The caller takes the node down, before or after this call. */
  wipe(node: Node, effect: Effect): void {
    if (wipe(this.world, node, effect)) effect.count++;
  }

  destroy(node: Node, effect: Effect): void {
    if (destroy(this.world, node, effect)) effect.count++;
  }

  pause(node: Node, effect: Effect): void {
    const before = node.status;
    if (pause(this.world, node, effect) && before === 'up') effect.count++;
  }

  resume(node: Node, effect: Effect): void {
    if (!node.pauseEffects.includes(effect)) return;
    resume(this.world, node, effect);
    // Credit the faults that still pause the node, because it would be running without them.
    if (node.status === 'paused') credit(node.pauseEffects);
  }

  private crash(node: Node, effect: Effect, sign?: CrashSign): void {
    if (crash(this.world, node, effect, sign)) effect.count++;
  }
}

/**
 * Tracks the product of the active slowdown factors on each target. Removing a factor recomputes the product, so no
 * rounding error accumulates.
 */
export class Factors<T> {
  private readonly factors = new Map<T, number[]>();

  /** Adds a factor and returns the new product. */
  add(target: T, factor: number): number {
    const list = this.factors.get(target) ?? [];
    list.push(factor);
    this.factors.set(target, list);
    return product(list);
  }

  /** Removes a factor and returns the product of the remaining ones. */
  remove(target: T, factor: number): number {
    const list = this.factors.get(target) ?? [];
    const at = list.indexOf(factor);
    if (at >= 0) list.splice(at, 1);
    return product(list);
  }
}

const product = (factors: readonly number[]): number => factors.reduce((all, factor) => all * factor, 1);
