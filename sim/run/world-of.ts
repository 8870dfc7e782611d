/** Creates the empty world of a run. */
import { ConfigError } from '../base/errors.ts';
import type { Limits } from '../kernel/limits.ts';
import { seedFor, type Streams } from '../random/seed-key.ts';
import type { Trace } from '../trace/trace.ts';
import type { WorldOptions } from '../world/world-options.ts';
import { World } from '../world/world.ts';

type Options = Omit<WorldOptions, 'trace' | 'maxPending'> & { readonly streams?: Streams };

export function worldOf(options: Options, trace: Trace | undefined, { maxPending }: Limits): World {
  const { seed, noise, operations, traffic = trace !== undefined, streams = 2, legacyPrograms, legacyTiming } = options;
  if (streams !== 1 && streams !== 2) throw new ConfigError('streams', streams, '1 or 2');
  return new World({
    seed: seedFor(seed, streams),
    trace,
    maxPending,
    noise,
    operations,
    traffic,
    legacyPrograms,
    legacyTiming,
    legacyBehaviour: options.legacyBehaviour,
    sequences: options.sequences,
    experiment: options.experiment,
  });
}
