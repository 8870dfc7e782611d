/**
 * Injects faults that are chosen while the run is in progress.
 *
 * The run is the same as one with the final schedule given in advance, even if events tie. A scheduled fault's start
 * is queued right after boot, and its end at its start. Starts and early ends therefore wait outside the queue here,
 * each with the sequence number that it would have had.
 */
import { assert } from '../../base/assert.ts';
import type { Micros } from '../../base/time.ts';
import type { Control } from '../../world/event-kind.ts';
import { messageKey } from '../../world/network/link-fate.ts';
import type { MessageShare } from '../../world/network/link.ts';
import type { Node } from '../../world/nodes/node.ts';
import type { World } from '../../world/world.ts';
import type { Fault } from '../core/fault.ts';
import { targetsOf } from '../core/targets.ts';
import type { MessageNumber } from '../kinds/network.ts';
import { Injector, type Ending } from './injector.ts';

interface Due extends Control {
  readonly at: Micros;
  readonly sequence: number;
}

/** Adds a message that is being sent to a fault's list. Returns false if the fault is not active on its link. */
export type OpenList = (from: Node, to: Node, index: number) => boolean;

export class LiveFaults {
  /** The faults so far, in the order in which they were added. */
  readonly faults: Fault[] = [];
  private readonly world: World;
  readonly injector: Injector;
  private readonly changed: ((faults: readonly Fault[]) => void) | undefined;
  private readonly bootSequence: number;
  private readonly endings = new Map<string, Ending>();
  /** In the order in which they fire. */
  private readonly due: Due[] = [];

  /** The world must have just started. `changed` is called after each change of `faults`. */
  constructor(world: World, changed?: (faults: readonly Fault[]) => void) {
    this.changed = changed;
    this.world = world;
    this.injector = new Injector(world, []);
    this.bootSequence = world.queue.pushes;
  }

  /** Adds a fault with a unique id. After the first event, it must start later than now. */
  add(fault: Fault): void {
    this.faults.push(fault);
    const fire = (): void => {
      const ending = this.injector.begin(fault, this.injector.counterFor(fault));
      if (ending !== undefined) this.endings.set(fault.id, ending);
    };
    this.wait({ at: fault.at, sequence: this.bootSequence, fire });
  }

  /** Adds a fault whose `messages` are chosen as they are sent. `changed` is not called for them. */
  addOpenList(fault: Fault): OpenList {
    // A list must not be empty. It starts with a message of a node to itself, which no fault affects.
    const [member = (this.world.nodes[0] as Node).id] = targetsOf(fault);
    const messages: MessageNumber[] = [[member, member, 0]];
    let count = 0;
    this.add({ ...fault, messages } as Fault);
    return (from, to, index) => {
      const condition = this.world.network.conditions.find(({ name }) => name === fault.id);
      if (condition?.applies(from, to) !== true) return false;
      messages[count++] = [from.id, to.id, index];
      ((condition.disturbance as MessageShare).messages as Set<string>).add(messageKey(from.id, to.id, index));
      return true;
    };
  }

  /** Ends an active fault early, at a time later than now. */
  shorten(fault: Fault, at: Micros): void {
    const { queue } = this.world;
    const ending = this.endings.get(fault.id);
    assert(ending !== undefined && this.endings.delete(fault.id), 'only an active fault is shortened, and only once');
    this.faults[this.faults.indexOf(fault)] = { ...fault, for: at - fault.at } as Fault;
    this.wait({ at, sequence: queue.sequenceOf(ending.handle), fire: ending.fire });
    queue.cancel(ending.handle);
  }

  /** If a start or an early end comes before all queued events, makes it the popped event and returns true. */
  popUntil(until: Micros): boolean {
    const next = this.due[0];
    if (next === undefined || next.at > until || this.world.queue.isClosed) return false;
    const { queue } = this.world;
    const first = queue.peekTime();
    if (first < next.at || (first === next.at && queue.peekSequence() <= next.sequence)) return false;
    this.due.shift();
    queue.take(this.world.at(next.at, next), next.at);
    return true;
  }

  private wait(one: Due): void {
    this.due.push(one);
    this.due.sort((a, b) => a.at - b.at || a.sequence - b.sequence);
    this.changed?.(this.faults);
  }
}
