/**
 * A health checker that probes addresses periodically and reports to name servers. An address changes state after
 * `threshold` consecutive contrary results. A higher `up` keeps a flapping address out of service (hysteresis).
 *
 * Checkers are not coordinated, and each starts at a random offset.
 */
import { CallError, checkOptions, defineActor, parsePeriod, renamedTo, s, wholeNumber } from '../../sim/index.ts';
import type { Actor, Context, Duration, Flow, Micros, NodeRef, OptionFields } from '../../sim/index.ts';
import type { CheckedProtocol, NameServerProtocol } from './dns-protocol.ts';

export interface HealthCheckerOptions {
  /** The addresses to check. */
  readonly targets: readonly NodeRef<CheckedProtocol>[];
  /** The name servers that receive the results. Required. */
  readonly notify?: readonly NodeRef<NameServerProtocol>[];
  /** @deprecated Use `notify`. */
  readonly tells?: readonly NodeRef<NameServerProtocol>[];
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
   * The role of the node.
   * @defaultValue `'checker'`
   */
  readonly role?: string;
}

const OPTIONS: OptionFields<HealthCheckerOptions> = {
  targets: 'a list of addresses',
  notify: 'a list of name servers',
  tells: renamedTo('notify'),
  interval: true,
  timeout: true,
  threshold: true,
  up: true,
  role: true,
};

export interface HealthCheckerState {
  /** For each address, the current verdict and the number of consecutive checks that contradict it. */
  readonly found: { isHealthy: boolean; against: number }[];
}

/**
 * Creates a node that runs a periodic health check of each address and reports the results to name servers, as in Route
 * 53. Counters: `checks`, `failures`.
 * @throws ConfigError if an option is invalid.
 */
export function healthChecker(given: HealthCheckerOptions): Actor<HealthCheckerState, Record<never, never>> {
  const options = checkOptions(given, OPTIONS, 'healthChecker');
  const { targets, notify = [], role = 'checker' } = options;
  const interval = parsePeriod(options.interval ?? s(30), 'healthChecker.interval');
  const timeout = parsePeriod(options.timeout ?? s(6), 'healthChecker.timeout');
  const threshold = wholeNumber(options.threshold ?? 3, 'healthChecker.threshold');
  const up = wholeNumber(options.up ?? threshold, 'healthChecker.up');

  function* check(index: number, ctx: Context<HealthCheckerState>): Flow {
    const target = targets[index] as NodeRef<CheckedProtocol>;
    ctx.count('checks');
    let answers = true;
    try {
      yield* ctx.call(target, 'health', {}, { timeout });
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
      ctx.count('failures');
      answers = false;
    }
    const isHealthy = ctx.update(({ found }) => {
      const own = found[index] as HealthCheckerState['found'][number];
      own.against = answers === own.isHealthy ? 0 : own.against + 1;
      if (own.against >= (answers ? up : threshold)) Object.assign(own, { isHealthy: answers, against: 0 });
      return own.isHealthy;
    });
    for (const server of notify) ctx.send(server, 'report', { checker: ctx.self.id, target: target.id, isHealthy });
  }

  function* watch(index: number, ctx: Context<HealthCheckerState>): Flow {
    let due: Micros = ctx.clock.monotonic + ctx.random.int(interval);
    for (;;) {
      yield* ctx.sleep(Math.max(0, due - ctx.clock.monotonic));
      ctx.spawn(check(index, ctx));
      due = Math.max(due + interval, ctx.clock.monotonic);
    }
  }

  return defineActor<HealthCheckerState, Record<never, never>>({
    role,
    init: () => ({ found: targets.map(() => ({ isHealthy: true, against: 0 })) }),
    start(_state, ctx) {
      for (const index of targets.keys()) ctx.spawn(watch(index, ctx));
    },
  });
}
