/** Reports the uses of private fields and the returns of functions in the user's code, through the debugger. */
import { Closures, type PrivateUse } from '../../sim/run/shared-memory/closures.ts';
import { withRealHost } from '../../sim/world/host/calls.ts';
import type { World } from '../../sim/world/world.ts';

interface Listener {
  used(use: PrivateUse): void;
  /** `isMethod` is true for a public method of a node's state, and false for a handler. */
  returned(isMethod: boolean): void;
}

/** The breakpoints of a run stay until it ends, because setting them is slow. */
class Breakpoints {
  private readonly listeners = new Set<Listener>();
  private readonly closures = withRealHost(Closures.open);
  private readonly followed = new WeakSet<object>([Object.prototype]);

  constructor({ cleanUps }: World) {
    cleanUps.push(() => this.closures?.close());
  }

  /** Returns the function that removes the listener. */
  listen(listener: Listener): () => void {
    this.listeners.add(listener);
    return () => void this.listeners.delete(listener);
  }

  setActive(isActive: boolean): void {
    withRealHost(() => this.closures?.setActive(isActive));
  }

  follow(callee: unknown, isMethod = false): void {
    if (typeof callee !== 'function' || !this.isNew(callee)) return;
    const returned = (): void => this.listeners.forEach((listener) => listener.returned(isMethod));
    withRealHost(() => this.closures?.atReturns(callee, returned));
  }

  followClassOf(instance: object): void {
    const used = (use: PrivateUse): void => this.listeners.forEach((listener) => listener.used(use));
    for (let own = Object.getPrototypeOf(instance); own && this.isNew(own); own = Object.getPrototypeOf(own)) {
      for (const [key, { value }] of Object.entries(Object.getOwnPropertyDescriptors(own))) {
        if (key !== 'constructor') this.follow(value, true);
        else if (typeof value === 'function') withRealHost(() => this.closures?.atPrivateUses(value, used));
      }
    }
  }

  private isNew(value: object): boolean {
    if (this.followed.has(value)) return false;
    this.followed.add(value);
    return true;
  }
}

const byWorld = new WeakMap<World, Breakpoints>();

export const breakpointsOf = (world: World): Breakpoints =>
  byWorld.getOrInsertComputed(world, () => new Breakpoints(world));
