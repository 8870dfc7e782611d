/** The settings of one fault search. */
import type { NemesisProfile, Repro, SearchStrategy } from '../../sim/index.ts';
import type { LoadedScenario } from '../load/loaded-scenario.ts';
import type { Code } from './shard-record.ts';
import type { RequestSequence } from '../../sim/world/clients/request-sequence.ts';
import type { CoordinatorOptions } from '../../sim/search/coordinator.ts';
import type { InvestigationBudget } from '../../sim/search/trials/shrink-budget.ts';
import type { Coverage } from '../../sim/search/coverage/coverage.ts';

export interface Shard {
  readonly number: number;
  readonly of: number;
}

/** Returns the number of a search's schedules that belong to the shard. */
export const shareOf = ({ number, of }: Shard, schedules: number): number =>
  Math.max(0, Math.ceil((schedules - (number - 1)) / of));

export interface SavedRepro {
  readonly path: string;
  readonly repro: Repro;
  /** Whether the search has the scenario and the parameters for which the repro was written. */
  readonly hasSameScenario: boolean;
}

export interface SearchPlan
  extends Pick<CoordinatorOptions, 'bail' | 'stopsEarly' | 'isTimed' | 'maxEvents' | 'known'>, InvestigationBudget {
  readonly one: LoadedScenario;
  readonly seed: string;
  /** The parameters, as `readParams` returns them. */
  readonly params: Readonly<Record<string, unknown>>;
  readonly profiles: readonly NemesisProfile[];
  readonly strategy: SearchStrategy;
  /** The repros around which to search, instead of by the profiles and the strategy. */
  readonly from?: readonly SavedRepro[] | undefined;
  /** Whether the determinism check follows, which needs the digests of the runs. */
  readonly needsDigests?: boolean;
  /** The number of schedules across all shards, or Infinity. */
  readonly schedules: number;
  /** The shard to run: schedule `number` − 1, and then every `of`th. */
  readonly shard: Shard;
  /** The wall-clock time after which no new schedule starts, in milliseconds. */
  readonly time?: number | undefined;
  /** The part of `time` that the exploration has used. */
  readonly timeSpent?: number;
  readonly jobs: number;
  /** The wall-clock timeout of one run, in milliseconds. */
  readonly limit: number;
  /** The request sequences that the schedules replay, and the coverage of the run that has found them. */
  readonly sequences?: readonly RequestSequence[] | undefined;
  readonly explored?: Coverage | undefined;
  /** Whether experiments precede the schedules. */
  readonly hasExperiments?: boolean;
  /** Identifies the code, if the search is a shard or uses a fleet. */
  readonly code?: Code | undefined;
}

/** Returns the milliseconds that remain for experiments and schedules, or undefined without a time limit. */
export const timeLeft = ({ time, timeSpent = 0 }: SearchPlan): number | undefined =>
  time && Math.max(0, time - timeSpent);
