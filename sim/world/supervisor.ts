/**
 * Starts a process again that has exited, and waits longer each time: so a short failure of a dependency keeps a node down for much longer
 * than it lasted. The wait is forgotten once the process has run for a while.
 */
import { ConfigError } from '../base/errors.ts';
import { checkOptions, renamedTo, type OptionFields } from '../base/options.ts';
import { parseDuration, parsePeriod, type Duration, type Micros } from '../base/time.ts';

export interface SupervisorOptions {
  /** From the first exit to the restart; the node's `bootTime` comes on top. Default 10 s. */
  readonly first?: Duration;
  /** Each wait is this many times as long as the one before, at least 1. Default 2. */
  readonly factor?: number;
  /** The longest wait, at least `first`. Default 5 min. */
  readonly max?: Duration;
  /** @deprecated Use `max`. */
  readonly most?: Duration;
  /** A process that has run for this long has recovered: the next wait is the first again. Default 10 min. */
  readonly forgetAfter?: Duration;
}

const SUPERVISOR: OptionFields<SupervisorOptions> = {
  first: true,
  factor: true,
  max: true,
  most: renamedTo('max'),
  forgetAfter: true,
};

export class Supervisor {
  private readonly first: Micros;
  private readonly factor: number;
  private readonly max: Micros;
  private readonly forgetAfter: Micros;
  private next: Micros;
  private runsSince: Micros = 0;

  /** `field` names the options in errors. Throws ConfigError. */
  constructor(given: SupervisorOptions, field: string) {
    const options = checkOptions(given, SUPERVISOR, field);
    this.first = parseDuration(options.first ?? '10s', `${field}.first`);
    this.factor = options.factor ?? 2;
    this.max = parseDuration(options.max ?? Math.max(this.first, 300_000_000), `${field}.max`);
    this.forgetAfter = parsePeriod(options.forgetAfter ?? '10m', `${field}.forgetAfter`);
    if (!(this.factor >= 1 && this.factor < Infinity))
      throw new ConfigError(`${field}.factor`, options.factor, 'a number of at least 1');
    if (this.max < this.first) throw new ConfigError(`${field}.max`, options.max, 'at least `first`');
    this.next = this.first;
  }

  /** The process runs. */
  started(now: Micros): void {
    this.runsSince = now;
  }

  /** The process has exited: how long to wait before it is started again. */
  exited(now: Micros): Micros {
    if (now - this.runsSince >= this.forgetAfter) this.next = this.first;
    const wait = this.next;
    this.next = Math.min(this.max, Math.round(wait * this.factor));
    return wait;
  }
}
