/**
 * An exploration of orders on a worker, so that this thread stays free for Ctrl-C. What a strategy does in a run may depend on the
 * runs before it: one exploration is one worker's.
 */
import type { FaultSchedule, OrderRules, SearchSummary } from '../../sim/index.ts';
import { scheduleJson } from '../../sim/index.ts';
import type { SearchProgressInfo } from '../../reports/index.ts';
import { Exit, ExitCode } from '../host/exit-codes.ts';
import type { LoadedScenario } from '../load/load-scenario.ts';
import type { Interruptible } from './interruptible.ts';
import { SearchPool } from './search-pool.ts';
import { ORDER_COUNTERS, Stop, type OrderAnswer, type OrderKeeping } from './search-task.ts';
import type { StrategyChoice } from '../args/order-options.ts';
import { LostWorker } from './watchdog.ts';

export interface OrderPlan {
  readonly one: LoadedScenario;
  readonly seed: string;
  /** As `readParams` gives them. */
  readonly params: SearchSummary['params'];
  /** In place of the scenario's own. */
  readonly faults?: FaultSchedule | undefined;
  readonly strategy: StrategyChoice;
  readonly rules: OrderRules;
  /** Host time after which nothing new is begun, ms. */
  readonly time?: number | undefined;
  /** Judge progress too. */
  readonly liveness: boolean;
  /** Ends with the first failure. */
  readonly bail: boolean;
  /** Runs spent on taking deviations out of one failure; 0: none. */
  readonly minimiseRuns: number;
  /** Host time that one run may take, ms. */
  readonly limit: number;
  readonly keep: OrderKeeping;
}

/** Host time that a run may take when the search is to end, ms. */
const ENDING_LIMIT_MS = 10_000;

export class OrderSearch implements Interruptible {
  interrupted = false;
  private readonly plan: OrderPlan;
  private readonly pool: SearchPool;
  private readonly stopFlag = new Int32Array(new SharedArrayBuffer(4));
  private readonly counters = new Float64Array(new SharedArrayBuffer(8 * ORDER_COUNTERS));

  constructor(plan: OrderPlan) {
    const { scenario, file, bundle } = plan.one;
    this.plan = plan;
    this.pool = new SearchPool(
      {
        scenario: scenario.name,
        ...(bundle === undefined || file === undefined ? {} : { source: { bundle, file } }),
        seed: plan.seed,
        params: plan.params,
        profiles: [],
        stop: this.stopFlag.buffer,
      },
      1,
    );
  }

  get progress(): Omit<SearchProgressInfo, 'elapsedMs'> {
    const [runs = 0, virtualTime = 0, findings = 0] = this.counters;
    return { schedules: runs, virtualTime, findings, unit: 'order' };
  }

  /** Throws Exit when a run costs the worker. What it had found by then is written. */
  async run(): Promise<OrderAnswer> {
    const { time, strategy, rules, faults, liveness, minimiseRuns, bail, keep } = this.plan;
    const timer = time === undefined ? undefined : setTimeout(() => this.stop(), time);
    try {
      const given = faults === undefined ? {} : { faults: scheduleJson(faults) };
      const counters = this.counters.buffer;
      return await this.pool.orders(
        { strategy, rules, ...given, liveness, minimiseRuns, bail, counters, keep },
        () => this.patience,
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

  /** Host time that a run may take, ms: less when somebody waits for the end. */
  private get patience(): number {
    const { limit } = this.plan;
    return Atomics.load(this.stopFlag, 0) === Stop.nothing ? limit : Math.min(limit, ENDING_LIMIT_MS);
  }

  private lost({ message }: LostWorker): Exit {
    const { one, keep } = this.plan;
    const [runs = 0, , findings = 0] = this.counters;
    const kept = findings === 0 ? '' : `; what was found before is in ${keep.path}-*.repro.json`;
    const code = this.interrupted ? ExitCode.interrupted : ExitCode.usage;
    return new Exit(code, `${one.scenario.name}: after ${runs} orders a run ${message}${kept}`);
  }

  private stop(): void {
    Atomics.store(this.stopFlag, 0, Stop.everything);
  }
}
