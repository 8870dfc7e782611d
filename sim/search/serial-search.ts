/** Drives a coordinator on the calling thread, one task at a time. `explore` and the search in a test's process use it. */
import type { Coordinator } from './coordinator.ts';
import type { TriagedOutcome } from './known/triage.ts';
import type { Wanted } from './results/findings.ts';
import type { Investigated } from './results/investigate.ts';
import type { SearchSpace } from './strategies/search.ts';
import type { InvestigationRequest } from './tasks.ts';
import type { InvestigationBudget } from './trials/shrink-budget.ts';

export interface SerialWork {
  readonly budget: InvestigationBudget;
  spaceAt(index: number): SearchSpace;
  /** Called before each schedule. The failures so far are still investigated. */
  shouldStop(index: number): boolean;
  run(space: SearchSpace, index: number): TriagedOutcome;
  investigate(space: SearchSpace, request: InvestigationRequest): Investigated;
}

export type SerialStep =
  | { readonly kind: 'schedule'; readonly outcome: TriagedOutcome }
  | { readonly kind: 'investigated'; readonly failure: Wanted };

/** Yields after each task that the coordinator has processed. Returns whether a systematic search has run all its schedules. */
export function* searchSerially(search: Coordinator, work: SerialWork): Generator<SerialStep, boolean, void> {
  let isExhausted = false;
  for (let task = search.next(); task !== undefined; task = search.next()) {
    if (typeof task === 'number') {
      const space = work.spaceAt(task);
      const shouldStop = work.shouldStop(task);
      isExhausted = !shouldStop && task >= space.size;
      if (shouldStop || isExhausted) search.stop();
      const outcomes = search.isStopped ? [] : [work.run(space, task)];
      for (const { outcome } of search.addBatch(outcomes)) yield { kind: 'schedule', outcome };
    } else {
      const request = { ...task, ...work.budget, schedule: search.findings.scheduleOf(task) };
      search.findings.answer(task, work.investigate(work.spaceAt(task.index), request));
      yield { kind: 'investigated', failure: task };
    }
  }
  return isExhausted;
}
