/** Tries each fault at each effect of a request and of its job. Kills are apart, because a restart is expensive. */
import type { Task } from '../sessions/task.ts';
import type { Batch } from './batch.ts';
import { FaultReferences, RECOVERY, withFault, type FaultFinding } from './faults.ts';
import type { Case, Operation } from './plan.ts';

export function* searchFaults(batch: Batch, { setup, step, route }: Operation, kills: boolean): Task {
  const { lab } = batch;
  const script = { setup, a: step, routes: [route] };
  const references = new FaultReferences(lab, script, batch.comparison());
  const horizons = new Set<Case['patience']>();
  const tried = function* (faulty: Case): Task<FaultFinding | undefined> {
    const execution = yield* withFault(lab, faulty);
    const finding = execution.caught && references.judge(faulty, execution);
    if (finding === undefined || horizons.has(faulty.patience)) return finding;
    horizons.add(faulty.patience);
    yield* references.repeat();
    yield* references.collectLate(faulty, false);
    return references.judge(faulty, execution);
  };
  yield* lab.prepare(script);
  yield* references.repeat();
  yield* references.repeat();
  yield* references.checkIdempotence();
  for (const faulty of references.cases(kills)) {
    let finding = yield* tried(faulty);
    // A periodic job may yet repair it.
    const mayRepair = finding?.isIncomplete === true && finding.excuse === undefined && lab.habits.idle.length > 0;
    const final = mayRepair ? { ...faulty, patience: RECOVERY.repair } : faulty;
    if (mayRepair && !batch.hasEnough(finding as FaultFinding)) finding = yield* tried(final);
    if (finding !== undefined) batch.report(final, finding);
  }
}
