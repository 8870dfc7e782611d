/** Performs the steps of a measurement of tolerances (sim/search/tolerances.ts) with local workers. */
import type { SearchProgressInfo } from '../../../reports/index.ts';
import { amountText, TIMING_NAMES } from '../../../reports/search/timing-texts.ts';
import type { Warning } from '../../../sim/base/diagnostics/warning.ts';
import type { TriagedOutcome } from '../../../sim/search/known/triage.ts';
import type { ToleranceSearch, ToleranceStep } from '../../../sim/search/tolerances.ts';
import { exitIfLost } from '../../host/lost-runs.ts';
import type { Interruptible } from './interruptible.ts';
import type { SearchPool } from './search-pool.ts';

function describeStep({ kind, timing }: ToleranceStep): string {
  if ('assumed' in timing) return 'the suggested assumptions';
  return `${TIMING_NAMES[timing.kind]} ${kind === 'bisect' ? 'below' : 'at'} ${amountText(timing.kind, timing.amount)}`;
}

export class ToleranceRun implements Interruptible {
  interrupted = false;
  readonly warnings: Warning[] = [];
  private readonly search: ToleranceSearch;
  private readonly pool: SearchPool;
  private readonly timeout: () => number;
  private readonly done = { schedules: 0, virtualTime: 0, step: '' };

  constructor(search: ToleranceSearch, pool: SearchPool, limit: number) {
    this.search = search;
    this.pool = pool;
    this.timeout = () => limit;
  }

  get progress(): Omit<SearchProgressInfo, 'elapsedMs'> {
    const { step, ...done } = this.done;
    return { ...done, findings: this.search.failures.size, ...(step && { step }) };
  }

  /**
   * Calls `save` whenever the examples may have changed.
   * @throws Exit if a run kills or hangs its worker.
   */
  async run(save: () => void): Promise<void> {
    const steps = this.search.steps();
    try {
      for (let next = steps.next(); next.done !== true;) {
        const step = next.value;
        this.done.step = describeStep(step);
        const answer = await this.answerTo(step);
        // A search that was cut short has not passed.
        if (this.interrupted && step.kind !== 'bisect') return;
        next = steps.next(answer);
        if (step.kind === 'bisect') save();
      }
    } catch (error) {
      throw exitIfLost(error, this.done.step);
    } finally {
      this.done.step = '';
    }
  }

  interrupt(): void {
    this.interrupted = true;
  }

  private async answerTo(step: ToleranceStep): Promise<unknown> {
    if (step.kind === 'schedules') return this.outcomesOf(step);
    if (step.kind === 'aim') return this.pool.aim(step, this.timeout);
    return (await this.pool.bisect(step, this.timeout)).failure;
  }

  /** Each worker takes the next schedule, until an earlier one has failed. */
  private async outcomesOf(step: Extract<ToleranceStep, { kind: 'schedules' }>): Promise<readonly TriagedOutcome[]> {
    const all: TriagedOutcome[] = [];
    const errors: unknown[] = [];
    let next = 0;
    let end = step.count;
    const work = async (): Promise<void> => {
      while (next < end && !this.interrupted) {
        const position = next++;
        try {
          const ran = await this.pool.schedules([step.from + position], false, this.timeout, { timing: step.timing });
          const outcome = (all[position] = ran.outcomes[0] as TriagedOutcome);
          this.warnings.push(...(ran.warnings ?? []));
          this.done.schedules++;
          this.done.virtualTime += outcome.virtualTime;
          if (this.search.failureIn(outcome) === undefined) continue;
        } catch (error) {
          errors[position] = error;
        }
        end = Math.min(end, position + 1);
      }
    };
    await Promise.all(Array.from({ length: this.pool.size }, work));
    // An error after the first failure does not count, because fewer workers would not have met it.
    if (errors[end - 1] !== undefined) throw errors[end - 1];
    return all.slice(0, end);
  }
}
