/** The types of the API that the `setUp` of an exercise receives and returns. */
import type { Global, Untyped } from '../async/node-api.ts';
import type { Duration } from '../base/time.ts';
import type { RateBound } from '../check/invariants/rate-limit.ts';

/** The argument of a generated call. The history and the steps have only the fields that the action reads. */
export interface CallArguments {
  /** A number that no other call has. Use it as the task, or as the value to write. */
  readonly id: number;
  /** One of a few strings, so that calls meet on the same key. */
  readonly key: string;
  /** It may abort before, during or after the call. */
  readonly signal: Global<'AbortSignal'>;
}

/** One way to use the class. It fails by throwing or rejecting, which alone violates no check. */
export type Action = (call: CallArguments) => unknown;

/** The actions by name. The first that is neither a long poll nor closing must succeed by itself, because it tests recovery. */
export type Actions = Readonly<Record<string, Action>>;

/** The behaviour and the limits of a fake. */
export interface DependencyOptions {
  /**
   * Whether it sometimes fails.
   * @defaultValue `true`
   */
  readonly fails?: boolean;
  /**
   * Whether it may end before it returns: it throws instead of rejecting, or calls its callback at once.
   * @defaultValue `false`
   */
  readonly synchronous?: boolean;
  /**
   * Whether it calls its last argument with `(error, value)` instead of returning a promise.
   * @defaultValue `false`
   */
  readonly callback?: boolean;
  /**
   * Checks that at most this many run at the same time.
   * @defaultValue No check.
   */
  readonly atOnce?: number;
  /**
   * Checks its starts against a sliding window, `{ limit, window }`, or a token bucket, `{ rate, burst }`. With `fixed: true`,
   * the windows do not overlap, and may begin at any time.
   * @defaultValue No check.
   */
  readonly rateLimit?: RateBound & { readonly fixed?: boolean };
  /**
   * Whether `atOnce` and `rateLimit` apply to each first argument separately.
   * @defaultValue `false`
   */
  readonly perKey?: boolean;
}

/** The options of `t.fake`. */
export interface FakeOptions extends DependencyOptions {
  /**
   * Checks that it runs once for each call of these actions, with the call's `id` as its first argument, in the field
   * `id` of that, or in a list of these. For a call that fails or is cancelled, it need not run.
   * @defaultValue No check.
   */
  readonly onceFor?: string | readonly string[];
  /**
   * With `onceFor`, how often a task may start again after it has failed.
   * @defaultValue `0`
   */
  readonly retries?: number;
  /**
   * With `onceFor`, checks that the tasks start in the order of their calls.
   * @defaultValue `false`
   */
  readonly inOrder?: boolean;
  /**
   * Makes it go down, and checks that it then gets no work: `for` a time after a number of `failures` in a row, or from
   * `within` after it went down, if the class uses `ping`. With several such fakes, the check applies while another is healthy.
   * @defaultValue No outage and no check.
   */
  readonly avoided?: { readonly failures: number; readonly for: Duration } | { readonly within: Duration };
  /**
   * The name of an earlier fake. Checks that this one is called for each of its results, once a closing action has succeeded. If
   * there is no such action, that is due at the end of every run.
   * @defaultValue No check.
   */
  readonly closes?: string;
  /**
   * Checks that a call of these actions succeeds only after a call of the fake that began after it has succeeded. If the call
   * returns a result of the fake, it must be such a result.
   * @defaultValue No check.
   */
  readonly freshFor?: string | readonly string[];
  /**
   * Checks that it does not start again with arguments whose result a call has got. With `for`, the result expires. `until`
   * names the actions that discard the result of their `key`, or all results if they read none.
   * @defaultValue No check.
   */
  readonly cached?: boolean | { readonly for?: Duration; readonly until?: string | readonly string[] };
}

/** The options of `t.closing`. */
export interface ClosingOptions {
  /**
   * The work that is allowed once the action has succeeded. With `'finite'`, fakes must stop starting at some time. With `'none'`,
   * no fake starts, and none is still running if the action returns a promise. `'any'` checks nothing.
   * @defaultValue `'finite'`
   */
  readonly workAfter?: 'none' | 'finite' | 'any';
}

/** A task or a dependency. It takes a generated time, and fails or returns a new string. It rejects when a signal among its arguments aborts. */
export interface Fake {
  (...args: Untyped[]): Promise<Untyped>;
  /** A health check, which takes 1 ms and rejects while the fake is down. It does not count as work. */
  ping(this: void): Promise<void>;
}

/** The options of `t.store`. */
export interface StoreOptions extends DependencyOptions {
  /**
   * The actions that return the value of their `key`. `undefined` and `null` are misses.
   * @defaultValue None.
   */
  readonly reads?: string | readonly string[];
  /**
   * The actions that write their `id` to their `key`. It checks that no read is older than such a call that has succeeded.
   * @defaultValue No check.
   */
  readonly writes?: string | readonly string[];
  /**
   * Checks that no read returns a value that was last loaded or written longer ago.
   * @defaultValue No check.
   */
  readonly ttl?: Duration;
  /**
   * Whether a read may miss. `false` checks that none does, as in a read-through cache.
   * @defaultValue Misses are allowed, and the summary of a search counts them.
   */
  readonly misses?: boolean;
}

/** A slow and unreliable key-value store. Each key starts with the value `'initial'`. A failed write has no effect. */
export interface FakeStore {
  get(this: void, key?: unknown, ...rest: Untyped[]): Promise<Untyped>;
  set(this: void, key: unknown, value: unknown, ...rest: Untyped[]): Promise<void>;
}

/** The tools that the `setUp` of an exercise receives. */
export interface ExerciseTools {
  /** Creates a task or a dependency. Each guarantee among its options is a check. */
  fake(this: void, name: string, options?: FakeOptions): Fake;
  /** Creates the store behind a cache. */
  store(this: void, name: string, options?: StoreOptions): FakeStore;
  /** Violates the check with the title `text` if `condition` is false. It does not throw, so the class cannot hide it. The finding shows `details`. */
  check(this: void, condition: unknown, text: string, details?: unknown): void;
  /** Runs `work` when the generated calls have ended, and fakes no longer fail. Use it to undo an action such as `pause`. */
  calm(this: void, work: () => unknown): void;
  /** Marks an action whose calls may wait forever, such as `take`. */
  longPoll(this: void, action: Action): Action;
  /**
   * Checks that a cancelled call of the action stops: it settles as soon as its fakes have ended, no further one starts, and a
   * signal that one has received aborts too. A fake belongs to the call whose `id` is its first argument.
   */
  cancellable(this: void, action: Action): Action;
  /** Checks that a call of the action waits only while a fake is running, as in a pool or a lock. */
  eager(this: void, action: Action): Action;
  /** Marks an action such as `close`. No call follows it, the class need not work again, and its work must end. */
  closing(this: void, action: Action, options?: ClosingOptions): Action;
}
