/** The options of `orrery journey`. */
import type { Argv } from 'yargs';
import { outletOptions, type OutletArguments } from './experiment-options.ts';
import { PARAM } from './shared-options.ts';

export interface JourneyArguments extends OutletArguments {
  readonly designs?: readonly string[] | undefined;
  readonly seed: string;
  readonly param?: readonly string[] | undefined;
  readonly crowd: number;
  readonly jobs?: number | undefined;
}

export const journeyOptions = <T>(command: Argv<T>) =>
  outletOptions(
    command
      .positional('designs', {
        type: 'string',
        array: true,
        describe: 'YAML documents, one for each step. Default: from one server to millions of users',
      })
      .option('seed', { type: 'string', requiresArg: true, default: 'journey', describe: 'of every run' })
      .option('param', PARAM)
      .option('crowd', {
        type: 'number',
        requiresArg: true,
        default: 5,
        describe: 'how many times the load comes at once, as one of the faults',
      })
      .option('jobs', {
        alias: 'j',
        type: 'number',
        requiresArg: true,
        describe: 'threads. Default: one for each core',
      }),
  );
