/**
 * A client (load generator) that sends operations according to a workload, retries them and records the history for
 * checks.
 *
 * Each operation has one invocation and exactly one completion. *ok* means that a response arrived. *fail* means that
 * every attempt failed definitely, so nothing happened. *info* means that at least one attempt may have taken effect,
 * as after a timeout or a reset, even if a later attempt was rejected. A retry after an indefinite failure can apply an
 * operation twice. Use `retry.retryable` to prevent that.
 *
 * Random values are keyed by the operation number, so adding or removing an operation does not change the others. A
 * restarted client numbers its operations from its boot time in µs. Numbers and written values therefore never repeat,
 * although the client persists nothing.
 */
import { keptLoop } from '../base/sequential-loop.ts';
import {
  CallError,
  ConfigError,
  KeyedRandom,
  NEVER,
  checkOptions,
  defineModel,
  oneOf,
  parseDuration,
  parsePeriod,
  checkMethods,
  type Actor,
  type Context,
  type Flow,
  type Invocation,
  type Micros,
  type NodeRef,
  type Waitable,
} from '../../sim/internal.ts';
import { isOp, resultOf } from '../base/result-of.ts';
import type { ClientState, ScheduledOperation } from './client-state.ts';
import { ROUTINGS, chooseTarget, learnTarget, PREFERRED, preferringCall } from './routing.ts';
import { isLocator, type TargetLocator } from './target-locator.ts';
import { PolicyChain, type PolicyStates } from '../resilience/chain.ts';
import type { CallScope } from '../resilience/policy.ts';
import { targetedCall } from '../resilience/targeted-call.ts';
import { retryBudget } from '../resilience/retry-budget.ts';
import { addInProgress, retryLimit, type RetryLimit } from '../resilience/retry-concurrency.ts';
import { CLIENT_OPTIONS, type ClientOptions, type RequestOf } from './client-options.ts';

export type { ClientOptions, OperationOutcome, OperationSource, RequestOf } from './client-options.ts';

/** The protocol of a node that accepts no messages, such as a client. */
export type NoMessages = Record<never, never>;

type ClientContext = Context<ClientState>;

/**
 * Creates a client (load generator) that sends an open-loop or closed-loop workload with timeouts and retries, and
 * records the history for checks.
 *
 * Counters: `offered`, `ok`, `fail`, `info`, `attempts`, `retries`, `budget-exhausted`. Histogram: `latency` of
 * successful operations in µs, measured from the intended start.
 * @throws ConfigError if an option is invalid.
 */
export function client<P>(options: ClientOptions<P>): Actor<ClientState, NoMessages> {
  checkOptions(options, CLIENT_OPTIONS, 'client');
  const operations = new OperationRunner(options);
  const { workload } = options;
  if (typeof workload?.arrivals !== 'object')
    throw new ConfigError('client.workload', workload, 'openLoop(…) or closedLoop(…)');
  const remembers = workload.arrivals.init() !== undefined;
  const boot = (ctx: ClientContext): ClientState => ({
    next: ctx.clock.monotonic,
    left: workload.operations,
    due: Math.max(ctx.clock.monotonic, workload.from),
    open: 0,
    sessions: 0,
    free: [],
    backlog: [],
    preferred: 0,
    budget: operations.budget?.initial ?? 0,
    ...(remembers ? { arrivals: workload.arrivals.init() } : {}),
    ...(operations.locator === undefined ? {} : { locator: operations.locator.init() }),
    ...(operations.chain === undefined ? {} : { policies: operations.chain.init() }),
  });
  return defineModel<ClientState, NoMessages>({
    role: options.role ?? 'client',
    init: boot,
    start(state, ctx) {
      operations.locator?.start(ctx);
      if (workload.kind === 'open') {
        operations.await(state, ctx);
      } else {
        for (let user = 0; user < workload.users; user++) ctx.spawn(operations.user(ctx, user));
      }
    },
    timers: {
      arrival(state, ctx) {
        const now = ctx.clock.monotonic;
        // Several arrivals can be due after a pause. Each keeps its intended time.
        while (Math.round(state.due) <= now) {
          const at = Math.round(state.due);
          if (state.left <= 0 || at >= workload.until) return;
          state.left--;
          const entry = workload.arrivals.entry?.(state.arrivals);
          operations.arrive(state, ctx, entry === undefined ? { n: state.next, at } : { n: state.next, at, entry });
          state.next++;
          state.due += operations.gap(state, ctx);
        }
        operations.arm(state, ctx);
      },
    },
    conservation: {
      came: ['offered'],
      left: ['ok', 'fail', 'info'],
      open: ({ open, backlog }) => open + backlog.length,
    },
    ...(workload.kind === 'open' ? { waiting: ({ backlog }) => backlog.map(({ at }) => at) } : {}),
    phase: (state) => (state.open > 0 ? 'waiting' : 'idle'),
  });
}

