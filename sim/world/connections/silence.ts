/** The connections that wait for a machine without power. It resets those that are still open when it has booted. */

export interface WaitingConnection {
  isOpen(): boolean;
  reset(): void;
}

const FIRST_SWEEP = 64;

export class Silence {
  private waiting: WaitingConnection[] = [];
  /** The size at which closed connections are removed, so that a long outage takes no more memory than a short one. */
  private nextSweep = FIRST_SWEEP;

  add(connection: WaitingConnection): void {
    this.waiting.push(connection);
    if (this.waiting.length < this.nextSweep) return;
    this.waiting = this.waiting.filter((one) => one.isOpen());
    this.nextSweep = FIRST_SWEEP + 2 * this.waiting.length;
  }

  end(): void {
    for (const connection of this.waiting) if (connection.isOpen()) connection.reset();
  }
}
