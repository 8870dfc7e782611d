/**
 * A process supervisor that restarts an exited process with exponential backoff. A short outage of a dependency can
 * therefore keep a node down for much longer. The backoff resets once the process has run for a while.
 */
import { ConfigError } from '../../base/errors.ts';
import { checkOptions, type OptionFields } from '../../base/options.ts';
import { parseDuration, parsePeriod, type Duration, type Micros } from '../../base/time.ts';

/** The restart backoff of a process supervisor. */
export interface SupervisorOptions {
  /**
   * The delay before the first restart, in addition to the node's `bootTime`.
   * @defaultValue `'10s'`
   */
  readonly first?: Duration;
  /**
   * Whether one restart without a delay precedes the backoff, as in Kubernetes. `forgetAfter` allows another.
   * @defaultValue `false`
   */
  readonly immediate?: boolean;
  /**
   * The factor by which each delay grows, at least 1.
   * @defaultValue `2`
   */
  readonly factor?: number;
  /**
   * The maximum delay, at least `first`.
   * @defaultValue `'5m'`
   */
  readonly max?: Duration;
  /**
   * The uptime after which the delay is reset to `first`.
   * @defaultValue `'10m'`
   */
  readonly forgetAfter?: Duration;
}

const SUPERVISOR: OptionFields<SupervisorOptions> = {
  first: true,
  immediate: true,
  factor: true,
  max: true,
  forgetAfter: true,
};

export class Supervisor {
  private readonly first: Micros;
  private readonly factor: number;
  private readonly max: Micros;
  private readonly forgetAfter: Micros;
  private readonly immediate: boolean;
  /** The next delay, or undefined before the first exit. */
  private next: Micros | undefined;
  private runsSince: Micros = 0;

  /** @throws ConfigError for `field` if an option is invalid. */
  constructor(given: SupervisorOptions, field: string) {
    const options = checkOptions(given, SUPERVISOR, field);
    this.first = parseDuration(options.first ?? '10s', `${field}.first`);
    this.factor = options.factor ?? 2;
    this.max = parseDuration(options.max ?? Math.max(this.first, 300_000_000), `${field}.max`);
    this.forgetAfter = parsePeriod(options.forgetAfter ?? '10m', `${field}.forgetAfter`);
    if (!(this.factor >= 1 && this.factor < Infinity))
      throw new ConfigError(`${field}.factor`, options.factor, 'a number of at least 1');
    if (this.max < this.first) throw new ConfigError(`${field}.max`, options.max, 'at least `first`');
    this.immediate = options.immediate ?? false;
    if (typeof this.immediate !== 'boolean')
      throw new ConfigError(`${field}.immediate`, this.immediate, 'true or false');
  }

  /** Records that the process has started. */
  started(now: Micros): void {
    this.runsSince = now;
  }

  /** Records that the process has exited, and returns the delay before its restart. */
  exited(now: Micros): Micros {
    if (this.next === undefined || now - this.runsSince >= this.forgetAfter) {
      this.next = this.first;
      if (this.immediate) return 0;
    }
    const wait = this.next;
    this.next = Math.min(this.max, Math.round(wait * this.factor));
    return wait;
  }
}