/** Returns the targets that the options list, which are none for a locator. */
function fixedTargets<P>({ target, routing }: ClientOptions<P>): readonly NodeRef<P>[] {
  if (isLocator(target)) {
    if (routing !== 'sticky' && routing !== 'failover') return [];
    throw new ConfigError(
      'client.routing',
      routing,
      'rotate, random or in-order, because the targets of a locator change',
    );
  }
  const targets = (Array.isArray(target) ? target : [target]) as readonly NodeRef<P>[];
  if (targets.length === 0 || targets.some((one) => typeof one?.id !== 'string'))
    throw new ConfigError('client.target', target, 'a node, or a list of at least one');
  return targets;
}

interface ClientDraws {
  readonly ctx: ClientContext;
  readonly gaps: KeyedRandom;
  readonly operations: KeyedRandom;
  readonly shared: KeyedRandom;
}

/** An operation in progress. Keeping it outside the flow keeps the generator small. */
interface OpenOperation<P> {
  readonly n: number;
  /** The intended start time. */
  readonly at: Micros;
  readonly request: RequestOf<P>;
  /** The id in the history, or −1 if operations are not recorded. */
  readonly id: number;
  readonly begun: Micros;
  /** The number of the current attempt, from 1. */
  attempt: number;
  /** The target of the current attempt. Between attempts, it is set only after a redirect. */
  target: NodeRef<P> | undefined;
  /** The previous backoff. */
  wait: Micros;
  /** Whether an attempt may have taken effect. */
  indefinite: boolean;
}

function deposit(budget: ReturnType<typeof retryBudget>, ctx: ClientContext): void {
  ctx.update((state) => (state.budget = budget.deposit(state.budget)));
}

/** Returns false if the budget is exhausted. */
function withdraw(budget: ReturnType<typeof retryBudget>, ctx: ClientContext): boolean {
  return ctx.update((state) => {
    const level = budget.withdraw(state.budget);
    if (level !== undefined) state.budget = level;
    return level !== undefined;
  });
}

/** Runs the client's operations. Holds configuration only, no simulation state. */
class OperationRunner<P> {
  readonly budget: ReturnType<typeof retryBudget> | undefined;
  readonly chain: PolicyChain | undefined;
  readonly locator: TargetLocator<P> | undefined;
  private readonly options: ClientOptions<P>;
  private readonly targets: readonly NodeRef<P>[];
  private readonly retryLimit: RetryLimit | undefined;
  private readonly timeout: Micros;
  private readonly overall: Micros;
  private readonly warmUp: Micros;
  /** The random sources of each client, derived from the seed and the client's name on first use. */
  private readonly draws = new WeakMap<ClientContext, ClientDraws>();
  /** Caches the most recently used entry of `draws`, since there is usually only one client. */
  private last: ClientDraws | undefined = undefined;

  constructor(options: ClientOptions<P>) {
    this.options = options;
    this.locator = isLocator<P>(options.target) ? options.target : undefined;
    this.targets = fixedTargets(options);
    if (options.routing !== undefined) oneOf(options.routing, ROUTINGS, 'client.routing');
    if (options.retry !== undefined)
      checkMethods(options.retry, ['delay'], 'client.retry', 'a retry policy, such as fullJitter({ attempts: 3 })');
    this.timeout = parsePeriod(options.timeout ?? '1s', 'client.timeout');
    this.overall =
      options.overallTimeout === undefined ? Infinity : parsePeriod(options.overallTimeout, 'client.overallTimeout');
    this.warmUp = parseDuration(options.warmUp ?? 0, 'client.warmUp');
    this.budget = options.budget && retryBudget(options.budget);
    this.retryLimit = options.retryConcurrency && retryLimit(options.retryConcurrency, 'client.retryConcurrency');
    const { policies, propagates, cancels } = options;
    const isGuarded =
      options.routing === 'failover' || policies !== undefined || propagates === true || cancels === true;
    this.chain = isGuarded ? new PolicyChain(policies ?? [], 'client.policies') : undefined;
  }

