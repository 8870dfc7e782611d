/** A complete fault search: runs fault schedules, shrinks and groups the failures, and summarises the results. */
import { checkOptions, type OptionFields } from '../base/options.ts';
import { ConfigError } from '../base/errors.ts';
import { wholeNumber } from '../base/numbers.ts';
import type { Scenario } from '../run/scenario.ts';
import { Coordinator, secondaryChecksOf } from './coordinator.ts';
import { parseKnownFindings, type KnownFinding } from './known/known-finding.ts';
import { preferringNew } from './known/prefer-new.ts';
import { selectKnown } from './known/select.ts';
import type { TriagedOutcome } from './known/triage.ts';
import { SEARCH_OPTIONS, type SearchOptions } from './strategies/search-options.ts';
import { SearchSpace } from './strategies/search.ts';
import { groupKeysOf, type Finding, type SearchSummary } from './results/summary.ts';
import { subjectOf } from './results/tally.ts';
import { searchSerially } from './serial-search.ts';
import { investigateFailure, runSchedule } from './tasks.ts';
import { defaultBudget } from './trials/shrink-budget.ts';

/** The options of `explore`. */
export interface ExploreOptions extends SearchOptions {
  /**
   * The maximum number of runs for shrinking one failure.
   * @defaultValue `300`, or as few as `30` for expensive programs, whose fault times and load only a larger budget shrinks.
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
   * Whether to search as `orrery search` does without a budget: end soon after the last new kind of failure, and shrink
   * only one example of each. Findings are then yielded before that last step, and most outcomes have no digest.
   * @defaultValue `false`
   */
  readonly stopEarly?: boolean;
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
  stopEarly: true,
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
  const { minimiseRuns: budget, futures = 0, bail, stopEarly = false, known: given = [], ...searched } = options;
  const { seed, params, profile, strategy, from = 0, count = Infinity, step = 1 } = searched;
  if (bail && stopEarly)
    throw new ConfigError('explore.stopEarly', true, 'false with bail, which stops at the first finding');
  const all = parseKnownFindings(given, 'explore.known');
  const known = all.filter((entry) => entry.scenario === scenario.name);
  const subject = subjectOf(scenario, seed, params, [profile], strategy);
  const space = new SearchSpace(
    preferringNew(scenario, () => known),
    searched,
  );
  const { topology } = space.nemesis;
  const { nodes } = topology;
  const limits = {
    minimiseRuns: budget ?? defaultBudget(topology),
    followsCost: budget === undefined,
    futures,
    countsEvents: stopEarly && budget === undefined,
  };
  const secondary = secondaryChecksOf(space);
  const search = new Coordinator({
    nodes,
    count: Math.ceil(count),
    from: wholeNumber(from, 'from', { min: 0 }),
    step: wholeNumber(step, 'step'),
    minimised: budget !== 0,
    secondary,
    ...(stopEarly && { stopsEarly: true, objectives: space.objectives }),
    known: all.length > 0 ? selectKnown(all, scenario, nodes, (i) => `explore.known[${i}]`) : undefined,
  });
  const { findings } = search;
  let seen = new Set<string>();
  const steps = searchSerially(search, {
    budget: limits,
    spaceAt: () => space,
    shouldStop: () => stop(),
    run: (_, index) => runSchedule(space, index, { needsDigest: !stopEarly, known }),
    investigate(_, request) {
      seen = new Set(findings.found.flatMap(groupKeysOf));
      return investigateFailure(space, request, { stop, known });
    },
  });
  const isFresh = (finding: Finding): boolean => !groupKeysOf(finding).some((key) => seen.has(key));
  for (const step of steps) {
    if (step.kind === 'schedule') {
      yield step;
      continue;
    }
    const fresh = findings.found.find(isFresh);
    if (fresh === undefined || step.failure.stage === 'example') continue;
    yield { kind: 'finding', finding: fresh };
    if (bail && !secondary.includes(fresh.property)) break;
  }
  return search.summary(subject);
}
