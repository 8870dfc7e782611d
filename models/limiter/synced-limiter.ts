/**
 * A distributed rate limiter with local counts that it synchronises through a store periodically. At each sync, a
 * gateway adds its newly admitted requests to the window's total and reads the total back. No request waits for the
 * store.
 *
 * Between syncs, a gateway does not see the others' traffic. With n gateways that sync at the same time, a window can
 * admit limit + (n − 1) · (limit − known total). That is n times the limit for a single burst, and it shrinks as syncs
 * become more frequent than requests. While the store is unreachable, each gateway uses its last known total.
 *
 * It uses fixed windows on each gateway's wall clock. See fixed-window.ts for their weakness.
 */
import {
  CallError,
  NEVER,
  checkOptions,
  defineModel,
  parsePeriod,
  type OptionFields,
  type Actor,
  type Context,
  type Duration,
  type Flow,
  type Micros,
  type NodeRef,
} from '../../sim/internal.ts';
import { clockOf, type ClockName } from '../base/clock-option.ts';
import { GATE_OPTIONS, Gate, openGate, type Arrival, type Decision, type GateOptions, type GateState } from './gate.ts';
import type { LimitStoreProtocol } from './limit-store.ts';
import { SHARED_WINDOW_OPTIONS, addToWindow, type SharedWindowOptions } from './window-counter.ts';
import { readWindow } from './window-options.ts';

export interface SyncedLimiterOptions<P> extends GateOptions<P>, SharedWindowOptions {
  /** The `limitStore` node that the gateways share. */
  readonly store: NodeRef<LimitStoreProtocol>;
  /**
   * The interval between syncs with the store. Must be positive.
   * @defaultValue `'100ms'`
   */
  readonly every?: Duration;
  /**
   * The timeout for each call to the store.
   * @defaultValue The value of `every`.
   */
  readonly storeTimeout?: Duration;
}

const SYNCED_LIMITER_OPTIONS: OptionFields<SyncedLimiterOptions<never>> = {
  ...GATE_OPTIONS,
  ...SHARED_WINDOW_OPTIONS,
  store: 'a limit store node',
  every: true,
  storeTimeout: true,
};

interface Share {
  /** The total admitted by all gateways in this window, as last reported by the store. */
  known: number;
  /** The amount admitted locally that is being sent to the store. */
  sent: number;
  /** The amount admitted locally since the last sync started. */
  mine: number;
  /** Whether a sync is in progress. */
  busy: boolean;
}

export interface SyncedLimiterState extends GateState {
  /** The number of the window that `shares` belongs to. */
  window: number;
  shares: Map<string, Share>;
}

/**
 * Creates a distributed rate limiter gateway that decides locally and synchronises its counts with a shared store in
 * the background. Counters: `admitted`, `limited`, `enqueued`, `exchanges`, `exchanges-failed`.
 * @throws ConfigError if an option is invalid.
 */
export function syncedLimiter<P>(options: SyncedLimiterOptions<P>): Actor<SyncedLimiterState, P> {
  checkOptions(options, SYNCED_LIMITER_OPTIONS, 'syncedLimiter');
  const shares = new Shares(options);
  const gate = new Gate<SyncedLimiterState>(options, (arrival, ctx) => shares.decide(arrival, ctx));
  const actor: Actor<SyncedLimiterState, Record<never, never>> = {
    role: options.role ?? 'limiter',
    init: () => ({ ...openGate(), window: 0, shares: new Map() }),
    start(_state, ctx) {
      ctx.setTimer('exchange', shares.every);
    },
    timers: {
      exchange(state, ctx) {
        ctx.setTimer('exchange', shares.every);
        shares.exchangeAll(state, ctx);
      },
    },
    forward: (message, payload, ctx) => gate.forward(message, payload, ctx),
  };
  return defineModel(actor) as unknown as Actor<SyncedLimiterState, P>;
}

/** Implements local counting and synchronisation. Holds configuration only, no simulation state. */
class Shares {
  readonly every: Micros;
  private readonly store: NodeRef<LimitStoreProtocol>;
  private readonly limit: number;
  private readonly window: Micros;
  private readonly clock: ClockName;
  private readonly timeout: Micros;

  constructor(options: SyncedLimiterOptions<unknown>) {
    const { limit, window } = readWindow(options, 'syncedLimiter');
    this.store = options.store;
    this.limit = limit;
    this.window = window;
    this.clock = clockOf(options, 'wall', 'syncedLimiter');
    this.every = parsePeriod(options.every ?? '100ms', 'syncedLimiter.every');
    this.timeout = parsePeriod(options.storeTimeout ?? this.every, 'syncedLimiter.storeTimeout');
  }

  decide({ key, cost }: Arrival, ctx: Context<SyncedLimiterState>): Decision {
    const { limit } = this;
    const now = ctx.clock[this.clock];
    return ctx.update((state) => {
      const left = (this.turnTo(state, now) + 1) * this.window - now;
      const share = state.shares.get(key) ?? { known: 0, sent: 0, mine: 0, busy: false };
      const before = share.known + share.sent + share.mine;
      const admitted = before + cost <= limit;
      if (admitted) {
        share.mine += cost;
        state.shares.set(key, share);
      }
      return {
        admitted,
        limit,
        remaining: Math.max(0, limit - before - (admitted ? cost : 0)),
        retryAfter: admitted ? 0 : cost > limit ? NEVER : left,
        delay: 0,
        resetAfter: admitted || before > 0 ? left : 0,
      };
    });
  }

  exchangeAll(state: SyncedLimiterState, ctx: Context<SyncedLimiterState>): void {
    const number = this.turnTo(state, ctx.clock[this.clock]);
    for (const [key, { busy }] of state.shares) if (!busy) ctx.spawn(this.exchange(key, number, ctx));
  }

  /** Returns the number of the current window, and discards the counts of any other one. */
  private turnTo(state: SyncedLimiterState, now: Micros): number {
    const number = Math.floor(now / this.window);
    if (number !== state.window) state.shares.clear();
    state.window = number;
    return number;
  }

  /** Synchronises one key. After a failure the amount is sent again, so the store may count it twice. */
  private *exchange(key: string, number: number, ctx: Context<SyncedLimiterState>): Flow {
    const by = ctx.update(({ shares }) => {
      const share = shares.get(key) as Share;
      share.sent = share.mine;
      share.mine = 0;
      share.busy = true;
      return share.sent;
    });
    let known: number | undefined;
    try {
      known = yield* addToWindow(this.store, { key, by, number, window: this.window }, this.timeout, ctx);
      ctx.count('exchanges');
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
      ctx.count('exchanges-failed');
    }
    ctx.update((state) => {
      const share = state.window === number ? state.shares.get(key) : undefined;
      if (share === undefined) return;
      if (known === undefined) share.mine += share.sent;
      else share.known = known;
      share.sent = 0;
      share.busy = false;
    });
  }
}
