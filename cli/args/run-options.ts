/** The options of `orrery run` and `orrery replay`. */
import type { Argv } from 'yargs';
import {
  FAULTS,
  flag,
  jobsOption,
  numberOption,
  PAGES,
  PARAM,
  repeatable,
  STRICT,
  stringOption,
  timeoutOption,
} from './shared-options.ts';

export const REPORTERS = ['list', 'json', 'junit', 'html', 'github', 'silent'] as const;

/** Adds the output options that `run` and `replay` share. */
const outputs = <T>(command: Argv<T>) =>
  command
    .option('reporter', {
      ...repeatable(
        `Output format: ${REPORTERS.join(' | ')}. Use name=path to write a file (a folder for html). Repeatable`,
      ),
      alias: 'r',
      defaultDescription: 'list',
    })
    .option('json', flag('Print the result as JSON (same as --reporter json)'))
    .option('summary', {
      type: 'boolean',
      describe:
        'Print latency, errors, utilisation and every check, and the steps and explanation of an expected failure; --no-summary disables this',
      defaultDescription: 'on for a single run',
    })
    .option('out', { ...stringOption('Folder for HTML reports and repro files'), alias: 'o', default: 'orrery-report' })
    .option('pages', PAGES);

export const runOptions = <T>(command: Argv<T>) =>
  outputs(
    command.positional('scenarios', {
      type: 'string',
      array: true,
      default: [] as string[],
      defaultDescription: 'your project’s scenarios',
      describe: 'Scenario names, patterns or files (.yaml, .ts, .js). file.ts#name selects one scenario in a file',
    }),
  )
    .option('seed', stringOption('Random seed', 'each scenario’s seed'))
    .option('param', PARAM)
    .option('faults', { ...FAULTS, describe: `${FAULTS.describe}. A repro also sets the seed and the load` })
    .option('strict', STRICT)
    .option(
      'remedies',
      flag('If a YAML design fails, try changes of single fields, and print those under which its checks hold'),
    )
    .option('timeout', timeoutOption('10m'))
    .option('jobs', jobsOption('Number of worker threads. Results do not depend on it'))
    .option('watch', {
      alias: 'w',
      type: 'boolean',
      default: false,
      describe: 'Rerun the affected scenarios when files change, until Ctrl-C',
    });

export const replayOptions = <T>(command: Argv<T>) =>
  outputs(
    command.positional('file', {
      type: 'string',
      default: 'last',
      describe: 'Repro file, HTML report, or "last" for the latest repro in --out',
    }),
  )
    .option(
      'scenario',
      stringOption(
        'Scenario file or bundled scenario name',
        'the path in the repro, relative to the repro or the current folder',
      ),
    )
    .option('inspect', flag('Wait for a debugger, and stop just before the failure'))
    .option('at', stringOption('With --inspect, the virtual time to stop at, such as 2.5s', 'just before the failure'))
    .option('inspect-port', numberOption('With --inspect, the port on 127.0.0.1; 0 picks a free one', '9229'))
    .option('timeout', timeoutOption('10m'));
