/**
 * Lets a client perform only some of its operations, each as it was in the run with all of them: with the same content, and at
 * the same time. The shrinker first observes a run, and then keeps fewer and fewer of the operations that it has seen.
 */
import type { Micros } from '../../base/time.ts';
import type { RandomStream } from '../../random/stream.ts';

/** An operation that remains of a client's workload. The client decides which fields it needs to repeat it. */
export interface KeptOperation {
  /** Its number among the operations of its node, from 0. */
  readonly n: number;
  /** The time on the client's clock, in µs, before which it does not start. */
  readonly at?: Micros | undefined;
  /** The user who performs it, if the node has several. */
  readonly user?: number | undefined;
  /** The number of random values that the client had drawn before it. */
  readonly draws?: number | undefined;
}

/** The operations of one client node, across its restarts. */
export class ClientPlan {
  /** Undefined if the client performs its whole workload. */
  readonly kept: ReadonlyMap<number, KeptOperation> | undefined;
  /** The operations that have started in this run. */
  readonly started: KeptOperation[] = [];
  /** Set once the client has asked for its plan. Otherwise the engine skips its operations (operation-limits.ts). */
  isFollowed = false;
  /** The number of the next operation, for a client that has no numbers of its own. */
  count = 0;
  /** The position in the client's random stream. Setting it repeats or skips values. */
  draws = 0;
  private readonly last: number;
  private readonly waiting: KeptOperation[];
  private random: RandomStream | undefined;

  constructor(kept: readonly KeptOperation[] | undefined) {
    this.kept = kept && new Map(kept.map((one) => [one.n, one]));
    this.waiting = [...(kept ?? [])];
    this.last = this.waiting.reduce((most, { n }) => Math.max(most, n), -1);
  }

  /** Returns whether the client has nothing left to do from operation `n` on. */
  isOver(n: number): boolean {
    return this.kept !== undefined && n > this.last;
  }

  /** Returns the first kept operation of a user that has not started. */
  nextOf(user: number | undefined): KeptOperation | undefined {
    return this.waiting.find((one) => one.user === user);
  }

  start(operation: KeptOperation): void {
    this.started.push(operation);
    const place = this.waiting.findIndex(({ n }) => n === operation.n);
    if (place >= 0) this.waiting.splice(place, 1);
  }

  /** Makes `draws` follow and control a stream, because a skipped operation does not draw its random values. */
  track(random: RandomStream): void {
    if (this.random === random) return;
    this.random = random;
    const values: number[] = [];
    random.intercept((draw) => {
      while (values.length <= this.draws) values.push(draw());
      return values[this.draws++] as number;
    });
  }
}
