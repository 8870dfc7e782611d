/**
 * Search coverage: the situations that a search has and has not exercised.
 *
 * It consists of plain counts, so shards can be merged in any order and grouping. It counts faults by kind, role and
 * phase, `sometimes` checks that held, faults without effect, and operations completed under each mix of faults.
 */
import { byName } from '../../base/by-name.ts';
import { checkIdOf } from '../../check/core/check-id.ts';
import { parseSchedule, type FaultSchedule } from '../../faults/core/schedule.ts';
import { FAULT_FAMILIES, type FaultFamily } from '../../faults/core/family.ts';
import { codeUsageOf, type CodeUsage } from '../../run/code-usage.ts';
import type { RunResult } from '../../run/result.ts';
import { mergeCalls, type CallCoverage } from './call-coverage.ts';
import { effectOf, familyOf } from '../../faults/core/traits.ts';
import { mergeFailureOutages, type FailureOutage } from './failure-outages.ts';
import { faultTimesOf, mergeFaultTimes, type FaultTimes } from './fault-times.ts';
import { mergeLineCoverage, type FileCoverage } from './line-coverage.ts';
import { addCounts, sortedCounts, type Counts, type CountTree } from './merge.ts';
import type { SessionSummary } from '../../run/session-summary.ts';
import { mergeSessions } from './session-coverage.ts';
import { mergeReasons, type UndecidedReason } from './undecided-reasons.ts';
import { mergeRouteWarnings, type SearchedWarning } from './route-warnings.ts';
import { mergeActorWarnings, type ActorWarning } from '../../world/guards/actor-warning.ts';
import { mergeVacuity, vacuityOf } from '../../run/vacuity.ts';
import type { Vacuity } from '../../base/diagnostics/vacuity.ts';
import { mergeWorkWarnings, type WorkWarning } from './work-warnings.ts';

/** The number of faults planned for a role in a phase, and the number of those that had an effect. */
export type Cell = Counts<'planned' | 'felt'>;

/** Counts of the situations that the runs of a search exercised. */
export interface Coverage extends CodeUsage {
  readonly schedules: number;
  /** The total virtual time of all runs, in µs. */
  readonly virtualTime: number;
  /**
   * Fault counts by fault kind, target role, and the target's phase when the fault started or ended. A correlated fault
   * or an outage also counts as the crash, pause or isolation that it causes.
   */
  readonly cells: Readonly<Record<string, Readonly<Record<string, Readonly<Record<string, Cell>>>>>>;
  /** For each role and phase, the number of runs in which it was observed. */
  readonly phases: Readonly<Record<string, Readonly<Record<string, number>>>>;
  /** For each `sometimes` check, the number of runs and the number in which it held. */
  readonly sometimes: Readonly<Record<string, Counts<'runs' | 'held'>>>;
  /** For each check, the number of runs in which it had nothing to evaluate. */
  readonly unjudged: Readonly<Record<string, number>>;
  /** The number of runs that had each check, by its title and id. Search files from before release 0.5.0 do not have it. */
  readonly checks?: Readonly<Record<string, Readonly<Record<string, number>>>>;
  /** For each check, the number of runs in which it held and was violated. Search files from before release 0.7.0 do not have it. */
  readonly verdicts?: Readonly<Record<string, Counts<'held' | 'violated'>>>;
  /**
   * For each component and fault family, the number of runs in which such a fault had an effect, and of those that held
   * and that failed. Search files from before release 0.7.0 do not have it.
   */
  readonly targets?: Readonly<Record<string, Readonly<Record<string, Counts<'runs' | 'held' | 'failed'>>>>>;
  /** The reasons why runs were undecided or not evaluated. Absent if there are none. */
  readonly reasons?: readonly UndecidedReason[];
  /** The calls of a systematic search, and the ways in which it has failed them. Absent for other strategies. */
  readonly calls?: readonly CallCoverage[];
  /** The operations that each load generator with sessions reached. */
  readonly sessions?: readonly SessionSummary[];
  /** The problems of routes that fail no run, such as server errors without a fault. */
  readonly routeWarnings?: readonly SearchedWarning[];
  /** The lost or repeated work that no check covers. Absent if there is none. */
  readonly workWarnings?: readonly WorkWarning[];
  /** The outage of each single failure that the search has tried. Only a scenario with `maxSloFailures` has them. */
  readonly outages?: readonly FailureOutage[];
  /** When faults were injected. Absent if there were none, and in search files from before release 0.6.0. */
  readonly faultTimes?: FaultTimes;
  /** The lines of the user's files that never ran. Only the search of a file with custom nodes has them, unless it has failed. */
  readonly files?: readonly FileCoverage[];
  /** The mistakes in the code of actors. Absent if there are none. */
  readonly actorWarnings?: readonly ActorWarning[];
  /** @internal The signs of a vacuous pass that all runs share. */
  readonly vacuity?: Vacuity;
  /** @internal Like `sometimes`, for the run with the scenario's own seed and faults. Absent if it was not made. */
  readonly ownSometimes?: Coverage['sometimes'];
  /** @internal The keys of the scenario's `intended`. */
  readonly intended?: Readonly<Record<string, number>>;
  /** The events of an exercise that only a stricter option would reject, by their description. Absent if there are none. */
  readonly allowed?: Readonly<Record<string, number>>;
  /** The number of schedules that gave different results in two identical runs. Absent if none did. */
  readonly unrepeatable?: number;
  /** For each fault kind, the number of faults planned and the number that had no effect. */
  readonly faults: Readonly<Record<string, Counts<'planned' | 'ineffective'>>>;
  /**
   * For each mix of fault families (`crash+partition`, `none`), the number of runs, started operations and successful
   * operations.
   */
  readonly mixes: Readonly<Record<string, Counts<'runs' | 'begun' | 'ok'>>>;
}