  private drawsOf(ctx: ClientContext): ClientDraws {
    if (this.last?.ctx === ctx) return this.last;
    let draws = this.draws.get(ctx);
    if (draws === undefined) {
      const { seed } = ctx.random;
      const { id } = ctx.self;
      draws = {
        ctx,
        gaps: new KeyedRandom(seed, `workload/${id}/gaps`),
        operations: new KeyedRandom(seed, `workload/${id}/operations`),
        shared: new KeyedRandom(seed, `workload/${id}/shared`),
      };
      this.draws.set(ctx, draws);
    }
    this.last = draws;
    return draws;
  }

  /** Samples the time until the next open-loop operation. A traffic spike shortens it. */
  gap(state: ClientState, ctx: ClientContext): number {
    const { arrivals, from } = this.options.workload;
    const { gaps, shared } = this.drawsOf(ctx);
    const factor = ctx.load.rate;
    return arrivals.gap(state.arrivals, { after: state.due, from, factor, draws: gaps.at(state.next), shared });
  }

  /** Schedules the first arrival, one inter-arrival time after the start. */
  await(state: ClientState, ctx: ClientContext): void {
    state.due += this.gap(state, ctx);
    this.arm(state, ctx);
  }

  arm(state: ClientState, ctx: ClientContext): void {
    if (state.due < NEVER) ctx.setTimer('arrival', Math.max(0, Math.round(state.due) - ctx.clock.monotonic));
  }

  /** Samples the think time before operation `n`. A traffic spike shortens it. */
  private think(ctx: ClientContext, n: number, isFirst: boolean): Micros {
    const { think, firstThink = think } = this.options.workload;
    return Math.round((isFirst ? firstThink : think)(this.drawsOf(ctx).gaps.at(n)) / ctx.load.rate);
  }

  /** Starts an open-loop operation, or queues it if the concurrency limit is reached. */
  arrive(state: ClientState, ctx: ClientContext, intended: ScheduledOperation): void {
    if (ctx.operationPlan()?.kept?.has(intended.n) === false) return;
    ctx.count('offered');
    if (state.open >= this.options.workload.concurrency) state.backlog.push(intended);
    else this.begin(state, ctx, intended);
  }

  private begin(state: ClientState, ctx: ClientContext, intended: ScheduledOperation): void {
    state.open++;
    const session = this.options.record === false ? 0 : (state.free.pop() ?? state.sessions++);
    ctx.spawn(this.perform(ctx, intended, session, true));
  }

  /** Finishes an open-loop operation and starts the next queued one. */
  private leave(ctx: ClientContext, session: number): void {
    ctx.update((state) => {
      state.open--;
      if (this.options.record !== false) state.free.push(session);
      if (state.backlog.length > 0) this.begin(state, ctx, { ...(state.backlog.shift() as ScheduledOperation) });
    });
  }

  /** Runs one user of a closed loop. */
  *user(ctx: ClientContext, session: number): Flow {
    const { workload } = this.options;
    const plan = ctx.operationPlan();
    if (plan?.kept !== undefined)
      return yield* keptLoop(plan, session, ctx, ({ n, at = 0 }) =>
        this.performKept(ctx, { n, at, user: session }, session),
      );
    const early = workload.from - ctx.clock.monotonic;
    if (early > 0) yield* ctx.sleep(early);
    let due = ctx.clock.monotonic + Math.round(((workload.pace ?? 0) * session) / workload.users);
    for (let isFirst = true; ; isFirst = false) {
      const n = ctx.update((state) => state.next++);
      const wait = workload.pace === undefined ? this.think(ctx, n, isFirst) : due - ctx.clock.monotonic;
      if (wait > 0) yield* ctx.sleep(wait);
      const at = workload.pace === undefined ? ctx.clock.monotonic : due;
      if (at >= workload.until) return;
      const allowed = ctx.update((state) => {
        if (state.left <= 0) return false;
        state.left--;
        state.open++;
        return true;
      });
      if (!allowed) return;
      ctx.count('offered');
      yield* this.perform(ctx, { n, at, user: session }, session, false);
      if (workload.pace !== undefined) due += Math.max(1, Math.round(workload.pace / ctx.load.rate));
      ctx.update((state) => state.open--);
    }
  }

