/** The options of `orrery logs`. */
import type { Argv } from 'yargs';
import { flag, repeatable, stringOption, timeoutOption } from './shared-options.ts';

export const logsOptions = <T>(command: Argv<T>) =>
  command
    .positional('file', {
      type: 'string',
      default: 'last',
      describe: 'Repro file, HTML report, or "last" for the latest repro in --out',
    })
    .option('grep', stringOption('Print only the lines that match this regular expression, ignoring case', 'all lines'))
    .option('machine', {
      ...repeatable('Print only the lines of this machine or component, and its traffic and faults. Repeatable'),
      defaultDescription: 'all machines',
    })
    .option('from', stringOption('Virtual time at which the log starts, such as 4.5s', '0s'))
    .option('to', stringOption('Virtual time at which the log ends', 'the end of the run'))
    .option('json', flag('Print one JSON object per line'))
    .option('out', { ...stringOption('Folder in which to find "last"'), alias: 'o', default: 'orrery-report' })
    .option('scenario', stringOption('Scenario file or bundled scenario name', 'the path in the repro'))
    .option('timeout', timeoutOption('10m'));
