/** The options of `orrery learn` and `orrery predict`. */
import type { Argv } from 'yargs';
import { outputOptions, type OutputArguments } from './experiment-options.ts';
import { PARAM, repeatable } from './shared-options.ts';

export interface LearnArguments extends OutputArguments {
  readonly recordings: readonly string[];
  readonly into?: string | undefined;
  readonly output?: string | undefined;
  readonly sampling?: string | undefined;
  readonly cores?: readonly string[] | undefined;
  readonly threads?: readonly string[] | undefined;
  readonly replay: boolean;
}

export interface PredictArguments extends OutputArguments {
  readonly design: string;
  readonly load: string;
  readonly slower?: readonly string[] | undefined;
  readonly param?: readonly string[] | undefined;
  readonly seed?: string | undefined;
  readonly replications?: number | undefined;
}

export const learnOptions = <T>(command: Argv<T>) =>
  outputOptions(
    command
      .positional('recordings', {
        type: 'string',
        array: true,
        demandOption: true,
        describe: 'OTLP, Jaeger, Zipkin or CSV files of spans (gzip too), folders of them, or - for stdin',
      })
      .option('output', {
        alias: 'o',
        type: 'string',
        requiresArg: true,
        describe: 'File for the design',
        defaultDescription: 'stdout',
      })
      .option('into', {
        type: 'string',
        requiresArg: true,
        describe: 'Existing design to fill the numbers into. The file changes only if --output names it too',
      })
      .option('sampling', {
        type: 'string',
        requiresArg: true,
        describe: 'Share of the traces that the recording has, such as 10%',
        defaultDescription: 'as the spans state, or 100%',
      })
      .option('cores', repeatable('Requests that one instance works on at a time: service=4. Repeatable'))
      .option('threads', repeatable('Like --cores, for a pool that requests also hold during their calls. Repeatable'))
      .option('replay', {
        type: 'boolean',
        default: true,
        describe: 'Simulate the design at the recorded load and compare; --no-replay skips it',
      }),
    [],
  );

export const predictOptions = <T>(command: Argv<T>) =>
  outputOptions(
    command
      .positional('design', { type: 'string', demandOption: true, describe: 'YAML design, learned or written by hand' })
      .option('load', {
        type: 'string',
        requiresArg: true,
        default: '1x',
        describe: 'Factor for the load of every client group, such as 2x',
      })
      .option('slower', repeatable('Multiply the service time and latency of a component: db=3x. Repeatable'))
      .option('param', PARAM)
      .option('seed', {
        type: 'string',
        requiresArg: true,
        describe: 'Random seed',
        defaultDescription: 'random, and printed',
      })
      .option('replications', {
        alias: 'n',
        type: 'number',
        requiresArg: true,
        describe: 'Runs with the estimates, and at each end of the uncertain values',
        defaultDescription: '5 to 12, fewer for a large design',
      }),
  );
