/**
 * Follows causes through the promises, timers and callbacks of one thread. Unlike with `AsyncLocalStorage`, a socket's
 * callbacks do not belong to the code that opened it, but to the calls that it has just read. All state is in weak maps,
 * where the program cannot see it.
 */
import type { StackFocus } from '../os/base/explained.ts';
import { asyncInternals, type AsyncTracker } from '../node/realm/async-state.ts';
import { AsyncStack } from './async-stack.ts';
import type { LoggedCall } from './call-book.ts';
import type { SourceFrames } from '../node/source-frames.ts';

/** One execution of a callback, and the one that scheduled it. Ids increase. */
export interface Activation {
  readonly id: number;
  readonly scheduler: Activation | undefined;
}

export interface OperationScope {
  readonly id: number;
  /** Whether the scope covers exactly the operation's code. Otherwise it is valid for one request. */
  isExact: boolean;
  isUsed: boolean;
}

export interface Context {
  readonly operation?: OperationScope | undefined;
  readonly parent?: LoggedCall | undefined;
  /** The calls whose end resumed this code. One read can end several. */
  readonly previous?: readonly LoggedCall[] | undefined;
  readonly stack?: AsyncStack | undefined;
  readonly activation?: Activation | undefined;
  /** The stack that opened the socket whose event is being handled. */
  readonly opener?: AsyncStack | undefined;
  /** Set while a response is handled, when a library may also send the queued requests of others. */
  readonly isTentative?: boolean;
}

interface PromiseState {
  readonly created: Context;
  readonly at: number;
  awaited: PromiseState | undefined;
  /** Whether it has been settled, or resolved with another promise. */
  isResolved: boolean;
  settledBy: readonly LoggedCall[] | undefined;
}

/** The resources whose callbacks serve many callers. */
const SHARED =
  /^(?:(?:TCP|TLS|PIPE|UDP|WRITE|SHUTDOWN|SIGNAL|FSEVENT)(?:SERVER|CONNECT)?WRAP$|HTTP|JSSTREAM|MESSAGEPORT|WORKER)/;
/** Each promise that a read settles is compared with each of its responses. */
const MAX_BATCH = 100;
const MAX_ANCESTORS = 1_000;

/** Whether the code that created a promise went on to make a call. A pool also settles promises after the calls of others. */
function hasMade({ activation, parent, operation }: Context, { cause }: LoggedCall): boolean {
  if (activation === undefined || cause.parent !== parent) return false;
  if (operation?.isExact === true && cause.operation !== operation) return false;
  let ancestor = cause.activation;
  for (let i = 0; i < MAX_ANCESTORS && ancestor !== undefined && ancestor.id > activation.id; i++)
    ancestor = ancestor.scheduler;
  return ancestor === activation;
}

/** Prisma starts all queued batches in one tick, and calls `then` on each. Only the first has scheduled that tick. */
const endsBatch = (context: Context | undefined): boolean =>
  context?.stack?.directFrames[0]?.function === 'dispatchBatches';

export class AsyncContext implements AsyncTracker {
  /** Called once for each class of promises. */
  onPromiseClass: ((prototype: object) => void) | undefined;
  private readonly prototypes = new WeakSet<object>();
  private readonly sources: SourceFrames | undefined;
  private readonly now: () => number;
  private readonly focus: StackFocus | undefined;
  private readonly wrap = asyncInternals().wrap;
  private readonly resources = new WeakMap<object, Context>();
  private readonly promises = new WeakMap<object, PromiseState>();
  /** The contexts of this turn's callbacks, by resource. The key of the turn's own callback is `this`. */
  private readonly running = new Map<object, Context>();
  private job: { context: Context; readonly depth: number } | undefined;
  private activations = 0;

  /** Without `sources`, no stacks are captured. */
  constructor(sources: SourceFrames | undefined, now: () => number, focus?: StackFocus) {
    this.focus = focus;
    this.sources = sources;
    this.now = now;
  }

  get current(): Context {
    if (this.job?.depth === this.depth) return this.job.context;
    const { resource } = this;
    let context = this.running.get(resource);
    if (context === undefined)
      this.running.set(resource, (context = this.activate(this.resources.get(resource) ?? {})));
    return context;
  }

  /** Replaces the context for the rest of the running callback. */
  set current(context: Context) {
    if (this.job?.depth === this.depth) this.job.context = context;
    else this.running.set(this.resource, context);
  }

  /** Returns the current context with the current stack. */
  capture(): Context {
    const { current, sources } = this;
    if (this.now() > (this.focus?.until ?? Infinity)) return { ...current, stack: undefined };
    return sources === undefined ? current : { ...current, stack: new AsyncStack(sources, current.stack) };
  }

