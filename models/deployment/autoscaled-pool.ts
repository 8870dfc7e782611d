/**
 * An autoscaled pool of replicas. A proxy measures the in-flight requests and periodically sets the replica count so
 * that each replica has `target` of them (desired-replicas.ts). By Little's law, in-flight requests = arrival rate ×
 * latency, so this measures load for any kind of request.
 *
 * Capacity arrives late: a step in load is detected at the next evaluation and handled once the new replicas have
 * started. Until then the existing replicas are overloaded, unless `target` leaves headroom. To avoid flapping, the
 * pool scales down only to the highest count desired during `stabilise`.
 *
 * Requests go to the replica with the fewest in flight. A dead replica always has the fewest, so one that fails to
 * respond is skipped for a second if there are others.
 *
 * With `scaleOnAlert`, the pool also grows while an alert is firing, regardless of load. It adds that many replicas at
 * each evaluation, once the previous ones are ready. After a crash, the pool restarts with `min` ready replicas.
 */
import {
  CallError,
  NEVER,
  canonicalJson,
  checkOptions,
  defineModel,
  numberWithin,
  parseDuration,
  parsePeriod,
  reject,
  wholeNumber,
  type OptionFields,
  type Actor,
  type Context,
  type Duration,
  type Flow,
  type Micros,
  type NodeRef,
} from '../../sim/internal.ts';
import { triggersAction, type AlertNotification } from '../monitoring/monitor.ts';
import { desiredReplicas } from './desired-replicas.ts';

export interface AutoscaledPoolOptions<P> {
  /** All nodes that the pool can use. It starts them in this order. */
  readonly replicas: readonly NodeRef<P>[];
  /** The target number of in-flight requests per replica. Must be positive. */
  readonly target: number;
  /**
   * The minimum number of replicas, at least 1.
   * @defaultValue `1`
   */
  readonly min?: number;
  /**
   * The interval between scaling evaluations. Must be positive.
   * @defaultValue `'15s'`
   */
  readonly every?: Duration;
  /**
   * The time from a scaling decision until a new replica accepts requests.
   * @defaultValue `'30s'`
   */
  readonly startUp?: Duration;
  /**
   * The stabilisation window for scaling down. The pool keeps the highest count desired within it.
   * @defaultValue `'5m'`
   */
  readonly stabilise?: Duration;
  /**
   * The relative deviation from the target that does not trigger scaling.
   * @defaultValue `0.1`
   */
  readonly tolerance?: number;
  /**
   * The timeout for each forwarded request.
   * @defaultValue `'1s'`
   */
  readonly timeout?: Duration;
  /**
   * The number of replicas to add at each evaluation while an alert is firing. If it is set, the pool handles `alert`
   * messages itself.
   * @defaultValue Alerts are forwarded like any other message.
   */
  readonly scaleOnAlert?: number;
  /**
   * The names of the alerts that trigger `scaleOnAlert`.
   * @defaultValue Any alert that the pool receives.
   */
  readonly alerts?: readonly string[];
  /**
   * The role of the node.
   * @defaultValue `'pool'`
   */
  readonly role?: string;
}

const AUTOSCALED_POOL_OPTIONS: OptionFields<AutoscaledPoolOptions<never>> = {
  replicas: 'a list of replicas',
  target: 'a number above 0',
  min: true,
  every: true,
  startUp: true,
  stabilise: true,
  tolerance: true,
  timeout: true,
  scaleOnAlert: true,
  alerts: true,
  role: true,
};

export interface PoolReplica {
  inFlight: number;
  /** The time on the pool's clock from which the replica accepts requests, or `NEVER` if it is stopped. */
  readyAt: Micros;
  /** The time until which the replica is skipped after a failure. */
  suspectUntil: Micros;
}

