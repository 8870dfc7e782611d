/** The facts about a scenario's load and releases from which a run decides whether it has reached a steady state. */
import { checkOptions, type OptionFields } from '../../base/options.ts';
import { parseDuration, type Duration, type Micros } from '../../base/time.ts';
import type { NodeRef } from '../../world/actors/actor.ts';

/** A release that must finish before the load ends. */
export interface ExpectedRollout {
  /** The node of a `rollout`. */
  readonly node: NodeRef;
  /** The time at which it starts. */
  readonly at: Duration;
  /** The time that one instance takes to be replaced. */
  readonly perInstance: Duration;
  /** The number of instances to replace. */
  readonly instances: number;
}

/** The value of a scenario's `steadyState`. */
export interface SteadyStateOptions {
  /** The time of the last planned change other than a fault, such as the start of the load, a rate step or an operator's action. */
  readonly from: Duration;
  /** The time at which the load ends. */
  readonly until: Duration;
  /**
   * Whether the load changes gradually after `from`.
   * @defaultValue `false`
   */
  readonly ramps?: boolean;
  /**
   * The period of a load that repeats.
   * @defaultValue The load does not repeat.
   */
  readonly cycle?: Duration;
  /**
   * The time at which a cycle or a ramp reaches its highest rate, if that is after `until`.
   * @defaultValue The load has peaked by then.
   */
  readonly peakAt?: Duration;
  /**
   * Whether the system can still change under a constant load, as when it scales in. The run is then repeated for longer.
   * @defaultValue `false`
   */
  readonly drifts?: boolean;
  /**
   * The time after which clients give up a request.
   * @defaultValue Never.
   */
  readonly timeout?: Duration;
  /**
   * The `workQueue` nodes with a capacity whose rejections fail the requests of clients.
   * @defaultValue None.
   */
  readonly boundedQueues?: readonly NodeRef[];
  /**
   * The releases that must finish.
   * @defaultValue None.
   */
  readonly rollouts?: readonly ExpectedRollout[];
  /**
   * The parameter that lengthens the run and its load. With it, a run that may have ended too early is repeated for longer.
   * @defaultValue The run is not repeated.
   */
  readonly durationParam?: string | undefined;
  /**
   * The parameters that set `until`, if that does not follow the duration. A run with too few requests for an SLO raises them too.
   * @defaultValue None.
   */
  readonly untilParams?: readonly string[];
  /**
   * The length of the windows in which work is collected. The longer run ends at the same point of a window.
   * @defaultValue 1 s.
   */
  readonly window?: Duration;
  /**
   * Whether requests can fail by chance, as with an error rate. If not, fewer requests suffice to test a target for availability.
   * @defaultValue `true`
   */
  readonly failsByChance?: boolean;
  /**
   * The time after each fault and disturbance in which missed objectives give no warning.
   * @defaultValue None.
   */
  readonly recovery?: { readonly within: Duration; readonly disturbances?: readonly PlannedDisturbance[] };
  /**
   * The longest outage that a fault may cause. The requests in it do not count towards the SLOs.
   * @defaultValue All requests count.
   */
  readonly maxOutage?: Duration;
}

const OPTIONS: OptionFields<SteadyStateOptions> = {
  from: 'a duration such as "1s"',
  until: 'a duration such as "29s"',
  ramps: 'true or false',
  cycle: true,
  peakAt: true,
  drifts: 'true or false',
  timeout: true,
  boundedQueues: true,
  rollouts: true,
  durationParam: true,
  untilParams: true,
  window: true,
  failsByChance: 'true or false',
  recovery: true,
  maxOutage: true,
};

const ROLLOUT: OptionFields<ExpectedRollout> = {
  node: 'the node of a rollout',
  at: 'a duration such as "5s"',
  perInstance: 'a duration such as "2s"',
  instances: 'a number of instances',
};

export interface RolloutPlan {
  readonly id: string;
  readonly at: Micros;
  readonly perInstance: Micros;
  readonly instances: number;
}

export interface LoadPlan {
  readonly from: Micros;
  readonly until: Micros;
  readonly ramps: boolean;
  readonly drifts: boolean;
  readonly cycle: Micros | undefined;
  readonly peakAt: Micros | undefined;
  readonly timeout: Micros;
  readonly boundedQueues: readonly string[];
  readonly rollouts: readonly RolloutPlan[];
  readonly durationParam: string | undefined;
  readonly untilParams: readonly string[];
  readonly window: Micros;
  readonly failsByChance: boolean;
  readonly recovery: Micros | undefined;
  readonly maxOutage: Micros | undefined;
  readonly disturbances: readonly { readonly at: Micros; readonly until: Micros; readonly id: string | undefined }[];
}

/** @throws ConfigError if an option is invalid. */
export function loadPlanOf(options: SteadyStateOptions): LoadPlan {
  const { from, until, ramps = false, cycle, timeout, ...nodes } = checkOptions(options, OPTIONS, 'steadyState');
  const time = (value: Duration, field: string): Micros => parseDuration(value, `steadyState.${field}`);
  return {
    from: time(from, 'from'),
    until: time(until, 'until'),
    ramps,
    recovery: options.recovery && time(options.recovery.within, 'recovery.within'),
    disturbances: (options.recovery?.disturbances ?? []).map((one) => ({
      at: time(one.at, 'recovery.disturbances.at'),
      until: time(one.until ?? one.at, 'recovery.disturbances.until'),
      id: one.node?.id,
    })),
    maxOutage: options.maxOutage === undefined ? undefined : time(options.maxOutage, 'maxOutage'),
    drifts: options.drifts ?? false,
    durationParam: options.durationParam,
    untilParams: options.untilParams ?? [],
    window: time(options.window ?? '1s', 'window'),
    failsByChance: options.failsByChance ?? true,
    cycle: cycle === undefined ? undefined : time(cycle, 'cycle'),
    peakAt: options.peakAt === undefined ? undefined : time(options.peakAt, 'peakAt'),
    timeout: timeout === undefined ? Infinity : time(timeout, 'timeout'),
    boundedQueues: (nodes.boundedQueues ?? []).map(({ id }) => id),
    rollouts: (nodes.rollouts ?? []).map((one, i) => {
      const { node, at, perInstance, instances } = checkOptions(one, ROLLOUT, `steadyState.rollouts.${i}`);
      return {
        id: node.id,
        at: time(at, `rollouts.${i}.at`),
        perInstance: time(perInstance, `rollouts.${i}.perInstance`),
        instances,
      };
    }),
  };
}

/** An event other than a fault from which a system must recover. */
export interface PlannedDisturbance {
  /** The time at which it starts. */
  readonly at: Duration;
  /**
   * The time at which it ends.
   * @defaultValue `at`
   */
  readonly until?: Duration;
  /**
   * The node that carries it out, such as a rollout. The disturbance lasts until that node last changes its phase.
   * @defaultValue No node.
   */
  readonly node?: NodeRef;
}
