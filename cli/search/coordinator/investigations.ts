/** Has the workers investigate the failures of a search, and keeps their intermediate and complete results. */
import type { Finding } from '../../../sim/index.ts';
import { wantedKey, type Examined, type FailedSchedule, type Wanted } from '../../../sim/search/results/findings.ts';
import type { Coordinator } from '../../../sim/search/coordinator.ts';
import type { Investigated } from '../../../sim/search/results/investigate.ts';
import { groupFindings } from '../../../sim/search/results/summary.ts';
import type { Spaces } from '../../../sim/search/repros/neighbourhood.ts';
import type { SearchProgressInfo } from '../../../reports/index.ts';
import { LostWorker } from '../../../harness/threads/watchdog.ts';
import type { SearchPlan } from '../../../harness/search/search-plan.ts';
import type { InvestigationListener, InvestigationNote, ScheduleJson } from '../base/search-task.ts';
import type { Workers } from '../base/workers.ts';
import { notMinimised, unshrunkFinding } from './lost-schedule.ts';

export interface InvestigationObserver {
  /** Saves the results. */
  keep(): void;
  /** Called in schedule order for the first failure of each check. `note` then receives each better example. */
  expect(failure: Wanted): void;
  note(best: Finding): void;
}

/** The search whose failures are investigated. */
export interface Search {
  readonly plan: Pick<SearchPlan, 'minimiseRuns' | 'futures' | 'countsEvents' | 'followsCost' | 'limit'>;
  readonly workers: Pick<Workers, 'size' | 'investigate'>;
  readonly coordinator: Coordinator;
  readonly mixed: Spaces;
  /** Whether it has been interrupted or has met an error. */
  readonly isAborted: boolean;
  /** The time after which a run counts as hung, in milliseconds. */
  readonly timeout: number;
}

export class Investigations {
  /** The investigations that nothing has cut short, by `wantedKey`. A resumed search reuses them. */
  readonly complete = new Map<string, Examined>();
  private readonly search: Search;
  private readonly observer: InvestigationObserver | undefined;
  /** The latest news of each investigation in progress, by `wantedKey`. */
  private readonly running = new Map<string, InvestigationNote>();
  /** The index of each check's first failure. That one is always investigated, for any number of workers. */
  private readonly firsts = new Map<string, number>();
  /** The best example of each check's first failure. It counts until that has been attributed to a finding. */
  private readonly drafts = new Map<string, Finding>();
  /** A key that identifies the set of findings last saved. */
  private kept = '';
  /** Whether investigations have stopped, which happens after an error in an aborted search. */
  private isStopped = false;

  constructor(search: Search, observer?: InvestigationObserver) {
    this.search = search;
    this.observer = observer;
  }

  /** The findings, including the confirmed failures that are still being shrunk. */
  get found(): readonly Finding[] {
    const { found, examined } = this.search.coordinator.findings;
    const settled = new Set(examined.filter((one) => this.isFirst(one)).map(({ property }) => property));
    return groupFindings([...found, ...[...this.drafts.values()].filter(({ property }) => !settled.has(property))]);
  }

  /** The progress of the oldest investigation. */
  get progress(): Pick<SearchProgressInfo, 'shrinking' | 'shrunk'> {
    const [{ best, runs = 0 } = {}] = this.running.values();
    return {
      shrinking: this.running.size,
      ...(best && runs > 0 && { shrunk: { from: best.drawn.length, to: best.schedule.length, runs } }),
    };
  }

  /** Adds a failing schedule, in schedule order. */
  add({ index, violated }: FailedSchedule): void {
    for (const property of violated.filter((one) => !this.firsts.has(one)).sort()) {
      this.firsts.set(property, index);
      this.observer?.expect({ index, property });
    }
  }

  /** Takes an investigation of an earlier search. A first failure is announced again, which keeps its printed repro. */
  restore(examined: Examined): void {
    this.complete.set(wantedKey(examined), examined);
    if (examined.finding !== undefined && this.isFirst(examined)) this.observer?.note(examined.finding);
  }

  /** Starts the wanted investigations that are not running. */
  start(): readonly Promise<void>[] {
    const { coordinator, workers, isAborted } = this.search;
    return (this.isStopped ? [] : coordinator.wanted(workers.size)).flatMap((one) => {
      const key = wantedKey(one);
      if (this.running.has(key) || (isAborted && one.stage === 'example')) return [];
      this.running.set(key, {});
      return this.investigate(one, coordinator.findings.scheduleOf(one)).finally(() => this.running.delete(key));
    });
  }

  answer(failure: Wanted, answer: Investigated): void {
    if (!this.search.isAborted) this.complete.set(wantedKey(failure), { ...failure, ...answer });
    if (answer.finding !== undefined && this.isFirst(failure)) {
      this.drafts.set(failure.property, answer.finding);
      this.observer?.note(answer.finding);
    }
    this.search.coordinator.findings.answer(failure, answer);
    this.keepFindings();
  }

  private isFirst({ index, property, stage }: Wanted): boolean {
    return this.firsts.get(property) === index && stage !== 'example';
  }

  private note(failure: Wanted, note: InvestigationNote): void {
    const key = wantedKey(failure);
    if (this.running.has(key)) this.running.set(key, { ...this.running.get(key), ...note });
    if (!this.isFirst(failure) || note.best === undefined) return;
    this.drafts.set(failure.property, note.best);
    this.keepFindings();
    this.observer?.note(note.best);
  }

  private keepFindings(): void {
    const found = this.found
      .map(({ signature, index, minimising }) => `${index} ${minimising.ended} ${signature}`)
      .join('\n');
    if (found === this.kept) return;
    this.kept = found;
    this.observer?.keep();
  }

  private async investigate(wanted: Wanted, schedule: ScheduleJson | undefined, isLast = false): Promise<void> {
    const { search } = this;
    const { plan, workers, mixed } = search;
    const isUrgent = isLast || search.isAborted;
    const { minimiseRuns, futures } = isUrgent ? { minimiseRuns: 0, futures: 0 } : plan;
    try {
      const { countsEvents, followsCost } = plan;
      const request = { ...wanted, schedule, minimiseRuns, futures, countsEvents, followsCost };
      const listener: InvestigationListener = {
        isReported: this.isFirst(wanted),
        note: (note) => this.note(wanted, note),
      };
      const timeout = (): number => (minimiseRuns === 0 ? plan.limit : search.timeout);
      const { uses: _, warnings: __, ...answer } = await workers.investigate(request, timeout, listener);
      if (answer.begun) this.answer(wanted, isUrgent && plan.minimiseRuns > 0 ? notMinimised(answer) : answer);
    } catch (error) {
      if (!(error instanceof LostWorker)) {
        this.isStopped ||= search.isAborted;
        throw error;
      }
      const { best, runs = 0 } = this.running.get(wantedKey(wanted)) ?? {};
      if (isUrgent && best !== undefined) return this.answer(wanted, { finding: best, runs });
      if (!isUrgent) return this.investigate(wanted, schedule, true);
      const finding = unshrunkFinding(mixed.spaceAt(wanted.index), wanted, { message: error.message, schedule });
      this.answer(wanted, { finding, runs: 0 });
    }
  }
}
