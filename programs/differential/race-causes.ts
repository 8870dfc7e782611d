/** Runs the interleavings of a script, and reports one for each cause. */
import type { Task } from '../clients/sessions/task.ts';
import type { Batch } from './batch.ts';
import { intersects } from './calls.ts';
import type { Finding } from './findings.ts';
import type { Case } from './plan.ts';
import type { RaceReferences } from './races.ts';
import { interleaved, type Interleaving } from './races.ts';

interface Failure {
  readonly held: Case;
  readonly finding: Finding;
}

function* failuresAmong(batch: Batch, references: RaceReferences, cases: readonly Interleaving[]): Task<Failure[]> {
  const failures: Failure[] = [];
  for (const [side, held] of cases) {
    const execution = yield* interleaved(batch.lab, side, held);
    if (execution.caught === undefined || execution.exchanges.includes(undefined)) continue;
    batch.interleavings++;
    let finding = references.judge(side, held, execution);
    if (finding !== undefined && references.comparison.needsRepetition(execution)) {
      yield* references.repeat();
      finding = references.judge(side, held, execution);
    }
    if (finding?.excuse !== undefined) batch.report(held, finding);
    else if (finding !== undefined) failures.push({ held, finding });
  }
  return failures;
}

const overlap = (a: Failure, b: Failure): boolean => intersects(a.finding.data, new Set(b.finding.data));

/** Two races of a handler damage separate data. Returns the interleaving with the most differences for each. */
function worstOfEachCause(failures: readonly Failure[]): Failure[] {
  const causes: Failure[] = [];
  for (const one of failures.toSorted((a, b) => a.finding.data.length - b.finding.data.length))
    if (!causes.some((other) => overlap(one, other))) causes.push(one);
  const worstFirst = failures.toSorted((a, b) => b.finding.evidence.cells.length - a.finding.evidence.cells.length);
  return causes.map(
    (cause) => worstFirst.find((one) => causes.every((other) => overlap(one, other) === (other === cause))) ?? cause,
  );
}

/** Returns whether an interleaving is suspect. */
export function* searchInterleavings(batch: Batch, references: RaceReferences, triesAll: boolean): Task<boolean> {
  const preempted = yield* failuresAmong(batch, references, references.cases(triesAll));
  const failures = [...preempted, ...(yield* failuresAmong(batch, references, references.lockstepCases()))];
  const reported = worstOfEachCause(preempted.length > 0 ? preempted : failures);
  // Accepting a finding must not hide the further data that another interleaving damages.
  for (const one of failures) {
    const known = reported.flatMap(({ finding }) => finding.data);
    if (one.finding.data.every((name) => known.includes(name))) continue;
    const { violation, site } = (reported.find((other) => overlap(one, other)) ?? one).finding;
    reported.push({ ...one, finding: { ...one.finding, violation, site } });
  }
  for (const { held, finding } of reported) batch.report(held, finding);
  return reported.length > 0;
}
