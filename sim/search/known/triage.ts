/**
 * Separates the known findings of a failing schedule from its other failures, by experiment.
 *
 * A schedule that has the faults of an entry runs again without them. The entry explains the violation only if that
 * makes it disappear. Each rerun is triaged in turn, so another cause of the same check is reported from a schedule
 * that lacks the known trigger, and shrinking cannot lead back to it. So is a failure that the known one has masked,
 * for example by ending the run.
 *
 * The result depends only on the trial and the entries, and therefore not on workers or shards. A bug that needs the
 * faults of an entry, and violates its check in the same way, is indistinguishable from it.
 */
import { unlessInvalid } from '../../base/errors.ts';
import { checkIdOf } from '../../check/core/check-id.ts';
import type { Fault } from '../../faults/core/fault.ts';
import { Reanchoring } from '../shrinking/reanchor.ts';
import { otherKinds } from '../shrinking/weaken.ts';
import type { SearchOutcome } from '../coverage/outcome.ts';
import type { SearchSpace } from '../strategies/search.ts';
import { answerOf, Oracle } from '../trials/oracle.ts';
import type { RunCounts } from '../trials/run-counter.ts';
import type { TrialRuns } from '../trials/trial-runs.ts';
import { failuresOf, keyOf, type Trial } from '../trials/trial.ts';
import { violationKind } from '../trials/violation-kind.ts';
import { ANY_FAULT, matches, parseFaultPattern, withoutPattern, type FaultPattern } from './fault-pattern.ts';
import { appliesAtOnce } from './prefer-new.ts';
import { isAbout, violationName, type FindingIdentity } from './known-finding.ts';

/** The outcome of a schedule. `violated` and `ways` list only its new failures. */
export interface TriagedOutcome extends SearchOutcome {
  /** The positions of the scenario's known findings that have occurred. Absent if none has. */
  readonly known?: readonly number[];
  readonly matched?: readonly Match[];
  /** @internal The simulations that it took to get this outcome. Absent if the schedule has lost its worker. */
  readonly runsByPurpose?: RunCounts;
}

/** A problem that the entry at `position` has accepted without naming it, as the entry that names it. */
interface Match {
  readonly position: number;
  readonly identity: FindingIdentity;
}

interface Violation {
  readonly property: string;
  readonly way: string;
  readonly trial: Trial;
  /** For a default check, all its problems in the run. Each has its kind of violation, and then any former name. */
  readonly problems: readonly (readonly string[])[];
}

export class Triage {
  /** The positions of the entries that have occurred. */
  readonly occurred = new Set<number>();
  readonly matched: Match[] = [];
  /** For each check, the first violation that no entry explains. */
  readonly open = new Map<string, Violation>();
  private readonly space: SearchSpace;
  private readonly runs: TrialRuns;
  private readonly entries: readonly FindingIdentity[];
  private readonly beforeRun: (trial: Trial) => void;
  private readonly visited = new Set<string>();

  constructor(
    space: SearchSpace,
    runs: TrialRuns,
    entries: readonly FindingIdentity[],
    beforeRun: (trial: Trial) => void = () => undefined,
  ) {
    this.space = space;
    this.runs = runs;
    this.entries = entries;
    this.beforeRun = beforeRun;
  }

  /** Triages every violation of a trial. */
  visit(trial: Trial): this {
    if (this.visited.has(keyOf(trial))) return this;
    this.visited.add(keyOf(trial));
    const shown = this.runs.of(trial);
    const { result } = shown;
    const reruns = failuresOf(shown, this.space.safetyOnly).flatMap((property) => {
      const verdict = result?.verdicts.find(({ check }) => check === property);
      const way = result === undefined ? '' : violationKind(result, property);
      const violation = { property, way, trial, problems: verdict?.witness?.problems ?? [] };
      for (const [position, entry] of this.entries.entries())
        if (appliesAtOnce(entry, trial.faults.length > 0)) this.noteProblems(violation, position);
      const next = this.open.has(property)
        ? []
        : this.explain(violation, [property, checkIdOf(verdict ?? { check: property })]);
      if (next === undefined) this.open.set(property, violation);
      return next ?? [];
    });
    for (const rerun of reruns) this.visit(rerun);
    return this;
  }

  /** Notes the problems of a run that an entry is about. The caller has found that its faults apply. */
  private noteProblems({ property: check, problems }: Violation, position: number): void {
    const entry = this.entries[position] as FindingIdentity;
    for (const [way = ''] of problems.filter((ways) => isAbout(entry, [check], ...ways))) {
      this.occurred.add(position);
      if (entry.violation !== undefined && isAbout(entry, [check], way)) continue;
      const faults = entry.faults?.length ? { faults: [ANY_FAULT] } : {};
      this.matched.push({ position, identity: { check, violation: violationName(way), ...faults } });
    }
  }

