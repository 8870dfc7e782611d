/**
 * Limits on client operations. The shrinker uses them to find out which operations a failure needs.
 *
 * A client that tries to start a withheld operation stops at that point: a flow never continues, and a step ends. No
 * other random values change. A client that runs in a single flow therefore stops permanently, while one that starts a
 * flow per operation loses only those operations.
 */
import type { Micros } from '../base/time.ts';

/** Limits on the operations that clients may start. */
export interface OperationLimits {
  /**
   * No operation starts at or after this virtual time.
   * @defaultValue No limit.
   */
  readonly before?: Micros;
  /**
   * The maximum number of operations for each client node, by name, across restarts.
   * @defaultValue No limit.
   */
  readonly perClient?: Readonly<Record<string, number>>;
  /**
   * Whether background jobs are exempt. A withheld job stops its worker, which is a fault and not less load.
   * @defaultValue `false`
   */
  readonly keepsJobs?: boolean;
}

/** Aborts the handler that tried to start a withheld operation. Actors must not catch it. */
export class OperationWithheld extends Error {}

export class Withholding {
  private readonly before: Micros;
  private readonly left: Map<string, number>;
  private readonly keepsJobs: boolean;

  constructor({ before = Infinity, perClient = {}, keepsJobs = false }: OperationLimits) {
    this.before = before;
    this.keepsJobs = keepsJobs;
    this.left = new Map(Object.entries(perClient));
  }

  /**
   * Counts an operation that `node` is about to start.
   * @throws OperationWithheld if it exceeds a limit.
   */
  admit(node: string, now: Micros, isJob = false): void {
    if (isJob && this.keepsJobs) return;
    const left = this.left.get(node);
    if (now >= this.before || left === 0) throw new OperationWithheld(`an operation of ${node} is withheld`);
    if (left !== undefined) this.left.set(node, left - 1);
  }
}
