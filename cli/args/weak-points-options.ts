/** The options of `orrery weak-points`. */
import type { Argv } from 'yargs';
import { measurementOptions } from './experiment-options.ts';
import { jobsOption, PARAM, repeatable, SCENARIO, STRICT, stringOption, type ArgumentsOf } from './shared-options.ts';

export type WeakPointsArguments = ArgumentsOf<typeof weakPointsOptions>;

export const weakPointsOptions = <T>(command: Argv<T>) =>
  measurementOptions(
    command
      .positional('scenario', SCENARIO)
      .option('seed', stringOption('Random seed for every run', 'the scenario’s seed'))
      .option('param', PARAM)
      .option('at', stringOption('Time at which each fault starts', 'a quarter of the way through the run'))
      .option('for', stringOption('Duration of each fault', 'two fifths of the run'))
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
      .option('strict', STRICT)
      .option('jobs', jobsOption('Number of worker threads')),
  );
