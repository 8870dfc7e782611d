/**
 * Runs a scenario without faults only once for all who need that run: the checks that compare a failure with it, the
 * shrinker, and the necessity table. A run is a pure function of its options, so sharing it changes no result.
 */
import { canonicalJson } from '../base/values/json.ts';
import type { FaultlessRun } from '../check/core/check.ts';
import type { World } from '../world/world.ts';
import { readParams } from './params.ts';
import type { RunResult } from './result.ts';
import type { RunOptions } from './run-options.ts';
import type { Scenario } from './scenario.ts';

/** The key is a symbol, so that scenarios that are derived by spreading share the baseline too. */
const SHARED = Symbol.for('orrery.sharedBaseline');

interface Baseline {
  readonly result: RunResult;
  /** The run as checks see it. They compare it with their own, in which no secret is masked yet. */
  readonly unmasked: FaultlessRun;
}

/** Only the last baseline is kept, because its world holds the memory of all its programs. */
interface Kept {
  keys: readonly string[];
  baseline: Baseline | undefined;
}

type Sharing = Scenario & { readonly [SHARED]?: Kept | undefined };

export const withSharedBaseline = (scenario: Scenario): Sharing => ({
  ...scenario,
  [SHARED]: { keys: [], baseline: undefined },
});

/** A scenario that is derived by changing its checks or its events must not share the original's baseline. */
export const withOwnBaseline = (scenario: Scenario): Sharing => ({ ...scenario, [SHARED]: undefined });

/**
 * Returns the run with these options but without faults. Returns undefined if the scenario does not share it, or if it
 * ends with an error, which the caller's own run then reports. `run` is a parameter because it calls this function.
 */
export function sharedBaseline(
  scenario: Sharing,
  given: RunOptions,
  run: (scenario: Scenario, options: RunOptions) => RunResult,
): Baseline | undefined {
  const kept = scenario[SHARED];
  if (kept === undefined) return undefined;
  const { record: _r, traffic: _t, history: _h, baseline: _b, owedFrom: _o, director: _d, ...rest } = given;
  const options = { ...rest, params: readParams(scenario.params, given.params), faults: [] };
  const key = canonicalJson(options);
  if (kept.keys.includes(key)) return kept.baseline;
  kept.keys = [];
  kept.baseline = undefined;
  const baseline = evaluate(withOwnBaseline(scenario), options, run);
  // A search chooses the request sequences by the seed, and a repro of the same run lists them.
  kept.keys = [key, canonicalJson({ sequences: baseline?.result.sequences, ...options })];
  return (kept.baseline = baseline);
}

function evaluate(
  scenario: Scenario,
  options: RunOptions,
  run: (scenario: Scenario, options: RunOptions) => RunResult,
): Baseline | undefined {
  // Checks can repeat the run, which builds further worlds.
  let first: { readonly world: World; readonly mask: World['mask'] } | undefined;
  const build: Scenario['build'] = (context) => {
    const built = scenario.build(context);
    const world = context.world as World;
    if (first !== undefined) return built;
    first = { world, mask: world.mask };
    world.mask = undefined;
    return built;
  };
  try {
    const result = run({ ...scenario, build }, options);
    const { nodes, operations } = result;
    return { result: first?.mask?.(result) ?? result, unmasked: { nodes, operations, world: first?.world } };
  } catch {
    return undefined;
  }
}
