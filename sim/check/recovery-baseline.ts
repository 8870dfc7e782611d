/** Measures the steady load before the first fault, against which recovery is measured. */
import { s, type Micros } from '../base/time.ts';
import type { Operation } from '../history/operation.ts';
import { latencyStart } from '../metrics/latency-start.ts';
import type { Sample } from './core/service-level.ts';

export interface Baseline {
  readonly requests: number;
  readonly outcomes: Sample;
  readonly successRate: number;
  /** Requests per microsecond. */
  readonly rate: number;
  readonly longestLatency: Micros;
  /**
   * The latency up to which a success is credited at the time its request was due. A slower success is credited later
   * by the excess.
   */
  readonly latencyAllowance: Micros;
}

/** If the second half of the time before the first fault has this many successes, the first half is treated as warm-up. */
const STEADY_REQUESTS = 20;

const emptyPeriod = () => ({ requests: 0, complete: 0, ok: 0, longest: 0 });

export class BaselineMeter {
  private readonly firstFaultAt: Micros;
  private start: Micros;
  private readonly whole = emptyPeriod();
  private readonly secondHalf = emptyPeriod();

  constructor(firstFaultAt: Micros) {
    this.firstFaultAt = firstFaultAt;
    this.start = firstFaultAt;
  }

  private get middle(): Micros {
    return (this.start + this.firstFaultAt) / 2;
  }

  /** Adds a request that started before the first fault. The earliest must come first. */
  add(request: Operation): void {
    const at = latencyStart(request);
    this.start = Math.min(this.start, at);
    this.count(this.whole, request);
    if (at >= this.middle) this.count(this.secondHalf, request);
  }

  private count(period: ReturnType<typeof emptyPeriod>, request: Operation): void {
    period.requests++;
    if (request.completedAt >= this.firstFaultAt) return;
    period.complete++;
    if (request.outcome !== 'ok') return;
    period.ok++;
    period.longest = Math.max(period.longest, request.completedAt - latencyStart(request));
  }

  /** Returns undefined if no request succeeded. */
  finish(): Baseline | undefined {
    const isWarm = this.secondHalf.ok >= STEADY_REQUESTS;
    const { requests, complete, ok, longest } = isWarm ? this.secondHalf : this.whole;
    if (ok === 0) return undefined;
    return {
      requests,
      outcomes: { ok, failed: complete - ok },
      successRate: ok / complete,
      rate: requests / (this.firstFaultAt - (isWarm ? this.middle : this.start)),
      longestLatency: longest,
      latencyAllowance: Math.max(s(1), 2 * longest),
    };
  }
}
