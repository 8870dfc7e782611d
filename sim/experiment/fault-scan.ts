/**
 * The procedure of the scans that fail each component in turn: `weakPoints` and `measureAvailability`.
 *
 * Every run has the same seed and one long fault in the middle, and is compared with a baseline run without faults.
 * Service is measured in the second half of the fault, when a failover has had time to complete.
 */
import { schedule } from '../faults/core/schedule.ts';
import type { Audit, AuditFindings } from '../run/audit.ts';
import type { FaultWindow, ServedRun } from '../run/outage.ts';
import type { RunResult } from '../run/result.ts';
import { run } from '../run/run.ts';
import type { Scenario } from '../run/scenario.ts';
import { faultsOf, type InjectedFault } from './injected-faults.ts';

/** The inputs that all runs of a scan share. */
export interface FaultScan extends FaultWindow {
  readonly seed: string;
  readonly params: Readonly<Record<string, unknown>>;
}

/** Runs the scenario with one injected fault instead of its own faults. */
export function runWithFault(scenario: Scenario, scan: FaultScan, fault: InjectedFault): RunResult {
  const { seed, params, at, for: length } = scan;
  return run(scenario, { seed, params, faults: schedule(faultsOf(fault, { at, for: length })), reruns: false });
}

/** Performs a run, and adds the progress of the work that the scenario's audits have observed. */
export function withProgress(scenario: Scenario, perform: (scenario: Scenario) => RunResult): RunResult & ServedRun {
  let findings: AuditFindings[] = [];
  const observed = (audit: Audit): Audit => ({
    ...audit,
    begin(view) {
      findings = [];
      const finish = audit.begin(view);
      return (verdicts) => {
        const found = finish(verdicts);
        findings.push(found);
        return found;
      };
    },
  });
  const result = perform({ ...scenario, audits: (built) => scenario.audits?.(built).map(observed) ?? [] });
  return { ...result, progress: findings.flatMap(({ progress }) => progress?.() ?? []) };
}

/** Returns every unordered pair of these nodes. */
export const pairsOf = (nodes: readonly string[]): readonly (readonly string[])[] =>
  nodes.flatMap((first, i) => nodes.slice(i + 1).map((second) => [first, second]));
