/**
 * Sends the new version a growing share of the requests, and looks at its answers before each step: as Flagger does with a service mesh. A check that fails stops the
 * growth; `threshold` of them take the version back. After `maxWeight` the rollout's own servers get the version, and the canaries stop.
 *
 * With `mirror` the first check is made of copies, whose answers nobody gets. With `iterations` testers alone get the version, and it is checked so many times (A/B).
 */
import {
  checkOptions,
  ConfigError,
  parsePeriod,
  wholeNumber,
  type Duration,
  type Flow,
  type Micros,
  type OptionFields,
} from '../../sim/index.ts';
import { canaryAnalysis, type CanaryAnalysis, type CanaryAnalysisOptions } from './canary-analysis.ts';
import { PACE, paceOf, type PaceOptions, type ReadPace } from './progress-options.ts';
import { rolling } from './rolling.ts';
import type { Release, ReleaseEnd, RolloutStrategy } from './strategy.ts';
import type { TrafficRoute } from './traffic-split.ts';
import { Traffic, TRAFFIC, type TrafficOptions } from './traffic-shift.ts';

export interface TrafficCanaryOptions extends PaceOptions, TrafficOptions {
  /** Between two checks; above 0. Default 1 min. */
  readonly interval?: Duration;
  /** Per cent of the requests that each step adds, above 0. Default 10. */
  readonly stepWeight?: number;
  /** The version has passed when it was good with this share, per cent. The last step may go beyond it. Default 50. */
  readonly maxWeight?: number;
  /** After so many failed checks it is taken back. Default 1. */
  readonly threshold?: number;
  /** Checks with testers only, in place of weights. Default: everybody may get the new version. */
  readonly iterations?: number;
  /** Whether requests are copied to the new version before any is sent there. Default false. */
  readonly mirror?: boolean;
  /** Which answers are good enough, and how many there have to be. Too few fail a check. */
  readonly check?: Pick<CanaryAnalysisOptions, 'successRate' | 'requests'>;
}

const OPTIONS: OptionFields<TrafficCanaryOptions> = {
  ...PACE,
  ...TRAFFIC,
  interval: true,
  stepWeight: true,
  maxWeight: true,
  threshold: true,
  iterations: true,
  mirror: true,
  check: true,
};

/** The shares that the new version gets one after the other, in per cent: `stepWeight` 20 and `maxWeight` 50 make 20, 40, 60. Throws ConfigError. */
export function stepWeights(stepWeight: number, maxWeight: number): readonly number[] {
  for (const [field, weight] of Object.entries({ stepWeight, maxWeight }))
    if (!(weight > 0 && weight <= 100))
      throw new ConfigError(`trafficCanary.${field}`, weight, 'per cent, above 0 to 100');
  return Array.from({ length: Math.ceil(maxWeight / stepWeight) }, (_, i) => Math.min(100, (i + 1) * stepWeight));
}

/** Throws ConfigError. */
export function trafficCanary(options: TrafficCanaryOptions): RolloutStrategy {
  checkOptions(options, OPTIONS, 'trafficCanary');
  return new TrafficCanary(options);
}

/** Holds options only. */
class TrafficCanary implements RolloutStrategy {
  readonly name = 'trafficCanary';
  private readonly pace: ReadPace;
  private readonly traffic: Traffic;
  private readonly check: CanaryAnalysis;
  private readonly interval: Micros;
  private readonly threshold: number;
  private readonly weights: readonly number[];
  private readonly iterations: number;
  private readonly mirrors: boolean;
  private readonly promotion: RolloutStrategy;

  constructor(options: TrafficCanaryOptions) {
    const { interval = '1m', stepWeight = 10, maxWeight = 50, threshold = 1, iterations, mirror = false } = options;
    this.pace = paceOf(options, 'trafficCanary');
    this.traffic = new Traffic(options, 'trafficCanary');
    this.check = canaryAnalysis(options.check);
    this.interval = parsePeriod(interval, 'trafficCanary.interval');
    this.threshold = wholeNumber(threshold, 'trafficCanary.threshold');
    this.weights = stepWeights(stepWeight, maxWeight);
    this.iterations = iterations === undefined ? 0 : wholeNumber(iterations, 'trafficCanary.iterations');
    if (typeof mirror !== 'boolean') throw new ConfigError('trafficCanary.mirror', mirror, 'true or false');
    this.mirrors = mirror;
    const { minReady, progressDeadline } = this.pace;
    this.promotion = rolling({ minReady, progressDeadline });
  }

  fits(servers: number, replicas: number): void {
    this.promotion.fits(servers, replicas);
  }

  *release(release: Release): Flow<ReleaseEnd> {
    const { traffic, pace } = this;
    const { live, next } = traffic;
    if (!(yield* traffic.start(release, pace))) return pace.late;
    const routes = [
      ...(this.mirrors ? [{ weights: { [live]: 1 }, mirror: next }] : []),
      ...(this.iterations > 0
        ? Array.from({ length: this.iterations }, () => ({ weights: { [live]: 1 }, testers: next }))
        : this.weights.map((weight) => ({ weights: { [live]: 100 - weight, [next]: weight } }))),
    ];
    if (!(yield* this.passes(routes, release))) return 'bad';
    const end = yield* this.promotion.release(release);
    if (end !== 'done') return pace.late;
    yield* traffic.divide(release, { weights: { [live]: 1 } });
    yield* traffic.stop(release, pace);
    return 'done';
  }

  /** Goes on to the next route after each check that is good. */
  private *passes(routes: readonly TrafficRoute[], release: Release): Flow<boolean> {
    const count = this.traffic.answers(release);
    let failures = 0;
    for (const route of routes) {
      yield* this.traffic.divide(release, route);
      for (;;) {
        const before = yield* count();
        yield* release.fleet.sleep(this.interval);
        const { served, failed } = yield* count();
        const answers = { served: served - before.served, failed: failed - before.failed };
        if (this.check.measure(answers) === 'successful') break;
        failures++;
        release.fleet.ctx.note(`check fails: ${answers.failed} of ${answers.served} answers are bad`);
        if (failures >= this.threshold) return false;
      }
    }
    return true;
  }

  *takeBack(release: Release): Flow {
    yield* this.traffic.divide(release, { weights: { [this.traffic.live]: 1 } });
    // A canary that is down for long does not keep the bad version on the others.
    yield* release.fleet.ctx.all([this.traffic.stop(release, this.pace), this.promotion.takeBack(release)]);
  }
}
