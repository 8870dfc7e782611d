/** The options of `orrery search --order`. */
import type { Argv } from 'yargs';
import { flag, stringOption, numberOption } from './shared-options.ts';
import type { OrderRules } from '../../sim/index.ts';
import type { StrategyChoice } from '../../harness/pages/file-names.ts';

export interface OrderArguments {
  readonly order?: StrategyChoice['kind'] | undefined;
  readonly runs?: number | undefined;
  readonly depth?: number | undefined;
  readonly deviations?: number | undefined;
  readonly prune: boolean;
  readonly liveness: boolean;
  readonly choices?: number | undefined;
  readonly randomValues?: number | undefined;
  readonly drops?: number | undefined;
  readonly duplicates?: number | undefined;
  readonly timers?: OrderRules['timers'] | undefined;
  readonly latency?: string | undefined;
  readonly faults?: string | undefined;
}

export const orderOptions = <T>(command: Argv<T>) =>
  boundOptions(command)
    .option('order', {
      choices: ['random', 'pct', 'exhaustive'] as const,
      requiresArg: true,
      describe:
        'Search message and timer orders instead of fault schedules: random, pct (probabilistic concurrency testing) or exhaustive',
    })
    .option('runs', numberOption('Number of orders to run', '1000; 100000 for exhaustive'))
    .option(
      'depth',
      numberOption('For pct: the bug depth, which is the number of events that must be out of order', '3'),
    )
    .option(
      'deviations',
      numberOption('For exhaustive: maximum deviations from the default order in one run', 'no limit'),
    )
    .option('prune', {
      type: 'boolean',
      default: true,
      describe: 'For exhaustive: skip states that were already explored; --no-prune disables this',
    })
    .option('liveness', flag('Evaluate liveness checks, such as recovery of goodput, as well as safety checks'))
    .option(
      'faults',
      stringOption('Fault schedule for every run: a JSON file, or an inline JSON array', 'the scenario’s faults'),
    )
    .group(
      [
        'order',
        'runs',
        'depth',
        'deviations',
        'prune',
        'liveness',
        'choices',
        'random-values',
        'drops',
        'duplicates',
        'timers',
        'latency',
        'faults',
      ],
      'Order search:',
    );

/** Adds the options that bound the set of orders. */
const boundOptions = <T>(command: Argv<T>) =>
  command
    .option('choices', numberOption('Maximum scheduling decisions per run; later events use the default order', '1000'))
    .option(
      'random-values',
      numberOption(
        'Explore the draws of ctx.random that have at most this many values; the seed fixes the others',
        '16 for exhaustive, otherwise 0',
      ),
    )
    .option('drops', numberOption('Maximum datagrams dropped per run', '0'))
    .option('duplicates', numberOption('Maximum datagrams duplicated per run', '0'))
    .option('timers', {
      choices: ['clock', 'node', 'any'] as const,
      requiresArg: true,
      describe: 'When timers fire. clock: when due; node: a node may be late; any: also in any order within a node',
      defaultDescription: 'clock',
    })
    .option(
      'latency',
      stringOption('Bounds on message latency, such as 1ms..50ms, or 1ms.. for no upper bound', '0ms..'),
    );