  private *performKept(ctx: ClientContext, intended: ScheduledOperation, session: number): Flow {
    ctx.update((state) => state.open++);
    ctx.count('offered');
    yield* this.perform(ctx, intended, session, false);
    ctx.update((state) => state.open--);
  }

  /**
   * Runs one operation. With `isLoose`, no flow awaits it and it cleans up after itself, because a wrapper flow would
   * double the cost.
   */
  private *perform(ctx: ClientContext, intended: ScheduledOperation, session: number, isLoose: boolean): Flow {
    const operation = this.open(ctx, intended, session);
    for (;;) {
      ctx.count('attempts');
      if (this.retryLimit !== undefined) addInProgress(ctx, 1, 0);
      let failure: unknown;
      try {
        const targets = this.locator === undefined ? this.targets : yield* this.locator.locate(ctx, intended.n);
        const call = this.attempt(ctx, operation, targets);
        if (!isOp(call)) {
          this.succeed(ctx, operation, yield* call);
          break;
        }
        yield call;
        if (call.succeeded) {
          this.succeed(ctx, operation, resultOf(call));
          break;
        }
        // Throwing the failure would take as long as a whole event, and most attempts fail in an outage.
        failure = call.error;
      } catch (error) {
        failure = error;
      }
      if (!(failure instanceof CallError)) throw failure;
      const pause = this.afterFailure(ctx, operation, failure);
      if (pause < 0) break;
      if (pause > 0) yield* ctx.sleep(pause);
    }
    if (isLoose) this.leave(ctx, session);
  }

  /** Creates an operation's request and records its invocation. */
  private open(ctx: ClientContext, intended: ScheduledOperation, session: number): OpenOperation<P> {
    const { n, at } = intended;
    const request = this.options.operation(ctx, n, this.drawsOf(ctx).operations.at(n), intended);
    const begun = ctx.clock.monotonic;
    ctx.operationPlan()?.start(this.options.workload.kind === 'closed' ? { n, at, user: session } : { n });
    const id = this.options.record === false ? -1 : this.invoke(ctx, request, session, at < begun ? at : undefined);
    if (this.budget !== undefined) deposit(this.budget, ctx);
    return { n, at, request, id, begun, attempt: 1, target: undefined, wait: 0, indefinite: false };
  }

  /** Selects the target of the next attempt, unless it is redirected, and returns the call. */
  private attempt(ctx: ClientContext, operation: OpenOperation<P>, targets: readonly NodeRef<P>[]): Waitable<unknown> {
    const { n, at, request, attempt } = operation;
    const now = attempt === 1 && targets === this.targets ? operation.begun : ctx.clock.monotonic;
    const target = (operation.target ??=
      request.target ?? chooseTarget(this.options.routing, targets, ctx, n, attempt));
    const timeout =
      this.overall === Infinity ? this.timeout : Math.min(this.timeout, Math.max(0, at + this.overall - now));
    return this.chain === undefined
      ? ctx.call(target, request.message, request.payload, { timeout })
      : this.guarded(this.chain, ctx, operation, targets, target, timeout);
  }

  private endAttempt(ctx: ClientContext, { attempt }: OpenOperation<P>): void {
    if (this.retryLimit !== undefined) addInProgress(ctx, -1, attempt > 1 ? -1 : 0);
  }

