/** Converts the requests after the last fault, in the order of their start, to the steps of the goodput deficit in time order. */
import { s, type Micros } from '../base/time.ts';
import type { Operation } from '../history/operation.ts';
import { latencyStart } from '../metrics/latency-start.ts';
import type { Baseline } from './recovery-baseline.ts';
import { Deficit } from './recovery-deficit.ts';

export interface RecoverySpan {
  readonly firstFaultAt: Micros;
  /** The instant from which recovery time is counted. */
  readonly from: Micros;
  readonly end: Micros;
  readonly share: number;
  /** Set for a part of the requests, such as one endpoint. Its outages count only if they are statistically significant. */
  readonly isPart?: boolean;
}

/** A request that was due. `slow` is 1 if it will succeed, but later than the allowance. */
interface Demand {
  readonly at: Micros;
  readonly isSuccess: boolean;
  readonly slow: number;
}

/** A successful response, or the credit for a slow one. */
interface Later {
  readonly at: Micros;
  /** For a credit, the change of the number of slow requests in progress. */
  readonly slow: number | undefined;
}

/** At equal times, credits precede responses. */
const orderOf = ({ at, slow }: Later): number => (slow === undefined ? at + 0.5 : at);

/** A later dip must lose at least this many requests to count as a relapse. */
const RELAPSE_REQUESTS = 5;
/** The request rate around a request is estimated from this many requests on each side. */
const RATE_NEIGHBOURS = 100;
/** Entries that have been used are removed in batches of at least this size. */
const BATCH = 512;

export class DeficitSteps {
  readonly baseline: Baseline;
  private readonly span: RecoverySpan;
  private readonly deficit: Deficit;
  /** The neighbours of `demand[charged]`, which is the next step. */
  private readonly demand: Demand[] = [];
  private charged = 0;
  private readonly fractions = { sum: 0, count: 0 };
  /** Sorted by `orderOf`. The entries before `delivered` have been used. */
  private readonly later: Later[] = [];
  private delivered = 0;
  /** The times of the unsent requests that have not been added, in descending order. */
  private unsent: Micros[] = [];

  constructor(span: RecoverySpan, baseline: Baseline) {
    const { share, from } = span;
    this.span = span;
    this.baseline = baseline;
    // Random failures at the baseline's own rate can move the deficit by up to this much.
    const noise = (4 * (1 - baseline.successRate)) / Math.max(0.05, 1 - share);
    const tolerated = Math.max(RELAPSE_REQUESTS, (1 - share) * baseline.rate * s(1));
    const relapse = Math.max(2 * noise, share * baseline.successRate * tolerated);
    this.deficit = new Deficit(from, noise, relapse, span.isPart === true ? baseline.outcomes : undefined);
  }

  /** The mean ratio of the baseline load to the load. */
  get requiredShare(): number {
    return this.fractions.sum / Math.max(1, this.fractions.count);
  }

  /** For a request this close to the end of the run, it is unknown whether it would succeed in time. */
  private isObservable(at: Micros): boolean {
    return at + this.baseline.latencyAllowance <= this.span.end;
  }

  /** Sets the times of the requests that were never sent. Returns false if one is earlier than a request that has been added. */
  setUnsent(times: readonly Micros[]): boolean {
    this.unsent = times.filter((at) => at >= this.span.from && this.isObservable(at)).sort((a, b) => b - a);
    return (this.unsent.at(-1) ?? Infinity) >= (this.demand.at(-1)?.at ?? 0);
  }

  add(request: Operation): void {
    const { from } = this.span;
    const { outcome, completedAt } = request;
    const at = latencyStart(request);
    if (outcome === 'pending') {
      // The client still waits at the end of the run.
      if (this.isObservable(at)) this.due(Math.max(at, from), false, 0);
      return;
    }
    const credited = completedAt - this.baseline.latencyAllowance;
    const isOk = outcome === 'ok';
    const isSlow = credited > at;
    if (isOk && completedAt >= from) this.schedule({ at: completedAt, slow: undefined });
    if (isOk && isSlow && credited >= from) this.schedule({ at: credited, slow: at >= from ? -1 : 0 });
    if (at >= from) this.due(at, isOk && !isSlow, isOk && isSlow ? 1 : 0);
  }

  finish(): Deficit {
    this.addUnsentBefore(Infinity);
    while (this.charged < this.demand.length) this.charge();
    // Any backlog drains once the load has ended, which does not count as a recovery.
    this.deliverBefore((this.demand.at(-1)?.at ?? -1) + 0.5);
    for (const { at, slow } of this.later.slice(this.delivered)) if (slow === undefined) this.deficit.respond(at);
    return this.deficit;
  }

  private due(at: Micros, isSuccess: boolean, slow: number): void {
    this.addUnsentBefore(at);
    this.push({ at, isSuccess, slow });
  }

  private addUnsentBefore(at: Micros): void {
    while ((this.unsent.at(-1) ?? Infinity) < at)
      this.push({ at: this.unsent.pop() as Micros, isSuccess: false, slow: 0 });
  }

  private push(one: Demand): void {
    if (this.demand.push(one) > this.charged + RATE_NEIGHBOURS) this.charge();
    if (this.charged < RATE_NEIGHBOURS + BATCH) return;
    this.demand.splice(0, BATCH);
    this.charged -= BATCH;
  }

  private charge(): void {
    const i = this.charged++;
    const { at, isSuccess, slow } = this.demand[i] as Demand;
    this.deliverBefore(at);
    // Each side is estimated alone, so that a sudden step in the load is not smoothed away.
    const fraction = Math.min(
      this.baselineFraction(Math.max(0, i - RATE_NEIGHBOURS), i),
      this.baselineFraction(i, Math.min(this.demand.length - 1, i + RATE_NEIGHBOURS)),
    );
    this.fractions.sum += fraction;
    this.fractions.count++;
    const change = this.span.share * this.baseline.successRate * fraction;
    this.deficit.step(at, isSuccess ? change - 1 : change, isSuccess, slow);
  }

  /**
   * Returns the ratio of the baseline load to the load between two requests if that load is significantly higher,
   * otherwise 1. Only the baseline goodput is required.
   */
  private baselineFraction(low: number, high: number): number {
    const span = (this.demand[high] as Demand).at - (this.demand[low] as Demand).at;
    if (span === 0) return 1;
    const growth = (high - low) / span / this.baseline.rate;
    return growth > 1 + 4 * Math.sqrt(1 / this.baseline.requests + 1 / (high - low)) ? 1 / growth : 1;
  }

  private schedule(one: Later): void {
    const order = orderOf(one);
    let low = this.delivered;
    let high = this.later.length;
    while (low < high) {
      const middle = (low + high) >> 1;
      if (orderOf(this.later[middle] as Later) <= order) low = middle + 1;
      else high = middle;
    }
    if (low === this.later.length) this.later.push(one);
    else this.later.splice(low, 0, one);
  }

  private deliverBefore(order: number): void {
    const { later, deficit } = this;
    for (let next = later[this.delivered]; next && orderOf(next) < order; next = later[++this.delivered]) {
      if (next.slow === undefined) deficit.respond(next.at);
      else deficit.step(next.at, -1, true, next.slow);
    }
    if (this.delivered < Math.max(BATCH, later.length / 2)) return;
    later.splice(0, this.delivered);
    this.delivered = 0;
  }
}
