/**
 * The options of `orrery estimate`. They describe one data item; a file can describe several items and the components
 * of a system.
 */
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
    .positional('file', { type: 'string', describe: 'Assumptions file (.yaml or .json); options override it' })
    .option('users', text('Monthly active users, such as 300M'))
    .option('active', text('Share of users active each day, such as 50%'))
    .option('writes', text('Writes per active user per day, such as 2, or a total rate, such as 500/min'))
    .option('reads', text('Reads per active user per day, or a total rate'))
    .option('size', text('Size of one written item, such as 140B'))
    .option('keep', { ...text('Retention period'), defaultDescription: '5 years' })
    .option('growth', text('Annual growth in writes, such as 30%'))
    .option('cache', text('Share of one day’s reads to cache in memory'))
    .option('server', text('Throughput of one server, such as 1k/s'))
    .option('peak', { ...number('Ratio of peak to mean load'), defaultDescription: '2' })
    .option('replicas', { ...number('Replication factor'), defaultDescription: '3' })
    .option(
      'measure',
      text('Simulate the file’s components for this long, such as 100years, and report their availability'),
    )
    .option('seed', { ...text('Random seed for --measure'), defaultDescription: 'estimate' })
    .option('design', { type: 'boolean', default: false, describe: 'Print a YAML design of one server at peak load' })
    .option('latencies', {
      type: 'boolean',
      default: false,
      describe: 'List typical memory, disk and network latencies',
    })
    .option('json', { type: 'boolean', default: false, describe: 'Print the result as JSON' });
