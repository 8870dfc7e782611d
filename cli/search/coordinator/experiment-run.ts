/**
 * Runs the experiments that precede the fault schedules of a search: the survey, its batches, and the proofs of their
 * suspects. The log determines which runs are needed (sim/search/results/experiment-log.ts). This class only keeps the workers
 * busy with them until they are done or must stop.
 */
import { setMaxListeners } from 'node:events';
import type { Warning } from '../../../sim/base/diagnostics/warning.ts';
import { canonicalJson, type Finding } from '../../../sim/index.ts';
import {
  ownsBatch,
  proofName,
  SURVEY,
  wantedRuns,
  type ExperimentLog,
  type ExperimentRequest,
} from '../../../sim/search/results/experiment-log.ts';
import { resultsOf, type ExperimentResults } from '../../../sim/search/results/experiment-summary.ts';
import type { SearchProgressInfo } from '../../../reports/index.ts';
import { LostWorker, TIMED_OUT } from '../../../harness/threads/watchdog.ts';
import { lossText, exitIfLost } from '../../host/lost-runs.ts';
import { conflictingUses } from '../../../harness/load/uses.ts';
import { rejectChanges } from '../files/checkpoint.ts';
import { timeLeft, type SearchPlan } from '../../../harness/search/search-plan.ts';
import { SearchPool } from './search-pool.ts';
import type { Experimented } from '../base/search-task.ts';
import type { Workers } from '../base/workers.ts';
import { CALLER } from '../../host/caller.ts';
import { optionName } from '../../../harness/host/option-names.ts';

export interface ExperimentObserver {
  /** Saves the results. It is called periodically, and for each new finding before that is reported. */
  keep(): void;
  /** Called for each warning of a run about the scenario's set-up. */
  warn(warning: Warning): void;
  /** Called for each finding of an experiment. The worker that has recorded its run stays free until this resolves. */
  prove(finding: Finding): Promise<void>;
}

/** The share of the time after the exploration that the experiments get, if schedules follow them. */
const TIME_SHARE = 0.7;

const BAILED = `the search stopped at its first failure${CALLER.isForTest ? '' : ' (--bail)'}`;

export class ExperimentRun {
  /** It is undefined if the search has no experiments. */
  log: ExperimentLog | undefined;
  isOutOfTime = false;
  private readonly plan: SearchPlan;
  private readonly workers: Workers;
  private readonly observer: ExperimentObserver;
  /** The runs in progress, by name. */
  private readonly busy = new Map<string, Promise<void>>();
  private readonly stopping = new AbortController();
  private readonly untilStopped = new Promise<undefined>((done) =>
    this.stopping.signal.addEventListener('abort', () => done(undefined)),
  );
  private isRunning = false;

  constructor(plan: SearchPlan, workers: Workers, observer: ExperimentObserver) {
    this.plan = plan;
    this.workers = workers;
    this.observer = observer;
    // Each run in progress on a fleet has a listener.
    setMaxListeners(0, this.stopping.signal);
    this.log = plan.hasExperiments === true ? { runs: {}, uses: {} } : undefined;
  }

  get results(): ExperimentResults | undefined {
    return this.log && resultsOf(this.log, this.owns, this.plan.known?.entries);
  }

  /** Whether the search ends here because of `--bail`. */
  get hasBailed(): boolean {
    return this.plan.bail === true && (this.results?.findings.length ?? 0) > 0;
  }

  get progress(): Pick<SearchProgressInfo, 'experiments'> {
    const { log, results } = this;
    if (!(this.isRunning || this.hasBailed) || log === undefined || results === undefined) return {};
    const batches = log.runs[SURVEY]?.report?.batches.filter((_, batch) => this.owns(batch)).length ?? 0;
    const done = batches - wantedRuns(log, this.owns).batches.length;
    return { experiments: { batches, done, executions: results.summary.executions } };
  }

