/** The intermediate and complete results of the investigations of a search. */
import type { Finding } from '../../../sim/index.ts';
import type { Examined, FailedSchedule, Wanted } from '../../../sim/search/results/findings.ts';
import type { SearchProgressInfo } from '../../../reports/index.ts';
import { failureKey, type InvestigationNote } from '../base/search-task.ts';

export class Investigations {
  /** The latest news of each investigation in progress, by `failureKey`. */
  readonly running = new Map<string, InvestigationNote>();
  /** The investigations that nothing has cut short, by `failureKey`. A resumed search reuses them. */
  readonly complete = new Map<string, Examined>();
  /** The index of each check's first failure. That one is always investigated, for any number of workers. */
  private readonly firsts = new Map<string, number>();
  /** The best example of each check's first failure, until it has been attributed to a finding. */
  private readonly drafts = new Map<string, Finding>();

  /** Adds a failing schedule, in schedule order. Returns the failures of the checks that fail for the first time. */
  add({ index, violated }: FailedSchedule): readonly Wanted[] {
    const properties = violated.filter((property) => !this.firsts.has(property));
    for (const property of properties) this.firsts.set(property, index);
    return properties.sort().map((property) => ({ index, property }));
  }

  isFirst({ index, property }: Wanted): boolean {
    return this.firsts.get(property) === index;
  }

  note(failure: Wanted, note: InvestigationNote): void {
    const key = failureKey(failure);
    if (this.running.has(key)) this.running.set(key, { ...this.running.get(key), ...note });
    if (note.best !== undefined && this.isFirst(failure)) this.drafts.set(key, note.best);
  }

  settle(failure: Wanted): void {
    this.drafts.delete(failureKey(failure));
  }

  get unsettled(): readonly Finding[] {
    return [...this.drafts.values()];
  }

  /** The progress of the oldest investigation. */
  get progress(): Pick<SearchProgressInfo, 'shrinking' | 'shrunk'> {
    const [{ best, runs = 0 } = {}] = this.running.values();
    return {
      shrinking: this.running.size,
      ...(best && runs > 0 && { shrunk: { from: best.drawn.length, to: best.schedule.length, runs } }),
    };
  }
}
