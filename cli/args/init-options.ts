/** The options of `orrery init`. */
import type { Argv } from 'yargs';

export const RECIPES = ['github', 'gitlab', 'none'] as const;
export const RUNNERS = ['node', 'vitest', 'jest'] as const;

export const initOptions = <T>(command: Argv<T>) =>
  command
    .positional('folder', { type: 'string', default: '.', describe: 'where to; made if it is not there' })
    .option('ci', {
      choices: RECIPES,
      default: 'github' as const satisfies (typeof RECIPES)[number],
      requiresArg: true,
      describe: 'whose recipe for continuous integration',
    })
    .option('test', {
      choices: RUNNERS,
      requiresArg: true,
      describe: 'what runs the test. Default: what the project has, or else node',
    });
