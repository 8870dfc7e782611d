/** The scenarios whose runs look for shared memory. The search needs Node's inspector, so the simulator of a report omits it. */
import type { World } from '../world/world.ts';
import type { RunResult } from './result.ts';
import type { Scenario } from './scenario.ts';

export type Repeat = (scenario: Scenario) => RunResult | undefined;

/** Examines a run that has no violation. Tools copy a scenario to wrap its `build`, so the key is its `duration`, which all copies have. */
export const watches: WeakMap<object, (world: World, repeat: Repeat) => void> = new WeakMap();
