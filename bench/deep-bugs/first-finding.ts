/** Searches a scenario as `orrery search` does without `--profile`, until the first finding. */
import { nemesisOf, readParams, type Scenario, type SearchOutcome, type SearchStrategy } from '../../sim/index.ts';
import { MixedSearch } from '../../sim/search/strategies/mixed-search.ts';

export interface FindingOptions {
  readonly seed: string;
  readonly strategy: SearchStrategy;
  readonly fixed: boolean;
  /** The maximum number of schedules. */
  readonly most: number;
}

/**
 * Returns the first outcome that violates a check or ends with an error, or undefined if there is none. In a fixed
 * variant, an undecided one counts too.
 */
export function firstFinding(
  bug: Scenario,
  { seed, strategy, fixed, most }: FindingOptions,
): SearchOutcome | undefined {
  const params = readParams(bug.params, { fixed });
  const search = new MixedSearch(bug, { seed, params, strategy, profiles: nemesisOf(bug, params).profiles });
  for (let index = 0; index < most; index++) {
    const outcome = search.outcome(index);
    if (outcome.violated.length > 0 || (fixed && outcome.status === 'undecided')) return outcome;
  }
  return undefined;
}