  /**
   * Continues from an earlier log, and tries its lost runs again. The survey is repeated, because only a run shows which
   * files the programs use.
   * @throws Exit if they have changed.
   */
  async resume(earlier: ExperimentLog | undefined): Promise<void> {
    const survey = earlier?.runs[SURVEY]?.report;
    if (this.log === undefined || earlier === undefined || survey === undefined) return;
    const { outcome, uses } = await this.ask(this.survey).catch((error: unknown) => {
      throw exitIfLost(error, this.plan.one.scenario.name);
    });
    rejectChanges(conflictingUses(earlier.uses, uses));
    if (canonicalJson(outcome) !== canonicalJson({ report: survey })) rejectChanges(['experiments']);
    const finished = Object.entries(earlier.runs).filter(([, { isLost }]) => isLost !== true);
    this.log = { runs: Object.fromEntries(finished), uses: earlier.uses };
  }

  /** Rethrows the first error other than a lost run. Earlier findings are kept. */
  async run(): Promise<void> {
    const time = timeLeft(this.plan);
    const share = this.plan.schedules === 0 ? 1 : TIME_SHARE;
    const timeUp = (): void => {
      this.isOutOfTime = this.wanted().length > 0;
      this.stop(`the experiments used up their share of the time limit (${optionName(CALLER, 'time')})`);
    };
    const timer = time === undefined ? undefined : setTimeout(timeUp, share * time);
    this.isRunning = true;
    try {
      for (this.dispatch(); this.busy.size > 0; this.dispatch()) await Promise.race(this.busy.values());
    } finally {
      this.isRunning = false;
      this.stopping.abort();
      clearTimeout(timer);
    }
  }

  /** Abandons the runs in progress, and starts no others. */
  stop(reason?: string): void {
    if (this.stopping.signal.aborted) return;
    this.log &&= { ...this.log, stopped: reason };
    this.stopping.abort();
  }

  private readonly owns = (batch: number): boolean => ownsBatch(this.plan.shard, batch);

  private get survey(): ExperimentRequest {
    const { sequences = [], from } = this.plan;
    const proofs = from?.flatMap(({ repro }) => repro.experiment?.plan ?? []);
    const task = {
      stage: 'survey' as const,
      plan: { ...(sequences.length > 0 && { sequences }), ...(proofs && { proofs }) },
    };
    return { name: SURVEY, seedSuffix: SURVEY, task };
  }

  /** Returns the runs that can start or have started, the most urgent first. */
  private wanted(): readonly ExperimentRequest[] {
    const { log, plan } = this;
    if (log === undefined) return [];
    if (log.runs[SURVEY] === undefined) return [this.survey];
    const { proofs, batches } = wantedRuns(log, this.owns, plan.known?.entries);
    // Proofs run one at a time with --bail, so that the first finding does not depend on the workers.
    return [...(plan.bail ? proofs.slice(0, 1) : proofs), ...batches];
  }

  private dispatch(): void {
    if (this.hasBailed) this.stop(BAILED);
    if (this.stopping.signal.aborted) return;
    // A fleet learns of further workers only when they take tasks. Locally, a waiting batch would delay a proof.
    const most = this.workers.size * (this.workers instanceof SearchPool ? 1 : 2);
    for (const request of this.wanted()) {
      const { name } = request;
      if (this.busy.size >= most || this.busy.has(name)) continue;
      this.busy.set(
        name,
        this.perform(request).finally(() => this.busy.delete(name)),
      );
    }
  }

  private ask(request: ExperimentRequest): Promise<Experimented> {
    return this.workers.experiment(request, () => this.plan.limit, this.stopping.signal);
  }

  private async perform(request: ExperimentRequest): Promise<void> {
    const answered = this.ask(request).catch((error: unknown): Experimented => {
      if (error instanceof LostWorker) return { outcome: { failure: stallText(error), isLost: true } };
      throw error;
    });
    const answer = await Promise.race([this.untilStopped, answered]);
    const { log, observer } = this;
    if (answer === undefined || log === undefined) return;
    const { outcome, uses, warnings = [] } = answer;
    this.log = { ...log, runs: { ...log.runs, [request.name]: outcome }, uses: { ...log.uses, ...uses } };
    for (const warning of warnings) observer.warn(warning);
    observer.keep();
    const finding = this.results?.findings.find(
      ({ experiment }) => experiment && proofName(experiment) === request.name,
    );
    if (finding === undefined) return;
    if (this.hasBailed) this.stop(BAILED);
    await observer.prove(finding);
    observer.keep();
  }
}

/** The timeout of an experiment restarts whenever it makes progress. */
const stallText = (lost: LostWorker): string => lossText(lost).replace(TIMED_OUT, 'made no progress for');
