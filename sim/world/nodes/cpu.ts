/**
 * A node's CPU: `servers` cores that each run one job at a time, behind a bounded FIFO queue. This models load,
 * queueing and overload. With exponential arrivals and service times it is an M/M/c/K queue (K = servers + queue).
 *
 * A slow-node fault multiplies all service times while it lasts, including the remainder of running jobs. A pause
 * suspends running jobs. A crash drops all jobs.
 *
 * Metrics: the gauges `cpu.busy` and `cpu.queue`, the counter `cpu.jobs` (jobs started), and the histogram `cpu.wait`
 * (µs in the queue). The histogram holds only the jobs that were queued, so a CPU that never has a queue does not pay
 * for it.
 */
import { SimulationError } from '../../base/errors.ts';
import { NEVER, type Micros } from '../../base/time.ts';
import { NO_EVENT, type EventHandle } from '../../kernel/event-queue.ts';
import type { Counter } from '../../metrics/counter.ts';
import type { Gauge } from '../../metrics/gauge.ts';
import type { Histogram } from '../../metrics/histogram.ts';
import { CallOp } from '../calls/call.ts';
import { overloaded } from '../calls/call-error.ts';
import { credit, type Effect } from '../effect.ts';
import { EventKind } from '../event-kind.ts';
import { FlowRun } from '../flows/flow.ts';
import type { Node } from './node.ts';
import { Op } from '../flows/op.ts';

/** The settings of a node's CPU. */
export interface CpuOptions {
  /**
   * The number of cores, which is the number of jobs that run concurrently. It is at least 1.
   * @defaultValue `1`
   */
  servers?: number;
  /**
   * The maximum number of queued jobs, excluding running ones. Further jobs are rejected with `queue-full`.
   * @defaultValue No limit.
   */
  queue?: number;
}

export class Cpu {
  readonly servers: number;
  readonly capacity: number;
  private readonly node: Node;
  private busyCount = 0;
  private waiting: WorkOp[] = [];
  private head = 0;
  /** The running jobs, in no particular order. */
  private serving: WorkOp[] = [];
  private pace = 1;
  readonly slowEffects: Effect[] = [];
  refused = 0;
  /** The total time that finished jobs spent queued or running. */
  private stayed: Micros = 0;
  private busyGauge: Gauge | undefined = undefined;
  private queueGauge: Gauge | undefined = undefined;
  private jobs: Counter | undefined = undefined;
  private waits: Histogram | undefined = undefined;

  constructor(node: Node, options: CpuOptions = {}) {
    this.node = node;
    this.servers = options.servers ?? 1;
    this.capacity = options.queue ?? Infinity;
  }

  /** The factor by which service times are currently multiplied. */
  get slowdown(): number {
    return this.pace;
  }

  set slowdown(times: number) {
    const change = times / this.pace;
    if (change === 1) return;
    this.pace = times;
    if (this.serving.length > 0 && times !== 1) credit(this.slowEffects);
    for (const work of this.serving) work.stretch(change);
  }

  get busy(): number {
    return this.busyCount;
  }

  get queued(): number {
    return this.waiting.length - this.head;
  }

  /** The total busy time of all cores. */
  get busyTime(): Micros {
    return this.busyGauge?.area ?? 0;
  }

  /** Starts or queues a job, or rejects it if every core is busy and the queue is full. */
  offer(work: WorkOp): void {
    if (this.busyGauge === undefined) this.openGauges();
    work.offeredAt = this.node.world.now;
    if (this.busyCount < this.servers) {
      this.serve(work);
    } else if (this.queued >= this.capacity) {
      this.refused++;
      work.fail(overloaded(`${this.node.id} has ${this.queued} requests queued`));
    } else {
      this.waiting.push(work);
      this.queueGauge?.set(this.queued);
    }
  }

