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
 *
 * A report shows one example for each group (groups.ts), so an investigation can stop at the trigger. After the last
 * schedule, the simplest finding of each group is then shrunk in full.
 */
import type { NemesisTopology } from '../../faults/nemesis/topology.ts';
import { parseSchedule } from '../../faults/core/schedule.ts';
import type { Investigated } from './investigate.ts';
import type { SearchOutcome } from '../coverage/outcome.ts';
import { addCounts, countsIn, totalOf, type RunCounts } from '../trials/run-counter.ts';
import { hasPrograms } from '../trials/shrink-budget.ts';
import { causesOf, componentCauses, subjectSignature } from '../trials/signature.ts';
import { NOT_RECOVERED } from '../trials/violation-kind.ts';
import { failureGroups, kindKey, type FailureGroup } from './groups.ts';
import { groupFindings, type Finding } from './summary.ts';

export interface FindingsOptions {
  /** The scenario's nodes, which give the roles of fault targets. */
  readonly nodes: NemesisTopology['nodes'];
  /** Whether failures are shrunk. If not, they are grouped by check only. */
  readonly minimised: boolean;
  /** The SLOs whose misses are only reduced to their triggers, unless the system does not recover. */
  readonly objectives?: readonly string[] | undefined;
  /** The default checks that must not hide a declared one. They end no search, and have one finding each under `bail`. */
  readonly secondary?: readonly string[] | undefined;
  /**
   * Whether to spend few runs. All failures are then only reduced to their triggers. After the first of its kind, a failure
   * waits for `close`, so that the runs go to those with the fewest kinds of fault.
   */
  readonly isFrugal?: boolean | undefined;
  /** Whether a time limit ends the schedules. Examples are then shrunk after the last of them. */
  readonly isTimed?: boolean | undefined;
  /** Whether some findings are accepted. */
  readonly hasKnown?: boolean | undefined;
}

/** The runs that a frugal search spends on the further triggers of each check. */
const FURTHER_RUNS = { models: 80, programs: 15 } as const;
/** The events that it spends on the further triggers of all checks of models together. */
const FURTHER_EVENTS = 300_000;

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
export interface Examined extends Investigated, Wanted {}

interface Violation {
  readonly property: string;
  readonly way: string;
}

/** A violation that has been investigated, with the causes that it needs and its finding. */
interface Explanation extends Violation {
  readonly causes: readonly string[];
  finding: Finding;
  /** Whether the finding has been shrunk as an example, successfully or not. */
  wasExample?: true;
}

interface Failure {
  readonly index: number;
  readonly causes: readonly string[];
  /** The faults, unless the schedule ran elsewhere. */
  readonly schedule: SearchOutcome['schedule'] | undefined;
  /** The violations that are not yet attributed to a finding. */
  readonly open: Violation[];
  /** Whether it has waited for `close`. */
  readonly isDeferred: boolean;
}

/** A failure that needs to be investigated, or may need to be. */
export interface Wanted {
  readonly index: number;
  readonly property: string;
  /** `trigger` only finds the faults that it needs, and `example` continues from those. By default, both are done at once. */
  readonly stage?: 'trigger' | 'example' | undefined;
}

export const wantedKey = ({ index, property, stage }: Wanted): string => `${index} ${stage ?? 'whole'} ${property}`;

/** The many brief misses of an SLO must not use up the runs for its lasting outages. */
const accountOf = ({ property, way }: Violation): string => `${way === NOT_RECOVERED} ${property}`;

const exampleRequest = ({ finding: { index, property } }: Explanation): Wanted => ({
  index,
  property,
  stage: 'example',
});

/** If the example needs no fault, the faults of an earlier trigger of its kind may only have changed the timing. */
function findingsToShrink({ example, findings, impact }: FailureGroup): readonly Finding[] {
  if (example.schedule.length > 0 || impact === 'slo') return [example];
  return findings.filter((one) => kindKey(one) === kindKey(example));
}

/** Returns the finding that results from shrinking the faults of a trigger further. */
function continued(trigger: Finding, example: Finding | undefined): Finding {
  if (example?.repro === undefined && trigger.repro !== undefined) return trigger;
  const { count, drawn, identities } = trigger;
  return { ...(identities && { identities }), ...(example ?? trigger), count, drawn };
}

export class Findings {
  /** The indices of failing schedules that did not fail when they were run again. */
  readonly notReproduced: number[] = [];
  /** The number of failures that were not investigated because the search ended first. */
  unexamined = 0;
  /** The investigations that produced the findings. */
  readonly examined: Examined[] = [];
  private readonly options: FindingsOptions;
  private queue: Failure[] = [];
  private readonly deferred: Failure[] = [];
  /** The results of investigations, by `wantedKey`. */
  private readonly answers = new Map<string, Investigated>();
  private readonly explanations: Explanation[] = [];
  /** The index of the last schedule that was counted for each signature. */
  private readonly counted = new Map<string, number>();
  /** The kinds of violation that have occurred. */
  private readonly kinds = new Set<string>();
  /** The runs spent on deferred failures, by `accountOf`. */
  private readonly spent = new Map<string, number>();
  private spentEvents = 0;
  /** The runs of all investigations that have ended, and their checks. */
  private readonly answered = { runs: 0, checks: new Set<string>() };
  /** The examples that are being shrunk. */
  private examples: Explanation[] = [];
  private isClosed = false;
  private isExpedited = false;

