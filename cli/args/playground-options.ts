/** The options of `orrery playground`. */
import type { Argv } from 'yargs';

export const playgroundOptions = <T>(command: Argv<T>) =>
  command
    .positional('folder', {
      type: 'string',
      default: 'orrery-playground',
      describe: 'where to; made if it is not there',
    })
    .option('from', {
      type: 'string',
      requiresArg: true,
      describe: 'folder of designs (YAML documents). Default: those that come with orrery',
    })
    .option('scenarios', {
      type: 'boolean',
      default: true,
      describe: 'with a page for each bundled scenario, which takes a minute; --no-scenarios leaves them out',
    });