  /** Returns the reruns that remain to be triaged, or undefined if no entry applies. */
  private explain(violation: Violation, names: readonly string[]): readonly Trial[] | undefined {
    const ways = violation.problems.find(([way]) => way === violation.way) ?? [violation.way];
    const candidates = [...this.entries.entries()]
      .filter(([, entry]) => isAbout(entry, names, ...ways))
      .sort(([, a], [, b]) => (a.faults?.length ?? -1) - (b.faults?.length ?? -1));
    for (const weakens of [false, true]) {
      let reruns: readonly Trial[] | undefined;
      // The first entry that applies decides. The others are tested too, because entries can overlap.
      for (const [position, { faults }] of candidates) {
        const patterns = faults?.map((text) => parseFaultPattern(text, 'faults'));
        // If the remaining faults are no valid schedule, nothing shows that the entry is the cause.
        const own = unlessInvalid(() => this.test(violation, position, patterns, weakens));
        // The failure remains without this entry's faults, so its rerun is triaged instead.
        if (reruns === undefined && own !== undefined && !this.occurred.has(position)) return own;
        reruns ??= own;
      }
      if (reruns !== undefined) return reruns;
    }
    return undefined;
  }

  private test(
    violation: Violation,
    position: number,
    patterns: readonly FaultPattern[] | undefined,
    weakens: boolean,
  ): readonly Trial[] | undefined {
    const { nodes } = this.space.nemesis.topology;
    const reruns: Trial[] = [];
    if (patterns?.length === 0) {
      reruns.push({ ...violation.trial, faults: [] });
      if (!this.repeats(violation, reruns[0] as Trial)) return undefined;
    }
    const trial = weakens ? this.weakened(violation.trial, patterns ?? []) : violation.trial;
    if (patterns?.some((pattern) => !trial.faults.some((fault) => matches(pattern, fault, nodes)))) return undefined;
    if (weakens && !this.repeats(violation, trial)) return undefined;
    for (const pattern of patterns ?? []) {
      const rest = { ...trial, faults: withoutPattern(trial.faults, pattern, nodes) };
      const failing = this.repeats(violation, rest) ? rest : this.realigned({ ...violation, trial }, rest);
      if (failing !== undefined) return [failing];
      reruns.push(rest);
    }
    this.occurred.add(position);
    this.noteProblems(violation, position);
    return reruns;
  }

  private repeats({ property, way }: Violation, trial: Trial): boolean {
    this.beforeRun(trial);
    return answerOf(this.runs.of(trial), property, this.space.safetyOnly, way) === 'same';
  }

  /** Removing a fault shifts later steps. Returns `rest` with its aimed faults moved along, if it then fails too. */
  private realigned({ property, way, trial }: Violation, rest: Trial): Trial | undefined {
    const stop = (): boolean => {
      this.beforeRun(rest);
      return false;
    };
    const oracle = new Oracle(this.runs, { property, way, safetyOnly: this.space.safetyOnly, budget: Infinity, stop });
    return rest.faults.length === 0 ? undefined : new Reanchoring(oracle, trial).retry(trial, rest, ['exact']);
  }

  /** An entry has the kinds that shrinking leaves, such as a pause for a crash. Gives the trial's faults those kinds. */
  private weakened(trial: Trial, patterns: readonly FaultPattern[]): Trial {
    const { nodes } = this.space.nemesis.topology;
    const ids = nodes.map(({ id }) => id);
    const formsOf = (fault: Fault): Fault[] => [fault, ...otherKinds(fault, ids).flatMap(formsOf)];
    const isNamed = (fault: Fault): boolean => patterns.some((pattern) => matches(pattern, fault, nodes));
    return { ...trial, faults: trial.faults.map((fault) => formsOf(fault).find(isNamed) ?? fault) };
  }
}

/** Moves the known findings of an outcome from `violated` to `known`, and adds the failures that they have masked. */
export function triaged(
  outcome: SearchOutcome,
  space: SearchSpace,
  runs: TrialRuns,
  entries: readonly FindingIdentity[],
  beforeRun?: (trial: Trial) => void,
): TriagedOutcome {
  if (outcome.violated.length === 0 || entries.length === 0) return outcome;
  const trial = space.trialOf(outcome);
  const { open, occurred, matched } = new Triage(space, runs, entries, beforeRun).visit(trial);
  // The failure did not repeat. Its investigation reports that.
  if (open.size + occurred.size === 0) return outcome;
  return {
    ...outcome,
    violated: [...open.keys()],
    ways: [...open.values()].map(({ way }) => way),
    ...(occurred.size > 0 && { known: [...occurred].sort((a, b) => a - b) }),
    ...(matched.length > 0 && { matched }),
  };
}

/** Triages a schedule that has killed or hung its worker. It cannot run again, so only an entry without faults applies. */
export function triagedLoss(outcome: SearchOutcome, entries: readonly FindingIdentity[]): TriagedOutcome {
  const known = entries.flatMap((entry, i) =>
    entry.faults === undefined && isAbout(entry, outcome.violated, '') ? i : [],
  );
  return known.length === 0 ? outcome : { ...outcome, violated: [], ways: [], known };
}
