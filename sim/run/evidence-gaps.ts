/** Finds the reasons why a run without a violation is no evidence: a fault that hit nothing, or a check that saw nothing. */
import { diagnostic, type Diagnostic } from '../base/diagnostics/diagnostic.ts';
import { exceptionFor } from '../base/diagnostics/exceptions.ts';
import { vacuityGaps } from '../base/diagnostics/vacuity.ts';
import { skippedBySeed } from '../check/core/applicability.ts';
import type { Check, RunView } from '../check/core/check.ts';
import { clearIfFound, suspectFields } from '../check/core/missing-fields.ts';
import type { Verdict } from '../check/core/verdict.ts';
import type { FaultSchedule } from '../faults/core/schedule.ts';
import { familyOf } from '../faults/core/traits.ts';
import type { World } from '../world/world.ts';
import type { ChangedRun } from './rerun.ts';
import type { FaultOutcome } from './result.ts';
import { callVacuity } from './vacuity.ts';
import { type Micros } from '../base/time.ts';

export interface EndedRun {
  readonly world: World;
  readonly view: RunView;
  /** The listed checks that apply to a run with these faults. */
  readonly declared: readonly Check[];
  readonly planned: FaultSchedule;
  readonly faults: readonly FaultOutcome[];
  /** Whether the user has chosen the faults. Those that a search or a property generates need not hit anything. */
  readonly isListed: boolean;
  /** Absent if the fields that the checks read need not be examined. */
  readonly rerun: ChangedRun | undefined;
}

/** Returns a function that says why a fault is untested, if it is. */
function missFinder(
  { world, faults, view }: EndedRun,
  verdicts: readonly Verdict[],
): (id: string) => string | undefined {
  const linked = new Set([...world.network.table.ends()].flat());
  const isUnused = (id: string): boolean => {
    const { index, guard, actor } = world.named(id);
    // The code of a user may be tested on its disk alone.
    return linked.size > 0 && !linked.has(index) && guard === undefined && actor.spec.process === undefined;
  };
  // A fault after the load can still violate a check of stored data.
  const measuresOnlyRequests = verdicts.every(({ kind }) => kind === 'slo') && !world.history.isDropped;
  const isAfterLoad = (at: Micros): boolean =>
    measuresOnlyRequests &&
    view.operations.every(({ outcome, completedAt }) => outcome !== 'pending' && completedAt < at);
  return (id) => {
    const { at, effects, nodes } = faults.find((one) => one.id === id) as FaultOutcome;
    if (at >= view.end) return 'begins after the end of the run';
    if (effects === 0) return 'had no effect';
    if (nodes.length > 0 && nodes.every(isUnused)) return 'hits only nodes that never send or get a message';
    return isAfterLoad(at) ? 'begins after the last request' : undefined;
  };
}

/** A fault on a component is one fault per instance. It has had an effect if any of them has. */
function missedFaults(run: EndedRun, verdicts: readonly Verdict[]): readonly Diagnostic[] {
  const { world, planned, faults } = run;
  // A clock fault has moved the clock, even if the node rightly never reads it.
  const timed = planned.filter((fault) => fault.after === undefined && familyOf(fault) !== 'clock');
  if (timed.length === 0) return [];
  const groups = new Map(world.nodes.map(({ id, role, component }) => [id, component?.name ?? role]));
  const byGroup = (field: string, value: unknown): unknown =>
    field === 'id' ? undefined : (groups.get(value as string) ?? value);
  const problemOf = missFinder(run, verdicts);
  const missed = [...Map.groupBy(timed, (fault) => JSON.stringify(fault, byGroup)).values()].filter((alike) =>
    alike.every(({ id }) => problemOf(id) !== undefined),
  );
  return missed.flat().flatMap(({ id }) => {
    if (exceptionFor(world.exceptions, { code: 'fault-without-effect', subject: id })) return [];
    const fault = `fault ${id} (${faults.find((one) => one.id === id)?.text})`;
    return diagnostic(
      'fault-missed',
      id,
      `${fault} ${problemOf(id)}, so it is untested. Change its target or its time`,
    );
  });
}

function missingFields({ world, view, rerun }: EndedRun, verdicts: readonly Verdict[]): readonly Diagnostic[] {
  if (rerun === undefined) return [];
  const held = verdicts.filter(({ status }) => status === 'held').map(({ check }) => check);
  const isExempt = (check: string): boolean =>
    exceptionFor(world.exceptions, { code: 'constant-check', subject: check }) !== undefined;
  const suspects = new Set(suspectFields(world, view, held).filter(({ check }) => !isExempt(check)));
  if (suspects.size === 0) return [];
  let laterView: RunView | undefined;
  const begun = (check: Check): Check => ({ ...check, begin: (later) => check.begin((laterView = later)) });
  const repeat = rerun({
    checks: (declared) => declared.map(begun),
    prepare: (later) => clearIfFound(later, () => laterView, suspects),
  });
  return repeat === undefined
    ? []
    : [...suspects].map(({ check, message }) => diagnostic('missing-field', check, message));
}

/** A run without any check is a measurement, which needs no evidence. */
export function evidenceGaps(run: EndedRun, verdicts: readonly Verdict[]): readonly Diagnostic[] {
  const { world, declared, planned, isListed } = run;
  if (verdicts.some(({ kind, status }) => status === 'violated' && kind !== 'sometimes')) return [];
  if (!isListed) return missingFields(run, verdicts);
  const skipped = skippedBySeed(declared, verdicts, world.conditions);
  if (verdicts.length === 0) return skipped;
  return [
    ...skipped,
    ...missedFaults(run, verdicts),
    ...missingFields(run, verdicts),
    ...(planned.length === 0 ? vacuityGaps(callVacuity(world), [], 'this run') : []),
  ];
}
