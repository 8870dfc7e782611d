/**
 * The search program. It is bundled with a scenario and a possibly mutated engine, and runs in its own thread, so it
 * shares no code with its parent.
 */
import { parentPort, workerData } from 'node:worker_threads';
import {
  minimise,
  profileNamed,
  searchSchedules,
  SearchSpace,
  type Scenario,
  type SearchStrategy,
} from '../../sim/index.ts';

export interface MutantSearch {
  readonly params: Readonly<Record<string, unknown>>;
  readonly profile: string;
  readonly strategy: SearchStrategy;
  /** The check that must be violated. If it is absent, any violation counts. */
  readonly property?: string;
  /** One search runs for each seed. */
  readonly seeds: readonly string[];
  /** The maximum number of schedules per search. */
  readonly most: number;
  /** The number of runs for shrinking the first finding. With 0 it is not shrunk. */
  readonly minimiseRuns: number;
}

/** The result of one search. */
export interface MutantSearchResult {
  readonly seed: string;
  /** The number of schedules up to and including the violating one. */
  readonly schedules: number;
  /** The violated checks, or undefined if nothing was found. */
  readonly violated?: readonly string[];
  /** The number of faults before and after shrinking. */
  readonly drawn?: number;
  readonly left?: number;
  /** The duration of the search, without shrinking. */
  readonly seconds: number;
}

function mutantSearch(
  scenario: Scenario,
  { property, most, minimiseRuns, ...rest }: MutantSearch,
  seed: string,
): MutantSearchResult {
  const options = {
    seed,
    params: rest.params,
    profile: profileNamed(rest.profile),
    strategy: rest.strategy,
    count: most,
  };
  const began = performance.now();
  for (const { index, violated, schedule } of searchSchedules(scenario, options)) {
    const found = property === undefined ? violated.length > 0 : violated.includes(property);
    if (!found) continue;
    const seconds = (performance.now() - began) / 1_000;
    const base = { seed, schedules: index + 1, violated, drawn: schedule.length, seconds };
    if (minimiseRuns === 0 || property === undefined) return base;
    const space = new SearchSpace(scenario, options);
    const { safetyOnly } = space;
    const small = minimise(scenario, space.trial(index), { property, safetyOnly, budget: minimiseRuns });
    return small === undefined ? base : { ...base, left: small.trial.faults.length };
  }
  return { seed, schedules: most, seconds: (performance.now() - began) / 1_000 };
}

/** Runs the searches that the thread was started for. */
export function runSearch(scenario: Scenario): void {
  const order = workerData as MutantSearch;
  parentPort?.postMessage(
    order.seeds.map((seed, i) => mutantSearch(scenario, i === 0 ? order : { ...order, minimiseRuns: 0 }, seed)),
  );
}
