/**
 * A proxy in front of several stores. It forwards requests to the active store, and fails over to another store when
 * the active one stops responding or an operator has planned a restore.
 *
 * Every acknowledgement passes through the proxy, so it can measure each failover: how many acknowledged writes were
 * lost, the period that they span, and the downtime. It discards a response from a store that was replaced in the
 * meantime. A store that is still reachable can be *drained*: it stops accepting writes, and its log is fetched before
 * the new store takes over. A drained failover loses nothing.
 *
 * Simplification: the proxy is a single node. After a crash it remembers the active store, but not which writes it had
 * acknowledged.
 */
import {
  CallError,
  ConfigError,
  checkOptions,
  defineModel,
  ms,
  oneOf,
  parseDuration,
  parsePeriod,
  reject,
  s,
  type Actor,
  type Duration,
  type Flow,
  type Micros,
  type NodeRef,
  type OptionFields,
} from '../../sim/internal.ts';
import type { KvProtocol } from '../storage/kv-protocol.ts';
import { LogFile } from '../storage/log-file.ts';
import { checkDistinctNodes } from '../base/distinct-nodes.ts';
import { attempt } from '../base/attempt.ts';
import type { KvMessage, Point, ProtectedStoreProtocol, SourceProtocol, Target } from './protocol.ts';
import {
  recordWrite,
  recordResponse,
  recordRequest,
  lossMetrics,
  recordFailover,
  stateFrom,
  type Assignment,
  type ProxyContext,
  type ProxyState,
} from './proxy-state.ts';

/** A failover or restore that an operator has scheduled. */
export interface PlannedRestore {
  /** The time of the restore, on the proxy's clock. */
  readonly at: Duration;
  /**
   * The treatment of the active store. `drained`: it stops accepting writes and hands over its log. `off`: it is lost
   * immediately, as in a fire. `on`: it keeps serving until the new store is ready, and the writes that it acknowledges
   * meanwhile are lost.
   * @defaultValue `'drained'`
   */
  readonly old?: 'drained' | 'off' | 'on';
  /**
   * Restores the state at this time on the store's clock (point-in-time recovery). This requires log shipping and an
   * earlier full backup, so the backup server's `keep` must cover the time until a mistake is noticed.
   * @defaultValue The latest state.
   */
  readonly to?: Duration;
  /**
   * Skips the deletions in this time range on the store's clock, to undo an accidental delete. It has the same
   * requirements as `to`.
   * @defaultValue All deletions are replayed.
   */
  readonly undo?: { readonly from: Duration; readonly to: Duration };
}

export interface RecoveryProxyOptions {
  /** The stores: at least two, without duplicates. The first one starts as the active store. */
  readonly stores: readonly NodeRef<ProtectedStoreProtocol>[];
  /**
   * The proxy fails over when the active store has not responded for this long. With `never`, only planned restores
   * happen.
   * @defaultValue `'500ms'`
   */
  readonly failoverAfter?: Duration | 'never';
  /**
   * The planned restores, in time order.
   * @defaultValue None.
   */
  readonly planned?: readonly PlannedRestore[];
  /**
   * The interval between health checks, which is also their timeout. Must be positive.
   * @defaultValue `'100ms'`
   */
  readonly every?: Duration;
  /**
   * The timeout for a forwarded request. Must be positive.
   * @defaultValue `'1s'`
   */
  readonly timeout?: Duration;
}

const RECOVERY_PROXY_OPTIONS: OptionFields<RecoveryProxyOptions> = {
  stores: 'a list of at least two nodes',
  failoverAfter: true,
  planned: true,
  every: true,
  timeout: true,
};

const PLANNED_FIELDS: OptionFields<PlannedRestore> = { at: 'a duration such as "8s"', old: true, to: true, undo: true };
const UNDO_FIELDS: OptionFields<NonNullable<PlannedRestore['undo']>> = {
  from: 'a duration such as "4s"',
  to: 'a duration such as "5s"',
};

/** The messages of a recovery proxy: key-value requests from clients, and requests for backups. */
export type RecoveryProxyProtocol = KvProtocol & SourceProtocol;

interface RecoveryStep extends Target {
  readonly at: Micros;
  readonly old: 'drained' | 'off' | 'on';
}

const ASSIGNMENTS = new LogFile<Assignment>('assignments');
const FIRST: Assignment = { serving: 0, timeline: 0, issued: 0, done: 0 };
/** The timeout for a restore. It is long because a restore takes time in proportion to the table size. */
const RESTORE_DEADLINE = s(30);

/**
 * Creates a failover proxy that routes clients to the active store, restores a standby when that store is lost, and
 * measures data loss and downtime.
 *
 * Counters: `writes lost`, `restores`. Histograms, in µs: `loss` is the time from the last surviving acknowledged write
 * to the last lost one; `away` is the downtime from the first unanswered request to the next response, if at least 100
 * ms. The run summary shows the worst value of each. `meetsRpo` and `meetsRto` check them against objectives.
 *
 * @throws ConfigError if an option is invalid.
 */
