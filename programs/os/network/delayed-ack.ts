/**
 * Linux's delayed acknowledgements. A connection becomes interactive when it sends data soon after it has received some.
 * An acknowledgement then waits for a response to carry it. If none comes, the connection is no longer interactive.
 */
import type { EventLoop, Task } from '../base/event-loop.ts';

/** TCP_DELACK_MIN */
const DELAY = 40_000;

export class DelayedAck {
  private readonly loop: EventLoop;
  private readonly acknowledge: () => void;
  private isInteractive = false;
  private receivedAt = -Infinity;
  private timer: Task | undefined;

  constructor(loop: EventLoop, acknowledge: () => void) {
    this.loop = loop;
    this.acknowledge = acknowledge;
  }

  /** Notes that data has arrived, and returns whether its acknowledgement is delayed. */
  delays(mayWait: boolean): boolean {
    this.receivedAt = this.loop.now;
    if (!mayWait || !this.isInteractive || this.timer !== undefined) return false;
    this.timer = this.loop.after(DELAY, () => {
      this.isInteractive = false;
      this.acknowledge();
    });
    return true;
  }

  /** Notes that a segment has carried the acknowledgement. */
  sent(hasData: boolean): void {
    this.isInteractive ||= hasData && this.loop.now - this.receivedAt < DELAY;
    this.stop();
  }

  stop(): void {
    this.loop.cancel(this.timer);
    this.timer = undefined;
  }
}
