/**
 * The failures of a search, taken in the order of their schedules whatever the order in which workers answer.
 *
 * A failure whose drawn faults include all causes of a finding that violates the same property in the same way is that finding once more: minimising it
 * would lead to the same place. Any other is looked into, each property of a run by itself; those next in line already while the
 * first is under way, and what turns out not to be needed is thrown away. So the findings are the same for any number of workers.
 */
import type { NemesisTopology } from '../faults/nemesis/topology.ts';
import { parseSchedule } from '../faults/core/schedule.ts';
import type { Investigated } from './investigate.ts';
import type { SearchOutcome } from './search.ts';
import { causesOf } from './signature.ts';
import { groupFindings, type Finding } from './summary.ts';

export interface FindingsOptions {
  readonly nodes: NemesisTopology['nodes'];
  /** False: failures are told apart by their property alone. */
  readonly minimised: boolean;
}

/** A schedule that violated something, as far as it matters which failures are the same. */
export interface FailedSchedule {
  readonly index: number;
  readonly violated: readonly string[];
  /** In which way each of them is violated. */
  readonly ways: readonly string[];
  /** Kinds and roles of its faults. */
  readonly causes: readonly string[];
}

/** What came of looking into one of its violations. */
export interface Examined extends Investigated {
  readonly index: number;
  readonly property: string;
}

interface Violation {
  readonly property: string;
  readonly way: string;
}

interface Failure {
  readonly index: number;
  readonly causes: readonly string[];
  /** Violated properties that are not yet attributed, and in which way each is violated. */
  readonly open: Violation[];
  /** By property. */
  readonly answers: Map<string, Investigated>;
}

/** A failure that has to be looked into, or may have to. */
export interface Wanted {
  readonly index: number;
  readonly property: string;
}

export class Findings {
  /** Distinct failures so far. */
  found: readonly Finding[] = [];
  /** Failing schedules that did not fail again. */
  readonly notReproduced: number[] = [];
  /** Failures that nobody looked into, because the search ended first. */
  unexamined = 0;
  /** Runs that the investigations took. */
  runs = 0;
  /** The investigations that the findings come from. */
  readonly examined: Examined[] = [];
  private readonly options: FindingsOptions;
  private readonly queue: Failure[] = [];
  private hurried = false;

  constructor(options: FindingsOptions) {
    this.options = options;
  }

  /** Takes what a schedule did. In order of the schedules. Returns what it keeps of a failure. */
  add({ index, violated, ways, schedule }: SearchOutcome): FailedSchedule | undefined {
    if (violated.length === 0) return undefined;
    const failed = { index, violated, ways, causes: causesOf(parseSchedule(schedule), this.options.nodes) };
    this.addFailed(failed);
    return failed;
  }

  /** The same of a schedule that ran elsewhere. */
  addFailed({ index, violated, ways, causes }: FailedSchedule): void {
    const open = violated.map((property, i) => ({ property, way: ways[i] ?? '' }));
    this.queue.push({ index, causes, open, answers: new Map() });
    this.settle();
  }

  answer({ index, property }: Wanted, answer: Investigated): void {
    const failure = this.queue.find((one) => one.index === index);
    failure?.answers.set(property, answer);
    this.settle();
  }

  /** From now on one example for each property is enough. */
  hurry(): void {
    this.hurried = true;
    this.settle();
  }

  /**
   * What to look into next, `most` at most. The first is needed for certain; the others are guesses. With `idle` workers, who
   * have nothing better to do, also those that violate a property which is already being looked into: most of them are the same.
   */
  wanted(most: number, idle: boolean): readonly Wanted[] {
    const wanted: Wanted[] = [];
    for (const { index, open, causes, answers } of this.queue) {
      for (const violation of open) {
        const { property } = violation;
        if (answers.has(property) || this.isKnown(violation, causes)) continue;
        if (idle || wanted.every((one) => one.property !== property)) wanted.push({ index, property });
        if (wanted.length >= (this.hurried ? 1 : most)) return wanted;
      }
    }
    return wanted;
  }

  /** Attributes failures, first come first served, as far as the answers go. */
  private settle(): void {
    for (let failure = this.queue[0]; failure !== undefined; failure = this.queue[0]) {
      while (failure.open.length > 0 && this.attribute(failure)) failure.open.shift();
      if (failure.open.length > 0) return;
      this.queue.shift();
    }
  }

  /** False: it has to wait for an answer. */
  private attribute({ index, causes, open, answers }: Failure): boolean {
    const violation = open[0] as Violation;
    const { property } = violation;
    const known = this.found.find((one) => this.explains(one, violation, causes));
    if (known !== undefined) {
      this.found = this.found.map((one) => (one === known ? { ...one, count: one.count + 1 } : one));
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
    else this.found = groupFindings([...this.found, this.named(finding)]);
    return true;
  }

  private lose(index: number): void {
    if (!this.notReproduced.includes(index)) this.notReproduced.push(index);
  }

  private explains(finding: Finding, { property, way }: Violation, causes: readonly string[]): boolean {
    if (finding.property !== property) return false;
    if (!this.options.minimised) return true;
    return (finding.way ?? '') === way && finding.causes.every((cause) => causes.includes(cause));
  }

  private isKnown(violation: Violation, causes: readonly string[]): boolean {
    return this.found.some(
      (one) => this.explains(one, violation, causes) || (this.hurried && one.property === violation.property),
    );
  }

  /** Without minimising the faults left say nothing about which failure it is. */
  private named(finding: Finding): Finding {
    return this.options.minimised ? finding : { ...finding, signature: finding.property };
  }
}
