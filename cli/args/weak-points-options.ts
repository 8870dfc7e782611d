/** The options of `orrery weak-points`. */
import type { Argv } from 'yargs';
import type { OutletArguments } from './experiment-options.ts';
import { outletOptions } from './experiment-options.ts';
import { PARAM, SCENARIO, words } from './shared-options.ts';

export interface WeakPointsArguments extends OutletArguments {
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
  outletOptions(
    command
      .positional('scenario', SCENARIO)
      .option('seed', { type: 'string', requiresArg: true, describe: 'of every run. Default: the scenario’s own' })
      .option('param', PARAM)
      .option('at', {
        type: 'string',
        requiresArg: true,
        describe: 'when it strikes. Default: after a quarter of the run',
      })
      .option('for', { type: 'string', requiresArg: true, describe: 'for how long. Default: two fifths of the run' })
      .option('pairs', { type: 'boolean', default: true, describe: 'strike each pair, too' })
      .option('shared', words('name=node,node, repeatable: something that these nodes share, such as a certificate'))
      .option('clients', words('a client group whose requests count, repeatable. Default: each group separately'))
      .option('jobs', {
        alias: 'j',
        type: 'number',
        requiresArg: true,
        describe: 'threads. Default: one for each core',
      }),
  );
