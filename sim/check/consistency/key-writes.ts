/**
 * Indexes the writes of each key by chain, so that binary search finds the last write before a step and the first write
 * after it.
 */
import { appendTo } from '../../base/collections.ts';
import { partitionPoint } from '../../base/binary-search.ts';
import type { PartialOrder } from './partial-order.ts';
import { INITIAL_WRITER } from './reads-from.ts';
import type { ReadsFrom } from './reads-from.ts';
import { NONE } from './session-steps.ts';
import type { Sessions, SessionStep } from './session-steps.ts';

export class KeyWrites {
  private readonly steps: readonly SessionStep[];
  /** For each key, maps a chain to its writes of that key, in order. */
  private readonly byKey: Map<number, number[]>[];

  constructor({ steps, keys }: Sessions, { happened }: ReadsFrom) {
    this.steps = steps;
    this.byKey = Array.from({ length: keys }, () => new Map<number, number[]>());
    for (const step of steps) {
      if (step.to === NONE || happened[step.index] === 0) continue;
      const chains = this.byKey[step.key] as Map<number, number[]>;
      appendTo(chains, step.chain, step.index);
    }
  }

  /**
   * Returns, for each chain, the last write of the read's key that precedes the read. Earlier writes precede it by
   * transitivity.
   */
  latestBefore(read: SessionStep, order: PartialOrder): number[] {
    const found: number[] = [];
    for (const [chain, list] of this.byKey[read.key] as Map<number, number[]>) {
      const reached = chain === read.chain ? read.place : order.reached(read.index, chain);
      const count = this.firstWhere(list, (write) => write.place >= reached);
      if (count > 0) found.push(list[count - 1] as number);
    }
    return found;
  }

  /**
   * Returns, for each chain, the first write of the key that follows the step `writer`, which may be the initial write.
   */
  firstAfter(key: number, writer: number, order: PartialOrder): number[] {
    const found: number[] = [];
    for (const list of (this.byKey[key] as Map<number, number[]>).values()) {
      const at = writer === INITIAL_WRITER ? 0 : this.firstWhere(list, (write) => order.before(writer, write.index));
      const write = list[at];
      if (write !== undefined) found.push(write);
    }
    return found;
  }

  /** Returns the index of the first write that satisfies `holds`. All later writes must satisfy it too. */
  private firstWhere(list: readonly number[], holds: (write: SessionStep) => boolean): number {
    return partitionPoint(list, (index) => !holds(this.steps[index] as SessionStep));
  }
}
