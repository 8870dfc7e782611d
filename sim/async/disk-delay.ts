/** A read or a commit that takes the time of a node's disk. */
import { ms, type Micros } from '../base/time.ts';
import { EventKind } from '../world/event-kind.ts';
import type { Node } from '../world/nodes/node.ts';
import { Op } from '../world/flows/op.ts';

/** A longer wait is cut into slices of this length, so that it ends soon after the disk has recovered. */
const SLICE = ms(50);

export class DiskDelay extends Op<void> {
  /** The time that the rest takes on a healthy disk. */
  private left: Micros;
  private node!: Node;

  constructor(length: Micros) {
    super();
    this.left = length;
  }

  protected override start(node: Node): void {
    const { world, index, disk } = (this.node = node);
    const whole = Math.round(this.left * disk.slowdown);
    this.left = whole > SLICE ? this.left - SLICE / disk.slowdown : 0;
    world.queue.push(world.now + Math.min(whole, SLICE), EventKind.wake, index, 0, 0, 0, this);
  }

  override wake(): void {
    if (this.left > 0) this.start(this.node);
    else this.succeed(undefined);
  }
}