/** The coverage of zero runs. */
export const NO_COVERAGE: Coverage = {
  schedules: 0,
  virtualTime: 0,
  cells: {},
  phases: {},
  sometimes: {},
  unjudged: {},
  faults: {},
  mixes: {},
};

/** Adds two coverages. The operation is associative and commutative, and NO_COVERAGE is its identity. */
export function mergeCoverage(a: Coverage, b: Coverage): Coverage {
  return new CoverageSum().add(a).add(b).total;
}

/** A worker also counts the lines that it runs to shrink a failure, so after a failure they would depend on the workers. */
export function finalCoverage(coverage: Coverage, failures: number): Coverage {
  const { files: _, ...withoutFiles } = coverage;
  return failures > 0 ? withoutFiles : coverage;
}

/** Adds coverages in place, because a search's tables are much larger than those of one schedule. */
export class CoverageSum {
  schedules = 0;
  private readonly counts: CountTree = byName();
  /** The fields that are not plain counts. */
  private details: Partial<Coverage> = {};

  add(coverage: Coverage): this {
    const {
      vacuity,
      faultTimes,
      workWarnings,
      actorWarnings,
      reasons,
      sessions,
      routeWarnings,
      calls,
      outages,
      files,
      ...counts
    } = coverage;
    const { details } = this;
    const before = this.schedules > 0 ? details.vacuity : vacuity;
    const common = counts.schedules > 0 ? mergeVacuity(before, vacuity) : before;
    const times = mergeFaultTimes(details.faultTimes, faultTimes);
    this.details = {
      ...(common && { vacuity: common }),
      ...(times && { faultTimes: times }),
      ...mergeList('workWarnings', details, workWarnings, mergeWorkWarnings),
      ...mergeList('actorWarnings', details, actorWarnings, mergeActorWarnings),
      ...mergeList('reasons', details, reasons, mergeReasons),
      ...mergeList('outages', details, outages, mergeFailureOutages),
      ...(files ? mergeList('files', details, files, mergeLineCoverage) : details.files && { files: details.files }),
      ...mergeList('sessions', details, sessions, mergeSessions),
      ...mergeList('routeWarnings', details, routeWarnings, mergeRouteWarnings),
      ...((details.calls ?? calls) && { calls: mergeCalls([...(details.calls ?? []), ...(calls ?? [])]) }),
    };
    this.schedules += counts.schedules;
    addCounts(this.counts, counts);
    return this;
  }

  /** A copy, which later additions do not change. */
  get total(): Coverage {
    return { ...sortedCounts(this.counts), ...this.details } as Coverage;
  }
}

/** Returns an object with the merged list as its only field, or undefined if the list is empty. */
function mergeList<Field extends keyof Coverage, Item>(
  field: Field,
  earlier: { readonly [_ in NoInfer<Field>]?: readonly Item[] },
  added: readonly Item[] | undefined,
  merge: (items: Item[]) => readonly Item[],
): Partial<Coverage> | undefined {
  const items = [...(earlier[field] ?? []), ...(added ?? [])];
  return items.length === 0 ? undefined : { [field]: merge(items) };
}

