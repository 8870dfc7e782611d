/** Explains a failure before it is shrunk. This runs in the worker that has confirmed it, whose code is already compiled. */
import { parseSchedule, replayOptionsOf, type Finding, type Scenario } from '../../sim/index.ts';
import { evidenceLines } from '../../reports/services/evidence.ts';
import { runExplained } from '../run/service-requests.ts';
import type { InvestigationNote } from './search-task.ts';

export function earlyEvidence(scenario: Scenario, { repro, property, schedule }: Finding): InvestigationNote {
  if (repro === undefined) return {};
  const { seed, params } = repro;
  try {
    const faults = parseSchedule(schedule);
    const result = runExplained(scenario, { ...replayOptionsOf(repro), seed, params, faults });
    if (result.digest !== repro.digest) return {};
    return {
      evidence: evidenceLines(
        result,
        result.verdicts.find(({ check }) => check === property),
      ),
    };
  } catch {
    // Shrinking must continue. The replay for the final report has the same error, and reports it.
    return {};
  }
}
