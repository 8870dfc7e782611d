/** Chooses between an ordinary search and one around saved repros. */
import type { Repro } from '../../run/repro.ts';
import type { Scenario } from '../../run/scenario.ts';
import { MixedSearch, type MixedSearchOptions } from '../strategies/mixed-search.ts';
import type { SearchSpace } from '../strategies/search.ts';
import { Neighbourhood, type NeighbourhoodOptions } from './neighbourhood.ts';

export type Spaces = Pick<MixedSearch, 'spaceAt'>;

/** Repros take turns, so each runs before any neighbour. Those of experiments have no schedules. */
export function spacesOf(
  scenario: Scenario,
  options: MixedSearchOptions,
  repros: readonly Repro[] = [],
  review?: NeighbourhoodOptions['review'],
): Spaces {
  const own = repros.filter(({ experiment }) => experiment === undefined);
  if (own.length === 0) return new MixedSearch(scenario, options);
  const spaces = own.map(
    (repro) => new Neighbourhood(scenario, repro, { seed: options.seed, stride: own.length, review }),
  );
  return { spaceAt: (index) => spaces[index % spaces.length] as SearchSpace };
}
