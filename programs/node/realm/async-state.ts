/**
 * Gives each thread its own async ids, async hooks and promise hooks.
 *
 * Native code and the shared modules report to the host's `internal/async_hooks`. While a thread with hooks runs, the
 * host's hooks are replaced by one that forwards to the thread.
 */
import { bindingOf, nodeRequire } from './internals.ts';

type Init = (id: number, type: string, trigger: number, resource: object) => void;

/** The functions that call the enabled hooks of one thread. */
export interface HookEmitters {
  readonly init: Init;
  readonly before: (id: number) => void;
  readonly after: (id: number) => void;
}

type PromiseHook = (promise: object, parent?: object) => void;

/** Follows the async resources and promises of a thread, unseen by the thread's own hooks. */
export interface AsyncTracker {
  created(type: string, resource: object): void;
  readonly promiseHooks: readonly [init: PromiseHook, before: PromiseHook, after: PromiseHook, settled: PromiseHook];
}

type Count = 'kInit' | 'kBefore' | 'kAfter' | 'kDestroy' | 'kPromiseResolve' | 'kTotals' | 'kCheck';

interface AsyncWrap {
  readonly async_hook_fields: Uint32Array;
  readonly execution_async_resources: readonly (object | undefined)[];
  readonly async_id_fields: Float64Array;
  readonly constants: Readonly<Record<Count | 'kStackLength' | 'kAsyncIdCounter' | 'kExecutionAsyncId', number>>;
  getPromiseHooks(): unknown[];
  setPromiseHooks(...hooks: unknown[]): void;
}

interface InternalHooks {
  readonly symbols: Readonly<
    Record<`${'init' | 'before' | 'after' | 'async_id' | 'trigger_async_id' | 'owner'}_symbol`, symbol>
  >;
  getHookArrays(): [object[]];
  executionAsyncId(): number;
  pushAsyncContext(id: number, trigger: number, resource: object): void;
  popAsyncContext(id: number): void;
  emitBefore(id: unknown, trigger: unknown, resource: object): void;
  emitAfter(id: unknown): void;
  emitDestroy(id: unknown): void;
}

/** Since Node 24, `AsyncLocalStorage` keeps its stores in a frame that V8 propagates. */
interface Frames {
  readonly enabled: boolean;
  current(): unknown;
  exchange(frame: unknown): unknown;
}

export interface AsyncInternals {
  readonly wrap: AsyncWrap;
  readonly hooks: InternalHooks;
  readonly frames: Frames | undefined;
}

let found: AsyncInternals | undefined;

export function asyncInternals(): AsyncInternals {
  if (found !== undefined) return found;
  const { natives } = bindingOf<{ readonly natives: object }>('builtins');
  const id = 'internal/async_context_frame';
  const frames = id in natives ? (nodeRequire(id) as Frames) : undefined;
  const hooks = nodeRequire('internal/async_hooks') as InternalHooks;
  return (found = { wrap: bindingOf('async_wrap'), hooks, frames: frames?.enabled ? frames : undefined });
}

const COUNTS: readonly Count[] = ['kInit', 'kBefore', 'kAfter', 'kDestroy', 'kPromiseResolve', 'kTotals', 'kCheck'];

let observer: Init | undefined;

/** Sets a function that is called for each async resource of any thread, except promises. */
export const observeResources = (init: Init | undefined): void => void (observer = init);

export class AsyncState {
  /** Set when the thread loads `async_hooks`. */
  emitters: HookEmitters | undefined;
  /** Reports a destroyed resource to the thread's hooks. */
  destroyed: ((id: number) => void) | undefined;
  private readonly wrap = asyncInternals().wrap;
  private readonly ids = this.wrap.async_id_fields;
  private readonly fields = this.wrap.async_hook_fields;
  private readonly counter = this.wrap.constants.kAsyncIdCounter;
  private readonly totals = this.wrap.constants.kTotals;
  // These fields hold the state that is not in use: the host's while the thread runs, and otherwise the thread's.
  private lastId = 1;
  private counts: number[] = COUNTS.map((name) => (name === 'kCheck' ? 1 : 0));
  private promiseHooks: unknown[] = [];
  private hooks: object[] | undefined;
  private tracker: AsyncTracker | undefined;
  private hasHooks = false;
  private isSwapped = false;

  enter(): void {
    this.exchangeIds();
    if (this.hasHooks || observer !== undefined || this.fields[this.totals] !== 0) this.swapIn();
  }

  leave(): void {
    this.exchangeIds();
    if (!this.isSwapped) return;
    this.isSwapped = false;
    this.countObserver(-1);
    this.exchangeHooks();
  }

  /** Call it before the running thread changes its hooks. */
  useHooks(): void {
    this.hasHooks = true;
    if (!this.isSwapped) this.swapIn();
  }

  /** Call it in the thread's first turn. */
  track(tracker: AsyncTracker): void {
    this.useHooks();
    this.countObserver(-1);
    this.tracker = tracker;
    this.countObserver(1);
    this.setPromiseHooks([]);
  }

  /** Sets the promise hooks of the running thread. */
  setPromiseHooks(hooks: readonly unknown[]): void {
    const combined = this.tracker?.promiseHooks.map((tracking, i): PromiseHook => {
      const own = hooks[i];
      if (typeof own !== 'function') return tracking;
      return (...args) => {
        own(...args);
        tracking(...args);
      };
    });
    this.wrap.setPromiseHooks(...(combined ?? hooks));
  }

  private swapIn(): void {
    this.isSwapped = true;
    this.exchangeHooks();
    this.countObserver(1);
  }

  private countObserver(change: number): void {
    const { kInit } = this.wrap.constants;
    if (observer !== undefined || this.tracker !== undefined)
      this.fields[kInit] = (this.fields[kInit] as number) + change;
  }

  private exchangeIds(): void {
    const last = this.ids[this.counter] as number;
    this.ids[this.counter] = this.lastId;
    this.lastId = last;
  }

  private exchangeHooks(): void {
    const { wrap, fields, counts, promiseHooks } = this;
    for (let i = 0; i < COUNTS.length; i++) {
      const index = wrap.constants[COUNTS[i] as Count];
      const count = fields[index] as number;
      fields[index] = counts[i] as number;
      counts[i] = count;
    }
    const [enabled] = asyncInternals().hooks.getHookArrays();
    this.hooks = enabled.splice(0, enabled.length, ...(this.hooks ?? [this.bridge()]));
    this.promiseHooks = wrap.getPromiseHooks();
    wrap.setPromiseHooks(promiseHooks[0], promiseHooks[1], promiseHooks[2], promiseHooks[3]);
  }

  /** It has no `destroy`, because native code reports that on garbage collection or from the host's event loop. */
  private bridge(): object {
    const { symbols } = asyncInternals().hooks;
    const forward =
      (name: keyof HookEmitters): Init =>
      (id, type, trigger, resource) => {
        if (name === 'init') observer?.(id, type, trigger, resource);
        try {
          if (name === 'init') this.tracker?.created(type, resource);
          if (name === 'init') this.emitters?.init(id, type, trigger, resource);
          else this.emitters?.[name](id);
        } catch {
          // A hook that fails calls the thread's `process.exit`, which throws. That would end the host's process too.
        }
      };
    return {
      [symbols.init_symbol]: forward('init'),
      [symbols.before_symbol]: forward('before'),
      [symbols.after_symbol]: forward('after'),
    };
  }
}
