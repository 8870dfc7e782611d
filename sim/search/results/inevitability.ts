/**
 * Estimates when a failure became inevitable, as the probability of the violation if the run is reseeded at a given
 * time.
 *
 * The schedule is unchanged, and so is the run up to that time: states, messages in flight and timers. All later random
 * values change: message latencies and losses, the nodes' own streams, disks, NTP and faults. Values from a model's own
 * counter-based generator, such as the arrival times of an open workload, stay the same. Before the faults, the
 * probability shows how much the failure depends on chance. Once it reaches 1 and stays there, the failure is
 * inevitable.
 */
import { wholeNumber } from '../../base/numbers.ts';
import { checkOptions, type OptionFields } from '../../base/options.ts';
import { ConfigError } from '../../base/errors.ts';
import type { Micros } from '../../base/time.ts';
import type { Scenario } from '../../run/scenario.ts';
import { answerOf } from '../trials/oracle.ts';
import { attempt, type Trial } from '../trials/trial.ts';
import { wilson, type Proportion } from './wilson.ts';

/** The estimated probability of the violation after reseeding at one instant. */
export interface InevitabilityPoint extends Proportion {
  /** The time at which the runs were reseeded. */
  readonly at: Micros;
  readonly runs: number;
  readonly violated: number;
}

/** The result of `inevitability`. */
export interface Inevitability {
  readonly points: readonly InevitabilityPoint[];
  /**
   * The earliest time from which every reseeded run violated the check. Absent if some run at the last instant did not.
   */
  readonly pointOfNoReturn?: Micros;
  readonly runs: number;
  /** False if the analysis was stopped before all instants were done. */
  readonly complete: boolean;
}

/** The options of `inevitability`. */
export interface InevitabilityOptions {
  /** The name of the check. */
  readonly property: string;
  /**
   * Whether to check only safety.
   * @defaultValue `false`
   */
  readonly safetyOnly?: boolean;
  /** The times at which to reseed, in ascending order, usually from 0 to the violation. At least one is required. */
  readonly instants: readonly Micros[];
  /**
   * The number of reseeded runs at each instant, at least 1.
   * @defaultValue `20`
   */
  readonly samples?: number;
  /**
   * Called before each instant. Return true to stop early.
   * @defaultValue Never stops early.
   */
  readonly stop?: () => boolean;
}

const INEVITABILITY_OPTIONS: OptionFields<InevitabilityOptions> = {
  property: 'the name of a check',
  safetyOnly: true,
  instants: 'a list of instants',
  samples: true,
  stop: true,
};

/** Returns `count` evenly spaced instants from 0 to `until`. `count` must be at least 2. */
export const evenlySpacedInstants = (until: Micros, count: number): Micros[] =>
  Array.from({ length: count }, (_, i) => Math.round((until * i) / (count - 1)));

/**
 * Estimates the probability of a violation when a failing run is reseeded at each of several instants.
 * @throws ConfigError if an option is invalid.
 */
export function inevitability(scenario: Scenario, trial: Trial, options: InevitabilityOptions): Inevitability {
  checkOptions(options, INEVITABILITY_OPTIONS, 'inevitability');
  const { property, safetyOnly = false, instants, samples = 20, stop = () => false } = options;
  wholeNumber(samples, 'samples');
  if (instants.length === 0) throw new ConfigError('instants', instants, 'at least one instant');
  const points: InevitabilityPoint[] = [];
  for (const at of instants) {
    if (stop()) break;
    let violated = 0;
    for (let salt = 1; salt <= samples; salt++) {
      const outcome = attempt(scenario, trial, { redraw: { at, salt } });
      if (answerOf(outcome, property, safetyOnly) === 'same') violated++;
    }
    points.push({ at, runs: samples, violated, ...wilson(violated, samples) });
  }
  const open = points.findLastIndex(({ violated, runs }) => violated < runs);
  const closed = points[open + 1];
  return {
    points,
    ...(closed === undefined ? {} : { pointOfNoReturn: closed.at }),
    runs: points.length * samples,
    complete: points.length === instants.length,
  };
}
