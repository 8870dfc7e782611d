/**
 * The address of a service whose stores can be lost: passes requests on to the store in service, and has another one restored when that is gone,
 * or when an operator has planned it.
 *
 * Only what comes through here is acknowledged, so the proxy knows what a loss costs: how many acknowledged writes the restored store does
 * not have, from when they are, and how long nobody was served. An answer that comes from a store which has been replaced meanwhile counts as
 * none. A store that is replaced while it can be asked is *drained*: it takes no more writes, and what its log has is fetched before the
 * other one serves. Then nothing is lost.
 *
 * Left out: the proxy is one node. After a crash it knows who is in service, but no longer what was acknowledged before.
 */
import {
  CallError,
  ConfigError,
  checkOptions,
  defineActor,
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
} from '../../sim/index.ts';
import type { KvProtocol } from '../storage/kv-protocol.ts';
import { LogFile } from '../storage/log-file.ts';
import { eachOnce } from '../base/distinct-nodes.ts';
import type { KvMessage, Point, ProtectedStoreProtocol, SourceProtocol, Target } from './protocol.ts';
import {
  acknowledged,
  answered,
  asked,
  lossFigures,
  replaced,
  stateFrom,
  type Assignment,
  type ProxyContext,
  type ProxyState,
} from './service-record.ts';

export interface PlannedRestore {
  /** When, on the proxy's clock. */
  readonly at: Duration;
  /**
   * What becomes of the store that is in service. `drained`: it stops, and hands over what its log has. `off`: it is gone at once, as in a fire.
   * `on`: it goes on serving until the other one is ready, and what it acknowledges meanwhile is lost. Default `drained`.
   */
  readonly old?: 'drained' | 'off' | 'on';
  /** Restores the state at this instant of the store's clock, and nothing later. Default: the latest. */
  readonly to?: Duration;
  /** Removals between these instants of the store's clock are not made again. Default: all are. */
  readonly undo?: { readonly from: Duration; readonly to: Duration };
}

export interface RecoveryProxyOptions {
  /** At least two, each once. The first is in service at the beginning. */
  readonly stores: readonly NodeRef<ProtectedStoreProtocol>[];
  /** The store in service has not answered for this long: another one is restored. `never`: only as planned. Default 500 ms. */
  readonly silence?: Duration | 'never';
  /** In order of their instants. Default: none. */
  readonly planned?: readonly PlannedRestore[];
  /** Between two questions to the stores, and how long it waits for answers to them; above 0. Default 100 ms. */
  readonly every?: Duration;
  /** For a request that it passes on, above 0. Default 1 s. */
  readonly deadline?: Duration;
}

const RECOVERY_PROXY_OPTIONS: OptionFields<RecoveryProxyOptions> = {
  stores: 'a list of at least two nodes',
  silence: true,
  planned: true,
  every: true,
  deadline: true,
};

const PLANNED_FIELDS: OptionFields<PlannedRestore> = { at: 'a duration such as "8s"', old: true, to: true, undo: true };
const UNDO_FIELDS: OptionFields<NonNullable<PlannedRestore['undo']>> = {
  from: 'a duration such as "4s"',
  to: 'a duration such as "5s"',
};

export type RecoveryProxyProtocol = KvProtocol & SourceProtocol;

interface Step extends Target {
  readonly at: Micros;
  readonly old: 'drained' | 'off' | 'on';
}

const ASSIGNMENTS = new LogFile<Assignment>('assignments');
const FIRST: Assignment = { serving: 0, timeline: 0, issued: 0, done: 0 };
/** For a restore, which takes as long as the table is large. */
const RESTORE_DEADLINE = s(30);

/**
 * The actor. Counters: `writes lost`, `restores`. Histograms, in µs: `loss`, from the last acknowledged write that is kept to the last that is not;
 * `away`, from the first request that waited to the next answer, where that took 100 ms or more. Figures of the run: the worst of each. Throws ConfigError.
 */
