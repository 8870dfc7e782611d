/** The options of `orrery journey`. */
import type { Argv } from 'yargs';
import { measurementOptions } from './experiment-options.ts';
import { jobsOption, numberOption, PARAM, stringOption, type ArgumentsOf } from './shared-options.ts';

export type JourneyArguments = ArgumentsOf<typeof journeyOptions>;

export const journeyOptions = <T>(command: Argv<T>) =>
  measurementOptions(
    command
      .positional('designs', {
        type: 'string',
        array: true,
        describe: 'YAML designs, one for each step',
        defaultDescription: 'the bundled journey from one server to millions of users',
      })
      .option('seed', { ...stringOption('Random seed for every run'), default: 'journey' })
      .option('param', PARAM)
      .option('spike', {
        ...numberOption('Load multiplier of the traffic spike, which is one of the faults'),
        default: 5,
      })
      .option('jobs', jobsOption('Number of worker threads')),
  );
