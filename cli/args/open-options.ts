/** The options of `orrery open`. */
import type { Argv } from 'yargs';

export const openOptions = <T>(command: Argv<T>) =>
  command
    .positional('designs', {
      type: 'string',
      array: true,
      demandOption: true,
      describe: 'YAML documents; the page opens with the first and has the others in a list',
    })
    .option('out', { type: 'string', requiresArg: true, default: 'orrery-report', describe: 'folder of the page' })
    .option('browser', { type: 'boolean', default: false, describe: 'open the page in your browser' });
