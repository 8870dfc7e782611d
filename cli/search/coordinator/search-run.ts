/**
 * Coordinates one search across several workers.
 *
 * Schedules are sent out in batches, and their results are processed in schedule order. Failures are investigated
 * concurrently (sim/search/results/findings.ts). The result depends only on how many schedules ran, not on the number or the
 * speed of the workers. If the search is stopped, batches that come after a gap are discarded.
 */
import { topologyOf, type Finding, type SearchOutcome, type SearchSummary } from '../../../sim/index.ts';
import { Findings, type FailedSchedule } from '../../../sim/search/results/findings.ts';
import { EarlyStop } from '../../../sim/search/results/early-stop.ts';
import { withExperiments } from '../../../sim/search/results/experiment-summary.ts';
import { failureGroups } from '../../../sim/search/results/groups.ts';
import { hasPrograms } from '../../../sim/search/trials/shrink-budget.ts';
import { spacesOf, type Spaces } from '../../../sim/search/repros/repro-search.ts';
import { emptySummary, Tally } from '../../../sim/search/results/tally.ts';
import type { SearchProgressInfo } from '../../../reports/index.ts';
import { verifyProbes, type Checkpoint, type SearchState } from '../files/checkpoint.ts';
import { ExperimentRun, type ExperimentObserver } from './experiment-run.ts';
import { Investigations, type InvestigationObserver } from './investigations.ts';
import type { Interruptible } from './interruptible.ts';
import { lostSchedule, slowSchedule } from './lost-schedule.ts';
import { shareOf, timeLeft, type SearchPlan } from '../base/search-plan.ts';
import { SearchPool } from './search-pool.ts';
import { FailureLog, failuresIn, type ShardRecord } from '../files/shard-record.ts';
import { withoutSparedRoles } from './spared-roles.ts';
import { knownSetting, Stop, type SearchSetting } from '../base/search-task.ts';
import { LostWorker } from '../../host/watchdog.ts';
import type { Workers } from '../base/workers.ts';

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
  readonly tally: Tally;
  readonly findings: Findings;
  readonly experiments: ExperimentRun;
  /** The failures, recorded for `orrery merge` and `--resume`. */
  private readonly failures = new FailureLog();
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
  private readonly earlyStop: EarlyStop;
  private readonly empty: SearchSummary;
  private readonly nodes: ReturnType<typeof topologyOf>['nodes'];
  private readonly pool: Workers;
  private readonly stopFlag: Int32Array<SharedArrayBuffer>;
  private readonly busy = new Set<Promise<void>>();
  private readonly arrived = new Map<number, SearchOutcome>();
  private readonly investigations: Investigations;
  /** Resolves `untilInterrupted`. */
  private notifyInterrupted: () => void = () => undefined;
  /** The first error. */
  private broken: { readonly error: unknown } | undefined;
  /** Whether a run that still made progress has exceeded the shortened timeout. */
  private needsFullTimeout = false;
  private hasRun = false;
  private batches = 0;
  /** The next position to dispatch. */
  private next = 0;
  /** Whether dispatching of new schedules has stopped. */
  private closed = false;
  /** Whether further results are ignored. */
  private complete = false;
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
  constructor(plan: SearchPlan, observer: Observer) {
    const { scenario, file, bundle } = plan.one;
    const { seed, params, profiles, strategy } = plan;
    this.plan = plan;
    this.observer = observer;
    this.tally = new Tally(plan.known);
    this.empty = emptySummary(scenario, seed, params, profiles, strategy);
    const repros = plan.from?.map(({ repro }) => repro);
    this.mixed = spacesOf(scenario, { seed, params, profiles, strategy }, repros);
    this.stopFlag = new Int32Array(new SharedArrayBuffer(4));
    this.nodes = topologyOf(scenario, params).nodes;
    const { nodes } = this;
    const objectives = (this.objectives = plan.bail ? [] : this.mixed.spaceAt(0).objectives);
    this.findings = new Findings({ nodes, objectives, minimised: plan.minimiseRuns > 0, isFrugal: plan.stopsEarly });
    this.earlyStop = new EarlyStop(hasPrograms({ nodes }) ? 'programs' : 'models');
    this.investigations = new Investigations(this, observer);
    this.setting = {
      scenario: scenario.name,
      ...(bundle === undefined || file === undefined ? {} : { source: { bundle, file } }),
      seed,
      params,
      profiles: profiles.map(({ name }) => name),
      strategy,
      ...(plan.needsDigests === true && { needsDigests: true }),
      ...(repros && { repros }),
      ...(plan.sequences && { sequences: plan.sequences }),
      ...knownSetting(plan.known),
      stop: this.stopFlag.buffer,
    };
    // Only one shard counts the exploration, so that merged shards equal a whole search.
    if (plan.explored !== undefined && plan.shard.number === 1) this.tally.coverage = plan.explored;
    this.pool = plan.workersFor?.(this.setting) ?? new SearchPool(this.setting, plan.jobs);
    this.experiments = new ExperimentRun(plan, this.pool, observer);
  }

  /** Whether any fault of the profiles applies to any node. */
  get hasTargets(): boolean {
    return Object.values(this.empty.reach).some((families) => families.length > 0);
  }

  get progress(): Omit<SearchProgressInfo, 'elapsedMs'> {
    const { schedules, virtualTime, coverage } = this.tally;
    const warnings = coverage.routeWarnings?.length ?? 0;
    const shrinking = this.plan.minimiseRuns === 0 || this.isAborted ? {} : this.investigations.progress;
    const findings = failureGroups(this.investigations.found).length + (this.experiments.results?.findings.length ?? 0);
    return { schedules, virtualTime, findings, warnings, ...shrinking, ...this.experiments.progress };
  }

  get summary(): SearchSummary {
    const summary = this.tally.summary(withoutSparedRoles(this.empty, this.nodes), this.findings);
    const { found: findings } = this.investigations;
    const stoppedEarly =
      summary.schedules >= this.planned && this.planned < shareOf(this.plan.shard, this.plan.schedules);
    return withExperiments({ ...summary, findings, ...(stoppedEarly && { stoppedEarly }) }, this.experiments.results);
  }

  /** The number of schedules that this shard is to run, as far as that is known. */
  get planned(): number {
    const { schedules, shard, stopsEarly } = this.plan;
    return Math.min(shareOf(shard, schedules), stopsEarly ? this.earlyStop.end : Infinity);
  }

  /** The data that `orrery merge` needs, or undefined for an unsharded search. */
  get record(): ShardRecord | undefined {
    return this.plan.shard.of === 1 ? undefined : { ...this.state.record, examined: this.findings.examined };
  }

  get state(): SearchState {
    const { minimiseRuns, futures, code, sequences } = this.plan;
    const examined = [...this.investigations.complete.values()];
    return {
      record: {
        minimiseRuns,
        futures,
        objectives: this.objectives,
        failures: this.failures.failures,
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
    await verifyProbes(checkpoint, this.pool, this.plan.limit);
    await this.experiments.resume(checkpoint.record.experiments);
    const { record, probes, digests, lost, schedules } = checkpoint;
    this.tally.restore(checkpoint);
    this.next = schedules;
    this.digests.push(...digests);
    Object.assign(this.uses, record.uses);
    for (const [index, events] of probes) this.probes.set(index, events);
    for (const index of lost) this.lostIndices.add(index);
    for (const failed of failuresIn(record)) {
      this.findings.addFailed(failed);
      this.addFailure(failed);
    }
    this.investigations.restore(record.examined);
  }

  indexOf(position: number): number {
    const { number, of } = this.plan.shard;
    return number - 1 + position * of;
  }

  /**
   * Runs the search to completion. The workers stay available through `workers` until `end` is called. Rethrows the
   * error that aborted the search, if any; earlier findings are kept.
   */
  async run(): Promise<void> {
    const time = timeLeft(this.plan);
    const timeUp = (): void => {
      // The remaining work has a budget of runs, and cutting it short would make the findings depend on the clock.
      if (this.plan.stopsEarly && this.complete) return;
      this.isOutOfTime = !this.complete && !this.isExhausted;
      this.windDown(Stop.schedules);
    };
    const timer = time === undefined ? undefined : setTimeout(timeUp, time);
    const keeping = setInterval(() => this.observer.keep(), KEEP_MS);
    try {
      await this.experiments.run().catch((error: unknown) => this.breakOff(error));
      if (this.experiments.hasBailed) this.closed = this.complete = true;
      if (this.experiments.results?.findings.length) this.earlyStop.addExperiments();
      for (;;) {
        this.dispatch();
        if (this.busy.size === 0) break;
        await Promise.race(this.busy);
      }
    } finally {
      this.hasRun = true;
      clearTimeout(timer);
      clearInterval(keeping);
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

  /** The workers that ran this search's schedules. */
  get workers(): Workers {
    return this.pool;
  }

  end(): Promise<void> {
    this.ended ??= this.pool.end();
    return this.ended;
  }

  get isAborted(): boolean {
    return this.interrupted || this.broken !== undefined;
  }

  /** Stops dispatching schedules, and passes the stop level to the workers. */
  private stop(stop: number): void {
    this.closed = true;
    Atomics.store(this.stopFlag, 0, Math.max(stop, Atomics.load(this.stopFlag, 0)));
    this.pool.propagateStop();
  }

  /** Stops dispatching, and limits investigations to the minimum. */
  private windDown(stop: number): void {
    this.stop(stop);
    this.findings.expedite();
  }

  /** Aborts the search on the first error, because an error in the user's code would recur. */
  private breakOff(error: unknown): void {
    this.broken ??= { error };
    this.windDown(Stop.everything);
  }

  private dispatch(): void {
    const isIdle = this.closed || this.left() <= 0;
    if (this.complete || (isIdle && this.batches === 0)) this.findings.close();
    for (const work of this.investigations.start(isIdle)) this.follow(work);
    while (!this.closed && this.batches < this.pool.size * 2 && this.left() > 0) this.follow(this.runBatch());
  }

  /** Returns the number of this shard's schedules that have not been dispatched. */
  private left(): number {
    return this.planned - this.next;
  }

  private follow(work: Promise<void>): void {
    const followed = work.catch((error: unknown) => this.breakOff(error)).finally(() => this.busy.delete(followed));
    this.busy.add(followed);
  }

  private async runBatch(): Promise<void> {
    const { size: workers, portion } = this.pool;
    const fair = Math.ceil(this.left() / (2 * workers));
    const size = Math.max(1, Math.min(portion.schedules, fair, Math.round(portion.time / this.msPerSchedule)));
    const first = this.next;
    this.next += size;
    this.batches++;
    const indices = Array.from({ length: size }, (_, i) => this.indexOf(first + i));
    const outcomes = await this.outcomesOf(indices).catch((error: unknown) => {
      this.breakOff(error);
      return [];
    });
    this.batches--;
    // Only the workers know how many schedules a systematic search has.
    if (outcomes.length < size && !this.closed && this.plan.strategy === 'systematic')
      this.closed = this.isExhausted = true;
    for (const [i, outcome] of outcomes.entries()) this.arrived.set(first + i, outcome);
    this.processResults();
  }

  /**
   * Returns the outcomes, or a prefix of them if the search stops. If a schedule loses its worker, the rest of the
   * batch runs again.
   */
  private async outcomesOf(indices: readonly number[], again = false): Promise<readonly SearchOutcome[]> {
    if (indices.length === 0) return [];
    const hasFullTimeout = this.needsFullTimeout;
    try {
      const {
        outcomes,
        took,
        uses,
        warnings = [],
      } = await this.pool.schedules(indices, again, () =>
        this.isAborted ? Math.min(GRACE_MS, this.timeout) : this.timeout,
      );
      if (Object.keys(uses ?? {}).some((name) => !Object.hasOwn(this.uses, name)) || this.probes.size === 0)
        for (const { index, events } of outcomes) this.probes.set(index, events);
      Object.assign(this.uses, uses);
      for (const warning of warnings) this.observer.warn(warning);
      if (outcomes.length > 0) this.msPerSchedule = Math.max(0.1, took / outcomes.length);
      this.measured.ms += took;
      this.measured.schedules += outcomes.length;
      return outcomes;
    } catch (error) {
      if (!(error instanceof LostWorker)) throw error;
      if (this.isAborted || this.complete) return [];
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

  /** Processes the results that have arrived, in schedule order. */
  private processResults(): void {
    while (!this.complete) {
      const position = this.tally.schedules;
      const outcome = this.arrived.get(position);
      if (outcome === undefined) return;
      this.arrived.delete(position);
      this.digests.push(this.plan.needsDigests === true ? outcome.digest : NO_DIGEST);
      this.tally.add(outcome);
      const failed = this.findings.add(outcome);
      if (failed !== undefined) this.addFailure(failed);
      this.explainLost(outcome);
      if (this.tally.schedules >= this.planned && this.plan.stopsEarly) this.finishSchedules();
    }
  }

  private addFailure(failed: FailedSchedule): void {
    this.failures.add(failed);
    this.investigations.add(failed);
    this.earlyStop.add(failed);
    if (this.plan.bail) this.finishSchedules();
  }

  /** Ignores the schedules that are still running. */
  private finishSchedules(): void {
    this.stop(Stop.schedules);
    this.complete = true;
  }

  private explainLost({ index, violated: [property = ''] }: SearchOutcome): void {
    const finding = this.lost.get(index);
    if (finding === undefined) return;
    this.lost.delete(index);
    this.investigations.answer({ index, property }, { finding, runs: 0 });
  }
}
