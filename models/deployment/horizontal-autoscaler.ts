/**
 * The decisions of Kubernetes' Horizontal Pod Autoscaler, with its defaults: it evaluates every 15 s, ignores deviations
 * of up to 10%, follows the highest recommendation of the last five minutes, and at most doubles the count or raises it
 * to four at a time. Instances without metrics damp a change in either direction.
 */
import { checkOptions, ConfigError, numberWithin, parseDuration, parsePeriod, wholeNumber } from '../../sim/index.ts';
import type { Context, Duration, Micros, OptionFields } from '../../sim/index.ts';
import { desiredReplicas, isWithinTolerance } from './desired-replicas.ts';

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
  /**
   * The number of instances that one evaluation may add if doubling adds fewer. Only the current load then scales up. An
   * autoscaler with a `behavior` section has 4.
   * @defaultValue The count can double or rise to four.
   */
  readonly step?: number;
  /**
   * Whether to add an instance for each one that is down, which Kubernetes does not do.
   * @defaultValue `false`
   */
  readonly replaceDown?: boolean;
}

const OPTIONS: OptionFields<AutoscaleOptions> = {
  min: true,
  max: 'the maximum number of instances',
  cpu: true,
  concurrency: true,
  every: true,
  stabilise: true,
  step: true,
  replaceDown: true,
};

/** The mean load of one interval, summed over all instances. */
export interface ServiceLoad {
  /** The CPU utilisation, where 1 is one fully used instance. */
  readonly cpu: number;
  readonly inFlight: number;
  /** The number of instances that do not respond, and so carry no load. */
  readonly down: number;
  /** The number of instances that reported the load. It is absent if the load is measured outside them. */
  readonly measured?: number;
  /** The number of instances that have not finished starting. */
  readonly starting?: number;
}

/** Recent recommendations with decreasing counts, so that the first is the highest. */
export type Recommendations = { at: Micros; instances: number }[];

const MIN_SCALE_UP_LIMIT = 4;

/**
 * Returns the count that one metric recommends. Above the target, instances that are down or starting count as idle.
 * Below it, each instance that is down counts as `busy`. Neither assumption may reverse the direction.
 */
function recommend(current: number, load: ServiceLoad, total: number, target: number, busy: number): number {
  const { measured, down, starting = 0 } = load;
  if (measured === undefined) return countFor(total, current, target);
  if (measured === 0) return current;
  const isHigh = total >= target * measured;
  const counted = measured + down + (isHigh ? starting : 0);
  const ratio = (total + (isHigh ? 0 : down * busy)) / (target * counted);
  if (isWithinTolerance(ratio) || ratio > 1 !== isHigh) return current;
  const wanted = desiredReplicas(counted, ratio, 1);
  if (counted === measured) return wanted;
  return isHigh ? Math.max(current, wanted) : Math.min(current, wanted);
}

function countFor(total: number, instances: number, target: number): number {
  const count = Math.max(1, instances);
  return desiredReplicas(count, total / count, target);
}

/** Holds configuration only, no simulation state. */
export class HorizontalAutoscaler {
  readonly every: Micros;
  readonly min: number;
  readonly max: number;
  private readonly cpu: number | undefined;
  private readonly concurrency: number | undefined;
  private readonly stabilise: Micros;
  private readonly step: number | undefined;
  private readonly replaceDown: boolean;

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
    this.step = options.step === undefined ? undefined : wholeNumber(options.step, `${where}.step`);
    this.replaceDown = options.replaceDown === true;
    this.every = parsePeriod(options.every ?? '15s', `${where}.every`);
    this.stabilise = parseDuration(options.stabilise ?? '5m', `${where}.stabilise`);
  }

  /** Records the targets, and the load of one instance if there has been an evaluation. The summary explains an idle autoscaler with them. */
  report(ctx: Pick<Context, 'gauge'>, current = 0, load?: ServiceLoad): void {
    const instances = Math.max(1, load?.measured ?? current);
    ctx.gauge('autoscale.max', this.max);
    if (this.cpu !== undefined) ctx.gauge('autoscale.cpuTarget', this.cpu);
    if (this.concurrency !== undefined) ctx.gauge('autoscale.loadTarget', this.concurrency);
    if (load === undefined) return;
    ctx.gauge('autoscale.cpu', load.cpu / instances);
    ctx.gauge('autoscale.load', load.inFlight / instances);
  }

  /** Returns the next number of instances, and adds the recommendation to `recent`. `floor` raises both bounds. */
  decide(current: number, load: ServiceLoad, floor: number, recent: Recommendations, now: Micros): number {
    const needed = (total: number, target: number | undefined, busy?: number): number => {
      if (target === undefined) return 0;
      if (!this.replaceDown) return recommend(current, load, total, target, busy ?? target);
      return load.down + Math.max(Math.min(1, this.min), countFor(total, current - load.down, target));
    };
    const byLoad = Math.max(needed(load.cpu, this.cpu, 1), needed(load.inFlight, this.concurrency));
    const instances = Math.max(this.min, Math.min(this.max, byLoad));
    while ((recent.at(-1)?.instances ?? Infinity) <= instances) recent.pop();
    while ((recent[0]?.at ?? Infinity) <= now - this.stabilise) recent.shift();
    recent.push({ at: now, instances });
    const highest = recent[0]?.instances ?? instances;
    const { step } = this;
    const wanted = step === undefined ? highest : Math.max(instances, Math.min(current, highest));
    const limit = Math.max(2 * current, step === undefined ? MIN_SCALE_UP_LIMIT : current + step);
    return Math.max(this.min, floor, Math.min(limit, this.max, wanted));
  }
}
