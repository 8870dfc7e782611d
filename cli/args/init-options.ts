/** The options of `orrery init`. */
import type { Argv } from 'yargs';

export const CI_SYSTEMS = ['github', 'gitlab', 'none'] as const;
export const RUNNERS = ['node', 'vitest', 'jest'] as const;

export const initOptions = <T>(command: Argv<T>) =>
  command
    .positional('folder', { type: 'string', default: '.', describe: 'Project folder, created if it does not exist' })
    .option('typescript', {
      alias: 'ts',
      type: 'boolean',
      default: false,
      describe:
        'Write a scenario and a test in TypeScript instead of a YAML design (in JavaScript if the test runner needs it)',
    })
    .option('ci', {
      choices: CI_SYSTEMS,
      default: 'github' as const satisfies (typeof CI_SYSTEMS)[number],
      requiresArg: true,
      describe: 'CI system to write a workflow for',
    })
    .option('test', {
      choices: RUNNERS,
      requiresArg: true,
      describe: 'Test runner to write the test for. Implies --typescript',
      defaultDescription: 'the project’s runner, or node',
    });
