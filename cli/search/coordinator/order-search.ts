/**
 * Runs an order search on a worker, so that the main thread can handle Ctrl-C. It uses a single worker, because a
 * strategy's choices may depend on its earlier runs.
 */
import { scheduleJson, type FaultSchedule } from '../../../sim/index.ts';
import type { SearchProgressInfo } from '../../../reports/index.ts';
import { Exit, ExitCode } from '../../host/exit-codes.ts';
import type { Interruptible } from './interruptible.ts';
import { SearchPool } from './search-pool.ts';
import { ORDER_COUNTERS, settingOf, Stop, type OrderRequest, type OrderResult } from '../base/search-task.ts';
import type { SearchPlan } from '../../../harness/search/search-plan.ts';
import { LostWorker } from '../../../harness/threads/watchdog.ts';
import { lossText } from '../../host/lost-runs.ts';

export interface OrderPlan
  extends Pick<SearchPlan, 'one' | 'seed' | 'params' | 'time' | 'limit'>, Omit<OrderRequest, 'faults' | 'counters'> {
  /** Faults that replace the scenario's own. */
  readonly faults?: FaultSchedule | undefined;
}

export class OrderSearch implements Interruptible {
  interrupted = false;
  private readonly plan: OrderPlan;
  private readonly pool: SearchPool;
  private readonly stopFlag = new Int32Array(new SharedArrayBuffer(4));
  private readonly counters = new Float64Array(new SharedArrayBuffer(8 * ORDER_COUNTERS));

  constructor(plan: OrderPlan) {
    const { one, seed, params } = (this.plan = plan);
    this.pool = new SearchPool(settingOf(one, { seed, params, stop: this.stopFlag.buffer }), 1);
  }

  get progress(): Omit<SearchProgressInfo, 'elapsedMs'> {
    const [runs = 0, virtualTime = 0, findings = 0] = this.counters;
    return { schedules: runs, virtualTime, findings, unit: 'order' };
  }

  /**
   * Runs the search.
   * @throws Exit if a run kills or hangs the worker. Earlier findings are already on disk.
   */
  async run(): Promise<OrderResult> {
    const { time, strategy, rules, faults, liveness, minimiseRuns, bail, keep } = this.plan;
    const timer = time === undefined ? undefined : setTimeout(() => this.stop(), time);
    try {
      const given = faults === undefined ? {} : { faults: scheduleJson(faults) };
      const counters = this.counters.buffer;
      return await this.pool.orders(
        { strategy, rules, ...given, liveness, minimiseRuns, bail, counters, keep },
        () => this.plan.limit,
      );
    } catch (error) {
      throw error instanceof LostWorker ? this.lost(error) : error;
    } finally {
      clearTimeout(timer);
    }
  }

  interrupt(): void {
    this.interrupted = true;
    this.stop();
  }

  end(): Promise<void> {
    return this.pool.end();
  }

  private lost(loss: LostWorker): Exit {
    const { one, keep } = this.plan;
    const [runs = 0, , findings = 0] = this.counters;
    const kept = findings === 0 ? '' : `; earlier findings are in ${keep.path}-*.repro.json`;
    const code = this.interrupted ? ExitCode.interrupted : loss.isSlow ? ExitCode.undecided : ExitCode.usage;
    return new Exit(code, `${one.scenario.name}: after ${runs} orders a run ${lossText(loss)}${kept}`);
  }

  private stop(): void {
    Atomics.store(this.stopFlag, 0, Stop.everything);
  }
}
