/**
 * Checks sequential consistency by a depth-first search over interleavings of the sessions. It is needed when values
 * repeat or the reads do not determine the order. The problem is NP-complete (Gibbons and Korach, 1997).
 *
 * A configuration consists of the position in each chain and the value of each key that a remaining step may read. All
 * pruning rules are sound and complete:
 *
 * 1. Memoisation: a configuration that has failed is not visited again.
 *
 * 2. Reads first: a read that can be placed is placed immediately, because it changes nothing.
 *
 * 3. Silent writes: a write is placed immediately if no remaining step reads its value or the value that it overwrites.
 *
 * 4. Needed values: a value is not overwritten if a remaining step must read it and none can write it again.
 *
 * 5. Observers: a write with an unknown outcome is placed only if a remaining step reads its value.
 *
 * 6. Known edges: a step is placed only after its known predecessors.
 *
 * 7. Move order: the step that completed first is tried first, so histories of correct stores need no backtracking.
 */
import { partitionPoint } from '../../base/binary-search.ts';
import type { PartialOrder } from './partial-order.ts';
import { NONE } from './session-steps.ts';
import type { Sessions, SessionStep } from './session-steps.ts';
import type { Status } from '../core/verdict.ts';

export interface MergeResult {
  readonly status: Status;
  /** The number of branching steps that the search took. */
  readonly steps: number;
  /** If the history is consistent, the steps in a valid order. */
  readonly order?: readonly number[];
}

interface Frame {
  /** The length of the trail when the frame was entered. */
  readonly trail: number;
  readonly moves: readonly number[];
  next: number;
}

/**
 * Searches for a valid interleaving of the sessions. `order` holds the known constraints, and `happened` marks the
 * steps with an unknown outcome that must be included.
 */
export function searchMerge(
  sessions: Sessions,
  order: PartialOrder,
  happened: Uint8Array,
  budget: number,
): MergeResult {
  return new MergeSearch(sessions, order, happened).run(budget);
}

class MergeSearch {
  private readonly steps: readonly SessionStep[];
  private readonly order: PartialOrder;
  /** For each step, 1 if the order must include it. */
  private readonly required: Uint8Array;
  private readonly waiting: Int32Array;
  private readonly placed: Uint8Array;
  private readonly values: Int32Array;
  /** For each key and value, the number of remaining steps that must read it, may read it and may write it. */
  private readonly mustRead: Int32Array;
  private readonly mayRead: Int32Array;
  private readonly mayWrite: Int32Array;
  private readonly ready = new Set<number>();
  private readonly trail: { readonly step: number; readonly value: number }[] = [];
  private readonly failed = new Set<string>();
  private readonly size: number;
  private left: number;

  constructor({ steps, keys, values }: Sessions, order: PartialOrder, happened: Uint8Array) {
    this.steps = steps;
    this.order = order;
    this.size = values.size;
    this.required = Uint8Array.from(steps, (step) => (step.definite || happened[step.index] === 1 ? 1 : 0));
    this.left = this.required.reduce((sum, one) => sum + one, 0);
    this.waiting = new Int32Array(steps.length);
    this.placed = new Uint8Array(steps.length);
    this.values = new Int32Array(keys);
    this.mustRead = new Int32Array(keys * this.size);
    this.mayRead = new Int32Array(keys * this.size);
    this.mayWrite = new Int32Array(keys * this.size);
    for (const step of steps) {
      this.count(step, 1);
      for (const { to } of order.after(step.index)) this.waiting[to] = (this.waiting[to] as number) + 1;
    }
    for (const step of steps) if (this.waiting[step.index] === 0) this.ready.add(step.index);
  }

  run(budget: number): MergeResult {
    let steps = 0;
    const frames: Frame[] = [this.enter()];
    for (;;) {
      if (this.left === 0) return { status: 'held', steps, order: this.trail.map(({ step }) => step) };
      const frame = frames.at(-1);
      if (frame === undefined) return { status: 'violated', steps };
      this.undo(frame.trail);
      const move = frame.moves[frame.next++];
      if (move === undefined) {
        frames.pop();
        continue;
      }
      if (++steps > budget) return { status: 'undecided', steps: budget };
      this.place(move);
      frames.push(this.enter());
    }
  }

