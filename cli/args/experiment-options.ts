/** The options of `orrery sweep`, `orrery compare` and `orrery capacity`. */
import type { Argv } from 'yargs';
import { FAULTS, PARAM, SCENARIO, words } from './shared-options.ts';

export const EXPERIMENT_REPORTERS = ['table', 'json', 'csv', 'html'] as const;

/** Where results go. */
export interface OutletArguments {
  readonly reporter?: readonly string[] | undefined;
  readonly json: boolean;
  readonly out: string;
}

export interface ExperimentArguments extends OutletArguments {
  readonly seed?: string | undefined;
  readonly param?: readonly string[] | undefined;
  readonly faults?: string | undefined;
  readonly replications?: number | undefined;
  readonly warmUp: string;
}

export interface SweepArguments extends ExperimentArguments {
  readonly scenario: string;
  readonly grid?: readonly string[] | undefined;
  readonly figure?: readonly string[] | undefined;
}

export interface CompareArguments extends ExperimentArguments {
  readonly first: string;
  readonly second: string;
  readonly with?: readonly string[] | undefined;
  readonly figure?: readonly string[] | undefined;
}

export interface CapacityArguments extends ExperimentArguments {
  readonly scenario: string;
  readonly load: string;
  readonly slo: readonly string[];
  readonly from?: string | undefined;
  readonly to?: string | undefined;
  readonly precision: number;
}

export const outletOptions = <T>(command: Argv<T>) =>
  command
    .option('reporter', {
      alias: 'r',
      ...words(`${EXPERIMENT_REPORTERS.join(' | ')}, repeatable; name=path writes to a file. Default table`),
    })
    .option('json', {
      type: 'boolean',
      default: false,
      describe: 'one JSON document on stdout: the same as --reporter json',
    })
    .option('out', {
      alias: 'o',
      type: 'string',
      requiresArg: true,
      default: 'orrery-report',
      describe: 'folder for pages',
    });

const FIGURE = 'a figure, repeatable: goodput, ok, latency.p99, */attempts, database/cpu.queue.max, …';

const shared = <T>(command: Argv<T>) =>
  outletOptions(
    command
      .option('seed', {
        type: 'string',
        requiresArg: true,
        describe: 'replication k has the seed <seed>/<k>, everywhere the same. Default: drawn, and printed',
      })
      .option('param', PARAM)
      .option('faults', FAULTS)
      .option('replications', {
        alias: 'n',
        type: 'number',
        requiresArg: true,
        describe: 'independent runs of each place. Default: 5; capacity uses up to 80 close to a limit',
      })
      .option('warm-up', {
        type: 'string',
        requiresArg: true,
        default: '0s',
        describe: 'figures of operations leave out what begins before this',
      }),
  );

export const sweepOptions = <T>(command: Argv<T>) =>
  shared(command)
    .positional('scenario', SCENARIO)
    .option('grid', {
      alias: 'g',
      ...words('name=v1,v2,… or name=from..to:step (1..5:1, 50/s..90/s:10/s), repeatable: every combination is run'),
    })
    .option('figure', { alias: 'f', ...words(FIGURE) });

export const compareOptions = <T>(command: Argv<T>) =>
  shared(command)
    .positional('first', SCENARIO)
    .positional('second', {
      type: 'string',
      demandOption: true,
      describe: 'another, or the same one with other parameters (--with)',
    })
    .option('with', words('name=value for the second alone, repeatable; --param is for both'))
    .option('figure', { alias: 'f', ...words(FIGURE) });

export const capacityOptions = <T>(command: Argv<T>) =>
  shared(command)
    .positional('scenario', SCENARIO)
    .option('load', {
      type: 'string',
      demandOption: true,
      requiresArg: true,
      describe:
        'the parameter that is the load: a number, or a rate, count or duration in a design, such as users.rate',
    })
    .option('slo', {
      ...words('what has to hold, repeatable: "latency.p99 <= 50ms", "ok >= 0.999"'),
      demandOption: true,
    })
    .option('from', {
      type: 'string',
      requiresArg: true,
      describe: 'lowest load to try, such as 20/s. Default: the parameter’s minimum, or found by halving',
    })
    .option('to', {
      type: 'string',
      requiresArg: true,
      describe: 'highest load to try. Default: the parameter’s maximum, or found by doubling',
    })
    .option('precision', {
      type: 'number',
      requiresArg: true,
      default: 0.02,
      describe: 'share of itself to which the answer is known',
    });
