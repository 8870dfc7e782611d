/** The options of `orrery check-history`. */
import type { Argv } from 'yargs';
import { flag, stringOption, numberOption } from './shared-options.ts';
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
      ...stringOption(`Consistency model or data type: ${MODEL_NAMES.join(' | ')}`, 'inferred from the operations'),
      alias: 'm',
    })
    .option('format', stringOption(`File format: ${HISTORY_FORMATS.join(' | ')}`, 'detected from the first line'))
    .option('initial', stringOption('Initial value of each object, as JSON', 'null, "", 0 or []'))
    .option('budget', numberOption('Maximum search steps before the verdict is undecided', '2,000,000'))
    .option('json', flag('Print the result as JSON'));
