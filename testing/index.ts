/**
 * Property-based testing: arbitraries for fast-check, matchers for Jest and Vitest, and `expectRun` for any runner.
 * fast-check is a peer dependency. To run `orrery search` from a test, use `assertHolds` of `orrery/test`.
 *
 *     expect.extend(orreryMatchers);
 *     await fc.assert(
 *       fc.property(faultSchedules(store), seeds(), (faults, seed) => {
 *         expect(() => run(store, { faults, seed })).toHold();
 *       }),
 *     );
 *
 * Vitest needs the braces: its expectations return an object, and fast-check treats any result but `true` and
 * `undefined` as a failure.
 *
 * @module orrery/testing
 */
import { forwardSavedFunctions } from '../sim/world/host/forwarders.ts';
import { followVitest } from '../harness/host/vitest-worker.ts';

forwardSavedFunctions();
followVitest();

export type { Arbitrary } from './arbitrary.ts';
export { expectRun } from './expect-run.ts';
export { faultSchedules, type FaultSchedulesOptions } from './fault-schedules.ts';
export type { HoldOptions, OrreryMatchers, ReplayOptions } from './matcher-types.ts';
export { orreryMatchers, type MatcherResult } from './matchers.ts';
export { scenarioParams, type ScenarioParams } from './scenario-params.ts';
export { scenarioRuns } from './scenario-runs.ts';
export { seeds } from './seeds.ts';
export { topologies, type TopologiesOptions } from './topologies.ts';
export { workloads, type PlannedOperation, type WorkloadsOptions } from './workloads.ts';
