/** The part of a job that comes before its calls: CPU time, a wait that uses no core, and injected failures. */
import { checkFraction, compile, reject, type OptionFields } from '../../sim/index.ts';
import type { Context, Distribution, Flow, Sampler } from '../../sim/index.ts';
import { murmur3 } from '../hashing/murmur3.ts';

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
}

export const JOB_OPTIONS: OptionFields<JobOptions> = { latency: true, errorRate: true, poison: true };

/** Holds configuration only, no simulation state. */
export class JobWork {
  private readonly serviceTime: Sampler;
  private readonly latency: Sampler | undefined;
  private readonly errorRate: number;
  private readonly poison: number;

  /** @throws ConfigError if an option is invalid. `where` is the prefix of the field name. */
  constructor(serviceTime: Distribution, { latency, errorRate = 0, poison = 0 }: JobOptions, where: string) {
    this.serviceTime = compile(serviceTime, `${where}.serviceTime`);
    this.latency = latency === undefined ? undefined : compile(latency, `${where}.latency`);
    this.errorRate = checkFraction(errorRate, `${where}.errorRate`);
    this.poison = checkFraction(poison, `${where}.poison`);
  }

  /** Rejects with `poison-message` or `job-failed` after the job's time has been spent. */
  *run(id: string, ctx: Pick<Context, 'work' | 'sleep' | 'random' | 'slowdown'>): Flow {
    yield* ctx.work(this.serviceTime.sample(ctx.random));
    if (this.latency !== undefined) yield* ctx.sleep(Math.round(this.latency.sample(ctx.random) * ctx.slowdown));
    if (this.poison > 0 && murmur3(id) / 2 ** 32 < this.poison)
      throw reject('poison-message', `${id} cannot be processed`);
    if (this.errorRate > 0 && ctx.random.chance(this.errorRate)) throw reject('job-failed', `the job for ${id} failed`);
  }
}
