/** TCP keep-alive. It probes an idle connection, and gives up if the peer does not respond. */
import type { EventLoop, Task } from '../base/event-loop.ts';

const SECOND = 1_000_000;
/** Linux's values apply until the program sets a delay. */
export const LINUX_KEEP_ALIVE = { idle: 7_200 * SECOND, interval: 75 * SECOND, probes: 9 };
/** libuv sets these together with the delay. */
const LIBUV = { interval: SECOND, probes: 10 };

/** The time between probes in microseconds, and the number of unanswered probes that ends the connection. */
export type Probing = typeof LIBUV;

export interface Probed {
  /** Whether all data is acknowledged. Otherwise retransmission detects a dead peer. */
  readonly isIdle: boolean;
  /** TCP_USER_TIMEOUT in microseconds. Unless it is 0, it replaces the number of probes. */
  readonly userTimeout: number;
  probe(): void;
  abort(): void;
}

export class KeepAlive {
  private readonly loop: EventLoop;
  private readonly connection: Probed;
  private values = LINUX_KEEP_ALIVE;
  private lastHeard: number;
  private unanswered = 0;
  private timer: Task | undefined;

  constructor(loop: EventLoop, connection: Probed) {
    this.loop = loop;
    this.connection = connection;
    this.lastHeard = loop.now;
  }

  /** Whether it probes sooner than after Linux's default of two hours. */
  get isPrompt(): boolean {
    return this.timer !== undefined && this.values.idle < LINUX_KEEP_ALIVE.idle;
  }

  /** The idle time before the first probe, or undefined if keep-alive is off. */
  get delay(): number | undefined {
    return this.timer === undefined ? undefined : this.values.idle;
  }

  /** A delay of 0 keeps the previous values. */
  start(seconds: number, probing: Probing = LIBUV): void {
    if (seconds > 0) this.values = { ...probing, idle: seconds * SECOND };
    this.stop();
    this.wait(this.values.idle);
  }

  stop(): void {
    this.loop.cancel(this.timer);
    this.timer = undefined;
  }

  /** Notes that a segment has arrived. The timer is not moved, because that would slow down every segment. */
  heard(): void {
    this.lastHeard = this.loop.now;
    this.unanswered = 0;
  }

  private wait(delay: number): void {
    this.timer = this.loop.after(delay, () => this.check());
  }

  private check(): void {
    const { idle, interval, probes } = this.values;
    if (!this.connection.isIdle) return this.wait(idle);
    const left = this.lastHeard + idle - this.loop.now;
    if (left > 0) return this.wait(left);
    const { userTimeout } = this.connection;
    const isDead =
      userTimeout === 0
        ? this.unanswered >= probes
        : this.unanswered > 0 && this.loop.now - this.lastHeard >= userTimeout;
    if (isDead) return this.connection.abort();
    this.unanswered++;
    this.connection.probe();
    this.wait(interval);
  }
}