  /** Sets the context of the socket callbacks in this turn, or in the next if none is running. */
  deliver(context: Context): void {
    const isTooMany = (context.previous?.length ?? 0) > MAX_BATCH;
    this.running.set(this, this.activate(isTooMany ? {} : context));
  }

  /** Continues a captured context, and returns the function that restores the current one. */
  resume(context: Context): () => void {
    const outer = this.current;
    const own = outer.previous?.filter((call) => call.data.kind === 'connect' && hasMade(context, call));
    this.current = this.activate(context, own?.length ? own : undefined);
    return () => void (this.current = outer);
  }

  turnEnded(): void {
    this.running.clear();
    this.job = undefined;
  }

  stateOf(promise: unknown): PromiseState | undefined {
    return this.promises.get(promise as object);
  }

  created(type: string, resource: object): void {
    if (SHARED.test(type)) return;
    if (type !== 'Timeout') this.resources.set(resource, this.capture());
    // An interval outlives the request that happened to start it, and a library's timer serves many callers.
    else if (!Reflect.get(resource, '_repeat'))
      this.resources.set(resource, { ...this.current, stack: undefined, isTentative: true });
  }

  readonly promiseHooks: AsyncTracker['promiseHooks'] = [
    (promise, parent) => {
      const prototype = Object.getPrototypeOf(promise) as object;
      if (!this.prototypes.has(prototype)) {
        this.prototypes.add(prototype);
        this.onPromiseClass?.(prototype);
      }
      const awaited = this.stateOf(parent);
      this.promises.set(promise, {
        created: this.capture(),
        at: this.now(),
        awaited,
        isResolved: false,
        settledBy: undefined,
      });
      if (this.job === undefined && this.depth > 0 && parent !== undefined && endsBatch(this.stateOf(promise)?.created))
        this.current = { ...this.current, stack: undefined };
    },
    (promise) => {
      const state = this.stateOf(promise);
      // A cached promise may have been settled long ago.
      const previous = state?.awaited?.settledBy?.filter(
        ({ noticedAt }) => noticedAt !== undefined && noticedAt >= state.at,
      );
      this.job = {
        context: this.activate(state?.created ?? {}, previous?.length ? previous : undefined),
        depth: this.scopes,
      };
      if (state !== undefined) state.awaited = undefined;
    },
    () => void (this.job = undefined),
    (promise) => {
      const state = this.stateOf(promise);
      if (state === undefined) return;
      const ownOf = (context?: Context): readonly LoggedCall[] =>
        context?.previous?.filter((call) => hasMade(state.created, call)) ?? [];
      const direct = ownOf(this.current);
      const read = ownOf(this.running.get(this));
      // The responses to a batch are handed out by the callback of the last one.
      const own = read.length === 0 || direct.some((call) => read.includes(call)) ? direct : read;
      // V8 also calls this hook when a promise is resolved with another that is still pending.
      if (own.length > 0 && (state.isResolved || state.settledBy === undefined)) state.settledBy = own;
      state.settledBy ??= this.handedOver(state.created);
      state.isResolved = true;
    },
  ];

  /** A job queue fetches a job in one task, and hands it to another of its own through a promise. */
  private handedOver({ parent, operation, stack }: Context): readonly LoggedCall[] | undefined {
    const { previous } = this.current;
    const call = previous?.length === 1 ? previous[0] : undefined;
    if (call?.issuer === undefined || call.noticedAt !== this.now() || call.data.outcome !== 'answered')
      return undefined;
    if ((parent ?? operation ?? call.cause.parent ?? call.cause.operation) !== undefined) return undefined;
    return stack?.frames[0]?.package === call.issuer ? previous : undefined;
  }

  private activate(context: Context, previous = context.previous): Context {
    return { ...context, previous, activation: { id: ++this.activations, scheduler: context.activation } };
  }

  private get scopes(): number {
    return this.wrap.async_hook_fields[this.wrap.constants.kStackLength] as number;
  }

  /** The scope of a program's own `AsyncResource` does not count: its callback continues the code that calls it. */
  private get depth(): number {
    const { execution_async_resources: entered } = this.wrap;
    let depth = this.scopes;
    while (depth > 0 && depth !== this.job?.depth && !this.resources.has(entered[depth - 1] ?? this)) depth--;
    return depth;
  }

  private get resource(): object {
    const resource = this.wrap.execution_async_resources[this.depth - 1];
    return resource !== undefined && this.resources.has(resource) ? resource : this;
  }
}