export interface AutoscaledPoolState {
  replicas: PoolReplica[];
  wanted: number;
  /** The integral of in-flight requests over time (requests × µs) from the last evaluation up to `since`. */
  area: number;
  since: Micros;
  /** The desired replica counts within the stabilisation window. */
  desired: { at: Micros; replicas: number }[];
  /** The firing alerts and their expiry times. It is absent unless the pool handles alerts. */
  alerts?: { readonly which: string; readonly until: Micros }[];
}

const SUSPECT_FOR = 1_000_000;

/**
 * Creates a proxy for an autoscaling pool of replicas, which scales on in-flight requests like Kubernetes' Horizontal
 * Pod Autoscaler. Counters: `forwarded`, `scaled`. Gauges: `replicas`, `ready`.
 * @throws ConfigError if an option is invalid.
 */
export function autoscaledPool<P>(options: AutoscaledPoolOptions<P>): Actor<AutoscaledPoolState, P> {
  checkOptions(options, AUTOSCALED_POOL_OPTIONS, 'pool');
  const { replicas, target, min = 1, tolerance = 0.1 } = options;
  wholeNumber(min, 'pool.min', { max: replicas.length });
  numberWithin(target, 'pool.target', { above: 0 });
  numberWithin(tolerance, 'pool.tolerance', { min: 0 });
  const every = parsePeriod(options.every ?? '15s', 'pool.every');
  const pool = new Pool({
    replicas,
    target,
    min,
    tolerance,
    every,
    startUp: parseDuration(options.startUp ?? '30s', 'pool.startUp'),
    stabilise: parseDuration(options.stabilise ?? '5m', 'pool.stabilise'),
    timeout: parsePeriod(options.timeout ?? '1s', 'pool.timeout'),
    adds: options.scaleOnAlert === undefined ? 0 : wholeNumber(options.scaleOnAlert, 'pool.scaleOnAlert'),
  });
  const listening = {
    on: {
      alert(state: AutoscaledPoolState, reported: AlertNotification, ctx: PoolContext) {
        // One rule can fire for several instances, each with its own labels.
        const which =
          reported.labels === undefined ? reported.name : `${reported.name}${canonicalJson(reported.labels)}`;
        const others = (state.alerts ?? []).filter((one) => one.which !== which);
        const until = reported.lasts === undefined ? NEVER : ctx.clock.monotonic + reported.lasts;
        state.alerts = triggersAction(reported, options.alerts) ? [...others, { which, until }] : others;
      },
    },
  };
  const actor: Actor<AutoscaledPoolState, Record<never, never>> = {
    role: options.role ?? 'pool',
    ...(options.scaleOnAlert === undefined ? {} : listening),
    init: (ctx) => pool.initial(ctx.clock.monotonic),
    start(state, ctx) {
      pool.show(state, ctx);
      ctx.setTimer('look', every);
    },
    timers: {
      look(state, ctx) {
        ctx.setTimer('look', every);
        pool.look(state, ctx);
      },
    },
    forward: (message, payload, ctx) => pool.forward(message, payload, ctx),
    phase: ({ wanted }) => replicasText(wanted),
  };
  return defineModel(actor) as unknown as Actor<AutoscaledPoolState, P>;
}

interface PoolSettings {
  readonly replicas: readonly NodeRef[];
  readonly target: number;
  readonly min: number;
  readonly tolerance: number;
  readonly every: Micros;
  readonly startUp: Micros;
  readonly stabilise: Micros;
  readonly timeout: Micros;
  readonly adds: number;
}

type PoolContext = Context<AutoscaledPoolState>;

/** Implements routing and scaling. Holds configuration only, no simulation state. */
class Pool {
  private readonly settings: PoolSettings;

  constructor(settings: PoolSettings) {
    this.settings = settings;
  }

  initial(now: Micros): AutoscaledPoolState {
    const { replicas, min } = this.settings;
    return {
      replicas: replicas.map((_, i) => ({ inFlight: 0, readyAt: i < min ? now : NEVER, suspectUntil: 0 })),
      wanted: min,
      area: 0,
      since: now,
      desired: [],
    };
  }

