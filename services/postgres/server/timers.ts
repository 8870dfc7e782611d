/** The timeouts of one session, in virtual time. */
import type { ServerHost } from '../../base/host.ts';
import { parseTimeout, TIMEOUTS, type Timeout } from '../sql/settings.ts';

export class Timers {
  /** The values of the settings in TRACKED. */
  values: readonly (string | null | undefined)[] = [];
  readonly #host: ServerHost;
  readonly #running = new Map<Timeout | 'sleep', () => void>();

  constructor(host: ServerHost) {
    this.#host = host;
  }

  get isCommitSynchronous(): boolean {
    return this.values[TIMEOUTS.length] !== 'off';
  }

  /** Returns a timeout in microseconds, or 0 if it is off. */
  limit(name: Timeout): number {
    const value = this.values[TIMEOUTS.indexOf(name)] ?? '0';
    return value === '0' ? 0 : (parseTimeout(value) ?? 0) * 1_000;
  }

  /** Starts or restarts a timeout, unless it is off. */
  start(name: Timeout, expire: () => void): void {
    const limit = this.limit(name);
    this.stop(name);
    if (limit > 0) this.after(name, limit, expire);
  }

  after(name: Timeout | 'sleep', delay: number, expire: () => void): void {
    this.#running.set(name, this.#host.after(delay, expire));
  }

  has(name: Timeout): boolean {
    return this.#running.has(name);
  }

  stop(...names: readonly (Timeout | 'sleep')[]): void {
    for (const name of names) {
      this.#running.get(name)?.();
      this.#running.delete(name);
    }
  }
}