export function recoveryProxy(options: RecoveryProxyOptions): Actor<ProxyState, RecoveryProxyProtocol> {
  checkOptions(options, RECOVERY_PROXY_OPTIONS, 'recoveryProxy');
  const proxy = new FailoverProxy(options);
  const pass =
    <M extends KvMessage>(message: M) =>
    (payload: unknown, ctx: ProxyContext): Flow<never> =>
      proxy.pass(message, payload, ctx) as Flow<never>;
  return defineModel<ProxyState, RecoveryProxyProtocol>({
    role: 'proxy',
    init: () => stateFrom(FIRST, true),
    recover: (disk) => stateFrom(ASSIGNMENTS.recovered(disk).at(-1) ?? FIRST, false),
    start(state, ctx) {
      if (ctx.disk.damage().length > 0) ASSIGNMENTS.cut(ctx.disk, ASSIGNMENTS.recovered(ctx.disk).length);
      state.heardAt = ctx.clock.monotonic;
      ctx.spawn(proxy.watch(ctx));
    },
    figures: (state) => lossMetrics(state),
    on: { health: () => ({ ok: true }) },
    flows: {
      get: pass('get'),
      put: pass('put'),
      cas: pass('cas'),
      add: pass('add'),
      remove: pass('remove'),
      *copy(request, ctx) {
        return yield* ctx.call(proxy.source(ctx), 'copy', request);
      },
      *changes(after, ctx) {
        return yield* ctx.call(proxy.source(ctx), 'changes', after);
      },
    },
    phase: ({ isOpen }) => (isOpen ? 'serving' : 'restoring'),
  });
}

/** The behaviour of a proxy. It holds only options, no state. */
class FailoverProxy {
  private readonly stores: readonly NodeRef<ProtectedStoreProtocol>[];
  private readonly failoverAfter: Micros;
  private readonly planned: readonly RecoveryStep[];
  private readonly every: Micros;
  private readonly timeout: Micros;

  constructor({
    stores,
    failoverAfter = ms(500),
    planned = [],
    every = ms(100),
    timeout = s(1),
  }: RecoveryProxyOptions) {
    if (stores.length < 2) throw new ConfigError('recoveryProxy.stores', stores, 'at least two nodes');
    checkDistinctNodes(stores, 'recoveryProxy.stores');
    this.stores = stores;
    this.failoverAfter =
      failoverAfter === 'never' ? Infinity : parseDuration(failoverAfter, 'recoveryProxy.failoverAfter');
    this.planned = planned.map((step, i) => stepFrom(step, `recoveryProxy.planned[${i}]`));
    this.every = parsePeriod(every, 'recoveryProxy.every');
    this.timeout = parsePeriod(timeout, 'recoveryProxy.timeout');
  }

  /** Returns the store to back up. Rejects if the active store is lost. */
  source({ state }: ProxyContext): NodeRef<ProtectedStoreProtocol> {
    if (state.isOff) throw reject('restoring', 'no store is active');
    return this.stores[state.serving] as NodeRef<ProtectedStoreProtocol>;
  }

  *pass(message: KvMessage, payload: unknown, ctx: ProxyContext): Flow<unknown> {
    const { isOpen, timeline, serving } = ctx.state;
    recordRequest(ctx);
    try {
      if (!isOpen) throw reject('restoring', 'no store is active');
      const store = this.stores[serving] as NodeRef<ProtectedStoreProtocol>;
      const request = { timeline, message, payload };
      const { reply, position } = yield* ctx.call(store, 'perform', request, { timeout: this.timeout });
      if (ctx.state.timeline !== timeline || ctx.state.isOff)
        throw reject('replaced', `${store.id} was replaced before it responded`, undefined, false);
      recordResponse(ctx);
      if (position !== undefined) recordWrite(position, ctx);
      return reply;
    } catch (error) {
      if (error instanceof CallError && error.code === 'not-a-number') recordResponse(ctx);
      throw error;
    }
  }

  /**
   * Runs health checks on all stores, and starts a failover when one is planned or the active store is unresponsive.
   */
  *watch(ctx: ProxyContext): Flow {
    ctx.spawn(this.ask(ctx));
    for (;;) {
      yield* ctx.sleep(this.every);
      const now = ctx.clock.monotonic;
      const { done, heardAt } = ctx.state;
      const step = this.planned[done];
      if (step !== undefined && now >= step.at) yield* this.replace(step, true, ctx);
      else if (now - heardAt >= this.failoverAfter) yield* this.replace({ at: now, old: 'off' }, false, ctx);
    }
  }

