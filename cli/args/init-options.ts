/** The options of `orrery init`. */
import type { Argv } from 'yargs';
import { repeatable } from './shared-options.ts';

const CI_SYSTEMS = ['github', 'gitlab', 'none'] as const;
export const RUNNERS = ['node', 'vitest', 'jest'] as const;
export const TEMPLATES = ['class', 'client-server', 'protocol', 'design', 'compose'] as const;

export const initOptions = <T>(command: Argv<T>) =>
  command
    .positional('folder', { type: 'string', default: '.', describe: 'Project folder, created if it does not exist' })
    .option('template', {
      choices: TEMPLATES,
      requiresArg: true,
      describe: 'What you have. Writes the files of its tutorial, with a bug to find',
      defaultDescription: 'a question on a terminal, and otherwise a starter design',
    })
    .option(
      'from',
      repeatable(
        'Compose file, or its folder. Writes only compose.orrery.ts, the scenario that the Compose file runs as, to continue in TypeScript. Repeat it for other override files',
      ),
    )
    .option('profile', {
      ...repeatable('With --from: Compose profile to enable, or "*" for all. Repeatable'),
      implies: 'from',
    })
    .option('env-file', {
      ...repeatable('With --from: file with Compose variables. The shell’s variables are never read. Repeatable'),
      defaultDescription: '.env',
      implies: 'from',
    })
    .option('typescript', {
      alias: 'ts',
      type: 'boolean',
      default: false,
      describe:
        'Write a scenario and a test in TypeScript instead of a YAML design (in JavaScript if the test runner needs it)',
    })
    .option('async', {
      type: 'boolean',
      default: false,
      describe: 'Write the scenario for an async class instead of an actor. Implies --typescript',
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
      describe: 'Test runner to write the test for. Without --template, it implies --typescript',
      defaultDescription: 'the project’s runner, or node',
    });
