/**
 * Groups the failures of a search into findings. Failures are processed in schedule order, regardless of the order in
 * which workers finish.
 *
 * A failure counts as a duplicate of a finding if it violates the same check in the same way and its faults include all
 * causes of that finding, because shrinking would give the same result. Any other failure is investigated, separately
 * for each violated check. Queued failures may be investigated speculatively in parallel, and unneeded results are
 * discarded. The findings are therefore the same for any number of workers.
 *
 * A finding that needs no fault has no causes, so it takes every later failure of its kind. Telling them apart would cost
 * a run for each, and would split a race into one finding for every fault that shifts its timing.
 *
 * A finding can stand for several checks and causes, as a single point of failure does. It counts each schedule once.
 */
import type { NemesisTopology } from '../../faults/nemesis/topology.ts';
import { parseSchedule } from '../../faults/core/schedule.ts';
import type { Investigated } from './investigate.ts';
import type { SearchOutcome } from '../strategies/search.ts';
import { causesOf, componentCauses, subjectSignature } from '../trials/signature.ts';
import { groupFindings, joinFindings, type Finding } from './summary.ts';

export interface FindingsOptions {
  /** The scenario's nodes, which give the roles of fault targets. */
  readonly nodes: NemesisTopology['nodes'];
  /** Whether failures are shrunk. If not, they are grouped by check only. */
  readonly minimised: boolean;
}

/** A failing schedule, reduced to the fields needed to detect duplicates. */
export interface FailedSchedule {
  readonly index: number;
  readonly violated: readonly string[];
  /** The kind of violation for each violated check. */
  readonly ways: readonly string[];
  /** The kinds of the schedule's faults, with their target roles and with their components. */
  readonly causes: readonly string[];
}

/** The result of investigating one violation of a schedule. */
export interface Examined extends Investigated {
  readonly index: number;
  readonly property: string;
}

interface Violation {
  readonly property: string;
  readonly way: string;
}

/** A violation that has been investigated, with the causes that it needs and the signature of its finding. */
interface Explanation extends Violation {
  readonly causes: readonly string[];
  readonly signature: string;
}

interface Failure {
  readonly index: number;
  readonly causes: readonly string[];
  /** The faults, unless the schedule ran elsewhere. */
  readonly schedule: SearchOutcome['schedule'] | undefined;
  /** The violations that are not yet attributed to a finding. */
  readonly open: Violation[];
  /** The results of investigations, by check. */
  readonly answers: Map<string, Investigated>;
}

/** A failure that needs to be investigated, or may need to be. */
export interface Wanted {
  readonly index: number;
  readonly property: string;
}

export class Findings {
  /** The indices of failing schedules that did not fail when they were run again. */
  readonly notReproduced: number[] = [];
  /** The number of failures that were not investigated because the search ended first. */
  unexamined = 0;
  /** The number of runs that the investigations used. */
  runs = 0;
  /** The investigations that produced the findings. */
  readonly examined: Examined[] = [];
  private readonly options: FindingsOptions;
  private readonly bySignature = new Map<string, Finding>();
  private readonly queue: Failure[] = [];
  private readonly explanations: Explanation[] = [];
  /** The index of the last schedule that was counted for each signature. */
  private readonly counted = new Map<string, number>();
  private isExpedited = false;

  constructor(options: FindingsOptions) {
    this.options = options;
  }

  /** The distinct failures found so far. */
  get found(): readonly Finding[] {
    return groupFindings([...this.bySignature.values()]);
  }

  /** Adds the outcome of a schedule. Call it in schedule order. Returns the stored record if the schedule failed. */
  add({ index, violated, ways, schedule }: SearchOutcome): FailedSchedule | undefined {
    if (violated.length === 0) return undefined;
    const [faults, { nodes }] = [parseSchedule(schedule), this.options];
    const failed = { index, violated, ways, causes: [...causesOf(faults, nodes), ...componentCauses(faults, nodes)] };
    this.addFailed(failed, schedule);
    return failed;
  }

  /** Adds a failing schedule that ran elsewhere. */
  addFailed({ index, violated, ways, causes }: FailedSchedule, schedule?: SearchOutcome['schedule']): void {
    const open = violated.map((property, i) => ({ property, way: ways[i] ?? '' }));
    this.queue.push({ index, causes, schedule, open, answers: new Map() });
    this.settle();
  }

