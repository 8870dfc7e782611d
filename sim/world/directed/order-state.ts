/**
 * The state fingerprint of a directed run.
 *
 * A node's state is a function of the events that it has handled, with their order and times, and of the draws that
 * the director decided in them. Its messages, timers, writes, other random values and flows all follow from those.
 * Two orders that agree on this for every node have reached the
 * same state (they are one Mazurkiewicz trace), however their steps interleaved. Global events such as faults count as
 * handled by every node. For checks of the history, the fingerprint also covers which client operations completed
 * before which others started.
 *
 * It does not cover actors that share state outside the engine, or checks that remember *joint* states of several
 * nodes.
 */
import type { Micros } from '../../base/time.ts';
import { Digest } from '../../trace/digest.ts';
import type { World } from '../world.ts';

const WORLD = -1;

export class OrderState {
  private readonly world: World;
  private nodes: readonly Digest[] = [];
  /** The name of the event that is being handled, followed by the values of its draws so far. */
  private step = '';
  private lost: string[] = [];
  private operations = 0;

  constructor(world: World) {
    this.world = world;
  }

  /** Records that all nodes have booted. */
  booted(): void {
    this.nodes = this.world.nodes.map(() => new Digest());
    this.handled(WORLD, 0);
  }

  /** Records that the handling of the event `name` starts. */
  begin(name: string): void {
    this.step = name;
  }

  /** Records the value that the director chose for a random draw. */
  drew(value: number): void {
    this.step += ` ${value}`;
  }

  /** Records that `node` (−1 for the engine) has handled the current event at time `at`. */
  handled(node: number, at: Micros): void {
    // Operation ids depend on the global order in which clients start operations.
    const { length } = this.world.history.operations;
    const begun = length === this.operations ? 0 : length;
    this.operations = length;
    for (const digest of node === WORLD ? this.nodes : [this.nodes[node] as Digest]) {
      digest.foldText(this.step);
      digest.fold(at);
      digest.fold(begun);
    }
    this.step = '';
  }

  /** Records that a message was dropped. */
  dropped(name: string): void {
    this.lost = [...this.lost, name].sort();
  }

  /** Returns the fingerprint as 16 hexadecimal digits. */
  fingerprint(now: Micros): string {
    const { operations } = this.world.history;
    const all = new Digest();
    all.fold(now);
    all.foldText(this.step);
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
