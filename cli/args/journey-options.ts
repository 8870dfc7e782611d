/** The options of `orrery journey`. */
import type { Argv } from 'yargs';
import { outputOptions, type OutputArguments } from './experiment-options.ts';
import { PARAM } from './shared-options.ts';

export interface JourneyArguments extends OutputArguments {
  readonly designs?: readonly string[] | undefined;
  readonly seed: string;
  readonly param?: readonly string[] | undefined;
  readonly spike: number;
  readonly jobs?: number | undefined;
}

export const journeyOptions = <T>(command: Argv<T>) =>
  outputOptions(
    command
      .positional('designs', {
        type: 'string',
        array: true,
        describe: 'YAML designs, one for each step',
        defaultDescription: 'the bundled journey from one server to millions of users',
      })
      .option('seed', { type: 'string', requiresArg: true, default: 'journey', describe: 'Random seed for every run' })
      .option('param', PARAM)
      .option('spike', {
        type: 'number',
        requiresArg: true,
        default: 5,
        describe: 'Load multiplier of the traffic spike, which is one of the faults',
      })
      .option('jobs', {
        alias: 'j',
        type: 'number',
        requiresArg: true,
        describe: 'Number of worker threads',
        defaultDescription: 'one per core',
      }),
  );
