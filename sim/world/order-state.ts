/**
 * The state fingerprint of a directed run.
 *
 * A node's state is a function of the events that it has handled, with their order and times. Its messages, timers,
 * writes, random values and flows all follow from those. Two orders that agree on this for every node have reached the
 * same state (they are one Mazurkiewicz trace), however their steps interleaved. Global events such as faults count as
 * handled by every node. For checks of the history, the fingerprint also covers which client operations completed
 * before which others started.
 *
 * It does not cover actors that share state outside the engine, or checks that remember *joint* states of several
 * nodes.
 */
import type { Micros } from '../base/time.ts';
import type { History } from '../history/history.ts';
import { Digest } from '../trace/digest.ts';

const WORLD = -1;

export class OrderState {
  private readonly nodes: readonly Digest[];
  private readonly history: History;
  private lost: string[] = [];
  private operations = 0;

  constructor(nodes: number, history: History) {
    this.nodes = Array.from({ length: nodes }, () => new Digest());
    this.history = history;
  }

  /** Records that `node` (−1 for the engine) has handled the event `name` at time `at`. */
  handled(node: number, name: string, at: Micros): void {
    // Operation ids depend on the global order in which clients start operations.
    const { length } = this.history.operations;
    const begun = length === this.operations ? 0 : length;
    this.operations = length;
    for (const digest of node === WORLD ? this.nodes : [this.nodes[node] as Digest]) {
      digest.foldText(name);
      digest.fold(at);
      digest.fold(begun);
    }
  }

  /** Records that a message was dropped. */
  dropped(name: string): void {
    this.lost = [...this.lost, name].sort();
  }

  /** Returns the fingerprint as 16 hexadecimal digits. */
  fingerprint(now: Micros): string {
    const { operations } = this.history;
    const all = new Digest();
    all.fold(now);
    for (const digest of this.nodes) all.foldText(digest.hex());
    for (const name of this.lost) all.foldText(name);
    for (const { id, completed } of operations) {
      if (completed === Number.MAX_SAFE_INTEGER) continue;
      let begun = operations.length;
      while (begun > 0 && (operations[begun - 1]?.invoked ?? 0) > completed) begun--;
      all.fold(id);
      all.fold(begun);
    }
    return all.hex();
  }
}
