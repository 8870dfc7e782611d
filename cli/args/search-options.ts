/** The options of `orrery search` and `orrery merge`. */
import type { Argv } from 'yargs';
import { PROFILES } from '../../sim/faults/nemesis/profiles.ts';
import { SEARCH_STRATEGIES } from '../../sim/search/strategies/strategy.ts';
import {
  flag,
  jobsOption,
  numberOption,
  PAGES,
  PARAM,
  repeatable,
  stringOption,
  timeoutOption,
  VERBOSE,
} from './shared-options.ts';
import type { PageKind } from '../../harness/pages/write-reports.ts';
import { orderOptions, type OrderArguments } from './order-options.ts';
import type { PlanArguments } from '../../harness/search/plan-search.ts';

export const PROFILE_NAMES = Object.keys(PROFILES);

const STRICT_SEARCH = flag(
  'Fail for any warning, untested write or uncompared data that orrery.known.yaml does not accept',
);

/** A search always writes its HTML reports. */
export const SEARCH_REPORTERS = ['list', 'json', 'junit', 'github', 'silent'] as const;

const { default: _recorded, ...PAGE_CHOICES } = PAGES;
const FINDING_PAGES = { ...PAGE_CHOICES, defaultDescription: 'recorded, or quick above 5,000 events' } as const;

const REPORTER = {
  ...repeatable(`Output format: ${SEARCH_REPORTERS.join(' | ')}. Use name=path to write a file. Repeatable`),
  alias: 'r',
  defaultDescription: 'list, and github in GitHub Actions',
};

export interface SearchArguments extends PlanArguments, OrderArguments {
  readonly scenario: string;
  readonly fleet: boolean;
  /** It is absent for a command that cannot resume. */
  readonly resume?: boolean | undefined;
  readonly strict?: boolean;
  readonly tolerances?: boolean;
  readonly from?: readonly string[] | undefined;
  readonly reporter?: readonly string[] | undefined;
  readonly param?: readonly string[] | undefined;
  readonly out: string;
  readonly pages?: PageKind | undefined;
  readonly json: boolean;
  readonly verbose?: boolean;
  readonly timeout: string;
  /** In `--watch`, it is aborted by the next edit. The search then ends without its reports. */
  readonly superseded?: AbortSignal;
  /** In `--watch`, the time at which the command started. The search first tries the last failure since then. */
  readonly watchedSince?: number | undefined;
}

/** The settings of a search that another command starts, and has no flags for. */
export const PLAIN_SEARCH = {
  fleet: false,
  shard: '1/1',
  checkDeterminism: false,
  futures: 0,
  prune: true,
  liveness: false,
} as const;

export const searchOptions = <T>(command: Argv<T>) =>
  orderOptions(amountOptions(scenarioFirst(command)))
    .option('profile', {
      ...repeatable(
        `Fault profile: ${PROFILE_NAMES.join(', ')}. Repeatable; profiles take turns. Skips the experiments`,
      ),
      defaultDescription: 'the profiles that the scenario claims to withstand',
    })
    .option('strategy', {
      choices: SEARCH_STRATEGIES,
      requiresArg: true,
      describe:
        'How fault schedules are generated: random ignores the run, reactive injects faults just after its rare steps, storm injects faults for the whole run, alternate uses these three in turn, systematic fails each distinct call once in each way and then ends. Only alternate starts with experiments',
      defaultDescription: 'alternate',
    })
    .option(
      'from',
      repeatable(
        'A repro, a folder of repros, or last. Runs each and then similar schedules, 200 per repro (30 for programs), and fails if its check is still violated. Repeatable',
      ),
    )
    .option(
      'tolerances',
      flag(
        'Measure the clock skew, drift, pause and message delay at which a check fails, with repeated searches of 200 schedules. Exits with 1 only for a failure within a declared assumption or without bad timing, and with 3 if nothing could be measured',
      ),
    )
    .option('param', PARAM)
    .option('bail', flag('Stop at the first failure'))
    .option('watch', {
      ...flag('Search again after each edit, with the same seed and the last failure first, until Ctrl-C'),
      alias: 'w',
    })
    .option('strict', STRICT_SEARCH)
    .option('known', {
      type: 'boolean',
      default: true,
      describe: 'Accept the findings and warnings in the nearest orrery.known.yaml; --no-known ignores it',
    })
    .option('shrink', {
      alias: ['minimise', 'minimize'],
      type: 'boolean',
      default: true,
      describe: 'Shrink failures; --no-shrink reports one unshrunk failure per check',
    })
    .option(
      'budget',
      numberOption(
        'Maximum runs spent on shrinking one failure; its whole analysis can take several times as many. Programs need more than 30 to shrink durations and the load too',
        '300; 30 for expensive programs',
      ),
    )
    .option('futures', {
      ...numberOption(
        'Find when each failure became inevitable: rerun it this many times with new randomness from each of 9 points in time',
      ),
      default: 0,
    })
    .option('check-determinism', flag('Repeat 5 of the schedules in a fresh worker and compare them event by event'))
    .option('out', {
      ...stringOption('Folder for the search file, HTML reports and repro files'),
      alias: 'o',
      default: 'orrery-report',
    })
    .option('pages', FINDING_PAGES)
    .option('reporter', REPORTER)
    .option('verbose', VERBOSE)
    .option('json', flag('Print the search file and its status as JSON'));

