/** The options of `orrery sweep`, `orrery compare` and `orrery capacity`. */
import type { Argv } from 'yargs';
import { FAULTS, PARAM, SCENARIO, repeatable } from './shared-options.ts';

export const EXPERIMENT_REPORTERS = ['table', 'json', 'csv', 'html'] as const;

/** The options that choose the output formats and files. */
export interface OutputArguments {
  readonly reporter?: readonly string[] | undefined;
  readonly json: boolean;
  readonly out: string;
}

export interface ExperimentArguments extends OutputArguments {
  readonly seed?: string | undefined;
  readonly param?: readonly string[] | undefined;
  readonly faults?: string | undefined;
  readonly replications?: number | undefined;
  readonly warmUp: string;
}

export interface SweepArguments extends ExperimentArguments {
  readonly scenario: string;
  readonly grid?: readonly string[] | undefined;
  readonly metric?: readonly string[] | undefined;
}

export interface CompareArguments extends ExperimentArguments {
  readonly first: string;
  readonly second: string;
  readonly with?: readonly string[] | undefined;
  readonly metric?: readonly string[] | undefined;
}

export interface CapacityArguments extends ExperimentArguments {
  readonly scenario: string;
  readonly load: string;
  readonly slo: readonly string[];
  readonly from?: string | undefined;
  readonly to?: string | undefined;
  readonly precision: number;
}

/** `outAliases` is empty for a command in which `-o` names an output file. */
export const outputOptions = <T>(command: Argv<T>, outAliases: readonly string[] = ['o']) =>
  command
    .option('reporter', {
      alias: 'r',
      ...repeatable(`Output format: ${EXPERIMENT_REPORTERS.join(' | ')}. Use name=path to write a file. Repeatable`),
      defaultDescription: 'table',
    })
    .option('json', {
      type: 'boolean',
      default: false,
      describe: 'Print the result as JSON (same as --reporter json)',
    })
    .option('out', {
      alias: outAliases,
      type: 'string',
      requiresArg: true,
      default: 'orrery-report',
      describe: 'Folder for HTML reports',
    });

const METRIC = 'Metric to report, such as goodput, ok, latency.p99, */attempts or database/cpu.queue.max. Repeatable';

const shared = <T>(command: Argv<T>) =>
  outputOptions(
    command
      .option('seed', {
        type: 'string',
        requiresArg: true,
        describe: 'Random seed. Replication k of every configuration uses <seed>/<k>',
        defaultDescription: 'random, and printed',
      })
      .option('param', PARAM)
      .option('faults', FAULTS)
      .option('replications', {
        alias: 'n',
        type: 'number',
        requiresArg: true,
        describe: 'Independent runs per configuration',
        defaultDescription: '5; capacity uses up to 80 near the limit',
      })
      .option('warm-up', {
        type: 'string',
        requiresArg: true,
        default: '0s',
        describe: 'Exclude operations that start before this time from the metrics',
      }),
  );

export const sweepOptions = <T>(command: Argv<T>) =>
  shared(command)
    .positional('scenario', SCENARIO)
    .option('grid', {
      alias: 'g',
      ...repeatable(
        'Parameter values: name=v1,v2,… or name=from..to:step (1..5:1, 50/s..90/s:10/s). Repeatable; every combination runs. Varying a fault, as in faults.0.for=1s,10s, adds a map of stable, vulnerable and metastable cells',
      ),
    })
    .option('metric', { alias: 'f', ...repeatable(METRIC) });

export const compareOptions = <T>(command: Argv<T>) =>
  shared(command)
    .positional('first', SCENARIO)
    .positional('second', {
      type: 'string',
      demandOption: true,
      describe: 'Second scenario, or the first one again with other parameters (see --with)',
    })
    .option(
      'with',
      repeatable('Set a parameter of the second scenario only: name=value. Repeatable; --param applies to both'),
    )
    .option('metric', { alias: 'f', ...repeatable(METRIC) });

export const capacityOptions = <T>(command: Argv<T>) =>
  shared(command)
    .positional('scenario', SCENARIO)
    .option('load', {
      type: 'string',
      demandOption: true,
      requiresArg: true,
      describe:
        'Parameter that sets the load: a number, or a rate, count or duration in a YAML design, such as users.rate',
    })
    .option('slo', {
      ...repeatable(
        'SLO as in a YAML design, such as "p99 <= 50ms", or a limit on a metric, such as "goodput >= 100". Repeatable',
      ),
      demandOption: true,
    })
    .option('from', {
      type: 'string',
      requiresArg: true,
      describe: 'Lowest load to try, such as 20/s',
      defaultDescription: 'the parameter’s minimum, or found by halving',
    })
    .option('to', {
      type: 'string',
      requiresArg: true,
      describe: 'Highest load to try',
      defaultDescription: 'the parameter’s maximum, or found by doubling',
    })
    .option('precision', {
      type: 'number',
      requiresArg: true,
      default: 0.02,
      describe: 'Relative precision of the result',
    });
