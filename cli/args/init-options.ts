/** The options of `orrery init`. */
import type { Argv } from 'yargs';

export const RECIPES = ['github', 'gitlab', 'none'] as const;
export const RUNNERS = ['node', 'vitest', 'jest'] as const;

export const initOptions = <T>(command: Argv<T>) =>
  command
    .positional('folder', { type: 'string', default: '.', describe: 'Project folder, created if it does not exist' })
    .option('ci', {
      choices: RECIPES,
      default: 'github' as const satisfies (typeof RECIPES)[number],
      requiresArg: true,
      describe: 'CI system to write a workflow for',
    })
    .option('test', {
      choices: RUNNERS,
      requiresArg: true,
      describe: 'Test runner to write a test for. Default: the project’s runner, or node',
    });
