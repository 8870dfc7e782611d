/** The options of `orrery sweep`, `orrery compare` and `orrery capacity`. */
import type { Argv } from 'yargs';
import {
  FAULTS,
  flag,
  numberOption,
  PARAM,
  repeatable,
  SCENARIO,
  stringOption,
  type ArgumentsOf,
  timeoutOption,
} from './shared-options.ts';

export const EXPERIMENT_REPORTERS = ['table', 'json', 'csv', 'html'] as const;

/** The options that choose the output formats and files. */
export interface OutputArguments {
  readonly reporter?: readonly string[] | undefined;
  readonly json: boolean;
  readonly out: string;
}

export type ExperimentArguments = ArgumentsOf<typeof shared>;
export type SweepArguments = ArgumentsOf<typeof sweepOptions>;
export type CompareArguments = ArgumentsOf<typeof compareOptions>;
export type CapacityArguments = ArgumentsOf<typeof capacityOptions>;

/** Adds the outputs and the time limit of a measurement. `outAliases` is empty for a command in which `-o` names an output file. */
export const measurementOptions = <T>(command: Argv<T>, outAliases: readonly string[] = ['o']) =>
  command
    .option('reporter', {
      alias: 'r',
      ...repeatable(`Output format: ${EXPERIMENT_REPORTERS.join(' | ')}. Use name=path to write a file. Repeatable`),
      defaultDescription: 'table',
    })
    .option('json', flag('Print the result as JSON (same as --reporter json)'))
    .option('out', { ...stringOption('Folder for HTML reports'), alias: outAliases, default: 'orrery-report' })
    .option('timeout', timeoutOption('10m'));

const METRIC = 'Metric to report, such as goodput, ok, latency.p99, */attempts or database/cpu.queue.max. Repeatable';

const shared = <T>(command: Argv<T>) =>
  measurementOptions(
    command
      .option(
        'seed',
        stringOption('Random seed. Replication k of every configuration uses <seed>/<k>', 'random, and printed'),
      )
      .option('param', PARAM)
      .option('faults', FAULTS)
      .option('replications', {
        ...numberOption('Independent runs per configuration', '5; capacity uses 2, and up to 80 near the limit'),
        alias: 'n',
      })
      .option('warm-up', {
        ...stringOption('Exclude operations that start before this time from the metrics'),
        default: '0s',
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
    .option(
      'load',
      stringOption(
        'Parameter that sets the load: a number, or a rate, count or duration in a YAML design, such as users.rate',
        'the load of a design’s only client group',
      ),
    )
    .option('slo', {
      ...repeatable(
        'SLO as in a YAML design, such as "p99 <= 50ms", or a limit on a metric, such as "goodput >= 100". Repeatable',
      ),
      defaultDescription: 'a design’s SLOs',
    })
    .option('from', stringOption('Lowest load to try, such as 20/s', 'the parameter’s minimum, or found by halving'))
    .option('to', stringOption('Highest load to try', 'the parameter’s maximum, or found by doubling'))
    .option('precision', { ...numberOption('Relative precision of the result'), default: 0.02 });
