/** A whole search: schedules are run, failures minimised and grouped, and everything that was seen is summed up. */
import { checkOptions, type OptionFields } from '../base/options.ts';
import type { Scenario } from '../run/scenario.ts';
import { Findings } from './findings.ts';
import { investigate } from './investigate.ts';
import { SEARCH_OPTIONS, SearchSpace, searchSchedules, type SearchOptions, type SearchOutcome } from './search.ts';
import type { Finding, SearchSummary } from './summary.ts';
import { emptySummary, Tally } from './tally.ts';

export interface ExploreOptions extends SearchOptions {
  /** Runs spent on minimising one failure. Default 300. */
  readonly minimiseRuns?: number;
  /** Redrawn runs at each of 9 instants for each finding. Default 0: no inevitability. */
  readonly futures?: number;
  /** Ends the search with the first finding. Default false. */
  readonly bail?: boolean;
}

const EXPLORE_OPTIONS: OptionFields<ExploreOptions> = {
  ...SEARCH_OPTIONS,
  minimiseRuns: true,
  futures: true,
  bail: true,
};

export type SearchEvent =
  | { readonly kind: 'schedule'; readonly outcome: SearchOutcome }
  /** A failure that is not one of those found before, minimised. */
  | { readonly kind: 'finding'; readonly finding: Finding };

/** Searches, and yields each schedule's outcome and each new finding; what it returns sums everything up. Throws ConfigError. */
export function* explore(
  scenario: Scenario,
  options: ExploreOptions,
  stop: () => boolean = () => false,
): Generator<SearchEvent, SearchSummary, void> {
  checkOptions(options, EXPLORE_OPTIONS, 'explore');
  const { minimiseRuns, futures, bail = false, ...searched } = options;
  const { seed, params, profile } = searched;
  const empty = emptySummary(scenario, seed, params, [profile]);
  const space = new SearchSpace(scenario, searched);
  const findings = new Findings({ nodes: space.nemesis.topology.nodes, minimised: minimiseRuns !== 0 });
  const tally = new Tally();
  for (const outcome of searchSchedules(scenario, searched, stop)) {
    tally.add(outcome);
    findings.add(outcome);
    yield { kind: 'schedule', outcome };
    const known = new Set(findings.found.map(({ signature }) => signature));
    for (let [next] = findings.wanted(1, false); next !== undefined; [next] = findings.wanted(1, false)) {
      findings.answer(next, investigate(space, outcome, next.property, { minimiseRuns, futures, stop }));
      const fresh = findings.found.find(({ signature }) => !known.has(signature));
      if (fresh === undefined) continue;
      known.add(fresh.signature);
      yield { kind: 'finding', finding: fresh };
      if (bail) return tally.summary(empty, findings);
    }
  }
  return tally.summary(empty, findings);
}
