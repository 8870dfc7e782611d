/** Creates the empty world of a run. */
import { conditionsOf } from '../base/run-seed.ts';
import type { Check } from '../check/core/check.ts';
import { provideAssertions } from '../check/core/host-assertions.ts';
import type { Limits } from '../kernel/limits.ts';
import type { Trace } from '../trace/trace.ts';
import { VariedTiming } from '../world/varied-timing.ts';
import type { WorldOptions } from '../world/world-options.ts';
import { World } from '../world/world.ts';

type Options = Omit<WorldOptions, 'trace' | 'maxPending'>;

/**
 * Varies the timing of programs if the seed asks for it. An SLO is about the usual timing, so its scenario keeps that.
 * `declared` are the scenario's own checks. Those that a run evaluates depend on its faults, and the timing must not.
 */
export function varyTiming(world: World, { noise }: Options, declared: readonly Check[]): void {
  if (!world.conditions.variesTiming || noise === 'nominal') return;
  const hasPrograms = world.nodes.some(({ actor }) => actor.spec.process?.closeConnection !== undefined);
  if (hasPrograms && declared.every(({ kind }) => kind !== 'slo'))
    world.network.variedTiming = new VariedTiming(world.seed);
}

/** The caller must run the world's `cleanUps`, which restore the host's functions. */
export function worldOf(options: Options, trace: Trace | undefined, { maxPending }: Limits): World {
  const { seed, noise, operations, traffic = trace !== undefined } = options;
  const conditions = conditionsOf(seed);
  const world = new World({
    seed: conditions.base,
    trace,
    maxPending,
    noise,
    operations,
    traffic,
    sequences: options.sequences,
    experiment: options.experiment,
  });
  world.conditions = conditions;
  world.guards.simulateHost();
  provideAssertions(world);
  return world;
}

/** Calls `read` with an empty world that will not run. A `build` sees the same host in it as in a run. */
export function withIdleWorld<T>(seed: string, read: (world: World) => T): T {
  const world = new World({ seed });
  world.guards.simulateHost();
  try {
    return read(world);
  } finally {
    world.guards.releaseHost();
  }
}
