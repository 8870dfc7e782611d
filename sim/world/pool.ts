/**
 * Counted resources of a node: the connections of a pool, threads, file handles. A flow keeps what it has acquired over as many waits as
 * it likes, so flows can block each other for good: each holds one connection of the pool and waits for a second.
 *
 * First come, first served. A crash gives everything back, since nobody is left who holds it.
 */
import { SimulationError } from '../base/errors.ts';
import { durationText, type Micros } from '../base/time.ts';
import { NO_EVENT } from '../kernel/event-queue.ts';
import type { Gauge } from '../metrics/gauge.ts';
import { CallError } from './call-error.ts';
import type { Node } from './node.ts';
import { Op } from './op.ts';

/** One unit of a pool, for the flow that has acquired it. */
export interface Permit {
  /** Gives it back, once: best in a `finally`, which also runs when the flow is cancelled. */
  release(): void;
}

export class Pool {
  readonly name: string;
  readonly size: number;
  private readonly node: Node;
  private readonly taken: Gauge;
  private readonly queued: Gauge;
  private free: number;
  private waiting: AcquireOp[] = [];

  constructor(node: Node, name: string, size: number) {
    this.node = node;
    this.name = name;
    this.size = size;
    this.free = size;
    const { metrics } = node.world;
    this.taken = metrics.gauge(node.id, `${name}.taken`, { series: true, capacity: size });
    this.queued = metrics.gauge(node.id, `${name}.queue`, { series: true });
  }

  /** Part of AcquireOp: settles it at once when there is a free unit and nobody else waits. */
  enter(op: AcquireOp): void {
    this.waiting.push(op);
    this.serve();
  }

  /** Part of AcquireOp: it does not wait any longer. */
  leave(op: AcquireOp): void {
    const at = this.waiting.indexOf(op);
    if (at >= 0) this.waiting.splice(at, 1);
    this.queued.set(this.waiting.length);
  }

  /** The node has crashed. */
  reset(): void {
    this.free = this.size;
    this.waiting = [];
    this.taken.set(0);
    this.queued.set(0);
  }

  private serve(): void {
    while (this.free > 0 && this.waiting.length > 0) {
      const next = this.waiting.shift() as AcquireOp;
      this.free--;
      this.taken.set(this.size - this.free);
      next.grant(this.permit());
    }
    this.queued.set(this.waiting.length);
  }

  private permit(): Permit {
    const { node } = this;
    const { life } = node;
    let isReleased = false;
    return {
      release: () => {
        if (isReleased) throw new SimulationError('pool', `a permit of ${this.name} on ${node.id} is released twice`);
        isReleased = true;
        if (node.life !== life) return;
        this.free++;
        this.taken.set(this.size - this.free);
        // Who waits goes on when the present handler is done.
        if (this.waiting.length > 0) node.world.later(node, () => this.serve());
      },
    };
  }
}

/** `yield* ctx.acquire(pool)`: until a unit of the pool is free, or the deadline passes. */
export class AcquireOp extends Op<Permit> {
  private readonly pool: Pool;
  private readonly timeout: Micros;
  private host: Node | undefined = undefined;

  constructor(pool: Pool, timeout: Micros) {
    super();
    this.pool = pool;
    this.timeout = timeout;
  }

  protected override start(node: Node): void {
    this.pool.enter(this);
    if (!this.waiting) return;
    this.host = node;
    this.alarm = node.world.alarm(node, this.timeout, this);
  }

  grant(permit: Permit): void {
    this.quiet();
    this.succeed(permit);
  }

  override wake(): void {
    this.alarm = NO_EVENT;
    this.pool.leave(this);
    const { name, size } = this.pool;
    const message = `none of ${size} ${name} was free within ${durationText(this.timeout)}`;
    // Whatever it was wanted for has not begun.
    this.fail(new CallError('timeout', 'pool-timeout', message, true));
  }

  private quiet(): void {
    if (this.alarm !== NO_EVENT) this.host?.world.queue.cancel(this.alarm);
    this.alarm = NO_EVENT;
  }

  protected override stop(): void {
    this.quiet();
    this.pool.leave(this);
  }
}
