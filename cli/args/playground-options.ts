/** The options of `orrery playground`. */
import type { Argv } from 'yargs';

export const playgroundOptions = <T>(command: Argv<T>) =>
  command
    .positional('folder', {
      type: 'string',
      default: 'orrery-playground',
      describe: 'Output folder, created if it does not exist',
    })
    .option('from', {
      type: 'string',
      requiresArg: true,
      describe: 'Folder of YAML designs',
      defaultDescription: 'the bundled examples',
    })
    .option('scenarios', {
      type: 'boolean',
      default: true,
      describe: 'Include an HTML report of each bundled scenario (takes about a minute); --no-scenarios skips them',
    });
