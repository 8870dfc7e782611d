/**
 * One search on several workers.
 *
 * Schedules go out in batches and are taken back in their order; failures are looked into meanwhile (sim/search/findings.ts). What comes
 * out depends on how many schedules ran, not on how many workers ran them nor on who was faster. A batch that comes back
 * after a gap, because the search was ended, is thrown away.
 */
import {
  topologyOf,
  type Finding,
  type NemesisProfile,
  type SearchOptions,
  type SearchOutcome,
  type SearchSummary,
} from '../../sim/index.ts';
import { Findings, type Wanted } from '../../sim/search/findings.ts';
import { emptySummary, Tally } from '../../sim/search/tally.ts';
import type { LoadedScenario } from '../load/load-scenario.ts';
import type { SearchProgressInfo } from '../../reports/index.ts';
import type { Interruptible } from './interruptible.ts';
import { lostSchedule, unexplained } from './lost-schedule.ts';
import { SearchPool } from './search-pool.ts';
import { FailureLog, type ShardRecord } from './shard-record.ts';
import { Stop, type Investigation, type SearchSetting } from './search-task.ts';
import { LostWorker } from './watchdog.ts';
import type { Workers } from './workers.ts';

export interface Shard {
  readonly number: number;
  readonly of: number;
}

/** How many of a search's schedules are the shard's. */
export const shareOf = ({ number, of }: Shard, schedules: number): number =>
  Math.max(0, Math.ceil((schedules - (number - 1)) / of));

export interface SearchPlan {
  readonly one: LoadedScenario;
  readonly seed: string;
  /** As `readParams` gives them. */
  readonly params: Readonly<Record<string, unknown>>;
  readonly profiles: readonly NemesisProfile[];
  /** Schedules of the whole search, or Infinity. */
  readonly schedules: number;
  /** Which of them: `number` − 1, then every `of`th. */
  readonly shard: Shard;
  /** Host time after which no further schedule is run, ms. */
  readonly time?: number | undefined;
  readonly jobs: number;
  /** Ends with the first failure. */
  readonly bail: boolean;
  /** Runs spent on minimising one failure; 0: none is minimised. */
  readonly minimiseRuns: number;
  /** Redrawn runs at each instant of a finding's inevitability curve; 0: none. */
  readonly futures: number;
  /** Host time that one run may take, ms. */
  readonly limit: number;
  /** Makes the workers. Default: `jobs` threads of this process. */
  readonly workersFor?: ((setting: SearchSetting) => Workers) | undefined;
}

export interface Observer {
  /** Called now and then, and at each new finding before anybody is told of it. */
  keep(): void;
  /** A schedule has cost its worker. */
  lose(finding: Finding): void;
}

/** A run that takes so many times as long as others will not end; but each has so much time, ms. */
const STUCK = 1_000;
const LEAST_LIMIT_MS = 10_000;

/** Host time between two records of how far it has come, ms. */
const KEEP_MS = 10_000;

export class SearchRun implements Interruptible {
  readonly setting: SearchSetting;
  readonly tally = new Tally();
  readonly findings: Findings;
  /** Those of a shard, for whoever merges it with the others. */
  private readonly failures = new FailureLog();
  /** Digest of each schedule's run, by position in this shard. */
  readonly digests: string[] = [];
  interrupted = false;
  private readonly plan: SearchPlan;
  private readonly observer: Observer;
  /** By index, until they are taken in. */
  private readonly lost = new Map<number, Finding>();
  /** The findings that have been kept, as one text. */
  private kept = '';
  private readonly empty: SearchSummary;
  private readonly pool: Workers;
  private readonly stopFlag: Int32Array<SharedArrayBuffer>;
  private readonly busy = new Set<Promise<void>>();
  private readonly arrived = new Map<number, SearchOutcome>();
  /** Index and property, as one text. */
  private readonly underInvestigation = new Set<string>();
  /** Said by `interrupt`. */
  private tellInterrupted: () => void = () => undefined;
  /** The first error. */
  private broken: { readonly error: unknown } | undefined;
  /** Nothing further is looked into: that has led to errors twice. */
  private helpless = false;
  private batches = 0;
  /** The next position to hand out. */
  private next = 0;
  /** No further schedule is begun. */
  private closed = false;
  /** Nothing further is taken in. */
  private complete = false;
  /** Nobody knows before the first one has run, and so the first tasks hold one each. */
  private msPerSchedule = Infinity;
  private ended: Promise<void> | undefined;
  /** Fulfilled once somebody has interrupted the search. */
  readonly untilInterrupted = new Promise<undefined>((done) => {
    this.tellInterrupted = () => done(undefined);
  });

