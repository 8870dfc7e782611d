/** The types of a benchmark row: its measurements and its target. */
import type { Spread } from './statistics.ts';

export interface Budget {
  readonly sense: 'at least' | 'at most';
  readonly limit: number;
}

/**
 * The units of results: a ratio to the reference, a percentage, added time, time, memory, a rate, and a multiple of
 * real time.
 */
export type Unit = '×' | '%' | 'µs' | 'ms' | 'MiB' | '/s' | '× real time';

/** A line of the main table. */
export interface Line {
  readonly table?: undefined;
  readonly work: string;
  /** The nanoseconds per unit of `work`, for the engine and for the reference. */
  readonly cost?: Spread;
  readonly reference?: Spread;
  /** The result that is compared with the budget. */
  readonly figure?: Spread;
  readonly unit: Unit;
  readonly budget?: Budget;
  /** The reason why the line has no result. */
  readonly skipped?: string;
  /** The peak memory of the row's process in MiB. The parent process sets it on the row's first line. */
  readonly peak?: number;
}

/** A line of the scaling table: the same workload with more actors. */
export interface GrowthLine {
  readonly table: 'growth';
  readonly work: string;
  readonly actors: number;
  /** The nanoseconds per event, and their ratio to those of the smallest world. */
  readonly cost: Spread;
  readonly growth: Spread;
  /** The heap bytes per actor, after boot and after `events` events. */
  readonly booted: number;
  readonly after: number;
  readonly events: number;
  /** The number of links that carried a message. */
  readonly links: number;
}

/** A line of the search table, in schedules per second. */
export interface SearchLine {
  readonly table: 'searches';
  readonly scenario: string;
  readonly oneWorker?: Spread;
  readonly twoWorkers?: Spread;
  /** The speed of two workers relative to one. */
  readonly speedUp?: Spread;
  readonly skipped?: string;
}

/** A line of the schedule table: the random search of one scenario, in processor time. */
export interface ScheduleLine {
  readonly table: 'schedules';
  readonly scenario: string;
  /** The number of measured schedules, and their events. */
  readonly schedules: number;
  readonly events: number;
  /** The schedules per processor second. */
  readonly rate: number;
  /** The other build's rate on the same schedules, and the speed of this build relative to it in each round. */
  readonly other?: { readonly rate: number; readonly ratios: Spread };
}

export type Entry = Line | GrowthLine | SearchLine | ScheduleLine;

/** The path of the engine in a built Orrery. */
export const ENGINE_BUNDLE = 'dist/sim/index.js';

export interface Scale {
  /** The number of measured rounds. */
  readonly rounds: number;
  /** The amount of work per round: 1 in a full run, less in a quick one. */
  readonly size: number;
  /** The folder of another built Orrery, for the rows that can compare with one. */
  readonly against?: string;
  /** The Compose file for the row `races`. */
  readonly project?: string;
}

export interface Row {
  /** The name that `--only` takes. */
  readonly name: string;
  /** A name for which `--only` selects this row and others. */
  readonly group?: string;
  /** Node's options for the row's process. */
  readonly flags?: readonly string[];
  measure(scale: Scale): readonly Entry[] | Promise<readonly Entry[]>;
}

/** The results of one row's process. */
export interface Measured {
  readonly row: string;
  /** The peak resident set size in MiB. */
  readonly peak: number;
  readonly entries: readonly Entry[];
}

/** Whether the median meets the budget. Returns undefined if there is no budget or no measurement. */
export function isMet({ figure, budget }: Line): boolean | undefined {
  if (figure === undefined || budget === undefined) return undefined;
  return budget.sense === 'at least' ? figure.median >= budget.limit : figure.median <= budget.limit;
}