  /** Returns the faults of a wanted failure, if they are known. */
  scheduleOf({ index }: Wanted): SearchOutcome['schedule'] | undefined {
    return this.queue.find((one) => one.index === index)?.schedule;
  }

  answer({ index, property }: Wanted, answer: Investigated): void {
    const failure = this.queue.find((one) => one.index === index);
    failure?.answers.set(property, answer);
    this.settle();
  }

  /** Limits further investigation to one example per check. */
  expedite(): void {
    this.isExpedited = true;
    this.settle();
  }

  /**
   * Returns up to `most` failures to investigate next. The first is certainly needed, and the others are speculative.
   * If workers are `idle`, it includes failures of a check that is already being investigated, although most of those
   * are duplicates.
   */
  wanted(most: number, idle: boolean): readonly Wanted[] {
    const wanted: Wanted[] = [];
    for (const { index, open, causes, answers } of this.queue) {
      for (const violation of open) {
        const { property } = violation;
        if (answers.has(property) || this.isKnown(violation, causes)) continue;
        if (idle || wanted.every((one) => one.property !== property)) wanted.push({ index, property });
        if (wanted.length >= (this.isExpedited ? 1 : most)) return wanted;
      }
    }
    return wanted;
  }

  /** Attributes queued failures to findings in order, until one has to wait for its investigation. */
  private settle(): void {
    for (let failure = this.queue[0]; failure !== undefined; failure = this.queue[0]) {
      while (failure.open.length > 0 && this.attribute(failure)) failure.open.shift();
      if (failure.open.length > 0) return;
      this.queue.shift();
    }
  }

  /** Attributes the first open violation of a failure. Returns false if its investigation has not finished. */
  private attribute({ index, causes, open, answers }: Failure): boolean {
    const violation = open[0] as Violation;
    const { property } = violation;
    const known = this.explanations.find((one) => this.explains(one, violation, causes));
    if (known !== undefined) {
      const { signature } = known;
      const finding = this.bySignature.get(signature) as Finding;
      this.bySignature.set(signature, { ...finding, count: finding.count + this.count(signature, index) });
      return true;
    }
    if (this.isKnown(violation, causes)) {
      this.unexamined++;
      return true;
    }
    const answer = answers.get(property);
    if (answer === undefined) return false;
    const { finding, runs } = answer;
    this.runs += runs;
    this.examined.push({ index, property, ...answer });
    if (finding === undefined) this.lose(index);
    else this.keep(this.named(finding), violation);
    return true;
  }

  private keep(finding: Finding, { property, way }: Violation): void {
    const { signature, index, triggers: [trigger] = [] } = finding;
    this.explanations.push(
      trigger === undefined
        ? { property, way: finding.way ?? '', causes: finding.causes, signature }
        : { property, way, causes: trigger.causes, signature },
    );
    const earlier = this.bySignature.get(signature);
    const counted = { ...finding, count: this.count(signature, index) };
    this.bySignature.set(signature, earlier === undefined ? counted : joinFindings(earlier, counted));
  }

  /** Returns 1 the first time that a schedule is attributed to a signature, and 0 after that. */
  private count(signature: string, index: number): number {
    const isNew = this.counted.get(signature) !== index;
    this.counted.set(signature, index);
    return Number(isNew);
  }

  private lose(index: number): void {
    if (!this.notReproduced.includes(index)) this.notReproduced.push(index);
  }

  private explains(known: Explanation, { property, way }: Violation, causes: readonly string[]): boolean {
    if (known.property !== property) return false;
    if (!this.options.minimised) return true;
    if (known.signature === subjectSignature(property, way)) return true;
    return known.way === way && known.causes.every((cause) => causes.includes(cause));
  }

  private isKnown(violation: Violation, causes: readonly string[]): boolean {
    return this.explanations.some(
      (one) => this.explains(one, violation, causes) || (this.isExpedited && one.property === violation.property),
    );
  }

  /** Groups unshrunk findings by check only, because their faults do not identify the failure. */
  private named(finding: Finding): Finding {
    return this.options.minimised ? finding : { ...finding, signature: finding.property };
  }
}
