/** What a file system can use of its node. */
import type { Context, Op } from '../../sim/index.ts';

export interface Storage {
  readonly disk: Context['disk'];
  /** Calls `done`, outside any turn, when `op` has settled. */
  wait(op: Op<unknown>, done: (succeeded: boolean) => void): void;
  /**
   * Blocks the process until `op` has settled. The current callback still runs to its end, but what it sends is held
   * back, and no other callback runs. `done` is called before the process continues.
   */
  block(op: Op<unknown>, done?: (succeeded: boolean) => void): void;
}
