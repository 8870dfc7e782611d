/** The options of `orrery check-history`. */
import type { Argv } from 'yargs';
import { HISTORY_FORMATS } from '../../sim/history/read/history-format.ts';
import { MODEL_NAMES } from '../load/history-models.ts';

export const checkHistoryOptions = <T>(command: Argv<T>) =>
  command
    .positional('files', {
      type: 'string',
      array: true,
      demandOption: true,
      describe: 'History files, folders of them, or - for stdin',
    })
    .option('model', {
      alias: 'm',
      type: 'string',
      requiresArg: true,
      describe: `Consistency model or data type: ${MODEL_NAMES.join(' | ')}`,
      defaultDescription: 'inferred from the operations',
    })
    .option('format', {
      type: 'string',
      requiresArg: true,
      describe: `File format: ${HISTORY_FORMATS.join(' | ')}`,
      defaultDescription: 'detected from the first line',
    })
    .option('initial', {
      type: 'string',
      requiresArg: true,
      describe: 'Initial value of each object, as JSON',
      defaultDescription: 'null, "", 0 or []',
    })
    .option('budget', {
      type: 'number',
      requiresArg: true,
      describe: 'Maximum search steps before the verdict is undecided',
      defaultDescription: '2,000,000',
    })
    .option('json', { type: 'boolean', default: false, describe: 'Print the result as JSON' });
