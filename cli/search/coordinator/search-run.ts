/** Drives the coordinator of a search (sim/search/coordinator.ts) with several workers, and handles time limits and lost workers. */
import { topologyOf, type Finding, type SearchOutcome, type SearchSummary } from '../../../sim/index.ts';
import { Coordinator, isPrimaryFailure, secondaryChecksOf } from '../../../sim/search/coordinator.ts';
import { withExperiments } from '../../../sim/search/results/experiment-summary.ts';
import { failureGroups } from '../../../sim/search/results/groups.ts';
import { filesOf, type Uses } from '../../../harness/load/uses.ts';
import { noteUsedFiles } from '../../host/caller.ts';
import { spacesOf, type Spaces } from '../../../sim/search/repros/neighbourhood.ts';
import { subjectOf, type SearchSubject } from '../../../sim/search/results/tally.ts';
import type { SearchProgressInfo } from '../../../reports/index.ts';
import { verifyProbes, type Checkpoint, type SearchState } from '../files/checkpoint.ts';
import { ExperimentRun, type ExperimentObserver } from './experiment-run.ts';
import { Investigations, type InvestigationObserver } from './investigations.ts';
import type { Interruptible } from './interruptible.ts';
import { lostSchedule, slowSchedule } from './lost-schedule.ts';
import { shareOf, timeLeft, type SearchPlan } from '../../../harness/search/search-plan.ts';
import { SearchPool } from './search-pool.ts';
import { failuresIn, groupFailures, type ShardRecord } from '../../../harness/search/shard-record.ts';
import { knownSetting, settingOf, Stop, type SearchSetting } from '../base/search-task.ts';
import { LostWorker } from '../../../harness/threads/watchdog.ts';
import type { Workers, PlanWithWorkers } from '../base/workers.ts';

export interface Observer extends ExperimentObserver, InvestigationObserver {
  /** Called when a schedule has killed or hung its worker. */
  lose(finding: Finding): void;
}

/** A run counts as hung once it takes this many times as long as the others, but never before LEAST_LIMIT_MS. */
const STUCK = 1_000;
const LEAST_LIMIT_MS = 10_000;

/** In an aborted search, a schedule that has run for this many milliseconds is dropped and counts as not run. */
const GRACE_MS = 10_000;

/** The interval between saves of intermediate results, in milliseconds. */
const KEEP_MS = 10_000;

/** The number of digests that a checkpoint keeps. */
const KEPT_DIGESTS = 5;
/** Stands for the digest of a schedule that ran without hashing. */
export const NO_DIGEST = '-';

export class SearchRun implements Interruptible {
  readonly setting: SearchSetting;
  readonly coordinator: Coordinator;
  readonly experiments: ExperimentRun;
  /** The digests of the schedules' runs, in order. A resumed search lacks the earliest. */
  readonly digests: string[] = [];
  /** The indices of the schedules that killed or hung their worker. */
  readonly lostIndices = new Set<number>();
  /** The files and versions that the runs have used. */
  private readonly uses: Record<string, string> = {};
  private readonly probes = new Map<number, number>();
  interrupted = false;
  /** Whether the time limit has been reached. */
  isOutOfTime = false;
  /** Whether a systematic search has reached the end of its schedules. */
  isExhausted = false;
  readonly plan: SearchPlan;
  private readonly observer: Observer;
  /** The findings of schedules that lost their worker, by index, until their outcomes are processed. */
  private readonly lost = new Map<number, Finding>();
  readonly mixed: Spaces;
  /** The SLOs whose misses are not each shrunk. */
  private readonly objectives: readonly string[];
  private readonly secondary: readonly string[];
  readonly subject: SearchSubject;
  /** They stay available after `run`, until `end` is called. */
  readonly workers: Workers;
  private readonly stopFlag = new Int32Array(new SharedArrayBuffer(4));
  private readonly busy = new Set<Promise<void>>();
  private readonly investigations: Investigations;
  /** Resolves `untilInterrupted`. */
  private notifyInterrupted: () => void = () => undefined;
  /** The first error. */
  private broken: { readonly error: unknown } | undefined;
  /** Whether a run that still made progress has exceeded the shortened timeout. */
  private needsFullTimeout = false;
  private hasRun = false;
  /** The measured time per schedule. It is unknown at first, so the first batches have one schedule each. */
  private msPerSchedule = Infinity;
  /** The total wall-clock time and number of the schedules that have ended. */
  private readonly measured = { ms: 0, schedules: 0 };
  private ended: Promise<void> | undefined;
  /** Resolves when the search is interrupted. */
  readonly untilInterrupted = new Promise<undefined>((done) => {
    this.notifyInterrupted = () => done(undefined);
  });

