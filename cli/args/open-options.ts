/** The options of `orrery open`. */
import type { Argv } from 'yargs';
import { flag, stringOption } from './shared-options.ts';

export const openOptions = <T>(command: Argv<T>) =>
  command
    .positional('designs', {
      type: 'string',
      array: true,
      demandOption: true,
      describe: 'YAML designs. The workbench opens the first and lists the others',
    })
    .option('out', { ...stringOption('Folder for the HTML file'), default: 'orrery-report' })
    .option('browser', flag('Open the workbench in your browser'));
