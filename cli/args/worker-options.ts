/** The options of `orrery worker`. */
import type { Argv } from 'yargs';
import { jobsOption } from './shared-options.ts';

export const workerOptions = <T>(command: Argv<T>) =>
  command
    .positional('scenarios', {
      type: 'string',
      array: true,
      describe: 'Scenarios whose searches to join',
      defaultDescription: 'your project’s and the bundled scenarios',
    })
    .option('jobs', jobsOption('Number of worker threads'));