  /** Prepares a retry and returns the pause before it, or completes the operation and returns −1. */
  private afterFailure(ctx: ClientContext, operation: OpenOperation<P>, error: CallError): Micros {
    this.endAttempt(ctx, operation);
    if (!error.definite) operation.indefinite = true;
    operation.wait = this.nextWait(ctx, error, operation.attempt, operation.wait);
    const pause = operation.wait + (this.options.retry?.told?.(error) ?? 0);
    if (operation.wait < 0 || operation.at + this.overall <= ctx.clock.monotonic + pause) {
      this.giveUp(ctx, operation, error);
      return -1;
    }
    operation.target = this.options.redirect?.(error);
    operation.attempt++;
    ctx.count('retries');
    ctx.narrator?.say(`will retry its request (attempt ${operation.attempt})`);
    if (this.retryLimit !== undefined) addInProgress(ctx, 0, 1);
    return Math.max(0, pause);
  }

  /** Runs one attempt through the resilience policies. */
  private guarded(
    chain: PolicyChain,
    ctx: ClientContext,
    { n, at, request, attempt }: OpenOperation<P>,
    targets: readonly NodeRef<P>[],
    target: NodeRef<P>,
    timeout: Micros,
  ): Flow<unknown> {
    const { overall } = this;
    const own = targets.indexOf(target);
    const { propagates = false, cancels = false, routing } = this.options;
    const call = {
      targets: (own < 0 ? [target] : targets) as readonly NodeRef[],
      first: Math.max(0, own),
      message: request.message,
      payload: request.payload,
      timeout,
      propagates,
      ...(cancels ? { id: `${ctx.self.id}/${n}/${attempt}` } : {}),
    };
    const { priority = 0, op } = (request.payload ?? {}) as { readonly priority?: number; readonly op?: string };
    const scope: CallScope = {
      expires: at + overall,
      attempt: 0,
      priority,
      key: request.key ?? '',
      ...(op === 'read' ? { readOnly: true } : {}),
      ...(attempt > 1 ? { isRetry: true } : {}),
    };
    return chain.run(
      (now) =>
        routing === 'failover' && own >= 0
          ? preferringCall(ctx, call, now, routing, PREFERRED)
          : targetedCall(ctx, call, now),
      scope,
      ctx,
      (state) => state.policies as PolicyStates,
    );
  }

  private invoke(ctx: ClientContext, request: RequestOf<P>, session: number, intended: Micros | undefined): number {
    const { f = request.message, key, input, shards } = request;
    // Assignments are several times faster than conditional spreads.
    const invocation: Invocation = key === undefined ? { f } : { f, key };
    if (input !== undefined) invocation.input = input;
    if (shards !== undefined) invocation.shards = shards;
    const endpoint = (request.payload as { readonly endpoint?: unknown } | undefined)?.endpoint;
    if (typeof endpoint === 'string') invocation.endpoint = endpoint;
    if (intended !== undefined) invocation.intended = intended;
    return ctx.invoked(invocation, session === 0 ? undefined : String(session));
  }

  /** Returns the backoff before the next attempt, or −1 if there is to be no retry. */
  private nextWait(ctx: ClientContext, error: CallError, attempt: number, before: Micros): Micros {
    const { retry } = this.options;
    if (retry === undefined || attempt >= retry.attempts || retry.retryable?.(error) === false) return -1;
    if (this.retryLimit?.(ctx.state) === false || (this.budget !== undefined && !withdraw(this.budget, ctx))) {
      ctx.count('budget-exhausted');
      return -1;
    }
    return retry.delay(attempt, before, ctx.random);
  }

  private succeed(ctx: ClientContext, operation: OpenOperation<P>, reply: unknown): void {
    const { request, id, at } = operation;
    const target = operation.target as NodeRef<P>;
    if (this.targets.length > 1) learnTarget(this.options.routing, this.targets, ctx, target);
    const { outcome, output } = this.options.outcome?.(reply, request, ctx) ?? { outcome: 'ok', output: reply };
    this.endAttempt(ctx, operation);
    ctx.count(outcome);
    if (outcome === 'ok' && at >= this.warmUp) ctx.observe('latency', ctx.clock.monotonic - at);
    if (id >= 0) ctx.completed(id, outcome, output, target as NodeRef);
  }

  private giveUp(ctx: ClientContext, { id, indefinite }: OpenOperation<P>, error: CallError): void {
    const outcome = indefinite ? 'info' : 'fail';
    ctx.count(outcome);
    if (id >= 0) ctx.completed(id, outcome, error.code);
  }
}
