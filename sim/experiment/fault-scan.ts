/**
 * The procedure of the scans that fail each component in turn: `weakPoints` and `measureAvailability`.
 *
 * Every run has the same seed and one long fault in the middle, and is compared with a baseline run without faults.
 * Service is measured in the second half of the fault, when a failover has had time to complete.
 */
import type { Micros } from '../base/time.ts';
import { schedule } from '../faults/core/schedule.ts';
import type { RunResult } from '../run/result.ts';
import { run } from '../run/run.ts';
import type { Scenario } from '../run/scenario.ts';
import { faultsOf, type InjectedFault } from './injected-faults.ts';

/** The start and the duration of every fault of a scan. */
interface FaultWindow {
  readonly at: Micros;
  readonly for: Micros;
}

/** The inputs that all runs of a scan share. */
export interface FaultScan extends FaultWindow {
  readonly seed: string;
  readonly params: Readonly<Record<string, unknown>>;
}

/** Returns the fault window for a run of this duration: it starts after a quarter and lasts two fifths of it. */
export const defaultWindow = (end: Micros): FaultWindow => ({ at: Math.floor(end / 4), for: Math.floor(end * 0.4) });

/** Returns the second half of a fault window. */
export const afterFailover = ({ at, for: length }: FaultWindow): readonly [from: Micros, to: Micros] => [
  at + length / 2,
  at + length,
];

/** Runs the scenario with one injected fault instead of its own faults. */
export function runWithFault(scenario: Scenario, scan: FaultScan, fault: InjectedFault): RunResult {
  const { seed, params, at, for: length } = scan;
  return run(scenario, { seed, params, faults: schedule(faultsOf(fault, { at, for: length })) });
}

/** Returns every unordered pair of these nodes. */
export const pairsOf = (nodes: readonly string[]): readonly (readonly string[])[] =>
  nodes.flatMap((first, i) => nodes.slice(i + 1).map((second) => [first, second]));