export function recoveryProxy(options: RecoveryProxyOptions): Actor<ProxyState, RecoveryProxyProtocol> {
  checkOptions(options, RECOVERY_PROXY_OPTIONS, 'recoveryProxy');
  const proxy = new Recovering(options);
  const pass =
    <M extends KvMessage>(message: M) =>
    (payload: unknown, ctx: ProxyContext): Flow<never> =>
      proxy.pass(message, payload, ctx) as Flow<never>;
  return defineActor<ProxyState, RecoveryProxyProtocol>({
    role: 'proxy',
    init: () => stateFrom(FIRST, true),
    recover: (disk) => stateFrom(ASSIGNMENTS.recovered(disk).at(-1) ?? FIRST, false),
    start(state, ctx) {
      if (ctx.disk.damage().length > 0) ASSIGNMENTS.cut(ctx.disk, ASSIGNMENTS.recovered(ctx.disk).length);
      state.heardAt = ctx.clock.monotonic;
      ctx.spawn(proxy.watch(ctx));
    },
    figures: (state) => lossFigures(state),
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

/** What a proxy does. Holds options only. */
class Recovering {
  private readonly stores: readonly NodeRef<ProtectedStoreProtocol>[];
  private readonly silence: Micros;
  private readonly planned: readonly Step[];
  private readonly every: Micros;
  private readonly deadline: Micros;

  constructor({ stores, silence = ms(500), planned = [], every = ms(100), deadline = s(1) }: RecoveryProxyOptions) {
    if (stores.length < 2) throw new ConfigError('recoveryProxy.stores', stores, 'at least two nodes');
    eachOnce(stores, 'recoveryProxy.stores');
    this.stores = stores;
    this.silence = silence === 'never' ? Infinity : parseDuration(silence, 'recoveryProxy.silence');
    this.planned = planned.map((step, i) => stepFrom(step, `recoveryProxy.planned[${i}]`));
    this.every = parsePeriod(every, 'recoveryProxy.every');
    this.deadline = parsePeriod(deadline, 'recoveryProxy.deadline');
  }

  /** Who can be copied: nobody, when the store in service is gone. */
  source({ state }: ProxyContext): NodeRef<ProtectedStoreProtocol> {
    if (state.isOff) throw reject('restoring', 'no store is in service');
    return this.stores[state.serving] as NodeRef<ProtectedStoreProtocol>;
  }

  *pass(message: KvMessage, payload: unknown, ctx: ProxyContext): Flow<unknown> {
    const { isOpen, timeline, serving } = ctx.state;
    asked(ctx);
    try {
      if (!isOpen) throw reject('restoring', 'no store is in service');
      const store = this.stores[serving] as NodeRef<ProtectedStoreProtocol>;
      const request = { timeline, message, payload };
      const { reply, position } = yield* ctx.call(store, 'perform', request, { deadline: this.deadline });
      if (ctx.state.timeline !== timeline || ctx.state.isOff)
        throw reject('replaced', `${store.id} was replaced before it had answered`, undefined, false);
      answered(ctx);
      if (position !== undefined) acknowledged(position, ctx);
      return reply;
    } catch (error) {
      if (error instanceof CallError && error.code === 'not-a-number') answered(ctx);
      throw error;
    }
  }

  /** Asks all stores how they are, and has the one in service replaced when it is time. */
  *watch(ctx: ProxyContext): Flow {
    ctx.spawn(this.ask(ctx));
    for (;;) {
      yield* ctx.sleep(this.every);
      const now = ctx.clock.monotonic;
      const { done, heardAt } = ctx.state;
      const step = this.planned[done];
      if (step !== undefined && now >= step.at) yield* this.replace(step, true, ctx);
      else if (now - heardAt >= this.silence) yield* this.replace({ at: now, old: 'off' }, false, ctx);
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

  /** The next one in turn that is ready and not in service. */
  private chosen({ ready, serving, tried }: ProxyState): number | undefined {
    const { length } = this.stores;
    const others = Array.from({ length: length - 1 }, (_, i) => (serving + 1 + ((i + tried) % (length - 1))) % length);
    return others.find((index) => ready[index] === true);
  }

  private *replace(step: Step, isPlanned: boolean, ctx: ProxyContext): Flow {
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
    ctx.note(`restores ${store.id}`);
    try {
      const reached = yield* this.restored(store, step, ctx);
      yield* this.assign({ ...assignmentOf(ctx.state), issued: ctx.state.issued + 1 }, ctx);
      const timeline = ctx.state.issued;
      yield* ctx.call(store, 'adopt', { timeline }, { deadline: RESTORE_DEADLINE });
      const done = ctx.state.done + (isPlanned ? 1 : 0);
      yield* this.assign({ serving: chosen, timeline, issued: timeline, done }, ctx, reached);
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
      ctx.note(`${store.id} is not restored: ${error.message}`);
      // Who was only silent may be back; who was switched off is not.
      if (!isGone) ctx.update((state) => void Object.assign(state, { isOpen: true, isOff: false, next: '' }));
    }
  }

  /**
   * The store has the state that was asked for. Most of the work is done before the old one is drained; and where the archive does not have that
   * state, the old one goes on.
   */
  private *restored(store: NodeRef<ProtectedStoreProtocol>, step: Step, ctx: ProxyContext): Flow<Point> {
    const { old, to, undo } = step;
    const target: Target = { ...(to === undefined ? {} : { to }), ...(undo === undefined ? {} : { undo }) };
    const reached = yield* ctx.call(store, 'restore', target, { deadline: RESTORE_DEADLINE });
    if (old !== 'drained') return reached;
    const { timeline } = ctx.state;
    ctx.update((state) => void (state.isOpen = false));
    const { position } = yield* ctx.call(this.source(ctx), 'drain', { timeline }, { deadline: this.deadline });
    return yield* ctx.call(store, 'restore', { ...target, until: position }, { deadline: RESTORE_DEADLINE });
  }

  /** On disk first: a proxy that restarts must not go back to a store that has been replaced. */
  private *assign(assignment: Assignment, ctx: ProxyContext, reached?: Point): Flow {
    ASSIGNMENTS.append(ctx.disk, assignment);
    yield* ctx.disk.fsync();
    ctx.update((state) => void Object.assign(state, assignment));
    if (reached !== undefined) replaced(reached, ctx);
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
  deadline: Micros,
  ctx: ProxyContext,
): Flow<boolean> {
  try {
    const { ready } = yield* ctx.call(store, 'health', news, { deadline });
    return ready;
  } catch (error) {
    if (!(error instanceof CallError)) throw error;
    return false;
  }
}

/** Throws ConfigError naming the field. */
function stepFrom(step: PlannedRestore, where: string): Step {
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