  /** Throws ConfigError for parameters, and what else makes no sense for the scenario. */
  constructor(plan: SearchPlan, observer: Observer = { keep: () => undefined, lose: () => undefined }) {
    const { scenario, file, bundle } = plan.one;
    this.plan = plan;
    this.observer = observer;
    this.empty = emptySummary(scenario, plan.seed, plan.params, plan.profiles);
    this.stopFlag = new Int32Array(new SharedArrayBuffer(4));
    this.findings = new Findings({
      nodes: topologyOf(scenario, plan.params).nodes,
      minimised: plan.minimiseRuns > 0,
    });
    this.setting = {
      scenario: scenario.name,
      ...(bundle === undefined || file === undefined ? {} : { source: { bundle, file } }),
      seed: plan.seed,
      params: plan.params,
      profiles: plan.profiles.map(({ name }) => name),
      stop: this.stopFlag.buffer,
    };
    this.pool = plan.workersFor?.(this.setting) ?? new SearchPool(this.setting, plan.jobs);
  }

  /** Whether any fault can strike anybody. */
  get hasTargets(): boolean {
    return Object.values(this.empty.reach).some((families) => families.length > 0);
  }

  get progress(): Omit<SearchProgressInfo, 'elapsedMs'> {
    const { schedules, virtualTime } = this.tally;
    return { schedules, virtualTime, findings: this.findings.found.length };
  }

  get summary(): SearchSummary {
    return this.tally.summary(this.empty, this.findings);
  }

  /** Undefined: there is nothing to merge it with. */
  get record(): ShardRecord | undefined {
    const { shard, minimiseRuns, futures } = this.plan;
    if (shard.of === 1) return undefined;
    return { minimiseRuns, futures, failures: this.failures.failures, examined: this.findings.examined };
  }

  indexOf(position: number): number {
    const { number, of } = this.plan.shard;
    return number - 1 + position * of;
  }

  /** Runs to the end. The workers stay for `workers` until `end`. Throws what broke it off; what was found before that is kept. */
  async run(): Promise<void> {
    const { time } = this.plan;
    const timer = time === undefined ? undefined : setTimeout(() => this.windDown(Stop.schedules), time);
    const keeping = setInterval(() => this.observer.keep(), KEEP_MS);
    try {
      for (;;) {
        this.handOut();
        if (this.busy.size === 0) break;
        await Promise.race(this.busy);
      }
    } finally {
      clearTimeout(timer);
      clearInterval(keeping);
    }
    if (this.broken !== undefined) throw this.broken.error;
  }

  interrupt(): void {
    this.interrupted = true;
    this.windDown(Stop.everything);
    this.tellInterrupted();
  }

  /** Workers that have run schedules of this search. */
  get workers(): Workers {
    return this.pool;
  }

  end(): Promise<void> {
    this.ended ??= this.pool.end();
    return this.ended;
  }

  /** Begins no further schedule, and tells the workers how much of what is under way is to end. */
  private stop(stop: number): void {
    this.closed = true;
    Atomics.store(this.stopFlag, 0, Math.max(stop, Atomics.load(this.stopFlag, 0)));
    this.pool.heedStop();
  }

  /** The same, and what was found is looked into no further than it has to be. */
  private windDown(stop: number): void {
    this.stop(stop);
    this.findings.hurry();
  }

  /** An error, the first of which ends the search: in the user's code it would come again. */
  private breakOff(error: unknown): void {
    this.broken ??= { error };
    this.windDown(Stop.everything);
  }

  private handOut(): void {
    const { size } = this.pool;
    const wanted = this.helpless ? [] : this.findings.wanted(size, this.closed || this.left() <= 0);
    for (const one of wanted) {
      const key = `${one.index} ${one.property}`;
      if (this.underInvestigation.has(key)) continue;
      this.underInvestigation.add(key);
      this.follow(this.investigate(one).finally(() => this.underInvestigation.delete(key)));
    }
    while (!this.closed && this.batches < size * 2 && this.left() > 0) this.follow(this.runBatch());
  }