  /**
   * Places all steps that need no branching, then lists the possible moves. A configuration that has already failed has
   * no moves.
   */
  private enter(): Frame {
    for (let free = this.freeStep(); free !== undefined; free = this.freeStep()) this.place(free);
    const trail = this.trail.length;
    const name = this.name();
    if (this.failed.has(name)) return { trail, moves: [], next: 0 };
    // Mark it as failed now: if it succeeds, the search ends before it is visited again.
    this.failed.add(name);
    const moves = [...this.ready].filter((index) => this.mayMove(this.steps[index] as SessionStep));
    return {
      trail,
      moves: moves.toSorted(
        (a, b) => (this.steps[a] as SessionStep).op.completed - (this.steps[b] as SessionStep).op.completed || a - b,
      ),
      next: 0,
    };
  }

  private freeStep(): number | undefined {
    for (const index of this.ready) {
      const step = this.steps[index] as SessionStep;
      if (step.to === NONE ? this.values[step.key] === step.from : this.isSilent(step)) return index;
    }
    return undefined;
  }

  private isSilent({ key, from, to, index }: SessionStep): boolean {
    if (from !== NONE || this.required[index] === 0) return false;
    const now = this.values[key] as number;
    return this.mayRead[key * this.size + to] === 0 && this.mayRead[key * this.size + now] === 0;
  }

  private mayMove({ key, from, to, index }: SessionStep): boolean {
    const now = this.values[key] as number;
    if (to === NONE || (from !== NONE && from !== now)) return false;
    if (this.required[index] === 0 && this.mayRead[key * this.size + to] === 0) return false;
    const slot = key * this.size + now;
    const others = (this.mustRead[slot] as number) - (from === now && this.required[index] === 1 ? 1 : 0);
    const again = (this.mayWrite[slot] as number) - (to === now ? 1 : 0);
    return others <= 0 || to === now || again > 0;
  }

  private place(index: number): void {
    const step = this.steps[index] as SessionStep;
    this.trail.push({ step: index, value: this.values[step.key] as number });
    this.placed[index] = 1;
    this.left -= this.required[index] as number;
    this.count(step, -1);
    if (step.to !== NONE) this.values[step.key] = step.to;
    this.ready.delete(index);
    for (const { to } of this.order.after(index))
      if ((this.waiting[to] = (this.waiting[to] as number) - 1) === 0) this.ready.add(to);
  }

  private undo(length: number): void {
    while (this.trail.length > length) {
      const { step: index, value } = this.trail.pop() as { step: number; value: number };
      const step = this.steps[index] as SessionStep;
      this.placed[index] = 0;
      this.left += this.required[index] as number;
      this.count(step, 1);
      this.values[step.key] = value;
      this.ready.add(index);
      for (const { to } of this.order.after(index)) {
        this.waiting[to] = (this.waiting[to] as number) + 1;
        this.ready.delete(to);
      }
    }
  }

  private count({ key, from, to, index }: SessionStep, by: number): void {
    if (from !== NONE) {
      const slot = key * this.size + from;
      this.mayRead[slot] = (this.mayRead[slot] as number) + by;
      if (this.required[index] === 1) this.mustRead[slot] = (this.mustRead[slot] as number) + by;
    }
    if (to !== NONE) {
      const slot = key * this.size + to;
      this.mayWrite[slot] = (this.mayWrite[slot] as number) + by;
    }
  }

  /**
   * Returns the memoisation key of the configuration: the position in each chain, and each current value that may still
   * be read.
   */
  private name(): string {
    const places = this.order.chains.map((chain) => partitionPoint(chain, (step) => this.placed[step] === 1));
    for (let key = 0; key < this.values.length; key++) {
      const now = this.values[key] as number;
      places.push(this.mayRead[key * this.size + now] === 0 ? NONE : now);
    }
    return places.join(' ');
  }
}
