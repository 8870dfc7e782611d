/**
 * The options of `orrery estimate`. They describe one data item; a file can describe several items and the components
 * of a system.
 */
import type { Argv } from 'yargs';
import { flag, numberOption, stringOption, type ArgumentsOf } from './shared-options.ts';

export type EstimateArguments = ArgumentsOf<typeof estimateOptions>;

export const estimateOptions = <T>(command: Argv<T>) =>
  command
    .positional('file', { type: 'string', describe: 'Assumptions file (.yaml or .json); options override it' })
    .option('users', stringOption('Monthly active users, such as 300M'))
    .option('active', stringOption('Share of users active each day, such as 50%'))
    .option('writes', stringOption('Writes per active user per day, such as 2, or a total rate, such as 500/min'))
    .option('reads', stringOption('Reads per active user per day, or a total rate'))
    .option('size', stringOption('Size of one written item, such as 140B'))
    .option('keep', stringOption('Retention period', '5 years'))
    .option('growth', stringOption('Annual growth in writes, such as 30%'))
    .option('cache', stringOption('Share of one day’s reads to cache in memory'))
    .option('server', stringOption('Throughput of one server, such as 1k/s'))
    .option('peak', numberOption('Ratio of peak to mean load', '2'))
    .option('replicas', numberOption('Replication factor', '3'))
    .option(
      'measure',
      stringOption('Simulate the file’s components for this long, such as 100years, and report their availability'),
    )
    .option('seed', stringOption('Random seed for --measure', 'estimate'))
    .option('design', flag('Print a YAML design of one server at peak load'))
    .option('latencies', flag('List typical memory, disk and network latencies'))
    .option('json', flag('Print the result as JSON'));