  /** Schedules of this shard that nobody has been given. */
  private left(): number {
    const { schedules, shard } = this.plan;
    return shareOf(shard, schedules) - this.next;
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
    const outcomes = await this.outcomesOf(indices);
    this.batches--;
    for (const [i, outcome] of outcomes.entries()) this.arrived.set(first + i, outcome);
    this.takeIn();
  }

  /** Those of the first of them, when the search is ended meanwhile. One that costs its worker costs no other. */
  private async outcomesOf(indices: readonly number[], again = false): Promise<readonly SearchOutcome[]> {
    if (indices.length === 0) return [];
    try {
      const { outcomes, took } = await this.pool.schedules(indices, again, () => this.patience(this.closed));
      if (outcomes.length > 0) this.msPerSchedule = Math.max(0.1, took / outcomes.length);
      return outcomes;
    } catch (error) {
      if (!(error instanceof LostWorker)) throw error;
      const at = error.begun - 1;
      const index = indices[at] as number;
      const { outcome, finding } = lostSchedule(this.plan.one.scenario, this.optionsAt(index), index, error.message);
      this.lost.set(index, finding);
      this.observer.lose(finding);
      const before = await this.outcomesOf(indices.slice(0, at), true);
      return [...before, outcome, ...(await this.outcomesOf(indices.slice(at + 1), again))];
    }
  }

  private optionsAt(index: number): SearchOptions {
    const { seed, params, profiles } = this.plan;
    return { seed, params, profile: profiles[index % profiles.length] as NemesisProfile };
  }

  /** Host time that a run may take, ms: less when somebody waits for the end. */
  private patience(isEnding: boolean): number {
    const usual = isEnding ? LEAST_LIMIT_MS : Math.max(LEAST_LIMIT_MS, STUCK * this.msPerSchedule);
    return Math.min(this.plan.limit, usual);
  }

  /** Takes what has arrived, in order. */
  private takeIn(): void {
    while (!this.complete) {
      const position = this.digests.length;
      const outcome = this.arrived.get(position);
      if (outcome === undefined) return;
      this.arrived.delete(position);
      this.digests.push(outcome.digest);
      this.tally.add(outcome);
      const failed = this.findings.add(outcome);
      if (failed !== undefined && this.plan.shard.of > 1) this.failures.add(failed);
      this.explainLost(outcome);
      if (!this.plan.bail || outcome.violated.length === 0) continue;
      this.stop(Stop.schedules);
      this.complete = true;
    }
  }

  private keepFindings(): void {
    const found = this.findings.found.map(({ signature, index }) => `${index} ${signature}`).join('\n');
    if (found === this.kept) return;
    this.kept = found;
    this.observer.keep();
  }

  private explainLost({ index, violated: [property = ''] }: SearchOutcome): void {
    const finding = this.lost.get(index);
    if (finding === undefined) return;
    this.lost.delete(index);
    this.findings.answer({ index, property }, { finding, runs: 0 });
    this.keepFindings();
  }

  private async investigate(wanted: Wanted, isLast = false): Promise<void> {
    const inHaste = isLast || this.interrupted || this.broken !== undefined;
    const { minimiseRuns, futures } = inHaste ? { minimiseRuns: 0, futures: 0 } : this.plan;
    try {
      const answer = await this.pool.investigate({ ...wanted, minimiseRuns, futures }, () =>
        this.patience(this.interrupted),
      );
      if (answer.begun)
        this.findings.answer(wanted, inHaste && this.plan.minimiseRuns > 0 ? notMinimised(answer) : answer);
      this.keepFindings();
    } catch (error) {
      if (error instanceof LostWorker) {
        if (!inHaste) return this.investigate(wanted, true);
        const finding = unexplained(this.plan.one.scenario, this.optionsAt(wanted.index), wanted, error.message);
        this.findings.answer(wanted, { finding, runs: 0 });
        return this.keepFindings();
      }
      this.helpless ||= this.broken !== undefined;
      throw error;
    }
  }
}

/** What was given no run at all did not use up its budget: it was interrupted. */
const notMinimised = ({ finding, ...rest }: Investigation): Investigation =>
  finding === undefined
    ? rest
    : { ...rest, finding: { ...finding, minimising: { ...finding.minimising, ended: 'stopped' } } };