  *forward(message: string, payload: unknown, ctx: PoolContext): Flow<unknown> {
    const chosen = ctx.update((state) => this.choose(state, ctx));
    ctx.count('forwarded');
    let failed = false;
    try {
      const target = this.settings.replicas[chosen] as NodeRef;
      return yield* ctx.forward(target, message, payload, { timeout: this.settings.timeout });
    } catch (error) {
      failed = error instanceof CallError && !error.definite;
      throw error;
    } finally {
      const now = ctx.clock.monotonic;
      ctx.update((state) => {
        this.count(state, now);
        const replica = state.replicas[chosen] as PoolReplica;
        replica.inFlight--;
        if (failed) replica.suspectUntil = now + SUSPECT_FOR;
      });
    }
  }

  private choose(state: AutoscaledPoolState, ctx: PoolContext): number {
    const now = ctx.clock.monotonic;
    const ready = state.replicas.flatMap(({ readyAt }, i) => (readyAt <= now ? [i] : []));
    const trusted = ready.filter((i) => (state.replicas[i] as PoolReplica).suspectUntil <= now);
    const candidates = trusted.length > 0 ? trusted : ready;
    if (candidates.length === 0) throw reject('no-replica', 'no replica is ready');
    const inFlight = (i: number): number => (state.replicas[i] as PoolReplica).inFlight;
    const least = Math.min(...candidates.map(inFlight));
    const chosen = ctx.random.pick(candidates.filter((i) => inFlight(i) === least));
    this.count(state, now);
    (state.replicas[chosen] as PoolReplica).inFlight++;
    return chosen;
  }

  /** Advances the integral of in-flight requests to `now`. */
  private count(state: AutoscaledPoolState, now: Micros): void {
    const inFlight = state.replicas.reduce((sum, replica) => sum + replica.inFlight, 0);
    state.area += inFlight * (now - state.since);
    state.since = now;
  }

  /** Compares the load with the target, and starts or stops replicas. */
  look(state: AutoscaledPoolState, ctx: PoolContext): void {
    const { target, tolerance, every, min, replicas, stabilise, startUp } = this.settings;
    const now = ctx.clock.monotonic;
    this.count(state, now);
    const each = state.area / every / state.wanted;
    state.area = 0;
    const called = this.called(state, now);
    const byLoad = desiredReplicas(state.wanted, each, target, tolerance);
    const desired = Math.min(replicas.length, Math.max(min, called, byLoad));
    state.desired = state.desired.filter(({ at }) => at > now - stabilise);
    state.desired.push({ at: now, replicas: desired });
    const next = desired >= state.wanted ? desired : Math.max(...state.desired.map((one) => one.replicas));
    if (next !== state.wanted) {
      ctx.count('scaled');
      ctx.note(`${each.toFixed(2)} requests in progress at each of ${state.wanted}: ${replicasText(next)}`);
      for (const [i, replica] of state.replicas.entries()) {
        if (i < next && replica.readyAt === NEVER) replica.readyAt = now + startUp;
        if (i >= next) replica.readyAt = NEVER;
      }
      state.wanted = next;
    }
    this.show(state, ctx);
  }

  /** Returns the replica count that the firing alerts require. */
  private called({ alerts = [], replicas, wanted }: AutoscaledPoolState, now: Micros): number {
    if (!alerts.some(({ until }) => until > now)) return 0;
    const areReady = replicas.every(({ readyAt }) => readyAt === NEVER || readyAt <= now);
    return areReady ? wanted + this.settings.adds : wanted;
  }

  show(state: AutoscaledPoolState, ctx: PoolContext): void {
    ctx.gauge('replicas', state.wanted);
    ctx.gauge('ready', state.replicas.filter(({ readyAt }) => readyAt <= ctx.clock.monotonic).length);
  }
}

const replicasText = (count: number): string => `${count} ${count === 1 ? 'replica' : 'replicas'}`;
