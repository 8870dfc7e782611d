/**
 * Resource pools (semaphores) of a node, such as connections, threads or file handles. A flow holds a permit across
 * waits, so flows can deadlock: each holds one connection and waits for a second.
 *
 * Waiters are served in FIFO order. A crash releases all permits.
 */
import { SimulationError } from '../../base/errors.ts';
import { durationText, type Micros } from '../../base/time.ts';
import { NO_EVENT } from '../../kernel/event-queue.ts';
import type { Gauge } from '../../metrics/gauge.ts';
import { CallError } from '../calls/call-error.ts';
import type { Node } from './node.ts';
import { Op } from '../flows/op.ts';

/** One unit of a pool, held by the flow that acquired it. */
export interface Permit {
  /** Releases the permit. Call it exactly once, preferably in a `finally`, which also runs if the flow is cancelled. */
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

  /** Queues a request, and grants it immediately if a unit is free and no other request is waiting. */
  enter(op: AcquireOp): void {
    this.waiting.push(op);
    this.serve();
  }

  /** Removes a request from the queue. */
  leave(op: AcquireOp): void {
    const at = this.waiting.indexOf(op);
    if (at >= 0) this.waiting.splice(at, 1);
    this.queued.set(this.waiting.length);
  }

  /** Releases all permits and drops all waiters after a crash. */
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
        // Waiters continue after the current handler returns.
        if (this.waiting.length > 0) node.world.later(node, () => this.serve());
      },
    };
  }
}

/** The operation of `ctx.acquire(pool)`: waits until a unit is free, or until the timeout. */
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
    // The failure is definite, because the work that needed the permit never started.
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
