/** The settings that `sweep`, `compare` and `capacity` share: replications, seeds and faults. */
import type { ReplicationOptions } from '../../sim/index.ts';
import type { ExperimentArguments } from '../args/experiment-options.ts';
import { seedFrom } from '../../harness/host/parse-values.ts';
import { quoted } from '../../sim/base/shell-quote.ts';
import { readFaults } from '../args/parse-faults.ts';

/** @throws ConfigError if the seed or the faults are invalid. */
export function replicationOptions(args: ExperimentArguments): ReplicationOptions {
  return {
    seed: seedFrom(args.seed),
    replications: args.replications ?? 5,
    warmUp: args.warmUp,
    ...(args.faults === undefined ? {} : { faults: readFaults(args.faults) }),
  };
}

/** Returns the command line as typed, with the seed added if it was generated. */
export function commandText(argv: readonly string[], seed: string): string {
  const hasSeed = argv.some((word) => word === '--seed' || word.startsWith('--seed='));
  return ['orrery', ...argv, ...(hasSeed ? [] : ['--seed', seed])].map(quoted).join(' ');
}
