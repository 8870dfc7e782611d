/** The behaviour that all fakes share: each use takes a generated time, and succeeds, fails or is aborted. */
import { isObject } from '../base/objects.ts';
import { ordinal } from '../base/ordinal.ts';
import type { Micros } from '../base/time.ts';
import type { RandomStream } from '../random/stream.ts';
import type { Call } from './calls.ts';
import type { Chooser } from './chooser.ts';
import type { Journal } from './journal.ts';
import type { DependencyOptions } from './tools.ts';
import { describeValue } from './values.ts';
import { after, microtaskText } from './waits.ts';

/** Code may poll or retry without a delay of its own. After this many uses, each therefore takes some time. */
const MAX_GENERATED = 2_000;

/** The part of a run in which a fake is used. Fakes fail only during the workload, and are slow only until it has ended. */
export interface Stage {
  phase: 'set-up' | 'workload' | 'calm';
  /** The number of uses of all fakes so far. */
  uses: number;
  /** The time at which the workload has begun. */
  start: Micros;
  /** Each is called once, when the next use of any fake has ended. */
  readonly onNextEnd: (() => void)[];
}

/** One use of a fake. */
export interface Use {
  readonly span: number;
  /** The index of its first event. */
  readonly began: number;
  readonly args: readonly unknown[];
  /** Its first argument as a label shows it, if it has one. */
  readonly key: string | undefined;
  /** Its number among the uses with the same label. */
  readonly count: number;
  readonly startedAt: Micros;
  readonly signal: AbortSignal | undefined;
  endedAt: Micros | undefined;
  hasFailed: boolean;
  result: unknown;
}

export interface UseObserver {
  started?(use: Use): void;
  ended?(use: Use): void;
}

/** Lets a fake have outages. */
export interface Health {
  readonly isDown: boolean;
  /** Whether the fake is neither slow nor failing in this run. */
  readonly isSpared: boolean;
}

export interface Context {
  readonly journal: Journal;
  readonly chooser: Chooser;
  readonly stage: Stage;
  /** An `AsyncLocalStorage` with the call from which the running code descends. */
  readonly origin: { run(call: Call, action: () => void): void; getStore(): Call | undefined };
  /** Whether the exercise lists checks of the history, which need the whole results. */
  readonly hasChecks: boolean;
}

/** A function of a fake. `effect` returns its result, and runs between the start and the end unless the use fails. */
export interface Method {
  readonly name: string;
  /** The number of arguments that its label shows. */
  readonly arity: number;
  /** Whether the effect has its own time, before that of the response. */
  readonly isRemote?: boolean;
  effect(use: Use): unknown;
}

type Timing = { readonly wait?: number | undefined; readonly reply?: number | undefined; readonly fails?: boolean };
type Settle = (error: unknown, value?: unknown) => void;

const isSignal = (value: unknown): value is AbortSignal => value instanceof AbortSignal;

const signalAmong = (args: readonly unknown[]): AbortSignal | undefined =>
  args.map((one) => (isObject(one) && !isSignal(one) ? Reflect.get(one, 'signal') : one)).find(isSignal);

const isShown = (value: unknown): boolean => typeof value !== 'function' && !isSignal(value) && value !== undefined;

/** Returns the time that a use takes once the workload has ended, in milliseconds. */
export const calmWait = ({ timescale }: Chooser): number => Math.ceil(timescale / 10);

export class Dependency {
  readonly name: string;
  readonly options: DependencyOptions;
  readonly observers: UseObserver[] = [];
  health: Health | undefined = undefined;
  private readonly context: Context;
  private readonly open = new Set<Use>();
  /** The spans of the uses with each label. */
  private readonly spans = new Map<string, number[]>();

  constructor(context: Context, name: string, options: DependencyOptions) {
    this.context = context;
    this.name = name;
    this.options = options;
  }

  /** A use ends when its signal aborts, even if a listener of the class runs before the fake's. */
  get running(): Use[] {
    return [...this.open].filter(({ signal }) => signal?.aborted !== true);
  }

  /** Returns the function that the class calls. */
  functionOf(method: Method): (...args: unknown[]) => Promise<never> {
    const { callback = false, synchronous = false } = this.options;
    const call = (...args: unknown[]): unknown => {
      if (callback) return this.withCallback(method, args);
      let failure: { readonly error: unknown } | undefined;
      let isStarting = synchronous;
      const promise = new Promise((resolve, reject) =>
        this.begin(method, args, (error, value) => {
          if (error === undefined) resolve(value);
          else if (isStarting) failure = { error };
          else reject(error);
        }),
      );
      isStarting = false;
      if (failure !== undefined) throw failure.error;
      return promise;
    };
    return call as never;
  }