  /** @throws ConfigError if the parameters or other settings are invalid for the scenario. */
  constructor(plan: PlanWithWorkers, observer: Observer) {
    const { scenario } = plan.one;
    const { seed, params, profiles, strategy, shard } = plan;
    this.plan = plan;
    this.observer = observer;
    this.subject = subjectOf(scenario, seed, params, profiles, strategy);
    const repros = plan.from?.map(({ repro }) => repro);
    this.mixed = spacesOf(scenario, { seed, params, profiles, strategy }, repros);
    this.objectives = plan.bail ? [] : this.mixed.spaceAt(0).objectives;
    this.secondary = secondaryChecksOf(this.mixed.spaceAt(0));
    this.coordinator = new Coordinator({
      ...plan,
      nodes: topologyOf(scenario, params).nodes,
      objectives: this.objectives,
      secondary: this.secondary,
      singlesEnd: this.mixed.spaceAt(0).singlesEnd,
      minimised: plan.minimiseRuns > 0,
      count: shareOf(shard, plan.schedules),
      from: shard.number - 1,
      step: shard.of,
    });
    this.investigations = new Investigations(this, observer);
    this.setting = settingOf(plan.one, {
      seed,
      params,
      profiles: profiles.map(({ name }) => name),
      strategy,
      ...(plan.needsDigests === true && { needsDigests: true }),
      ...(repros && { repros }),
      ...(plan.sequences && { sequences: plan.sequences }),
      ...knownSetting(plan.known),
      stop: this.stopFlag.buffer,
    });
    // Only one shard counts the exploration, so that merged shards equal a whole search.
    if (plan.explored !== undefined && shard.number === 1) this.coordinator.tally.coverage = plan.explored;
    this.workers = plan.workersFor?.(this.setting) ?? new SearchPool(this.setting, plan.jobs);
    this.experiments = new ExperimentRun(plan, this.workers, observer);
  }

  get progress(): Omit<SearchProgressInfo, 'elapsedMs'> {
    const { schedules, virtualTime, coverage } = this.coordinator.tally;
    const warnings = coverage.routeWarnings?.length ?? 0;
    const shrinking = this.plan.minimiseRuns === 0 || this.isAborted ? {} : this.investigations.progress;
    const findings = failureGroups(this.investigations.found).length + (this.experiments.results?.findings.length ?? 0);
    return { schedules, virtualTime, findings, warnings, ...shrinking, ...this.experiments.progress };
  }

  get summary(): SearchSummary {
    const summary = this.coordinator.summary(this.subject);
    return withExperiments({ ...summary, findings: this.investigations.found }, this.experiments.results);
  }

  /** The files and versions that the schedules and the experiments have used. */
  get usedFiles(): Uses {
    return { ...this.experiments.log?.uses, ...this.uses };
  }

  /** The data that `orrery merge` needs, or undefined for an unsharded search. */
  get record(): ShardRecord | undefined {
    return this.plan.shard.of === 1
      ? undefined
      : { ...this.state.record, examined: this.coordinator.findings.examined };
  }

  get state(): SearchState {
    const { minimiseRuns, futures, code, sequences } = this.plan;
    const examined = [...this.investigations.complete.values()];
    return {
      record: {
        minimiseRuns,
        futures,
        objectives: this.objectives,
        failures: groupFailures(this.coordinator.failures),
        examined,
        code,
        uses: this.uses,
        ...(sequences && { sequences }),
        ...(this.experiments.log && { experiments: this.experiments.log }),
      },
      probes: [...this.probes],
      digests: this.digests.slice(-KEPT_DIGESTS),
      lost: [...this.lostIndices],
      stopsEarly: this.plan.stopsEarly === true,
    };
  }

