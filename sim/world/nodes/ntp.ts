/**
 * A simplified NTP client (RFC 5905 without the packet exchange).
 *
 * At each poll it measures the wall clock's offset, with an error of up to ±`uncertainty`. An offset above `stepAbove`
 * is corrected immediately by a step. A smaller one is slewed at up to `slewPpm`, until it is gone or until the next
 * poll.
 */
import { ms, parseOffset, s, type Duration, type Micros } from '../../base/time.ts';
import type { RandomStream } from '../../random/stream.ts';
import { credit, type Effect } from '../effect.ts';
import type { NodeClock } from './node-clock.ts';

/** The settings of a node's NTP client. */
export interface NtpOptions {
  /**
   * The poll interval.
   * @defaultValue 64 s.
   */
  every?: Duration;
  /**
   * The maximum error of a measurement.
   * @defaultValue 1 ms.
   */
  uncertainty?: Duration;
  /**
   * The maximum slew rate, in parts per million.
   * @defaultValue `500`
   */
  slewPpm?: number;
  /**
   * The offset above which the clock is stepped instead of slewed. With `Infinity`, it is never stepped.
   * @defaultValue 128 ms.
   */
  stepAbove?: Duration;
}

export class NtpClient {
  readonly every: Micros;
  private readonly uncertainty: Micros;
  private readonly slewPpm: number;
  private readonly stepAbove: Micros;
  private readonly clock: NodeClock;
  private readonly random: RandomStream;
  /** The faults that cut this client off from its servers. */
  readonly cutOff: Effect[] = [];

  constructor(clock: NodeClock, random: RandomStream, options: NtpOptions = {}) {
    this.clock = clock;
    this.random = random;
    this.every = parseOffset(options.every ?? s(64), 'ntp.every');
    this.uncertainty = parseOffset(options.uncertainty ?? ms(1), 'ntp.uncertainty');
    this.slewPpm = options.slewPpm ?? 500;
    this.stepAbove =
      options.stepAbove === Infinity ? Infinity : parseOffset(options.stepAbove ?? ms(128), 'ntp.stepAbove');
  }

  redraw(salt: number): void {
    this.random.redraw(salt);
  }

  /** Measures and corrects the clock. Returns the duration of the slew, or undefined if there is none. */
  poll(): Micros | undefined {
    const noise = this.uncertainty === 0 ? 0 : this.random.between(-this.uncertainty, this.uncertainty);
    this.clock.setSlew(0);
    if (this.cutOff.length > 0) {
      credit(this.cutOff);
      return undefined;
    }
    const error = this.clock.wallError + noise;
    if (error === 0) return undefined;
    if (Math.abs(error) > this.stepAbove) {
      this.clock.step(-error);
      return undefined;
    }
    this.clock.setSlew(error > 0 ? -this.slewPpm : this.slewPpm);
    return Math.min(this.every, Math.ceil(Math.abs(error) / (this.slewPpm / 1_000_000)));
  }

  /** Ends the slew. */
  settle(): void {
    this.clock.setSlew(0);
  }
}
