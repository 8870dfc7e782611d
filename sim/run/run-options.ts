import type { OptionFields } from '../base/options.ts';
import type { Micros } from '../base/time.ts';
import type { Fault } from '../faults/core/fault.ts';
import type { Limits } from '../kernel/limits.ts';
import type { TraceOptions } from '../trace/trace.ts';
import type { Director } from '../world/directed/director.ts';
import type { OperationLimits } from '../world/clients/operation-limits.ts';
import type { TrafficOptions } from '../world/metrics/traffic.ts';
import type { WorldOptions } from '../world/world-options.ts';

/** The options of `run`. */
export interface RunOptions extends Pick<WorldOptions, 'sequences' | 'experiment'> {
  /** The seed from which all randomness derives. Without it, `run` uses the scenario's seed. */
  readonly seed: string;
  /**
   * The scenario's parameter values.
   * @defaultValue The scenario's defaults.
   */
  readonly params?: Readonly<Record<string, unknown>>;
  /**
   * The faults to inject.
   * @defaultValue The scenario's own faults.
   */
  readonly faults?: readonly Fault[];
  /**
   * Treats a run with `faults: []` as the baseline: the scenario's `expect` is ignored, and so are `sometimes` checks that were not met.
   * @defaultValue true if the scenario has faults of its own
   */
  readonly baseline?: boolean;
  /**
   * Whether to record a trace of events and state changes. An object limits what is kept. Runs without a trace are
   * faster.
   * @defaultValue `false`
   */
  readonly record?: boolean | TraceOptions;
  /**
   * Whether to count calls and messages by link and time, in the result's `traffic`. This does not change the digest.
   * @defaultValue `true` if the run is recorded, otherwise `false`.
   */
  readonly traffic?: boolean | TrafficOptions;
  /**
   * Whether the result always has the history (`keep`). With `auto`, a long run of open-loop clients drops it if no check needs it, so that
   * memory does not grow. The result then has `tallies` instead of `operations`, and the same verdicts, digest and summary.
   * @defaultValue `'keep'`
   */
  readonly history?: 'keep' | 'auto';
  /**
   * Whether the run may be repeated with other parameters to test its verdicts. Experiments, which make many runs, turn it off.
   * @internal
   */
  readonly reruns?: boolean;
  /**
   * Resource limits, which override the scenario's.
   * @defaultValue The scenario's limits, then `DEFAULT_LIMITS`.
   */
  readonly limits?: Partial<Limits>;
  /**
   * Whether network latencies are sampled (`drawn`) or fixed at their means (`nominal`). It shows whether a failure
   * depends on jitter.
   * @defaultValue `'drawn'`
   */
  readonly noise?: 'drawn' | 'nominal';
  /**
   * Limits the operations that clients may start. It shows which operations a failure depends on.
   * @defaultValue No limit.
   */
  readonly operations?: OperationLimits;
  /**
   * A scheduler that chooses the order of message arrivals and timers.
   * @defaultValue None: sampled latencies determine the order.
   */
  readonly director?: Director;
  /**
   * Reseeds all random streams at time `at` with the integer `salt`. The run has the same past and a different future.
   * @defaultValue No reseeding.
   */
  readonly redraw?: { readonly at: Micros; readonly salt: number };
  /**
   * The time from which liveness is required, in µs. It lets a run with fewer faults be checked in the same way as the
   * original.
   * @defaultValue The time at which the last fault heals.
   */
  readonly owedFrom?: Micros;
  /** @internal Set if the user has written `faults` by hand, so that each of them must have an effect. */
  readonly listsFaults?: boolean;
}

export const RUN_OPTIONS: OptionFields<Partial<RunOptions>> = {
  seed: true,
  params: true,
  faults: true,
  baseline: true,
  record: true,
  traffic: true,
  history: true,
  reruns: true,
  limits: true,
  noise: true,
  operations: true,
  director: true,
  redraw: true,
  owedFrom: true,
  listsFaults: true,
  sequences: true,
  experiment: true,
};
