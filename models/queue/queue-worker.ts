/**
 * A worker that takes messages from a queue or generates its own jobs. It spends CPU time on each, and makes downstream
 * calls as a server does.
 *
 * It acknowledges a message only if all of that succeeds. Otherwise the message is redelivered with the same id, which
 * downstream services can use as an idempotency key.
 *
 * With a lock, each job is a read-modify-write of the guarded resource, using the fencing token of the lock. The worker
 * checks its clock between jobs, not during one. Checking more often would be no safer, because it can be paused
 * between the check and the write.
 */
import {
  CallError,
  checkOptions,
  compile,
  defineModel,
  exponential,
  ms,
  parseDuration,
  wholeNumber,
  type Actor,
  type Context,
  type Distribution,
  type Duration,
  type Flow,
  type Micros,
  type NodeRef,
  type OptionFields,
} from '../../sim/internal.ts';
import { LockClient, type HeldLock, type LockUse, type LockUser } from '../lease/lock-client.ts';
import { asRead, type ComponentRequest } from '../base/component-request.ts';
import { Downstream } from '../server/downstream.ts';
import type { DownstreamCall } from '../server/server-options.ts';
import type { Guard } from '../server/server-state.ts';
import { nextIncarnation } from '../base/next-incarnation.ts';
import { attempt } from '../base/attempt.ts';
import { consume, type ProcessOutcome } from './consumer-loop.ts';
import { JOB_OPTIONS, JobWork, type JobOptions } from './job-work.ts';
import type { Delivered } from './queue-state.ts';
import { changeActive, isStopped, untilStarted } from './worker-lifecycle.ts';
import type { MessageBody, QueueProtocol } from './work-queue.ts';

export interface QueueWorkerOptions extends JobOptions {
  /**
   * The queue to consume.
   * @defaultValue None, so the worker generates its own jobs.
   */
  readonly queue?: NodeRef<QueueProtocol>;
  /**
   * The CPU time of one job.
   * @defaultValue `'1ms'`
   */
  readonly serviceTime?: Distribution;
  /**
   * The downstream calls to make for each job.
   * @defaultValue None.
   */
  readonly calls?: readonly DownstreamCall[];
  /**
   * Whether each job first makes its calls as a read of its message's key. Use `only.ops` to limit a call to the read or
   * to the write.
   * @defaultValue `false`
   */
  readonly reads?: boolean;
  /**
   * The number of jobs that are processed concurrently. At least 1.
   * @defaultValue `1`
   */
  readonly concurrency?: number;
  /**
   * The long-poll time of a receive request.
   * @defaultValue `'1s'`
   */
  readonly wait?: Duration;
  /**
   * The pause between generated jobs, and after a failure.
   * @defaultValue Exponential with a mean of 10 ms.
   */
  readonly pause?: Distribution;
  /**
   * The time, on the worker's own clock, at which it starts.
   * @defaultValue `0`
   */
  readonly from?: Duration;
  /**
   * The time, on the worker's own clock, after which it starts no new job.
   * @defaultValue No limit.
   */
  readonly until?: Duration;
  /**
   * A distributed lock to hold for each job. The job then reads and writes only the key of the lock's resource.
   * @defaultValue No lock.
   */
  readonly lock?: LockUse;
  /**
   * The role of the node.
   * @defaultValue `'worker'`
   */
  readonly role?: string;
}

const QUEUE_WORKER_OPTIONS: OptionFields<QueueWorkerOptions> = {
  ...JOB_OPTIONS,
  queue: true,
  serviceTime: true,
  calls: true,
  reads: 'true or false',
  concurrency: true,
  wait: true,
  pause: true,
  from: true,
  until: true,
  lock: true,
  role: true,
};

export interface WorkerState extends LockUser {
  /** The id of this worker until its next crash. */
  session: string;
  /** The number of jobs that it has generated. */
  begun: number;
  /** The number of jobs that succeeded. */
  done: number;
  busy: number;
  guard?: Guard;
}

