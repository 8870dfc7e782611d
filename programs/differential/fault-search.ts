/** Tries each fault at each effect of a request and of its job. Kills are apart, because a restart is expensive. */
import type { Task } from '../clients/sessions/task.ts';
import type { Batch } from './batch.ts';
import { FaultReferences, RECOVERY, withFault, type FaultFinding } from './faults.ts';
import { isOk } from './lab.ts';
import type { Case, Script } from './plan.ts';
import { shapeOf } from './scripts.ts';

export function* searchFaults(batch: Batch, script: Script, kills: boolean): Task {
  const { lab } = batch;
  const references = new FaultReferences(batch, script);
  const { comparison } = references;
  const isDone = references.isDone.bind(references);
  const hasTimers = [...script.setup, script.a].some((one) => shapeOf(one) in lab.habits.timers);
  const horizons = new Set<Case['patience']>();
  let hasRestarted = false;
  const tried = function* (faulty: Case): Task<readonly [Case, FaultFinding | undefined]> {
    const { starts } = lab.gate;
    const execution = yield* withFault(lab, faulty, isDone);
    const hasCrashed = faulty.action !== 'kill' && lab.gate.starts > starts;
    const found: Case = { ...faulty, isAcknowledged: isOk(execution.exchanges[0]), ...(hasCrashed && { hasCrashed }) };
    const finding = execution.caught && references.judge(faulty, execution);
    if (finding === undefined) return [found, finding];
    yield* references.collectStates();
    const isNewHorizon = !horizons.has(faulty.patience);
    horizons.add(faulty.patience);
    if (comparison.needsRepetition(execution) || isNewHorizon) yield* references.repeat();
    // Waiting is expensive, so only the proof allows for changes by time that the survey has not seen.
    if (hasTimers && isNewHorizon) yield* references.collectLate(faulty, false);
    // Changes in tables that the request does not write may come from the start of the program.
    if (references.foreignTables(execution).length > 0 && lab.gate.starts > starts && !hasRestarted) {
      hasRestarted = true;
      yield* references.collectLate(found, true);
    }
    return [found, references.judge(faulty, execution)];
  };
  yield* lab.prepare(script);
  yield* references.repeat();
  yield* references.repeat();
  yield* references.checkIdempotence();
  for (const faulty of references.cases(kills)) {
    let [found, finding] = yield* tried(faulty);
    // A periodic job may yet repair it.
    if (finding?.isIncomplete === true && finding.excuse === undefined && lab.habits.idle.length > 0) {
      if (batch.hasEnough(finding)) continue;
      [found, finding] = yield* tried({ ...faulty, patience: RECOVERY.repair });
    }
    if (finding !== undefined) batch.report(found, finding);
  }
}
