/** The options of `orrery worker`. */
import type { Argv } from 'yargs';

export const workerOptions = <T>(command: Argv<T>) =>
  command
    .positional('scenarios', {
      type: 'string',
      array: true,
      describe: 'scenarios whose searches it takes part in. Default: those of your project, and the bundled ones',
    })
    .option('jobs', {
      alias: 'j',
      type: 'number',
      requiresArg: true,
      describe: 'worker threads. Default: one for each core',
    });
