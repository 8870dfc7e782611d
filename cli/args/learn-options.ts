/** The options of `orrery learn` and `orrery predict`. */
import type { Argv } from 'yargs';
import { measurementOptions } from './experiment-options.ts';
import { numberOption, PARAM, repeatable, stringOption, type ArgumentsOf } from './shared-options.ts';

export type LearnArguments = ArgumentsOf<typeof learnOptions>;

export type PredictArguments = ArgumentsOf<typeof predictOptions>;

export const learnOptions = <T>(command: Argv<T>) =>
  measurementOptions(
    command
      .positional('recordings', {
        type: 'string',
        array: true,
        demandOption: true,
        describe: 'OTLP, Jaeger, Zipkin or CSV files of spans (gzip too), folders of them, or - for stdin',
      })
      .option('output', { ...stringOption('File for the design', 'stdout'), alias: 'o' })
      .option(
        'into',
        stringOption('Existing design to fill the numbers into. The file changes only if --output names it too'),
      )
      .option(
        'sampling',
        stringOption('Share of the traces that the recording has, such as 10%', 'as the spans state, or 100%'),
      )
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
  measurementOptions(
    command
      .positional('design', { type: 'string', demandOption: true, describe: 'YAML design, learned or written by hand' })
      .option('load', { ...stringOption('Factor for the load of every client group, such as 2x'), default: '1x' })
      .option('slower', repeatable('Multiply the service time and latency of a component: db=3x. Repeatable'))
      .option('param', PARAM)
      .option('seed', stringOption('Random seed', 'random, and printed'))
      .option('replications', {
        ...numberOption(
          'Runs with the estimates, and at each end of the uncertain values',
          '5 to 12, fewer for a large design',
        ),
        alias: 'n',
      }),
  );
