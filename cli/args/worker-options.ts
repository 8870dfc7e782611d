/** The options of `orrery worker`. */
import type { Argv } from 'yargs';

export const workerOptions = <T>(command: Argv<T>) =>
  command
    .positional('scenarios', {
      type: 'string',
      array: true,
      describe: 'Scenarios whose searches to join',
      defaultDescription: 'your project’s and the bundled scenarios',
    })
    .option('jobs', {
      alias: 'j',
      type: 'number',
      requiresArg: true,
      describe: 'Number of worker threads',
      defaultDescription: 'one per core',
    });
