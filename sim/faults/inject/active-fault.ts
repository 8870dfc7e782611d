/**
 * An active fault: its effect counter, its random streams, its delayed actions, and the clean-up to run when it ends.
 */
import { NEVER, type Micros } from '../../base/time.ts';
import { KeyedRandom } from '../../random/keyed-random.ts';
import { RandomStream } from '../../random/stream.ts';
import type { Effect } from '../../world/effect.ts';
import type { Node } from '../../world/nodes/node.ts';
import type { World } from '../../world/world.ts';
import type { Fault } from '../core/fault.ts';
import { faultText } from '../core/fault-text.ts';
import { asInjected } from './grace.ts';

export class ActiveFault {
  readonly world: World;
  readonly id: string;
  readonly effect: Effect;
  private readonly node: Node | undefined;
  private readonly row: number;
  private readonly undoing: (() => void)[] = [];
  private over = false;

  constructor(world: World, fault: Fault, effect: Effect) {
    this.world = world;
    this.id = fault.id;
    this.effect = effect;
    this.node = 'node' in fault ? world.named(fault.node) : undefined;
    // Make this trace row the cause of the events that the fault triggers.
    this.row = world.trace?.at('fault-begin', this.node, fault.id, 0, faultText(asInjected(fault, world))) ?? 0;
    world.queue.currentCause = this.row;
  }

  /** Registers an action to run when the fault ends. Actions run in registration order. */
  atEnd(act: () => void): void {
    this.undoing.push(act);
  }

  /** Adds an item to a list, and removes it when the fault ends. */
  join<T>(list: T[], item: T): void {
    list.push(item);
    this.atEnd(() => {
      const at = list.indexOf(item);
      if (at >= 0) list.splice(at, 1);
    });
  }

  /** Runs `act` after `delay`, unless the fault has ended by then. */
  after(delay: Micros, act: () => void): void {
    const { world } = this;
    if (world.now + delay >= NEVER) return;
    world.after(delay, {
      fire: () => {
        if (this.over) return;
        world.queue.currentCause = this.row;
        act();
      },
    });
  }

  /** Creates an independent random stream for the whole fault, or for the node or link that `part` names. */
  stream(part?: string): RandomStream {
    const stream = new RandomStream(this.world.seed, `fault/${this.id}${part === undefined ? '' : `/${part}`}`);
    this.world.faultStreams.push(stream);
    return stream;
  }

  /** Returns the fault's per-message random numbers for the link from one node to another. */
  draws(from: Node, to: Node): KeyedRandom {
    return new KeyedRandom(this.world.seed, `fault/${this.id}/${from.id}→${to.id}`);
  }

  end(): void {
    const { world } = this;
    this.over = true;
    const row = world.trace?.at('fault-end', this.node, this.id, this.row) ?? 0;
    world.queue.currentCause = row;
    for (const act of this.undoing) act();
  }
}