  /**
   * Continues an earlier search. Call it before `run`.
   * @throws Exit if the programs have changed.
   */
  async resume(checkpoint: Checkpoint): Promise<void> {
    await verifyProbes(checkpoint, this.workers, this.plan.limit);
    await this.experiments.resume(checkpoint.record.experiments);
    const { record, probes, digests, lost } = checkpoint;
    this.digests.push(...digests);
    Object.assign(this.uses, record.uses);
    for (const [index, events] of probes) this.probes.set(index, events);
    for (const index of lost) this.lostIndices.add(index);
    // A search that stops early has other budgets for the stages of an investigation.
    const hasSameStages = (checkpoint.stopsEarly === true) === (this.plan.stopsEarly === true);
    const examined = record.examined.filter(({ stage }) => hasSameStages || stage === undefined);
    this.coordinator.restore(checkpoint, failuresIn(record), examined);
    for (const failed of this.coordinator.failures) this.investigations.add(failed);
    for (const one of examined) this.investigations.restore(one);
  }

  /** Runs the search to completion. Rethrows the error that aborted it, if any; earlier findings are kept. */
  async run(): Promise<void> {
    const { coordinator } = this;
    const time = timeLeft(this.plan);
    const timeUp = (): void => {
      // The remaining work has a budget of runs, and cutting it short would make the findings depend on the clock.
      if (this.plan.stopsEarly && coordinator.isComplete) return;
      this.isOutOfTime = !coordinator.isComplete && !this.isExhausted;
      this.windDown(Stop.schedules);
    };
    const timer = time === undefined ? undefined : setTimeout(timeUp, time);
    const keeping = setInterval(() => this.observer.keep(), KEEP_MS);
    try {
      await this.experiments.run().catch((error: unknown) => this.breakOff(error));
      if (this.experiments.results?.findings.length) coordinator.addExperimentFailure();
      for (;;) {
        this.dispatch();
        if (this.busy.size === 0) break;
        await Promise.race(this.busy);
      }
    } finally {
      this.hasRun = true;
      clearTimeout(timer);
      clearInterval(keeping);
      noteUsedFiles(filesOf(this.plan.one, this.usedFiles));
    }
    if (this.broken !== undefined) throw this.broken.error;
  }

  interrupt(): void {
    this.interrupted = true;
    this.notifyInterrupted();
    // The results are final, and saving them as unfinished would replace them while their reports are written.
    if (this.hasRun) return;
    this.experiments.stop();
    this.windDown(Stop.everything);
    // A second signal may end the process before the workers have stopped.
    this.observer.keep();
  }

  end(): Promise<void> {
    return (this.ended ??= this.workers.end());
  }

  get isAborted(): boolean {
    return this.interrupted || this.broken !== undefined;
  }

  /** Stops dispatching schedules, and passes the stop level to the workers. */
  private stop(stop: number): void {
    this.coordinator.stop();
    Atomics.store(this.stopFlag, 0, Math.max(stop, Atomics.load(this.stopFlag, 0)));
    this.workers.propagateStop();
  }

  /** Stops dispatching, and limits investigations to the minimum. */
  private windDown(stop: number): void {
    this.stop(stop);
    this.coordinator.findings.expedite();
  }

  /** Aborts the search on the first error, because an error in the user's code would recur. */
  private breakOff(error: unknown): void {
    this.broken ??= { error };
    this.windDown(Stop.everything);
  }

  private dispatch(): void {
    for (const work of this.investigations.start()) this.follow(work);
    while (this.coordinator.batches < this.workers.size * 2 && this.coordinator.left > 0) this.follow(this.runBatch());
  }

  private follow(work: Promise<void>): void {
    const followed = work.catch((error: unknown) => this.breakOff(error)).finally(() => this.busy.delete(followed));
    this.busy.add(followed);
  }