  private withCallback(method: Method, args: readonly unknown[]): void {
    const done = args.at(-1);
    if (typeof done !== 'function')
      return this.context.journal.reject(
        `the last argument of ${method.name}`,
        done,
        'a callback, because of callback: true',
      );
    this.begin(method, args.slice(0, -1), (error, value) => (error === undefined ? done(null, value) : done(error)));
  }

  private begin(method: Method, args: readonly unknown[], settle: Settle): void {
    const { journal, stage, chooser, origin } = this.context;
    const name = `${method.name}(${args.slice(0, method.arity).filter(isShown).map(describeValue).join(', ')})`;
    const spans = this.spans.getOrInsert(name, []);
    const count = spans.length + 1;
    if (count === 2) journal.relabel(spans[0] as number, `${ordinal(1)} ${name}`);
    stage.uses++;
    const { synchronous, callback, fails } = this.options;
    if (synchronous === undefined && (callback || fails !== false))
      journal.loop.node.world.guards.unsetOptions.add('synchronous');
    const label = count === 1 ? name : `${ordinal(count)} ${name}`;
    const began = journal.events.length;
    const span = journal.begin({ kind: 'fake', label }, 'starts', journal.caller());
    spans.push(span);
    const signal = signalAmong(args);
    const key = isShown(args[0]) ? describeValue(args[0]) : undefined;
    const outcome = { endedAt: undefined, hasFailed: false, result: undefined };
    const use: Use = { span, began, args, key, count, signal, startedAt: journal.now, ...outcome };
    this.open.add(use);
    for (const observer of this.observers) observer.started?.(use);
    const choice = `${name} #${count}`;
    const call = origin.getStore();
    if (call !== undefined && stage.phase === 'workload') chooser.aliases[choice] = call.nameUse(method.name);
    this.proceed(method, use, this.timingOf(choice, method), settle);
  }

  private timingOf(name: string, { isRemote = false }: Method): Timing {
    const { chooser, stage } = this.context;
    const { fails = true } = this.options;
    if (stage.uses > MAX_GENERATED) return { wait: calmWait(chooser) };
    if (stage.phase === 'calm') return (chooser.calm[name] = { wait: calmWait(chooser) });
    const isSpared = this.health?.isSpared === true;
    const wait = (random: RandomStream): number | undefined =>
      Math.min(chooser.wait(`fake ${this.name}`, random), isSpared ? calmWait(chooser) : Infinity) || undefined;
    const timing = chooser.choose(name, (random) => ({
      wait: wait(random),
      reply: isRemote ? wait(random) : undefined,
      fails: !isSpared && random.chance(chooser.style(`failures of ${this.name}`, (own) => own.pick([0, 0.2, 0.9]))),
    }));
    return { ...timing, fails: fails && timing.fails === true };
  }

  private proceed(method: Method, use: Use, { wait = 0, reply = 0, fails }: Timing, settle: Settle): void {
    const { journal, stage } = this.context;
    const { callback = false, synchronous = false } = this.options;
    const { signal, span } = use;
    const isDown = this.health?.isDown === true;
    const end = (text: string, error: unknown, value?: unknown): void => {
      if (!this.open.delete(use)) return;
      signal?.removeEventListener('abort', abort);
      use.endedAt = journal.now;
      use.hasFailed = error !== undefined;
      use.result = value;
      journal.add(use.hasFailed ? 'failure' : 'success', text, { span });
      for (const observer of this.observers) observer.ended?.(use);
      const waiting = stage.onNextEnd.splice(0);
      settle(error, value);
      for (const notify of waiting) notify();
    };
    const abort = (): void => end('stops, because its signal has aborted', signal?.reason);
    const first = wait === 0 && callback && !synchronous ? -1 : wait;
    if (signal?.aborted === true) return after(journal.loop, callback ? -1 : 0, abort);
    signal?.addEventListener('abort', abort);
    after(journal.loop, first, () => {
      if (!this.open.has(use)) return;
      if (isDown) return end(`fails, because ${this.name} is down`, new Error(`${this.name} is down`));
      const verb = first === 0 && synchronous && !callback ? 'throws' : 'fails';
      if (fails === true && stage.phase !== 'set-up')
        return end(verb + microtaskText(first), new Error(`${method.name} failed`));
      const value = method.effect(use);
      const result = value === undefined ? 'succeeds' : `returns ${describeValue(value)}`;
      if (reply !== 0)
        journal.add('note', value === undefined ? 'takes effect' : `reads ${describeValue(value)}`, { span });
      after(journal.loop, reply, () => end(result + microtaskText(reply || first), undefined, value));
    });
  }
}