  private openGauges(): void {
    this.busyGauge = this.node.world.metrics.gauge(this.node.id, 'cpu.busy', {
      series: true,
      capacity: this.servers,
    });
    this.queueGauge = this.node.world.metrics.gauge(this.node.id, 'cpu.queue', { series: true });
    this.jobs = this.node.world.metrics.counter(this.node.id, 'cpu.jobs', { series: true });
    this.node.world.metrics.includeOpenWaits(this.node.id, 'cpu.wait', this);
  }

  /** Returns the times at which the queued jobs arrived. */
  values(): readonly Micros[] {
    return this.waiting.slice(this.head).map(({ offeredAt }) => offeredAt);
  }

  private serve(work: WorkOp): void {
    this.jobs?.add();
    if (this.node.callObserver !== undefined) reportCore(work, this.node);
    this.busyCount++;
    this.busyGauge?.set(this.busyCount);
    let duration = work.amount;
    if (this.pace !== 1) {
      duration = Math.round(duration * this.pace);
      credit(this.slowEffects);
    }
    work.place = this.serving.length;
    this.serving.push(work);
    work.serve(duration);
  }

  /** Frees the core of a finished job, and starts the next queued one. */
  release(done: WorkOp): void {
    this.busyCount--;
    this.stayed += this.node.world.now - done.offeredAt;
    const last = this.serving.pop() as WorkOp;
    if (last !== done) {
      this.serving[done.place] = last;
      last.place = done.place;
    }
    while (this.head < this.waiting.length) {
      const next = this.waiting[this.head] as WorkOp;
      this.waiting[this.head] = undefined as unknown as WorkOp;
      this.head++;
      if (this.head > 1024 && this.head * 2 > this.waiting.length) {
        this.waiting = this.waiting.slice(this.head);
        this.head = 0;
      }
      if (next.waiting) {
        this.queueGauge?.set(this.queued);
        const { id, world } = this.node;
        (this.waits ??= world.metrics.histogram(id, 'cpu.wait')).record(Math.round(world.now - next.offeredAt));
        this.serve(next);
        return;
      }
    }
    if (this.waiting.length > 0) this.waiting = [];
    this.head = 0;
    this.busyGauge?.set(this.busyCount);
  }

  /** Removes a job from the queue. */
  withdraw(work: WorkOp): void {
    const at = this.waiting.indexOf(work, this.head);
    if (at < 0) return;
    this.stayed += this.node.world.now - work.offeredAt;
    this.waiting.splice(at, 1);
    this.queueGauge?.set(this.queued);
  }

  /** Drops all running and queued jobs after a crash. */
  reset(): void {
    this.stayed += this.presentFor();
    this.busyCount = 0;
    this.serving = [];
    this.waiting = [];
    this.head = 0;
    this.busyGauge?.set(0);
    this.queueGauge?.set(0);
  }

  /** Returns the total time that the current jobs have spent queued or running. */
  private presentFor(): Micros {
    const { now } = this.node.world;
    let sum = 0;
    for (const work of this.serving) sum += now - work.offeredAt;
    for (let i = this.head; i < this.waiting.length; i++) sum += now - (this.waiting[i] as WorkOp).offeredAt;
    return sum;
  }

  /**
   * The two sides of Little's law (J. D. C. Little, 1961), which must be exactly equal: the number of jobs integrated
   * over time, from the gauges, and the sum of each job's time in the system.
   */
  get accounting(): { readonly workOverTime: number; readonly timeOfWork: number } {
    return {
      workOverTime: (this.busyGauge?.area ?? 0) + (this.queueGauge?.area ?? 0),
      timeOfWork: this.stayed + this.presentFor(),
    };
  }
}

/** Notifies the node's observer that the call for which `op` runs, possibly inside combinators, has got a core. */
function reportCore(op: Op<unknown>, node: Node): void {
  const parent = op.awaitedBy instanceof FlowRun ? op.awaitedBy.end : op.awaitedBy;
  if (parent instanceof CallOp) node.callObserver?.('got core', parent, node.world.now);
  else if (parent instanceof Op) reportCore(parent, node);
}

