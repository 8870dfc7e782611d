/**
 * The decisions of Kubernetes' Horizontal Pod Autoscaler, with its defaults: it evaluates every 15 s, ignores deviations
 * of up to 10%, at most doubles the count or adds four instances at a time, and scales down only to the highest
 * recommendation of the last five minutes.
 */
import { checkOptions, ConfigError, numberWithin, parseDuration, parsePeriod, wholeNumber } from '../../sim/index.ts';
import type { Duration, Micros, OptionFields } from '../../sim/index.ts';
import { desiredReplicas } from './desired-replicas.ts';

export interface AutoscaleOptions {
  /**
   * The minimum number of instances, at least 1.
   * @defaultValue `1`
   */
  readonly min?: number;
  /** The maximum number of instances. */
  readonly max: number;
  /**
   * The target CPU utilisation, above 0 and at most 1.
   * @defaultValue `0.8`, unless `concurrency` is set.
   */
  readonly cpu?: number;
  /**
   * The target number of requests in progress per instance. With `cpu`, the larger recommendation wins.
   * @defaultValue None.
   */
  readonly concurrency?: number;
  /**
   * The interval between evaluations. Must be positive.
   * @defaultValue `'15s'`
   */
  readonly every?: Duration;
  /**
   * The stabilisation window for scaling down.
   * @defaultValue `'5m'`
   */
  readonly stabilise?: Duration;
}

const OPTIONS: OptionFields<AutoscaleOptions> = {
  min: true,
  max: 'the maximum number of instances',
  cpu: true,
  concurrency: true,
  every: true,
  stabilise: true,
};

/** The mean load of one interval, summed over all instances. */
export interface ServiceLoad {
  /** The CPU utilisation, where 1 is one fully used instance. */
  readonly cpu: number;
  readonly inFlight: number;
  /** The number of instances that do not respond, and so carry no load. */
  readonly down: number;
}

/** Recent recommendations with decreasing counts, so that the first is the highest. */
export type Recommendations = { at: Micros; instances: number }[];

const SCALE_UP_STEP = 4;

/** Holds configuration only, no simulation state. */
export class HorizontalAutoscaler {
  readonly every: Micros;
  readonly min: number;
  readonly max: number;
  private readonly cpu: number | undefined;
  private readonly concurrency: number | undefined;
  private readonly stabilise: Micros;

  /**
   * `lowest` is the smallest valid `min`. It can be 0 only if the load is measured outside the instances.
   * @throws ConfigError if an option is invalid.
   */
  constructor(options: AutoscaleOptions, where: string, lowest = 1) {
    const {
      min = 1,
      max,
      concurrency,
      cpu = concurrency === undefined ? 0.8 : undefined,
    } = checkOptions(options, OPTIONS, where);
    this.min = wholeNumber(min, `${where}.min`, { min: lowest });
    this.max = wholeNumber(max, `${where}.max`);
    if (max < min) throw new ConfigError(`${where}.max`, max, `at least the minimum of ${min}`);
    this.cpu = cpu === undefined ? undefined : numberWithin(cpu, `${where}.cpu`, { above: 0, max: 1 });
    this.concurrency =
      concurrency === undefined ? undefined : numberWithin(concurrency, `${where}.concurrency`, { above: 0 });
    this.every = parsePeriod(options.every ?? '15s', `${where}.every`);
    this.stabilise = parseDuration(options.stabilise ?? '5m', `${where}.stabilise`);
  }

  /** Returns the next number of instances, and adds the recommendation to `recent`. `floor` raises both bounds. */
  decide(current: number, load: ServiceLoad, floor: number, recent: Recommendations, now: Micros): number {
    const working = Math.max(1, current - load.down);
    const needed = (total: number, target: number | undefined): number =>
      target === undefined ? 0 : desiredReplicas(working, total / working, target);
    const byLoad =
      load.down + Math.max(Math.min(1, this.min), needed(load.cpu, this.cpu), needed(load.inFlight, this.concurrency));
    const limit = Math.min(this.max, Math.max(2 * current, current + SCALE_UP_STEP));
    const instances = Math.max(this.min, floor, Math.min(limit, byLoad));
    while ((recent.at(-1)?.instances ?? Infinity) <= instances) recent.pop();
    while ((recent[0]?.at ?? Infinity) <= now - this.stabilise) recent.shift();
    recent.push({ at: now, instances });
    return instances >= current ? instances : Math.min(current, recent[0]?.instances ?? instances);
  }
}
