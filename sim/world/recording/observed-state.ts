/**
 * Follows the state of one custom actor in a recorded run. A snapshot reads the whole state, so a large state is compared
 * less often once it has used up an allowance. The cost of a run then stays proportional to its steps.
 */
import type { Node } from '../nodes/node.ts';
import type { Snapshots } from '../../base/values/snapshots.ts';
import { snapshotsOf } from '../guards/engine-objects.ts';

/** The number of values that the snapshots of a node may read. */
const ALLOWANCE = { initial: 20_000_000, perStep: 1_000 } as const;
const DELAYED = 'the state is large, so its changes may appear some steps late: show less of it with toJSON()';

export class ObservedState {
  /** The latest snapshot. */
  shown: unknown = undefined;
  private readonly node: Node;
  private readonly snapshots: Snapshots;
  private steps = 0;
  private hasSkipped = false;

  constructor(node: Node) {
    this.node = node;
    this.snapshots = snapshotsOf(node);
  }

  refresh(): unknown {
    const { node, snapshots } = this;
    this.shown = snapshots.take(node.state, this.shown);
    if (snapshots.hasMissedFields) node.world.trace?.trace.partlyHidden.add(node.id);
    return this.shown;
  }

  /** Like `refresh`, but within the allowance. */
  afterStep(): unknown {
    if (this.snapshots.work <= ALLOWANCE.initial + ALLOWANCE.perStep * ++this.steps) return this.refresh();
    const { trace, queue } = this.node.world;
    trace?.trace.partlyHidden.add(this.node.id);
    // The user cannot change what a model shows.
    if (!this.hasSkipped && !this.node.guard?.extendsModel) trace?.at('note', this.node, DELAYED, queue.currentCause);
    this.hasSkipped = true;
    return this.shown;
  }
}