/** Help lists groups in order of first mention. Naming them here puts them before the order options. */
const scenarioFirst = <T>(command: Argv<T>) =>
  command
    .positional('scenario', {
      type: 'string',
      demandOption: true,
      describe:
        'Scenario name, scenario file (.yaml, .ts, .js) or Compose file. file.ts#name selects one scenario in a file',
    })
    .group(['seed', 'time', 'schedules', 'bail', 'strict'], 'Usual options:')
    .group(['from', 'profile', 'strategy', 'tolerances', 'param'], 'Search space:')
    .group(['known', 'shrink', 'budget', 'futures', 'check-determinism'], 'Findings:')
    .group(['watch', 'jobs', 'timeout', 'resume', 'shard', 'fleet'], 'Execution:')
    .group(['out', 'pages', 'reporter', 'verbose', 'json'], 'Output:');

/** Adds the options that size the search and distribute it. */
const amountOptions = <T>(command: Argv<T>) =>
  command
    .option('seed', stringOption('Random seed', 'random, and printed first'))
    .option('schedules', {
      ...numberOption(
        'Number of fault schedules, each with its own seed. 0 runs only the experiments',
        '1000, or fewer once a failed search finds nothing new or a design has run 8 million events; no limit with --time or --strategy systematic',
      ),
      alias: 'seeds',
    })
    .option(
      'time',
      stringOption(
        'Time limit for exploration, experiments and schedules, such as 2m. Set-up steps and the shrinking of failures come on top',
        '5m for programs, unless --schedules or --strategy systematic is given; otherwise no limit',
      ),
    )
    .option(
      'resume',
      flag(
        'Continue the search with this --seed from its checkpoint in --out. --schedules is the new total, and --time is additional',
      ),
    )
    .option('jobs', jobsOption('Number of worker threads. Results do not depend on it'))
    .option(
      'fleet',
      flag(
        'Distribute the search to machines that run orrery worker. --jobs then limits roughly how many of their threads it uses',
      ),
    )
    .option('timeout', timeoutOption('1m'))
    .option('shard', {
      ...stringOption(
        'Run shard i of n: every nth schedule and batch of experiments, starting at the ith. Combine the shards with orrery merge',
      ),
      default: '1/1',
    });

export const mergeOptions = <T>(command: Argv<T>) =>
  command
    .positional('files', {
      type: 'string',
      array: true,
      demandOption: true,
      describe: 'Search files written by the shards of one search',
    })
    .option('strict', STRICT_SEARCH)
    .option('out', {
      ...stringOption(
        'Merged search file. Repros and HTML reports are written next to it',
        'orrery-report/<scenario>-<seed>.search.json',
      ),
      alias: 'o',
    })
    .option('scenario', stringOption('Scenario file or bundled scenario name', 'the path in the search files'))
    .option('pages', FINDING_PAGES)
    .option('reporter', REPORTER)
    .option('verbose', VERBOSE)
    .option('json', flag('Print the merged search file as JSON'));
