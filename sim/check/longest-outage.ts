/**
 * Measures the longest outage from the first fault on, in constant memory. Recovery time starts when the faults end, so
 * it does not show what happened during them.
 *
 * An outage is a period in which requests are degraded or down. It lasts from its first failed request to the one at
 * which the deficit of successes peaks. A stall, in which requests wait and none succeeds, is an outage too.
 */
import { ln } from '../base/maths.ts';
import { s, type Micros } from '../base/time.ts';
import type { Operation } from '../history/operation.ts';
import { latencyStart } from '../metrics/latency-start.ts';
import type { RecoverySpan } from './recovery-steps.ts';
import {
  DEGRADED_BELOW,
  failsMoreOften,
  MIN_FAILURES,
  minus,
  sizeOf,
  successRate,
  type Sample,
} from './core/service-level.ts';

/** A period with failures. The counts are those up to its peak. */
interface Episode extends Sample {
  readonly from: Micros;
  until: Micros;
  peak: number;
  /** Whether it starts with the first request after the first fault. */
  readonly isFirst: boolean;
}

/** Outages that are closer together are one outage. It is also the shortest stall. */
const MIN_GAP: Micros = s(1);
/** A series of successes ends an outage if the logarithm of its probability within the outage is below this. */
const UNLIKELY = -7;
/** The number of successes without a failure which shows that a class does not fail at random. */
const MIN_SUCCESSES = 15;

export class OutageMeter {
  private readonly span: RecoverySpan;
  private readonly baseline: Sample = { ok: 0, failed: 0 };
  private hasFailedFromStart = false;
  /** The longest wait that is not a stall. */
  private allowance: Micros = MIN_GAP;
  /** All requests outside the confirmed outages. */
  private usual: Sample = { ok: 0, failed: 0 };
  private episode: Episode | undefined = undefined;
  private readonly sinceStart: Sample = { ok: 0, failed: 0 };
  private streak = 0;
  /** The worst episode that was not significant when it ended. Later healthy requests can make it so. */
  private uncertain: Episode | undefined = undefined;
  private stall: { readonly from: Micros; until: Micros; waiting: number } | undefined = undefined;
  private lastSuccess: Micros = 0;
  private longest: Micros = 0;

  constructor(span: RecoverySpan) {
    this.span = span;
  }

  add(request: Operation): void {
    const at = latencyStart(request);
    const until = Math.min(request.completedAt, this.span.end);
    const isOk = request.outcome === 'ok';
    if (until < this.span.firstFaultAt) return this.addToBaseline(isOk, until - at);
    if (request.outcome === 'pending' && until - at <= this.allowance) return;
    this.followStall(at, until, isOk);
    this.followFailures(at, isOk);
  }

  /**
   * Returns undefined if requests only failed even before the first fault. `degradedFor` is the time after the faults
   * for which goodput was below its target. It shows an outage even if the failures alone are too few.
   */
  finish(degradedFor: Micros): Micros | undefined {
    this.endStall();
    this.endEpisode();
    const { uncertain } = this;
    if (uncertain !== undefined && !this.confirm(uncertain)) {
      // The only failures of the run are consecutive, and begin with the faults.
      const isCaused =
        uncertain.isFirst &&
        uncertain.ok === 0 &&
        uncertain.failed === this.usual.failed &&
        this.usual.ok >= MIN_SUCCESSES;
      if (isCaused || (degradedFor > 0 && this.longest === 0))
        this.longest = Math.max(this.longest, uncertain.until - uncertain.from);
    }
    // Without a failure, a shorter dip is only a few slow requests.
    if (degradedFor >= MIN_GAP || this.usual.failed > this.baseline.failed) this.longest ||= degradedFor;
    return this.hasFailedFromStart && this.usual.ok === 0 ? undefined : Math.round(this.longest);
  }

  private addToBaseline(isOk: boolean, latency: Micros): void {
    // Failures before the first success belong to the start-up.
    this.hasFailedFromStart = !isOk && this.baseline.ok === 0;
    if (this.hasFailedFromStart) return;
    count(this.baseline, isOk);
    count(this.usual, isOk);
    if (isOk) this.allowance = Math.max(this.allowance, 2 * latency);
  }

  private followFailures(at: Micros, isOk: boolean): void {
    const { sinceStart } = this;
    count(this.usual, isOk);
    if (isOk && this.episode === undefined) return;
    const episode = (this.episode ??= {
      from: at,
      until: at,
      isFirst: this.lastSuccess === 0,
      peak: 0,
      ok: 0,
      failed: 0,
    });
    count(sinceStart, isOk);
    this.streak = isOk ? this.streak + 1 : 0;
    const deficit = DEGRADED_BELOW * successRate(this.baseline) * sizeOf(sinceStart) - sinceStart.ok;
    if (deficit > episode.peak) {
      episode.peak = deficit;
      episode.until = at;
      episode.ok = sinceStart.ok;
      episode.failed = sinceStart.failed;
    } else if (deficit <= 0 || (at - episode.until >= MIN_GAP && this.isHealthyAfter(episode))) this.endEpisode();
  }

  private isHealthyAfter(episode: Episode): boolean {
    return this.streak * ln((episode.ok + 1) / (sizeOf(episode) + 2)) < UNLIKELY;
  }

  private endEpisode(): void {
    const { episode } = this;
    if (episode !== undefined && !this.confirm(episode) && episode.peak > (this.uncertain?.peak ?? 0))
      this.uncertain = episode;
    this.episode = undefined;
    this.sinceStart.ok = this.sinceStart.failed = 0;
  }

  private confirm(episode: Episode): boolean {
    const others = minus(this.usual, episode);
    const isShort = episode.failed < 2 * MIN_FAILURES;
    // Random failures cluster too. A short series must be unbroken, is compared with the whole run, and must begin with
    // the faults if its class is small.
    const isClear = episode.ok === 0 && episode === this.uncertain && (this.span.isPart !== true || episode.isFirst);
    if (isShort && !isClear) return false;
    if (!failsMoreOften(episode, episode === this.uncertain ? others : this.withoutUncertain(others))) return false;
    this.usual = others;
    this.longest = Math.max(this.longest, episode.until - episode.from);
    return true;
  }

  /** An earlier series of failures that awaits confirmation does not make failures usual. */
  private withoutUncertain(sample: Sample): Sample {
    const { uncertain } = this;
    return uncertain?.ok === 0 && uncertain.failed >= MIN_FAILURES ? minus(sample, uncertain) : sample;
  }

  private followStall(at: Micros, until: Micros, isOk: boolean): void {
    if (this.stall !== undefined && at >= this.stall.until) this.endStall();
    const from = Math.max(at, this.lastSuccess);
    if (until - from > this.allowance) this.stall ??= { from, until, waiting: 0 };
    if (this.stall !== undefined) {
      this.stall.waiting++;
      if (isOk) this.stall.until = Math.min(this.stall.until, until);
    }
    if (isOk) this.lastSuccess = Math.max(this.lastSuccess, until);
  }

  private endStall(): void {
    const { from = 0, until = 0, waiting = 0 } = this.stall ?? {};
    this.stall = undefined;
    // One slow request of a rare endpoint is no outage. The request that ends a stall is counted as waiting too.
    if (this.span.isPart === true && waiting <= MIN_FAILURES) return;
    if (until - from > this.allowance) this.longest = Math.max(this.longest, until - from);
  }
}

function count(sample: Sample, isOk: boolean): void {
  if (isOk) sample.ok++;
  else sample.failed++;
}