  private *ask(ctx: ProxyContext): Flow {
    for (;;) {
      const { timeline, next } = ctx.state;
      const serving = (this.stores[ctx.state.serving] as NodeRef).id;
      const answers: boolean[] = yield* ctx.all(
        this.stores.map((store) => isReady(store, { serving, timeline, next }, this.every, ctx)),
      );
      const now = ctx.clock.monotonic;
      ctx.update((state) => {
        state.ready = answers;
        if (state.timeline === timeline && answers[state.serving] === true) state.heardAt = now;
      });
      yield* ctx.sleep(this.every);
    }
  }

  /** Picks the next healthy standby in round-robin order. */
  private chosen({ ready, serving, tried }: ProxyState): number | undefined {
    const { length } = this.stores;
    const others = Array.from({ length: length - 1 }, (_, i) => (serving + 1 + ((i + tried) % (length - 1))) % length);
    return others.find((index) => ready[index] === true);
  }

  private *replace(step: RecoveryStep, isPlanned: boolean, ctx: ProxyContext): Flow {
    const chosen = this.chosen(ctx.state);
    const isGone = isPlanned && step.old === 'off';
    if (isGone || (step.old === 'off' && chosen !== undefined))
      ctx.update((state) => void Object.assign(state, { isOpen: false, isOff: true }));
    if (chosen === undefined) return;
    const store = this.stores[chosen] as NodeRef<ProtectedStoreProtocol>;
    ctx.update((state) => {
      state.next = store.id;
      state.tried++;
    });
    ctx.note(`restoring ${store.id}`);
    try {
      const reached = yield* this.restored(store, step, ctx);
      yield* this.assign({ ...assignmentOf(ctx.state), issued: ctx.state.issued + 1 }, ctx);
      const timeline = ctx.state.issued;
      ctx.note(
        `fails over to ${store.id}, which has the changes up to position ${reached.position}${step.old === 'on' ? ', without draining the old store' : ''}`,
      );
      yield* ctx.call(store, 'adopt', { timeline }, { timeout: RESTORE_DEADLINE });
      const done = ctx.state.done + (isPlanned ? 1 : 0);
      yield* this.assign({ serving: chosen, timeline, issued: timeline, done }, ctx, reached);
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
      ctx.note(`restoring ${store.id} failed: ${error.message}`);
      // A store that was only unresponsive may have recovered. A store that was switched off has not.
      if (!isGone) ctx.update((state) => void Object.assign(state, { isOpen: true, isOff: false, next: '' }));
    }
  }

  /**
   * Restores the requested state on a store. Most of the work happens before the old store is drained, so the old store
   * keeps serving if the backup server cannot provide that state.
   */
  private *restored(store: NodeRef<ProtectedStoreProtocol>, step: RecoveryStep, ctx: ProxyContext): Flow<Point> {
    const { old, to, undo } = step;
    const target: Target = { ...(to === undefined ? {} : { to }), ...(undo === undefined ? {} : { undo }) };
    const reached = yield* ctx.call(store, 'restore', target, { timeout: RESTORE_DEADLINE });
    if (old !== 'drained') return reached;
    const { timeline } = ctx.state;
    ctx.update((state) => void (state.isOpen = false));
    const { position } = yield* ctx.call(this.source(ctx), 'drain', { timeline }, { timeout: this.timeout });
    return yield* ctx.call(store, 'restore', { ...target, until: position }, { timeout: RESTORE_DEADLINE });
  }

  /** Persists the assignment before applying it, so that a restarted proxy never returns to a replaced store. */
  private *assign(assignment: Assignment, ctx: ProxyContext, reached?: Point): Flow {
    ASSIGNMENTS.append(ctx.disk, assignment);
    yield* ctx.disk.fsync();
    ctx.update((state) => void Object.assign(state, assignment));
    if (reached !== undefined) recordFailover(reached, ctx);
  }
}

const assignmentOf = ({ serving, timeline, issued, done }: ProxyState): Assignment => ({
  serving,
  timeline,
  issued,
  done,
});

function* isReady(
  store: NodeRef<ProtectedStoreProtocol>,
  news: { readonly serving: string; readonly timeline: number; readonly next: string },
  timeout: Micros,
  ctx: ProxyContext,
): Flow<boolean> {
  const health = yield* attempt(ctx.call(store, 'health', news, { timeout }));
  return health?.ready ?? false;
}

/**
 * Parses a planned restore.
 * @throws ConfigError if a field is invalid.
 */
function stepFrom(step: PlannedRestore, where: string): RecoveryStep {
  checkOptions(step, PLANNED_FIELDS, where);
  const { at, old = 'drained', to, undo } = step;
  if (undo !== undefined) checkOptions(undo, UNDO_FIELDS, `${where}.undo`);
  return {
    at: parseDuration(at, `${where}.at`),
    old: oneOf(old, ['drained', 'off', 'on'], `${where}.old`),
    ...(to === undefined ? {} : { to: parseDuration(to, `${where}.to`) }),
    ...(undo === undefined
      ? {}
      : {
          undo: {
            from: parseDuration(undo.from, `${where}.undo.from`),
            to: parseDuration(undo.to, `${where}.undo.to`),
          },
        }),
  };
}