/** Returns the coverage of one run. `unjudged` names the checks that had nothing to evaluate. */
export function coverageOf(
  result: RunResult,
  unevaluated: readonly string[] = [],
  planned: FaultSchedule = parseSchedule(result.schedule),
): Coverage {
  const cells = byName<Record<string, Record<string, Cell>>>();
  const faults = byName<Counts<'planned' | 'ineffective'>>();
  for (const { id, effects, struck = [] } of result.faults) {
    const fault = planned.find((one) => one.id === id);
    const kind = fault?.kind ?? id;
    const { planned: before, ineffective } = faults[kind] ?? { planned: 0, ineffective: 0 };
    faults[kind] = { planned: before + 1, ineffective: ineffective + (effects === 0 ? 1 : 0) };
    for (const counted of new Set([kind, fault === undefined ? kind : effectOf(fault)])) {
      for (const { role, phase } of struck) {
        const phases = ((cells[counted] ??= byName())[role] ??= byName());
        const cell = phases[phase] ?? { planned: 0, felt: 0 };
        phases[phase] = { planned: cell.planned + 1, felt: cell.felt + (effects === 0 ? 0 : 1) };
      }
    }
  }
  const phases = byName<Record<string, number>>();
  for (const { role, phase } of result.phases ?? []) (phases[role] ??= byName())[phase] = 1;
  const sometimes = byName<Counts<'runs' | 'held'>>();
  for (const { check, kind, status } of result.verdicts) {
    if (kind === 'sometimes') sometimes[check] = { runs: 1, held: status === 'held' ? 1 : 0 };
  }
  for (const { check, unmet } of result.notApplicable ?? []) if (unmet) sometimes[check] = { runs: 1, held: 0 };
  const checks = byName<Record<string, number>>();
  for (const one of [...result.verdicts, ...(result.notApplicable ?? [])])
    (checks[one.check] ??= byName())[checkIdOf(one)] = 1;
  const families = new Set(planned.map(familyOf));
  const mix = FAULT_FAMILIES.filter((family) => families.has(family)).join('+');
  const faultTimes = faultTimesOf(result);
  const vacuity = vacuityOf(result);
  const allowed = (result.status !== 'violated' && result.exercise?.allowed) || {};
  const ok = result.operations.filter(({ outcome }) => outcome === 'ok').length;
  return {
    schedules: 1,
    virtualTime: result.engine.reached,
    cells,
    phases,
    sometimes,
    unjudged: Object.fromEntries(unevaluated.map((check) => [check, 1])),
    checks,
    ...codeUsageOf(result),
    ...(faultTimes && { faultTimes }),
    ...(result.actorWarnings && { actorWarnings: result.actorWarnings }),
    ...(vacuity && { vacuity }),
    ...(Object.keys(allowed).length > 0 && { allowed }),
    ...(result.sessions && { sessions: mergeSessions(result.sessions) }),
    faults,
    mixes: { [mix === '' ? 'none' : mix]: { runs: 1, begun: result.operations.length, ok } },
  };
}

/** A coverage gap: a fault family that could have affected a role in an observed phase, but never did. */
export interface UnexercisedCell {
  readonly family: FaultFamily;
  readonly role: string;
  readonly phase: string;
}

/** For each role, the fault families that a search can inject into it. */
export type FaultReach = Readonly<Record<string, readonly FaultFamily[]>>;

/** Returns the coverage gaps of the families in `reach`, sorted by family, role and phase. */
export function unexercised(coverage: Coverage, reach: FaultReach): readonly UnexercisedCell[] {
  const felt = new Set<string>();
  for (const [kind, roles] of Object.entries(coverage.cells)) {
    for (const [role, phases] of Object.entries(roles)) {
      for (const [phase, cell] of Object.entries(phases)) {
        if (cell.felt > 0) felt.add(`${familyOf({ kind } as never)}\n${role}\n${phase}`);
        // A torn write is drawn with a crash, but it affects the disk.
        if (cell.felt > 0 && kind === 'torn-write') felt.add(`disk\n${role}\n${phase}`);
      }
    }
  }
  return FAULT_FAMILIES.flatMap((family) =>
    Object.keys(coverage.phases)
      .toSorted()
      .filter((role) => reach[role]?.includes(family) === true)
      .flatMap((role) =>
        Object.keys(coverage.phases[role] ?? {})
          .toSorted()
          .map((phase) => ({ family, role, phase })),
      )
      .filter(({ role, phase }) => !felt.has(`${family}\n${role}\n${phase}`)),
  );
}

/** Returns the sorted names of the `sometimes` checks that held in no run of the search. */
export const neverFired = ({ sometimes }: Coverage): readonly string[] =>
  Object.keys(sometimes)
    .filter((name) => sometimes[name]?.held === 0)
    .sort();
