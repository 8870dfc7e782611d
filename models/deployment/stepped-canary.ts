/**
 * A canary release that gives the new version a growing fraction of the servers while an analysis checks its responses,
 * as Argo Rollouts does without traffic routing. Every server receives the same traffic, so one server in ten gets a
 * tenth of the requests.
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
import { canaryAnalysis, type CanaryAnalysisOptions } from './canary-analysis.ts';
import { canaryUpdate, type CanaryUpdate } from './canary-update.ts';
import { PROGRESS_OPTIONS, readProgressOptions, type ProgressOptions } from './progress-options.ts';
import { reconcile, type ReplicaPlan } from './reconcile.ts';
import type { Release, ReleaseEnd, RolloutStrategy } from './strategy.ts';
import { stopAll } from './traffic-shift.ts';
import { checkSurge, SURGE, surgeWithin, type SurgeOptions } from './surge.ts';
import { requestCounter, withAnalysis } from './background-analysis.ts';

/** A canary step: move to a percentage of the servers, or pause. */
export type CanaryStep = { readonly weight: number } | { readonly pause: Duration };

export interface SteppedCanaryOptions extends ProgressOptions, SurgeOptions {
  /** The canary steps. After the last one, all servers get the new version. */
  readonly steps: readonly CanaryStep[];
  /**
   * The analysis of the new version's responses, from the first step on.
   * @defaultValue No analysis.
   */
  readonly analysis?: CanaryAnalysisOptions;
  /**
   * The number of old servers that are restarted before the first step to serve as a baseline. Cold servers are slower,
   * so this compares the first step's canaries with servers of the same age.
   * @defaultValue `0`, which evaluates the canaries alone.
   */
  readonly baseline?: number;
}

const OPTIONS: OptionFields<SteppedCanaryOptions> = {
  ...PROGRESS_OPTIONS,
  ...SURGE,
  steps: 'a list of steps, such as { weight: 20 } and { pause: "1m" }',
  analysis: true,
  baseline: true,
};

const STEP: OptionFields<CanaryStep> = { weight: true, pause: true };

type ReadStep = { readonly weight: number } | { readonly pause: Micros };

/**
 * Creates a canary deployment strategy, as in Argo Rollouts, that moves servers to the new version in steps. A bad
 * version receives only its servers' share of the requests.
 * @throws ConfigError if an option is invalid.
 */
export function steppedCanary(options: SteppedCanaryOptions): RolloutStrategy {
  checkOptions(options, OPTIONS, 'steppedCanary');
  const pace = readProgressOptions(options, 'steppedCanary');
  const steps = options.steps.map((step, i) => stepOf(step, `steppedCanary.steps[${i}]`));
  const analysis = options.analysis && canaryAnalysis(options.analysis);
  const baseline = wholeNumber(options.baseline ?? 0, 'steppedCanary.baseline', { min: 0 });
  const updateOf = (servers: number, replicas: number) =>
    canaryUpdate(surgeWithin(options, servers, replicas, 'steppedCanary'));
  const go = (weight: number, release: Release): Flow<boolean> =>
    reconcile(release, courseTo(weight, updateOf(release.fleet.servers.length, release.replicas)), pace);
  const climb = function* (release: Release): Flow<ReleaseEnd> {
    for (const step of [...steps, { weight: 100 }]) {
      if ('pause' in step) yield* release.fleet.sleep(step.pause);
      else if (!(yield* go(step.weight, release))) return pace.late;
    }
    return 'done';
  };
  return {
    name: 'steppedCanary',
    fits(servers, replicas) {
      updateOf(servers, replicas);
      checkSurge(options, servers, replicas, 'steppedCanary');
      wholeNumber(baseline, 'steppedCanary.baseline', { min: 0, max: replicas - 1 });
    },
    *release(release) {
      if (baseline === 0) return yield* withAnalysis(release.fleet, analysis, requestCounter(release), climb(release));
      const { fleet, from } = release;
      const some = fleet.servers.slice(0, release.replicas).slice(-baseline);
      const compared = { fleet: fleet.of(some), from, to: release.to };
      yield* stopAll(compared, pace);
      yield* reconcile(compared, started(baseline), pace);
      const usual = requestCounter({ ...compared, to: from });
      // Only the first step's servers are compared. Later ones are colder than the baseline and would look worse.
      const [weight = 100] = steps.flatMap((step) => ('weight' in step && step.weight > 0 ? step.weight : []));
      const ofItsAge = Math.max(1, updateOf(fleet.servers.length, release.replicas).wanted(weight).canary);
      return yield* withAnalysis(
        fleet,
        analysis,
        requestCounter(release, ofItsAge),
        climb({ ...release, last: some }),
        usual,
      );
    },
    *takeBack(release) {
      while (!(yield* go(0, release)));
    },
  };
}

/** A plan that starts `count` old servers without waiting for them to become ready. */
const started = (count: number): ReplicaPlan => ({
  next: () => ({ old: count, fresh: 0 }),
  isThere: (old) => old.instances === count,
});

function courseTo(weight: number, update: CanaryUpdate): ReplicaPlan {
  const { stable, canary } = update.wanted(weight);
  return {
    next(old, fresh) {
      const next = update.next(weight, old, fresh);
      return { old: next.stable, fresh: next.canary };
    },
    isThere: (old, fresh) =>
      old.instances === stable && old.ready === stable && fresh.instances === canary && fresh.ready === canary,
  };
}

function stepOf(step: CanaryStep, where: string): ReadStep {
  checkOptions(step, STEP, where);
  if ('weight' in step === 'pause' in step) throw new ConfigError(where, step, 'either a weight or a pause');
  if ('pause' in step) return { pause: parsePeriod(step.pause, `${where}.pause`) };
  if (!(step.weight >= 0 && step.weight <= 100))
    throw new ConfigError(`${where}.weight`, step.weight, 'a percentage from 0 to 100');
  return step;
}