/** The pause after a worker releases its lock. */
const TURN = ms(50);

const nameOf = ({ id, body }: Job): string => body?.operation ?? id;

type WorkerContext = Context<WorkerState>;

interface Job {
  /** The idempotency key of the job. */
  readonly id: string;
  readonly body: MessageBody;
}

/**
 * Creates a background worker that processes jobs from a queue and calls downstream services for each. It records each
 * job as a `process` operation with the message id as its input.
 *
 * Counters: `done`, `failed`.
 *
 * @throws ConfigError if an option is invalid.
 */
export function queueWorker(options: QueueWorkerOptions): Actor<WorkerState, Record<never, never>> {
  checkOptions(options, QUEUE_WORKER_OPTIONS, 'queueWorker');
  const worker = new Worker(options);
  const concurrency = wholeNumber(options.concurrency ?? 1, 'queueWorker.concurrency');
  return defineModel<WorkerState, Record<never, never>>({
    role: options.role ?? 'worker',
    init: (ctx) => worker.initial(ctx.self.id, ctx),
    recover: (_disk, ctx) => worker.initial(nextIncarnation(ctx), ctx),
    start(_state, ctx) {
      if (options.queue !== undefined) ctx.gauge('concurrency.size', concurrency);
      for (let lane = 1; lane <= concurrency; lane++) ctx.spawn(worker.works(lane, ctx));
    },
    phase: ({ busy }) => (busy > 0 ? 'working' : 'idle'),
  });
}

/** The behaviour of a worker. It holds only options, no state. */
class Worker {
  private readonly options: QueueWorkerOptions;
  private readonly work: JobWork;
  private readonly pause: ReturnType<typeof compile>;
  private readonly wait: Micros;
  private readonly from: Micros;
  private readonly until: Micros;
  private readonly lock: LockClient | undefined;
  private readonly downstream: Downstream<WorkerState>;

  constructor(options: QueueWorkerOptions) {
    const { lock, until } = options;
    this.lock = lock && new LockClient(lock, 'queueWorker.lock');
    this.options = options;
    this.work = new JobWork(options.serviceTime ?? '1ms', options, 'queueWorker');
    this.pause = compile(options.pause ?? exponential({ mean: ms(10) }), 'queueWorker.pause');
    this.wait = parseDuration(options.wait ?? '1s', 'queueWorker.wait');
    this.from = parseDuration(options.from ?? 0, 'queueWorker.from');
    this.until = until === undefined ? Infinity : parseDuration(until, 'queueWorker.until');
    this.downstream = new Downstream(options.calls ?? [], false, 0, 'queueWorker.calls');
  }

  initial(session: string, ctx: WorkerContext): WorkerState {
    const state = { session, begun: 0, done: 0, busy: 0 };
    return { ...state, ...this.downstream.initial(ctx) };
  }

  *works(lane: number, ctx: WorkerContext): Flow {
    const { queue } = this.options;
    const early = this.from - ctx.clock.monotonic;
    if (early > 0) yield* ctx.sleep(early);
    const isRunning = (): boolean => ctx.clock.monotonic < this.until;
    const pause = (): Micros => this.pause.sample(ctx.random);
    if (queue !== undefined) {
      const session = `${ctx.state.session}/${lane}`;
      const process = (message: Delivered): Flow<ProcessOutcome> => this.process(message, lane, ctx);
      const { extendEvery } = this.work;
      return yield* consume(
        { queue, session, wait: this.wait, extendEvery, isRunning, process, onFailure: pause },
        ctx,
      );
    }
    while (isRunning()) {
      if (isStopped(ctx)) yield* untilStarted(ctx);
      else {
        changeActive(1, ctx);
        yield* this.ownJobs(lane, ctx);
        changeActive(-1, ctx);
      }
      yield* ctx.sleep(pause());
    }
  }

