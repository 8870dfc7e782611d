/** A complete fault search: runs fault schedules, shrinks and groups the failures, and summarises the results. */
import { checkOptions, type OptionFields } from '../base/options.ts';
import { countingRuns } from '../run/counting-runs.ts';
import type { Scenario } from '../run/scenario.ts';
import { parseKnownFindings, type KnownFinding } from './known/known-finding.ts';
import { preferringNew } from './known/prefer-new.ts';
import { selectKnown } from './known/select.ts';
import { triaged, type TriagedOutcome } from './known/triage.ts';
import { Findings } from './results/findings.ts';
import { investigate, runnerFor } from './results/investigate.ts';
import { SEARCH_OPTIONS, SearchSpace, searchSchedules, type SearchOptions } from './strategies/search.ts';
import { groupKeysOf, type Finding, type SearchSummary } from './results/summary.ts';
import { emptySummary, Tally } from './results/tally.ts';

/** The options of `explore`. */
export interface ExploreOptions extends SearchOptions {
  /**
   * The maximum number of runs for shrinking one failure.
   * @defaultValue `300`, or `30` for programs, whose fault times and load only a larger budget shrinks.
   */
  readonly minimiseRuns?: number;
  /**
   * The number of reseeded runs at each of 9 instants, to estimate when a failure became inevitable. 0 skips this
   * analysis.
   * @defaultValue `0`
   */
  readonly futures?: number;
  /**
   * Whether to stop at the first finding.
   * @defaultValue `false`
   */
  readonly bail?: boolean;
  /**
   * Accepted findings, as in `orrery.known.yaml`. The search continues past them, and counts them in `known`.
   * @defaultValue `[]`
   */
  readonly known?: readonly KnownFinding[];
}

const EXPLORE_OPTIONS: OptionFields<ExploreOptions> = {
  ...SEARCH_OPTIONS,
  minimiseRuns: true,
  futures: true,
  bail: true,
  known: true,
};

/** A progress event of `explore`. */
export type SearchEvent =
  | { readonly kind: 'schedule'; readonly outcome: TriagedOutcome }
  /** A new violation or trigger, after shrinking. */
  | { readonly kind: 'finding'; readonly finding: Finding };

/**
 * Searches for failures with generated fault schedules, and shrinks them. Yields each schedule's outcome and each new
 * finding, and returns a summary.
 * @throws ConfigError if an option is invalid.
 */
export function* explore(
  scenario: Scenario,
  options: ExploreOptions,
  stop: () => boolean = () => false,
): Generator<SearchEvent, SearchSummary, void> {
  checkOptions(options, EXPLORE_OPTIONS, 'explore');
  const { minimiseRuns, futures, bail = false, known: given = [], ...searched } = options;
  const all = parseKnownFindings(given, 'explore.known');
  const known = all.filter((entry) => entry.scenario === scenario.name);
  const { seed, params, profile, strategy } = searched;
  const empty = emptySummary(scenario, seed, params, [profile], strategy);
  const space = new SearchSpace(
    preferringNew(scenario, () => known),
    searched,
  );
  const { nodes } = space.nemesis.topology;
  const findings = new Findings({ nodes, minimised: minimiseRuns !== 0 });
  const tally = new Tally(all.length > 0 ? selectKnown(all, scenario, nodes, (i) => `explore.known[${i}]`) : undefined);
  let simulated = 0;
  const counting = countingRuns(space.scenario, () => simulated++);
  for (const drawn of searchSchedules(counting, searched, stop)) {
    const runs = runnerFor(space, drawn.seed);
    const outcome = triaged(drawn, space, runs, known);
    tally.add({ ...outcome, reruns: Math.max(0, simulated + runs.count - 1) });
    simulated = 0;
    findings.add(outcome);
    yield { kind: 'schedule', outcome };
    for (let [next] = findings.wanted(1, false); next !== undefined; [next] = findings.wanted(1, false)) {
      const seen = new Set(findings.found.flatMap(groupKeysOf));
      findings.answer(next, investigate(space, outcome, next.property, { minimiseRuns, futures, stop, known }));
      const fresh = findings.found.find((one) => !groupKeysOf(one).some((key) => seen.has(key)));
      if (fresh === undefined) continue;
      yield { kind: 'finding', finding: fresh };
      if (bail) return tally.summary(empty, findings);
    }
  }
  return tally.summary(empty, findings);
}