  private async runBatch(): Promise<void> {
    const { coordinator, plan } = this;
    const { size: workers, portion } = this.workers;
    const fair = Math.ceil(coordinator.left / (2 * workers));
    const size = Math.max(1, Math.min(portion.schedules, fair, Math.round(portion.time / this.msPerSchedule)));
    const outcomes = await this.outcomesOf(coordinator.takeBatch(size)).catch((error: unknown) => {
      this.breakOff(error);
      return [];
    });
    // Only the workers know how many schedules a systematic search has.
    const hasBailed = plan.bail && outcomes.some((outcome) => isPrimaryFailure(outcome, this.secondary));
    if (outcomes.length < size && !hasBailed && !coordinator.isStopped && plan.strategy === 'systematic') {
      this.isExhausted = true;
      coordinator.stop();
    }
    for (const { outcome, failed } of coordinator.addBatch(outcomes)) {
      this.digests.push(plan.needsDigests === true ? outcome.digest : NO_DIGEST);
      if (failed !== undefined) this.investigations.add(failed);
      this.explainLost(outcome);
    }
    if (coordinator.isComplete) this.stop(Stop.schedules);
  }

  /**
   * Returns the outcomes, or a prefix of them if the search stops. If a schedule loses its worker, the rest of the
   * batch runs again.
   */
  private async outcomesOf(indices: readonly number[], again = false): Promise<readonly SearchOutcome[]> {
    if (indices.length === 0) return [];
    const hasFullTimeout = this.needsFullTimeout;
    const timeout = (): number => (this.isAborted ? Math.min(GRACE_MS, this.timeout) : this.timeout);
    const bail = this.plan.bail ? { secondary: this.secondary } : undefined;
    try {
      const { outcomes, took, uses, warnings = [] } = await this.workers.schedules(indices, again, timeout, { bail });
      const hasNewUses = Object.keys(uses ?? {}).some((name) => !Object.hasOwn(this.uses, name));
      if (hasNewUses) noteUsedFiles(filesOf(this.plan.one, uses));
      if (hasNewUses || this.probes.size === 0)
        for (const { index, events } of outcomes) this.probes.set(index, events);
      Object.assign(this.uses, uses);
      for (const warning of warnings) this.observer.warn(warning);
      if (outcomes.length > 0) this.msPerSchedule = Math.max(0.1, took / outcomes.length);
      this.measured.ms += took;
      this.measured.schedules += outcomes.length;
      return outcomes;
    } catch (error) {
      if (!(error instanceof LostWorker)) throw error;
      if (this.isAborted || this.coordinator.isComplete) return [];
      if (error.isSlow && !hasFullTimeout && (this.needsFullTimeout || this.timeout < this.plan.limit)) {
        this.needsFullTimeout = true;
        return this.outcomesOf(indices, again);
      }
      const at = error.begun - 1;
      const outcome = this.lostOutcome(indices[at] as number, error);
      // Every systematic schedule needs the run without faults. If that one is lost, the search cannot continue.
      if (this.plan.strategy === 'systematic' && outcome.schedule.length === 0) this.stop(Stop.schedules);
      const before = await this.outcomesOf(indices.slice(0, at), true);
      return [...before, outcome, ...(await this.outcomesOf(indices.slice(at + 1), again))];
    }
  }

  private lostOutcome(index: number, error: LostWorker): SearchOutcome {
    this.lostIndices.add(index);
    if (error.isSlow) return slowSchedule(this.mixed.spaceAt(index), index, error);
    const { outcome, finding } = lostSchedule(this.mixed.spaceAt(index), index, error, this.setting.known);
    if (outcome.violated.length === 0) return outcome;
    this.lost.set(index, finding);
    this.observer.lose(finding);
    return outcome;
  }

  /** The time after which a run counts as hung, in milliseconds. */
  get timeout(): number {
    const { ms, schedules } = this.measured;
    const stuck = schedules === 0 || this.needsFullTimeout ? Infinity : (STUCK * ms) / schedules;
    return Math.min(this.plan.limit, Math.max(LEAST_LIMIT_MS, stuck));
  }

  private explainLost({ index, violated: [property = ''] }: SearchOutcome): void {
    const finding = this.lost.get(index);
    if (finding === undefined) return;
    this.lost.delete(index);
    this.investigations.answer({ index, property }, { finding, runs: 0 });
  }
}
