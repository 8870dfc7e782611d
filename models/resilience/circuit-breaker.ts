/**
 * A circuit breaker, which stops calling a failing dependency and tries again later (M. Nygard, "Release It!", 2007;
 * resilience4j).
 *
 * While it is *closed*, calls pass and the trip rule observes their outcomes. While it is *open*, calls are rejected
 * immediately, which frees the caller's threads and lets the callee recover. After `openFor`, the next call makes it
 * *half-open*: a limited number of probes pass and all other calls are rejected. The rule then closes or reopens it.
 * Calls that started before the last state change are ignored.
 *
 * It gives no safety guarantee: a rejection is definite, but an earlier call that timed out may have taken effect. Use
 * one breaker per dependency, because a shared one opens for all when one fails. The mark `<name>` records its state
 * over time.
 */
import { CallError, checkOptions, parsePeriod, wholeNumber, checkMethods, type OptionFields } from '../../sim/index.ts';
import type { Duration, Micros } from '../../sim/index.ts';
import { consecutiveFailures } from './consecutive-failures.ts';
import { refused, type Policy, type PolicyHost } from './policy.ts';
import type { ProbeResults, TripRule } from './trip-rule.ts';

export interface CircuitBreakerOptions<S> {
  /**
   * The rule that decides when the circuit opens, such as `errorRate()`.
   * @defaultValue `consecutiveFailures()`
   */
  readonly trip?: TripRule<S>;
  /**
   * How long the circuit stays open before it allows probes. Must be positive.
   * @defaultValue `'60s'`
   */
  readonly openFor?: Duration;
  /**
   * The number of probe calls in the half-open state, at least 1.
   * @defaultValue `10`
   */
  readonly probes?: number;
  /**
   * Returns whether an error counts as a failure of the callee.
   * @defaultValue Every CallError counts.
   */
  readonly isFailure?: (error: CallError) => boolean;
  /**
   * The name of the policy, which prefixes its metrics.
   * @defaultValue `'breaker'`
   */
  readonly name?: string;
}

const CIRCUIT_BREAKER_OPTIONS: OptionFields<CircuitBreakerOptions<never>> = {
  trip: true,
  openFor: true,
  probes: true,
  isFailure: true,
  name: true,
};

export interface CircuitBreakerState<S> {
  mode: 'closed' | 'open' | 'half-open';
  /** The number of state changes so far. Calls that started under an earlier number are ignored. */
  change: number;
  /** The time on the node's clock until which an open circuit stays open. */
  until: Micros;
  /** The number of probes that may still start while half-open. `probed` has the results so far. */
  permits: number;
  probed: ProbeResults;
  rule: S;
}

/**
 * Creates a circuit breaker, which fails calls fast while a dependency is failing and probes it before it resumes.
 * Counters: `<name> opened`, `<name> refused`. Mark: `<name>`. Error code: `breaker-open`.
 * @throws ConfigError if an option is invalid.
 */
export function circuitBreaker<S = { inRow: number }>(
  options: CircuitBreakerOptions<S> = {},
): Policy<CircuitBreakerState<S>> {
  checkOptions(options, CIRCUIT_BREAKER_OPTIONS, 'breaker');
  const { name = 'breaker', probes = 10, isFailure = () => true } = options;
  const trip = options.trip ?? (consecutiveFailures() as unknown as TripRule<S>);
  checkMethods(trip, ['init', 'opens'], `${name}.trip`, 'a rule, such as errorRate()');
  const openFor = parsePeriod(options.openFor ?? '60s', `${name}.openFor`);
  wholeNumber(probes, `${name}.probes`);
  const circuit = new Circuit(trip, openFor, probes);
  return {
    name,
    init: () => circuit.initial(),
    *around(call, scope, host) {
      const { ctx } = host;
      const began = ctx.clock.monotonic;
      const change = host.update((state) => circuit.admit(state, began, host));
      if (change === 0) ctx.mark(host.named(''), 'closed');
      if (change < 0) {
        ctx.count(host.named('refused'));
        throw refused('breaker-open', `the circuit breaker of ${ctx.self.id} is not closed`);
      }
      // Stays undefined if the call is cancelled, which says nothing about the callee.
      let ok: boolean | undefined;
      try {
        const answer = yield* call(scope);
        ok = true;
        return answer;
      } catch (error) {
        ok = error instanceof CallError && !isFailure(error);
        throw error;
      } finally {
        host.update((state) => circuit.ended(state, change, ok, began, host));
      }
    },
  };
}

/** The state machine of a circuit breaker. Holds configuration only, no simulation state. */
class Circuit<S> {
  private readonly trip: TripRule<S>;
  private readonly openFor: Micros;
  private readonly probes: number;

  constructor(trip: TripRule<S>, openFor: Micros, probes: number) {
    this.trip = trip;
    this.openFor = openFor;
    this.probes = probes;
  }

  initial(): CircuitBreakerState<S> {
    const probed = { all: 0, failed: 0, slow: 0 };
    return { mode: 'closed', change: 0, until: 0, permits: 0, probed, rule: this.trip.init() };
  }

  /** Returns the current state number if the call is allowed, and −1 otherwise. */
  admit(state: CircuitBreakerState<S>, now: Micros, host: PolicyHost<unknown>): number {
    if (state.mode === 'open' && now >= state.until) {
      this.become(state, 'half-open', host);
      state.permits = this.probes;
      state.probed = { all: 0, failed: 0, slow: 0 };
    }
    if (state.mode === 'open' || (state.mode === 'half-open' && state.permits === 0)) return -1;
    if (state.mode === 'half-open') state.permits--;
    return state.change;
  }

  ended(
    state: CircuitBreakerState<S>,
    change: number,
    ok: boolean | undefined,
    began: Micros,
    host: PolicyHost<unknown>,
  ): void {
    if (change !== state.change) return;
    const now = host.ctx.clock.monotonic;
    const latency = now - began;
    if (state.mode === 'half-open') {
      if (ok === undefined) state.permits++;
      else this.probed(state, ok, latency, now, host);
    } else if (ok !== undefined && this.trip.opens(state.rule, { ok, latency, now })) {
      this.open(state, now, host);
    }
  }

  private probed(
    state: CircuitBreakerState<S>,
    ok: boolean,
    latency: Micros,
    now: Micros,
    host: PolicyHost<unknown>,
  ): void {
    const { probed } = state;
    probed.all++;
    if (!ok) probed.failed++;
    if (this.trip.isSlow(latency)) probed.slow++;
    const left = this.probes - probed.all;
    if (this.trip.failsAgain(probed, left)) {
      this.open(state, now, host);
    } else if (left === 0) {
      state.rule = this.trip.init();
      this.become(state, 'closed', host);
    }
  }

  private open(state: CircuitBreakerState<S>, now: Micros, host: PolicyHost<unknown>): void {
    state.until = now + this.openFor;
    host.ctx.count(host.named('opened'));
    this.become(state, 'open', host);
  }

  private become(
    state: CircuitBreakerState<S>,
    mode: CircuitBreakerState<S>['mode'],
    { ctx, named }: PolicyHost<unknown>,
  ): void {
    state.mode = mode;
    state.change++;
    ctx.mark(named(''), mode);
    ctx.note(`${named('')} is ${mode}`);
  }
}
