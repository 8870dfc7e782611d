/**
 * The poll phase of the event loop, for sockets that become ready through a call on the same machine. The kernel handles
 * such a call at once, but the program learns of it in libuv's order: after timers, and before immediates.
 */
import type { EventLoop } from '../base/event-loop.ts';

/** The delay in microseconds that allows time for the immediates and close callbacks of the current iteration. */
const NEXT_ITERATION = 1;
/** The same for a loop without `keepsPhases`. */
const AFTER_POLL = 2;
const AFTER_EARLY_POLL = 4;

export class Poller {
  private readonly kernel: EventLoop;
  private ready = new Set<() => void>();
  /** The delay of the next poll phase, while one is running. */
  private gap: number | undefined;

  constructor(kernel: EventLoop) {
    this.kernel = kernel;
  }

  /** Calls `poll` once in the next poll phase of `loop`, outside any turn. */
  schedule(poll: () => void, loop: EventLoop): void {
    if (this.ready.size === 0) {
      const delay = this.gap ?? loop.untilPoll;
      const gap = loop.keepsPhases ? NEXT_ITERATION : delay === 0 ? AFTER_EARLY_POLL : AFTER_POLL;
      this.kernel.after(delay, () => this.run(gap));
    }
    this.ready.add(poll);
  }

  private run(gap: number): void {
    const { ready } = this;
    this.ready = new Set();
    this.gap = gap;
    for (const poll of ready) poll();
    this.gap = undefined;
  }
}
