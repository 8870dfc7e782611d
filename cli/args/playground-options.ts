/** The options of `orrery playground`. */
import type { Argv } from 'yargs';
import { stringOption } from './shared-options.ts';

export const playgroundOptions = <T>(command: Argv<T>) =>
  command
    .positional('folder', {
      type: 'string',
      default: 'orrery-playground',
      describe: 'Output folder, created if it does not exist',
    })
    .option('from', stringOption('Folder of YAML designs', 'the bundled examples'))
    .option('scenarios', {
      type: 'boolean',
      default: true,
      describe: 'Include an HTML report of each bundled scenario (takes about a minute); --no-scenarios skips them',
    });
