/** The options of `orrery open`. */
import type { Argv } from 'yargs';

export const openOptions = <T>(command: Argv<T>) =>
  command
    .positional('designs', {
      type: 'string',
      array: true,
      demandOption: true,
      describe: 'YAML designs. The workbench opens the first and lists the others',
    })
    .option('out', {
      type: 'string',
      requiresArg: true,
      default: 'orrery-report',
      describe: 'Folder for the HTML file',
    })
    .option('browser', { type: 'boolean', default: false, describe: 'Open the workbench in your browser' });