/** The operation of `ctx.work(duration)`: occupies one CPU core for `duration`. */
export class WorkOp extends Op<void> {
  readonly amount: Micros;
  /** The job's index in the CPU's list of running jobs. */
  place = 0;
  offeredAt: Micros = 0;
  protected cpu: Cpu | undefined = undefined;
  protected inService = false;
  protected end: EventHandle = NO_EVENT;
  private due: Micros = 0;
  private pausedBefore: Micros = 0;

  constructor(amount: Micros) {
    super();
    if (!(amount >= 0)) throw new SimulationError('work', `work must be a non-negative duration, got ${amount}`);
    this.amount = amount;
  }

  protected override start(node: Node): void {
    this.cpu = node.cpu;
    node.cpu.offer(this);
  }

  /** Starts the job on a core. It finishes after `duration`. */
  serve(duration: Micros): void {
    const node = this.waiter?.node as Node;
    this.inService = true;
    this.pausedBefore = node.pausedTotal;
    this.due = node.world.now + duration;
    this.awaitEnd(node);
  }

  /** Multiplies the remaining time by `times`. */
  stretch(times: number): void {
    const node = this.waiter?.node as Node;
    const { world } = node;
    const stoppedAt = node.status === 'paused' ? node.pausedAt : world.now;
    this.due = stoppedAt + Math.round(this.timeLeft(node) * times);
    this.pausedBefore = node.pausedTotal;
    world.queue.cancel(this.end);
    this.awaitEnd(node);
  }

  /** Returns the remaining time at the current speed. */
  protected timeLeft(node: Node): Micros {
    const stoppedAt = node.status === 'paused' ? node.pausedAt : node.world.now;
    return Math.max(0, this.due + (node.pausedTotal - this.pausedBefore) - stoppedAt);
  }

  private awaitEnd(node: Node): void {
    const { world } = node;
    // Overlapping slowdowns multiply, and can move the end past the last possible time.
    const at = Math.min(NEVER - 1, Math.max(world.now, this.due));
    this.end = world.queue.push(at, EventKind.wake, node.index, 0, 0, 0, this);
  }

  override wake(): void {
    // The job may have come due during a pause, and been stretched afterwards.
    if (!this.inService) return;
    const node = this.waiter?.node as Node;
    const due = this.due + (node.pausedTotal - this.pausedBefore);
    if (due > node.world.now) {
      this.pausedBefore = node.pausedTotal;
      this.due = due;
      this.awaitEnd(node);
      return;
    }
    this.inService = false;
    // Release the core first, so that the next job starts before the code that waits for this one continues.
    this.cpu?.release(this);
    this.succeed(undefined);
  }

  /** On cancellation a queued job is removed, but a running job keeps its core until it finishes. */
  protected override stop(): void {
    if (!this.inService) this.cpu?.withdraw(this);
  }
}

/**
 * The operation of `ctx.interruptibleWork(duration)`: a job that stops when it is cancelled, so that the remainder can
 * run later.
 */
export class InterruptibleWorkOp extends WorkOp {
  private rest: Micros | undefined = undefined;

  /** The remaining work: 0 after completion, and otherwise the amount left now or at the interruption. */
  get left(): Micros {
    if (this.succeeded) return 0;
    if (this.rest !== undefined) return this.rest;
    if (!this.inService || this.cpu === undefined) return this.amount;
    return Math.min(this.amount, Math.round(this.timeLeft(this.waiter?.node as Node) / this.cpu.slowdown));
  }

  protected override stop(): void {
    if (!this.inService) {
      super.stop();
      return;
    }
    this.rest = this.left;
    // This also neutralises a completion that came due during a pause and is being held.
    this.inService = false;
    this.waiter?.node.world.queue.cancel(this.end);
    this.cpu?.release(this);
  }
}