  constructor(options: FindingsOptions) {
    this.options = options;
  }

  /** The findings so far. */
  get found(): readonly Finding[] {
    return groupFindings(this.explanations.map(({ finding }) => finding));
  }

  /** The runs that the investigations used. */
  get runs(): RunCounts {
    return addCounts(this.examined.map(countsIn));
  }

  /** Adds the outcome of a schedule. Call it in schedule order. Returns the stored record if the schedule failed. */
  add({ index, violated, ways, schedule }: SearchOutcome): FailedSchedule | undefined {
    if (violated.length === 0) return undefined;
    const faults = parseSchedule(schedule);
    const { nodes } = this.options;
    const failed = { index, violated, ways, causes: [...causesOf(faults, nodes), ...componentCauses(faults, nodes)] };
    this.addFailed(failed, schedule);
    return failed;
  }

  /** Adds a failing schedule that ran elsewhere. */
  addFailed({ index, violated, ways, causes }: FailedSchedule, schedule?: SearchOutcome['schedule']): void {
    const open = violated.map((property, i) => ({ property, way: ways[i] ?? '' }));
    const { isFrugal = false, minimised } = this.options;
    const fresh = open.filter((one) => !this.kinds.has(kindKey(one)));
    for (const one of fresh) this.kinds.add(kindKey(one));
    const waiting = isFrugal && minimised && !this.isClosed ? open.filter((one) => !fresh.includes(one)) : [];
    const failure = { index, causes, schedule };
    this.queue.push({ ...failure, open: open.filter((one) => !waiting.includes(one)), isDeferred: false });
    if (waiting.length > 0) this.deferred.push({ ...failure, open: waiting, isDeferred: true });
    this.settle();
  }

  /** Returns the faults from which the investigation of a wanted failure starts, if they are known. */
  scheduleOf(wanted: Wanted): SearchOutcome['schedule'] | undefined {
    if (wanted.stage === 'example') return this.explanationOf(wanted)?.finding.schedule;
    const isWanted = ({ property }: Violation): boolean => property === wanted.property;
    const failure = this.queue.find(({ index, open }) => index === wanted.index && open.some(isWanted));
    const violation = failure?.open.find(isWanted);
    return (violation && this.sharedTrigger(wanted.index, violation)?.schedule) ?? failure?.schedule;
  }

  /** Whether the checks of one schedule are investigated in turn, so that each can start from the trigger of an earlier one. */
  private get sharesTriggers(): boolean {
    // That trigger may be accepted for the later check, and would then hide its other causes.
    return this.options.isFrugal === true && this.options.hasKnown !== true && !hasPrograms(this.options);
  }

  /** Returns the finding of another check in the same schedule, if its faults cause this violation too. */
  private sharedTrigger(index: number, violation: Violation): Finding | undefined {
    return (this.sharesTriggers ? this.explanations : [])
      .map(({ finding }) => finding)
      .find((one) => one.index === index && one.alsoViolates?.map(kindKey).includes(kindKey(violation)));
  }

  /** Takes the result of an investigation, which may not be wanted yet. */
  answer(wanted: Wanted, answer: Investigated): void {
    this.answers.set(wantedKey(wanted), answer);
    this.answered.runs += answer.runs;
    this.answered.checks.add(wanted.property);
    this.settle();
  }

  /** Limits further investigation to one example per check. */
  expedite(): void {
    this.isExpedited = true;
    this.settle();
  }

  /** Declares that no schedule follows. The deferred failures and the examples are then wanted. */
  close(): void {
    if (this.isClosed) return;
    this.isClosed = true;
    this.queue = this.queue.concat(this.deferred.sort((a, b) => a.causes.length - b.causes.length));
    this.settle();
  }

  /**
   * Returns up to `most` failures to investigate next. The first is certainly needed, and the others are speculative.
   * If workers are `idle`, it includes failures of a check that is already being investigated, although most of those
   * are duplicates. Once investigations have taken `allowance` runs, only the first failure of each check is wanted.
   */
  wanted(most: number, idle: boolean, allowance = Infinity): readonly Wanted[] {
    const { runs, checks } = this.answered;
    const wanted = this.examples.map(exampleRequest).filter((one) => !this.answers.has(wantedKey(one)));
    const unsettled = new Set<number>();
    for (const failure of this.queue) {
      for (const violation of failure.open) {
        if (this.isNeedless(failure, violation) || unsettled.has(failure.index)) continue;
        if (this.sharesTriggers) unsettled.add(failure.index);
        if (runs > allowance && checks.has(violation.property)) continue;
        const request = this.requestFor(failure, violation);
        if (this.answerTo(request) !== undefined) continue;
        if (idle || wanted.every(({ property }) => property !== request.property)) wanted.push(request);
        if (wanted.length >= (this.isExpedited ? 1 : most)) return wanted;
      }
    }
    return wanted.slice(0, most);
  }