  /** Runs one generated job or, with a lock, as many as fit before the lock must be released. */
  private *ownJobs(lane: number, ctx: WorkerContext): Flow {
    const { lock } = this;
    if (lock === undefined) {
      yield* this.perform(this.ownJob(ctx), undefined, lane, ctx);
      return;
    }
    const held = yield* attempt(lock.take(ctx));
    if (held === undefined) return;
    while (ctx.clock.monotonic < Math.min(held.giveBackAt, this.until))
      if (!(yield* this.perform(this.ownJob(ctx), held, lane, ctx))) break;
    yield* lock.giveBack(held, ctx);
    // Other workers poll for the lock, so without a pause this one would usually reacquire it first.
    yield* ctx.sleep(TURN);
  }

  private ownJob(ctx: WorkerContext): Job {
    const id = ctx.update((state) => `${state.session}.${++state.begun}`);
    return { id, body: { op: 'do' } };
  }

  /** Processes a message from the queue, holding the lock if there is one. */
  private *process({ id, body }: Delivered, lane: number, ctx: WorkerContext): Flow<ProcessOutcome> {
    const held = this.lock === undefined ? undefined : yield* this.lock.take(ctx);
    const isDone = yield* this.perform({ id, body: body as MessageBody }, held, lane, ctx);
    if (held !== undefined) yield* (this.lock as LockClient).giveBack(held, ctx);
    return isDone ? 'done' : 'failed';
  }

  private *perform(job: Job, held: HeldLock | undefined, lane: number, ctx: WorkerContext): Flow<boolean> {
    const { queue } = this.options;
    const operation = ctx.invoked(
      { f: 'process', key: (queue ?? ctx.self).id, input: job.id, background: true },
      String(lane),
    );
    this.changeBusy(1, ctx);
    ctx.narrator?.say(`starts job ${nameOf(job)}${held ? ` under the lock with token ${held.token}` : ''}`);
    try {
      yield* this.work.supervise(held === undefined ? this.serve(job, ctx) : this.underLock(held, job, ctx), ctx);
      ctx.completed(operation, 'ok');
      ctx.update((state) => state.done++);
      ctx.count('done');
      ctx.narrator?.say(`finishes job ${nameOf(job)}`);
      return true;
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
      ctx.completed(operation, error.definite ? 'fail' : 'info', error.code);
      ctx.count('failed');
      ctx.narrator?.say(`fails job ${nameOf(job)} (${error.code})`);
      return false;
    } finally {
      this.changeBusy(-1, ctx);
    }
  }

  /** A worker without a queue creates its own jobs, so its concurrency limits nothing and is not measured. */
  private changeBusy(change: number, ctx: WorkerContext): void {
    const busy = ctx.update((state) => (state.busy += change));
    if (this.options.queue !== undefined) ctx.gauge('concurrency.busy', busy);
  }

  private *serve(job: Job, ctx: WorkerContext): Flow {
    const request: ComponentRequest = { ...job.body, op: 'do', operation: nameOf(job) };
    if (this.options.reads === true) yield* this.call(asRead(request), ctx);
    yield* this.work.run(job.id, ctx);
    yield* this.call(request, ctx);
  }

  private *call(payload: ComponentRequest, ctx: WorkerContext): Flow {
    const calls = this.downstream.make({ payload, expires: Infinity, asked: true }, ctx);
    if (calls !== undefined) yield* calls;
  }

  /** Performs a read-modify-write of the resource that the lock guards. */
  private *underLock({ token }: HeldLock, job: Job, ctx: WorkerContext): Flow {
    const { resource: key } = this.lock as LockClient;
    yield* this.call({ op: 'read', key, token }, ctx);
    yield* this.work.run(job.id, ctx);
    yield* this.call({ op: 'write', key, value: job.id, operation: nameOf(job), token }, ctx);
  }
}
