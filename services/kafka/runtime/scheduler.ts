/** The timers and delayed operations of one broker or controller. Times are in microseconds. */
import type { ServerHost } from '../../../programs/hosting/host.ts';

export const MILLISECOND = 1_000;
export const SECOND = 1_000_000;

export type Cancel = () => void;

export class Scheduler {
  readonly host: ServerHost;
  /** By the host's monotonic clock. */
  readonly startedAt: number;
  isStopped = false;
  private readonly waiting = new Map<() => boolean, () => void>();
  private readonly resources = new Set<() => void>();
  private isCheckDue = false;

  constructor(host: ServerHost) {
    this.host = host;
    this.startedAt = host.monotonic();
  }

  get wallMs(): number {
    return Math.floor(this.host.wall() / MILLISECOND);
  }

  after(delay: number, act: () => void): Cancel {
    return delay === Infinity ? () => {} : this.host.after(delay, () => this.isStopped || act());
  }

  sleep(delay: number): Promise<void> {
    return new Promise((resolve) => this.after(delay, resolve));
  }

  /** Waits until `condition` holds, and returns false after the timeout. The condition is checked after `changed`. */
  until(condition: () => boolean, timeout: number): Promise<boolean> {
    const holds = condition();
    if (holds || timeout <= 0) return Promise.resolve(holds);
    return new Promise((resolve) => {
      const check = (): boolean => condition();
      const end = (isMet: boolean): void => {
        this.waiting.delete(check);
        cancel();
        resolve(isMet);
      };
      const cancel = this.after(timeout, () => end(false));
      this.waiting.set(check, () => end(true));
    });
  }

  changed(): void {
    if (this.isCheckDue) return;
    this.isCheckDue = true;
    void Promise.resolve().then(() => {
      this.isCheckDue = false;
      if (!this.isStopped) for (const [check, complete] of this.waiting) if (check()) complete();
    });
  }

  /** Calls `release` at `stop`, unless the result has been called. */
  own(release: () => void): Cancel {
    this.resources.add(release);
    return () => void this.resources.delete(release);
  }

  /** Closes all sockets. No timer fires and no delayed operation completes from now on. */
  stop(): void {
    this.isStopped = true;
    for (const release of this.resources) release();
    this.resources.clear();
  }
}
