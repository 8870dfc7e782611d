/** The parts of a job that all workers share: CPU time, a wait that uses no core, injected failures and the grace period. */
import {
  CallError,
  checkFraction,
  checkOptions,
  compile,
  ConfigError,
  parseDuration,
  parsePeriod,
  reject,
  type OptionFields,
} from '../../sim/index.ts';
import type { Context, Distribution, Duration, Flow, Micros, Sampler } from '../../sim/index.ts';
import { murmur3 } from '../hashing/murmur3.ts';
import { cutOff, deploymentOf, isStopped, type Lifecycle } from './worker-lifecycle.ts';

/** The differences of one version of a worker. */
export interface WorkerVersion {
  /**
   * The CPU time of one job.
   * @defaultValue That of the worker.
   */
  readonly serviceTime?: Distribution;
  /**
   * The factor for the CPU time.
   * @defaultValue `1`
   */
  readonly slowdown?: number;
  /**
   * The probability that an attempt fails, in addition to the worker's `errorRate`.
   * @defaultValue `0`
   */
  readonly errorRate?: number;
}

/** The options that all workers share. */
export interface JobOptions {
  /**
   * The time for which each job waits after its CPU time, without using a core. A `slow` fault multiplies both.
   * @defaultValue No wait.
   */
  readonly latency?: Distribution;
  /**
   * The probability that an attempt fails before it has any effect, from 0 to 1.
   * @defaultValue `0`
   */
  readonly errorRate?: number;
  /**
   * The fraction of messages that fail on every attempt, from 0 to 1. They are selected by a hash of their id, so all
   * workers agree on them.
   * @defaultValue `0`
   */
  readonly poison?: number;
  /**
   * The time for which a job can continue after a `scalableWorker` or a `deployableWorker` has stopped the worker. It
   * then fails with `cut-off`, and its message is not acknowledged.
   * @defaultValue No limit.
   */
  readonly grace?: Duration;
  /**
   * The interval at which a job restarts the visibility timeout of its message.
   * @defaultValue Never.
   */
  readonly extendEvery?: Duration;
  /**
   * The versions that a `deployableWorker` can run, by name.
   * @defaultValue All versions behave the same.
   */
  readonly versions?: Readonly<Record<string, WorkerVersion>>;
}

export const JOB_OPTIONS: OptionFields<JobOptions> = {
  latency: true,
  errorRate: true,
  poison: true,
  grace: true,
  extendEvery: true,
  versions: true,
};

const VERSION_OPTIONS: OptionFields<WorkerVersion> = { serviceTime: true, slowdown: true, errorRate: true };

interface Cost {
  readonly serviceTime: Sampler;
  readonly slowdown: number;
  readonly errorRate: number;
}

function costOf(version: WorkerVersion, usual: Cost, where: string): Cost {
  const { serviceTime, slowdown = 1, errorRate = 0 } = checkOptions(version, VERSION_OPTIONS, where);
  if (!(slowdown > 0 && slowdown < Infinity)) throw new ConfigError(`${where}.slowdown`, slowdown, 'a positive factor');
  return {
    serviceTime: serviceTime === undefined ? usual.serviceTime : compile(serviceTime, `${where}.serviceTime`),
    slowdown,
    errorRate: 1 - (1 - usual.errorRate) * (1 - checkFraction(errorRate, `${where}.errorRate`)),
  };
}

/** Returns whether a message is among the `share` of all messages that fail on every attempt. */
export const isPoison = (id: string, share: number): boolean => share > 0 && murmur3(id) / 2 ** 32 < share;

/** Holds configuration only, no simulation state. */
export class JobWork {
  readonly extendEvery: Micros | undefined;
  private readonly cost: Cost;
  private readonly versions: ReadonlyMap<string | undefined, Cost>;
  private readonly latency: Sampler | undefined;
  private readonly poison: number;
  private readonly grace: Micros | undefined;

  /** @throws ConfigError if an option is invalid. `where` is the prefix of the field name. */
  constructor(serviceTime: Distribution, options: JobOptions, where: string) {
    const { latency, errorRate = 0, poison = 0, grace, extendEvery, versions = {} } = options;
    this.extendEvery = extendEvery === undefined ? undefined : parsePeriod(extendEvery, `${where}.extendEvery`);
    this.cost = {
      serviceTime: compile(serviceTime, `${where}.serviceTime`),
      slowdown: 1,
      errorRate: checkFraction(errorRate, `${where}.errorRate`),
    };
    this.versions = new Map(
      Object.entries(versions).map(([name, one]) => [name, costOf(one, this.cost, `${where}.versions.${name}`)]),
    );
    this.latency = latency === undefined ? undefined : compile(latency, `${where}.latency`);
    this.poison = checkFraction(poison, `${where}.poison`);
    this.grace = grace === undefined ? undefined : parseDuration(grace, `${where}.grace`);
  }

  /** Runs a whole job within the grace period. The counter `drained` counts those that succeed after the worker was stopped. */
  *supervise<S>(job: Flow, ctx: Context<S>): Flow {
    try {
      yield* this.grace === undefined ? job : ctx.race<void>([job, cutOff(this.grace, ctx)]);
    } catch (error) {
      if (error instanceof CallError) countForRollout(1, ctx);
      throw error;
    }
    countForRollout(0, ctx);
    if (isStopped(ctx)) ctx.count('drained');
  }

  /** Runs the part of a job before its writes. Rejects with `poison-message` or `job-failed` after its time has been spent. */
  *run<S>(id: string, ctx: Context<S>): Flow {
    const { serviceTime, slowdown, errorRate } = this.versions.get(deploymentOf(ctx)?.version) ?? this.cost;
    const sampled = serviceTime.sample(ctx.random);
    const amount = slowdown === 1 ? sampled : Math.round(sampled * slowdown);
    yield* this.grace === undefined ? ctx.work(amount) : ctx.interruptibleWork(amount);
    if (this.latency !== undefined) yield* ctx.sleep(Math.round(this.latency.sample(ctx.random) * ctx.slowdown));
    if (isPoison(id, this.poison)) throw reject('poison-message', `${id} cannot be processed`);
    if (errorRate > 0 && ctx.random.chance(errorRate)) throw reject('job-failed', `the job for ${id} failed`);
  }
}

function countForRollout<S>(failed: number, ctx: Context<S>): void {
  if (deploymentOf(ctx) === undefined) return;
  ctx.update((state) => {
    const { deployment } = state as Required<Lifecycle>;
    deployment.served++;
    deployment.failed += failed;
  });
}
