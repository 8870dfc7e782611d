/** The options of `orrery estimate`: those of one item; a file can have several, and the parts of a system. */
import type { Argv } from 'yargs';

export interface EstimateArguments {
  readonly file?: string | undefined;
  readonly users?: string | undefined;
  readonly active?: string | undefined;
  readonly writes?: string | undefined;
  readonly reads?: string | undefined;
  readonly size?: string | undefined;
  readonly keep?: string | undefined;
  readonly growth?: string | undefined;
  readonly cache?: string | undefined;
  readonly server?: string | undefined;
  readonly peak?: number | undefined;
  readonly replicas?: number | undefined;
  readonly measure?: string | undefined;
  readonly seed?: string | undefined;
  readonly design: boolean;
  readonly latencies: boolean;
  readonly json: boolean;
}

const text = (describe: string) => ({ type: 'string', requiresArg: true, describe }) as const;
const number = (describe: string) => ({ type: 'number', requiresArg: true, describe }) as const;

export const estimateOptions = <T>(command: Argv<T>) =>
  command
    .positional('file', { type: 'string', describe: 'assumptions (.yaml, .json); options go before what it says' })
    .option('users', text('users a month, such as 300M'))
    .option('active', text('share of them that comes each day, such as 50%'))
    .option('writes', text('what each active user writes a day, such as 2, or all together, such as 500/min'))
    .option('reads', text('what they read, in the same way'))
    .option('size', text('of one that is written, such as 140B'))
    .option('keep', text('how long it is kept. Default 5 years'))
    .option('growth', text('more written each year, such as 30%'))
    .option('cache', text('share of a day’s reads that is to be in memory'))
    .option('server', text('requests that one server bears, such as 1k/s'))
    .option('peak', number('by which the busiest hour exceeds the mean. Default 2'))
    .option('replicas', number('copies of everything. Default 3'))
    .option('measure', text('run the parts of the file for so long, such as 100years, and say how available they were'))
    .option('seed', text('from which their failures derive. Default estimate'))
    .option('design', { type: 'boolean', default: false, describe: 'print a design to run: one server at the peak' })
    .option('latencies', { type: 'boolean', default: false, describe: 'list what memory, disks and networks take' })
    .option('json', { type: 'boolean', default: false, describe: 'as JSON' });
