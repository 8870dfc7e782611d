/**
 * A health checker that probes addresses periodically and reports to name servers. An address changes state after
 * `threshold` consecutive contrary results. A higher `up` keeps a flapping address out of service (hysteresis).
 *
 * Checkers are not coordinated, and each starts at a random offset.
 */
import {
  CallError,
  checkOptions,
  defineModel,
  oneOf,
  parsePeriod,
  s,
  wholeNumber,
  type Actor,
  type Context,
  type Duration,
  type Flow,
  type Micros,
  type NodeRef,
  type OptionFields,
} from '../../sim/internal.ts';
import { CatchUp, type CatchUpOptions } from './catch-up.ts';
import type { CheckedProtocol, NameServerProtocol } from './dns-protocol.ts';

export interface HealthCheckerOptions {
  /** The addresses to check. */
  readonly targets: readonly NodeRef<CheckedProtocol>[];
  /** The name servers that receive the results. */
  readonly notify: readonly NodeRef<NameServerProtocol>[];
  /**
   * The interval between checks. Route 53's fast interval is 10 s. Must be positive.
   * @defaultValue `'30s'`
   */
  readonly interval?: Duration;
  /**
   * The timeout for each check. Must be positive.
   * @defaultValue `'6s'` (4 s to connect and 2 s to respond).
   */
  readonly timeout?: Duration;
  /**
   * The number of consecutive failed checks that marks an address as unhealthy.
   * @defaultValue `3`
   */
  readonly threshold?: number;
  /**
   * The number of consecutive successful checks that marks an address as healthy again.
   * @defaultValue The value of `threshold`.
   */
  readonly up?: number;
  /**
   * Whether a check is an `ask` that reads a new key instead of a `health` call. It then passes caches, and fails with
   * the components behind the address.
   * @defaultValue `false`
   */
  readonly deep?: boolean;
  /**
   * Keeps a recovered address unhealthy until the replicas in its region have caught up.
   * @defaultValue The replication lag does not matter.
   */
  readonly catchUp?: CatchUpOptions;
  /**
   * The verdict of a restarted checker on each address. With `unknown`, it reports none until a threshold is reached.
   * @defaultValue `'healthy'`
   */
  readonly afterCrash?: 'healthy' | 'unknown';
  /**
   * The role of the node.
   * @defaultValue `'checker'`
   */
  readonly role?: string;
}

const OPTIONS: OptionFields<HealthCheckerOptions> = {
  targets: 'a list of addresses',
  notify: 'a list of name servers',
  interval: true,
  timeout: true,
  threshold: true,
  up: true,
  deep: true,
  catchUp: true,
  afterCrash: true,
  role: true,
};

export interface HealthCheckerState {
  /**
   * For each address, the current verdict and the number of consecutive checks that contradict it. While the verdict is
   * unknown, `unconfirmed` is the number of further failures that make it unhealthy.
   */
  readonly found: { isHealthy: boolean; against: number; unconfirmed?: number }[];
}

/**
 * Creates a node that runs a periodic health check of each address and reports the results to name servers, as in Route
 * 53. Counters: `checks`, `failures`, and `lagging` for checks that passed while the address's data was too old.
 * @throws ConfigError if an option is invalid.
 */
export function healthChecker(options: HealthCheckerOptions): Actor<HealthCheckerState, Record<never, never>> {
  checkOptions(options, OPTIONS, 'healthChecker');
  const { targets, role = 'checker' } = options;
  const afterCrash = oneOf(options.afterCrash ?? 'healthy', ['healthy', 'unknown'], 'healthChecker.afterCrash');
  const checks = new Checks(options);
  const init = (): HealthCheckerState => ({ found: targets.map(() => ({ isHealthy: true, against: 0 })) });
  const unknown = (): HealthCheckerState => ({
    found: targets.map(() => ({ isHealthy: false, against: 0, unconfirmed: checks.threshold })),
  });
  return defineModel<HealthCheckerState, Record<never, never>>({
    role,
    init,
    ...(afterCrash === 'unknown' ? { recover: unknown } : {}),
    start(_state, ctx) {
      for (const index of targets.keys()) ctx.spawn(checks.watch(index, ctx));
    },
  });
}

type CheckerContext = Context<HealthCheckerState>;
type Verdict = HealthCheckerState['found'][number];

/** Holds configuration only, no simulation state. */
class Checks {
  readonly threshold: number;
  private readonly options: HealthCheckerOptions;
  private readonly interval: Micros;
  private readonly timeout: Micros;
  private readonly up: number;
  private readonly catchUp: CatchUp | undefined;

  constructor(options: HealthCheckerOptions) {
    this.options = options;
    this.interval = parsePeriod(options.interval ?? s(30), 'healthChecker.interval');
    this.timeout = parsePeriod(options.timeout ?? s(6), 'healthChecker.timeout');
    this.threshold = wholeNumber(options.threshold ?? 3, 'healthChecker.threshold');
    this.up = wholeNumber(options.up ?? this.threshold, 'healthChecker.up');
    this.catchUp = options.catchUp && new CatchUp(options.catchUp);
  }

  *watch(index: number, ctx: CheckerContext): Flow {
    let due: Micros = ctx.clock.monotonic + ctx.random.int(this.interval);
    for (;;) {
      yield* ctx.sleep(Math.max(0, due - ctx.clock.monotonic));
      ctx.spawn(this.check(index, ctx));
      due = Math.max(due + this.interval, ctx.clock.monotonic);
    }
  }

  private *check(index: number, ctx: CheckerContext): Flow {
    const { catchUp, timeout } = this;
    const { targets, deep } = this.options;
    const target = targets[index] as NodeRef<CheckedProtocol>;
    ctx.count('checks');
    let answers = true;
    try {
      yield* deep === true
        ? ctx.forward(target, 'ask', { op: 'read', key: `${ctx.self.id}@${ctx.clock.monotonic}` }, { timeout })
        : ctx.call(target, 'health', {}, { timeout });
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
      ctx.count('failures');
      answers = false;
    }
    const isRecovering = ctx.update(({ found }) => this.note(found[index] as Verdict, answers));
    this.report(index, ctx);
    if (!isRecovering || catchUp === undefined) return;
    const isCurrent = yield* catchUp.isCurrent(target, ctx);
    if (!isCurrent) ctx.count('lagging');
    ctx.update(({ found }) => {
      const { isHealthy, against } = found[index] as Verdict;
      // Another check may have failed or succeeded in the meantime.
      if (!isHealthy && against >= this.up) found[index] = { isHealthy: isCurrent, against: isCurrent ? 0 : against };
    });
    this.report(index, ctx);
  }

  /** Counts the result of a check. Returns whether the address would be healthy again but for its data. */
  private note(own: Verdict, answers: boolean): boolean {
    own.against = answers === own.isHealthy ? 0 : own.against + 1;
    const isDue = own.against >= (answers ? this.up : this.threshold);
    if (own.unconfirmed !== undefined && !answers && --own.unconfirmed === 0) delete own.unconfirmed;
    if (!isDue) return false;
    if (answers && this.catchUp !== undefined) return true;
    if (own.unconfirmed !== undefined) delete own.unconfirmed;
    Object.assign(own, { isHealthy: answers, against: 0 });
    return false;
  }

  private report(index: number, ctx: CheckerContext): void {
    const { isHealthy, unconfirmed } = ctx.state.found[index] as Verdict;
    if (unconfirmed !== undefined) return;
    const { id: target } = this.options.targets[index] as NodeRef;
    for (const server of this.options.notify) ctx.send(server, 'report', { checker: ctx.self.id, target, isHealthy });
  }
}