  private requestFor({ index, isDeferred }: Failure, { property, way }: Violation): Wanted {
    const { minimised, isFrugal = false, isTimed = false, objectives = [] } = this.options;
    const isSloMiss = objectives.includes(property) && way !== NOT_RECOVERED;
    // The default budget of expensive programs only removes faults, so a second stage would repeat the first.
    const isStaged = isDeferred || isSloMiss || ((isFrugal || isTimed) && !hasPrograms(this.options));
    return { index, property, ...(minimised && isStaged && { stage: 'trigger' }) };
  }

  /** A schedule that has lost its worker gets a whole answer, whichever stage was wanted. */
  private answerTo(request: Wanted): Investigated | undefined {
    return this.answers.get(wantedKey(request)) ?? this.answers.get(wantedKey({ ...request, stage: undefined }));
  }

  private explanationOf({ index, property }: Wanted): Explanation | undefined {
    return this.explanations.find(({ finding }) => finding.index === index && finding.property === property);
  }

  /** Attributes queued failures to findings in order, until one has to wait for its investigation. */
  private settle(): void {
    for (let failure = this.queue[0]; failure !== undefined; failure = this.queue[0]) {
      while (failure.open.length > 0 && this.attribute(failure)) failure.open.shift();
      if (failure.open.length > 0) return;
      this.queue.shift();
    }
    if (this.isClosed) this.settleExamples();
  }

  /** A shrunk example may violate fewer checks, which divides its group. The examples are therefore chosen in rounds. */
  private settleExamples(): void {
    do {
      for (let one = this.examples[0]; one !== undefined; one = this.examples[0]) {
        const request = exampleRequest(one);
        const answer = this.answers.get(wantedKey(request));
        if (answer === undefined) return;
        this.examined.push({ ...request, ...answer });
        if (answer.finding === undefined) this.lose(request.index);
        one.finding = continued(one.finding, answer.finding);
        one.wasExample = true;
        this.examples.shift();
      }
      this.examples = failureGroups(this.found)
        .flatMap(findingsToShrink)
        .flatMap((finding) => this.explanationOf(finding) ?? [])
        .filter(({ finding, wasExample }) => finding.minimising.isTriggerOnly === true && wasExample !== true);
    } while (this.examples.length > 0);
  }

  /** Attributes the first open violation of a failure. Returns false if its investigation has not finished. */
  private attribute(failure: Failure): boolean {
    const { index, causes, open, isDeferred } = failure;
    const violation = open[0] as Violation;
    const known = this.explanations.find((one) => this.explains(one, violation, causes));
    if (known !== undefined) {
      const { finding } = known;
      known.finding = { ...finding, count: finding.count + this.count(finding.signature, index) };
      return true;
    }
    if (this.isNeedless(failure, violation)) {
      this.unexamined++;
      return true;
    }
    const request = this.requestFor(failure, violation);
    const answer = this.answerTo(request);
    if (answer === undefined) return false;
    this.examined.push({ ...request, ...answer });
    if (isDeferred) {
      this.spent.set(accountOf(violation), this.spentOn(violation) + answer.runs);
      this.spentEvents += totalOf(countsIn(answer)).events;
    }
    const shared = this.sharedTrigger(index, violation);
    if (answer.finding === undefined) this.lose(index);
    else this.keep(this.named({ ...answer.finding, ...(shared && { drawn: shared.drawn }) }), violation);
    return true;
  }

  private keep(found: Finding, { property, way }: Violation): void {
    const { signature, index, triggers: [trigger] = [] } = found;
    const finding = { ...found, count: this.count(signature, index) };
    this.explanations.push(
      trigger === undefined
        ? { property, way: finding.way ?? '', causes: finding.causes, finding }
        : { property, way, causes: trigger.causes, finding },
    );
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
    if (!this.options.minimised || this.options.secondary?.includes(property)) return true;
    if (known.finding.signature === subjectSignature(property, way)) return true;
    return known.way === way && known.causes.every((cause) => causes.includes(cause));
  }

  private spentOn(violation: Violation): number {
    return this.spent.get(accountOf(violation)) ?? 0;
  }

  /** Returns whether a violation is a duplicate, or there are no runs left for it. */
  private isNeedless({ causes, isDeferred }: Failure, violation: Violation): boolean {
    const subject = hasPrograms(this.options) ? 'programs' : 'models';
    if (isDeferred && this.spentOn(violation) >= FURTHER_RUNS[subject]) return true;
    if (isDeferred && subject === 'models' && this.spentEvents >= FURTHER_EVENTS) return true;
    return this.explanations.some(
      (one) => this.explains(one, violation, causes) || (this.isExpedited && one.property === violation.property),
    );
  }

  /** Groups unshrunk findings by check only, because their faults do not identify the failure. */
  private named(finding: Finding): Finding {
    return this.options.minimised ? finding : { ...finding, signature: finding.property };
  }
}
