/** The waits of an exercise. They use no global timer, which a test may have replaced. */
import { timersIn } from '../async/extension.ts';
import { Delay, type NodeLoop } from '../async/node-loop.ts';
import { plural } from '../base/text.ts';
import { hours, ms, type Micros } from '../base/time.ts';
import { startTimer } from '../world/host/timers.ts';
import type { Chooser } from './chooser.ts';

/** Calls `then` after a generated wait, and at once if that is 0. */
export function after(loop: NodeLoop, wait: number, then: () => void): void {
  if (wait > 0) startTimer(loop.host, 'setTimeout', [then, wait]);
  else if (wait === 0) then();
  else queueMicrotask(() => after(loop, wait + 1, then));
}

/** Returns the end of a sentence about an event whose wait its time does not show. */
export const microtaskText = (wait: number): string => (wait < 0 ? ` after ${plural(-wait, 'microtask')}` : '');

/** A run that answers a question of the shrinker gives up sooner. A complete run confirms the result of shrinking. */
export const isProvisional = ({ node }: NodeLoop): boolean => node.world.soughtCheck !== undefined;

export const sleep = (loop: NodeLoop, length: Micros): Promise<void> => loop.wait(new Delay(length));

/** Orrery always waits for this many timescales, and this many times each period that a check names. */
const LEAST = { timescales: 100, periods: 4 } as const;
/** It waits longer while that takes few events. The larger number applies while the class has a timer of many timescales. */
const LONGEST = { timescales: 1_000, time: hours(1), events: 5_000, eventsForTimer: 200_000, longTimer: 10 } as const;

/** Waits for ever longer times, until it is clear that something will not happen. */
export class Patience {
  private readonly loop: NodeLoop;
  private readonly timescale: Micros;
  private readonly least: Micros;
  private readonly start: Micros;
  private readonly firstEvent: number;
  private readonly isShort: boolean;

  constructor(loop: NodeLoop, { timescale, periods }: Chooser, isShort = isProvisional(loop)) {
    this.loop = loop;
    this.isShort = isShort;
    this.timescale = ms(timescale);
    this.least = ms(Math.max(timescale * LEAST.timescales, ...periods.map((period) => period * LEAST.periods)));
    this.start = loop.node.world.now;
    this.firstEvent = loop.node.world.dispatched;
  }

  get isOver(): boolean {
    return this.left <= 0;
  }

  /** Doubles the time that has passed. */
  wait(): Promise<void> {
    return sleep(this.loop, Math.max(this.timescale, Math.min(this.waited, this.left)));
  }

  /** Returns false if the condition has not become true. */
  async until(condition: () => boolean): Promise<boolean> {
    while (!condition() && !this.isOver) await this.wait();
    return condition();
  }

  private get waited(): Micros {
    return this.loop.node.world.now - this.start;
  }

  private get left(): Micros {
    const { timescale } = this;
    const { world } = this.loop.node;
    if (this.isShort) return this.least - this.waited;
    const events = world.dispatched - this.firstEvent;
    const hasLongTimer = (): boolean => timersIn(world).some(({ length }) => length > timescale * LONGEST.longTimer);
    const isCheap = events < LONGEST.events || (events < LONGEST.eventsForTimer && hasLongTimer());
    return Math.max(this.least, isCheap ? Math.max(LONGEST.time, timescale * LONGEST.timescales) : 0) - this.waited;
  }
}
