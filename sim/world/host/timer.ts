/**
 * A timer of `setTimeout`, `setInterval` or `setImmediate`, which is also the handle that they return.
 *
 * A node's timer waits as `ctx.sleep` does, so it follows the node's clock, is held by a pause, and ends with its incarnation.
 */
import { placeOf, sourceFrames, type Frame } from '../../base/source-line.ts';
import type { Micros } from '../../base/time.ts';
import { SleepOp } from '../calls/call.ts';
import { CheckTimers, type Wait } from './check-timers.ts';
import type { Node } from '../nodes/node.ts';
import type { SimulatedHost } from './simulated-host.ts';
import { HANDLE } from '../../base/values/kinds.ts';

export type TimerKind = 'setTimeout' | 'setInterval' | 'setImmediate';

/** One period of a node's timer. */
export class TimerWait extends SleepOp {
  /** The function that has set the timer. A recorded run adds the place of that call. */
  readonly name: string;

  constructor(delay: Micros, name: string) {
    super(delay);
    this.name = name;
  }
}

/**
 * Names a timer after the place that has set it. A function such as `sleep`, which wraps the timer in a promise, serves many
 * places, so its name and its caller are used. A method is no such function.
 */
function nameOf(kind: TimerKind, [first, wrapper, caller]: readonly Frame[]): string {
  if (first === undefined) return kind;
  const isHelper = first.isExecutor && caller !== undefined && /^[\w$]+$/.test(wrapper?.callee ?? '');
  return isHelper ? `${wrapper?.callee} at ${placeOf(caller)}` : `${kind} at ${placeOf(first)}`;
}

/** All fields are private, because a handle is often a part of a node's state, which digests and reports read. */
export class HostTimer {
  static readonly [HANDLE] = true;
  readonly #host: SimulatedHost;
  /** Undefined if a check has set the timer. */
  readonly #node: Node | undefined;
  readonly #life: number | undefined;
  readonly #kind: TimerKind;
  readonly #name: string;
  readonly #delay: Micros;
  readonly #callback: (this: HostTimer) => void;
  #wait: Wait | undefined = undefined;
  #id: number | undefined = undefined;
  #hasRef = true;
  #isCleared = false;

  constructor(host: SimulatedHost, kind: TimerKind, delay: Micros, callback: (this: HostTimer) => void) {
    const { node } = host;
    this.#host = host;
    this.#node = node;
    this.#life = node?.life;
    this.#kind = kind;
    this.#delay = delay;
    this.#callback = callback;
    this.#name = host.world.keepsTrace ? nameOf(kind, sourceFrames(host.site())) : kind;
    this.refresh();
  }

  /** Starts the delay again, even if the timer has fired. */
  refresh(): this {
    if (this.#isCleared || this.#node?.life !== this.#life) return this;
    this.#wait?.cancel();
    this.#wait = this.#begin();
    if (this.#id !== undefined) this.#host.timersById.set(this.#id, this);
    return this;
  }

  #begin(): Wait {
    const node = this.#node;
    const { world } = this.#host;
    if (node === undefined)
      return (world.checkTimers ??= new CheckTimers()).wait(world.now + this.#delay, () => this.#fire());
    const wait = new TimerWait(this.#delay, this.#name);
    wait.begin({ node, opSettled: () => this.#fireOn(node) });
    return wait;
  }

  #fireOn(node: Node): void {
    const { world } = node;
    const { queue, trace } = world;
    if (trace !== undefined) queue.currentCause = trace.at('timer', node, this.#name, queue.cause);
    world.steps?.note(node, 'fires', this.#kind);
    try {
      this.#host.runOn(node, () => this.#fire());
    } finally {
      world.recorder?.observe(node);
    }
  }

  #fire(): void {
    this.#forgetId();
    this.#callback();
    if (this.#kind === 'setInterval') this.refresh();
  }

  /** The callback of an interval may clear it by its number. */
  #forgetId(): void {
    if (this.#id !== undefined && (this.#isCleared || this.#kind !== 'setInterval'))
      this.#host.timersById.delete(this.#id);
  }

  close(): this {
    this.#isCleared = true;
    this.#wait?.cancel();
    this.#forgetId();
    return this;
  }

  // A method would be in the published types, and a user's compiler may not know its symbol.
  static {
    Object.defineProperty(this.prototype, Symbol.dispose, {
      value(this: HostTimer): void {
        this.close();
      },
    });
  }

  /** Returns a number that `clearTimeout` accepts. */
  [Symbol.toPrimitive](): number {
    this.#id ??= ++this.#host.lastTimerId;
    if (this.#wait?.waiting === true || (this.#kind === 'setInterval' && !this.#isCleared))
      this.#host.timersById.set(this.#id, this);
    return this.#id;
  }

  /** A node has no event loop that could end, so a timer fires with or without a reference. */
  ref(): this {
    this.#hasRef = true;
    return this;
  }

  unref(): this {
    this.#hasRef = false;
    return this;
  }

  hasRef(): boolean {
    return this.#hasRef && (this.#kind !== 'setImmediate' || this.#wait?.waiting === true);
  }

  /** Makes Node's own `clearImmediate` ignore the handle after the run. */
  get _destroyed(): boolean {
    return true;
  }

  toJSON(): string {
    return `[${this.#kind}]`;
  }
}
