/** The options of `orrery weak-points`. */
import type { Argv } from 'yargs';
import type { OutputArguments } from './experiment-options.ts';
import { outputOptions } from './experiment-options.ts';
import { PARAM, SCENARIO, repeatable } from './shared-options.ts';

export interface WeakPointsArguments extends OutputArguments {
  readonly scenario: string;
  readonly seed?: string | undefined;
  readonly param?: readonly string[] | undefined;
  readonly at?: string | undefined;
  readonly for?: string | undefined;
  readonly shared?: readonly string[] | undefined;
  readonly clients?: readonly string[] | undefined;
  readonly pairs: boolean;
  readonly jobs?: number | undefined;
}

export const weakPointsOptions = <T>(command: Argv<T>) =>
  outputOptions(
    command
      .positional('scenario', SCENARIO)
      .option('seed', {
        type: 'string',
        requiresArg: true,
        describe: 'Random seed for every run',
        defaultDescription: 'the scenario’s seed',
      })
      .option('param', PARAM)
      .option('at', {
        type: 'string',
        requiresArg: true,
        describe: 'Time at which each fault starts',
        defaultDescription: 'a quarter of the way through the run',
      })
      .option('for', {
        type: 'string',
        requiresArg: true,
        describe: 'Duration of each fault',
        defaultDescription: 'two fifths of the run',
      })
      .option('pairs', {
        type: 'boolean',
        default: true,
        describe: 'Also fail each pair of components; --no-pairs skips this',
      })
      .option(
        'shared',
        repeatable('Shared dependency, such as a certificate, whose nodes fail together: name=node,node. Repeatable'),
      )
      .option('clients', {
        ...repeatable('Client group whose requests count. Repeatable'),
        defaultDescription: 'each group separately',
      })
      .option('jobs', {
        alias: 'j',
        type: 'number',
        requiresArg: true,
        describe: 'Number of worker threads',
        defaultDescription: 'one per core',
      }),
  );
