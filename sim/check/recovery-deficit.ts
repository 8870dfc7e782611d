/** Follows the goodput deficit step by step, and finds its last significant rise in bounded memory (CUSUM: Page, Biometrika 1954). */
import type { Micros } from '../base/time.ts';
import { failsMoreOften, plus, successRate, type Sample } from './core/service-level.ts';

/** A time that becomes known later. All steps that wait for the same event share one. */
interface Upcoming {
  at: Micros;
}

/** A step at which the deficit was higher than at all earlier steps of its rise. */
interface High extends Position {
  readonly at: Micros;
  readonly deficit: number;
  readonly nextSuccess: Upcoming;
  readonly nextResponse: Upcoming;
}

/** The number of steps, and of successes among them, up to some step. */
interface Position {
  steps: number;
  successes: number;
}

export interface LastOutage {
  /** The time of the first step within noise of the peak, or the start if the deficit never rose significantly. */
  readonly lastFailure: Micros;
  /** The time of the first success after that step, and of the first successful response from that time on. */
  readonly nextSuccess: Micros;
  readonly nextResponse: Micros;
  /** Whether the successes after the peak are too many to be a lucky streak within the outage. */
  readonly isOver: boolean;
  /** The success rate during the outage, or undefined if there was none. */
  readonly successRate: number | undefined;
  /** Set if the first requests failed, but they are too few to show an outage. */
  readonly isUncertain?: true;
}

/**
 * The standard deviation of the number of requests in progress is its square root. A rise must exceed this many
 * standard deviations.
 */
const BURST_ERRORS = 4;
/** The most that bursts can add to the noise, because a run has fewer than 2^24 requests in progress. */
const MAX_BURST_NOISE = (BURST_ERRORS * 4096) / 2;
const ROUNDING = 1e-9;
/** This many successes after the peak always confirm a recovery. */
const CONFIRMING_SUCCESSES = 30;

export class Deficit {
  private readonly noise: number;
  private readonly relapse: number;
  private deficit = 0;
  private peak = 0;
  private trough = 0;
  private noiseAtPeak: number;
  private inProgress = 0;
  private readonly now: Position = { steps: 0, successes: 0 };
  private readonly atTrough: Position = { steps: 0, successes: 0 };
  private readonly atPeak: Position = { steps: 0, successes: 0 };
  private readonly beforeRise: Position = { steps: 0, successes: 0 };
  private nextSuccess: Upcoming = { at: Infinity };
  private nextResponse: Upcoming = { at: Infinity };
  private readonly start: High;
  /** The highs since the last significant rise began, and those since the last trough, where the next one would begin. */
  private rise: High[] = [];
  private sinceTrough: High[] = [];
  private readonly baseline: Sample | undefined;
  /** The last significant outage before the current rise. */
  private earlier: LastOutage | undefined = undefined;

  /**
   * `noise` is the movement that random failures cause. A later rise must exceed `relapse`. A small baseline can
   * underestimate both, so with `baseline`, an outage must also differ significantly from the requests around it.
   */
  constructor(from: Micros, noise: number, relapse: number, baseline?: Sample) {
    this.baseline = baseline;
    this.noise = noise;
    this.relapse = relapse;
    this.noiseAtPeak = noise;
    this.start = this.highAt(from);
  }

  get isEmpty(): boolean {
    return this.now.steps === 0;
  }

  private highAt(at: Micros): High {
    const { deficit, now, nextSuccess, nextResponse } = this;
    return { at, deficit, steps: now.steps, successes: now.successes, nextSuccess, nextResponse };
  }

  /** Notes a successful response. It must follow all steps at the same time. */
  respond(at: Micros): void {
    this.nextResponse.at = at;
    this.nextResponse = { at: Infinity };
  }

  /** `slow` is the change of the number of slow requests that are in progress and will succeed. */
  step(at: Micros, change: number, isSuccess: boolean, slow: number): void {
    const deficit = (this.deficit += change);
    this.now.steps++;
    if (isSuccess) {
      this.now.successes++;
      this.nextSuccess.at = at;
      this.nextSuccess = { at: Infinity };
    }
    // A slow request is charged and credited at different times, so bursts of arrivals move the deficit too.
    const bursts = BURST_ERRORS * Math.sqrt((this.inProgress += slow));
    if (deficit > (this.rise.at(-1)?.deficit ?? -Infinity)) this.rise.push(this.highAt(at));
    if (deficit < this.trough) this.markTrough();
    else if (deficit > (this.sinceTrough.at(-1)?.deficit ?? -Infinity)) this.sinceTrough.push(this.highAt(at));
    if (deficit <= this.peak) {
      if (deficit - this.trough < this.relapse + bursts - ROUNDING) return;
      const ended = this.baseline && this.significantOutage(plus(this.baseline, between(this.atPeak, this.atTrough)));
      if (ended !== undefined) this.earlier = { ...ended, isOver: true };
      this.rise = [...this.sinceTrough];
      Object.assign(this.beforeRise, this.atTrough);
    }
    this.peak = deficit;
    this.noiseAtPeak = this.noise + bursts / 2;
    Object.assign(this.atPeak, this.now);
    this.markTrough();
    // The peak of a rise only grows, so highs far below it cannot become its first step within noise.
    const floor = deficit - this.noise - MAX_BURST_NOISE;
    const half = this.rise.length >> 1;
    if ((this.rise[half]?.deficit ?? floor) < floor) this.rise.splice(0, half);
  }

  private markTrough(): void {
    this.trough = this.deficit;
    this.atTrough.steps = this.now.steps;
    this.atTrough.successes = this.now.successes;
    if (this.sinceTrough.length > 0) this.sinceTrough = [];
  }

  lastOutage(): LastOutage {
    const { baseline, atPeak, now } = this;
    const apparent = this.apparentOutage();
    if (baseline === undefined) return apparent;
    const usual = plus(baseline, between(atPeak, now));
    const significant = this.significantOutage(usual) ?? this.earlier;
    if (significant !== undefined) return significant;
    if (now.successes === 0 || (atPeak.steps > 0 && atPeak.successes === 0 && usual.failed === 0))
      return { ...apparent, isUncertain: true };
    return { lastFailure: this.start.at, nextSuccess: 0, nextResponse: 0, isOver: true, successRate: undefined };
  }

  /** Returns the current rise without the failures at its end that chance explains, or undefined if it explains all. */
  private significantOutage(usual: Sample): LastOutage | undefined {
    const { rise, beforeRise, atPeak, now } = this;
    const apparent = this.apparentOutage();
    if (apparent.successRate === undefined) return undefined;
    const evidence = rise.findLast(({ steps, successes }) =>
      failsMoreOften(between({ steps: steps - 1, successes }, atPeak), usual),
    );
    if (evidence === undefined) return undefined;
    const last = rise.findLast(({ successes }) => successes === evidence.successes) as High;
    const outage = between(beforeRise, last);
    const after = between(last, now);
    const isOver = apparent.isOver || (after.ok > after.failed && (outage.ok === 0 || failsMoreOften(outage, after)));
    if (!isOver || last.at >= apparent.lastFailure) return { ...apparent, isOver };
    return { ...endingAt(last), isOver, successRate: successRate(outage) };
  }

  private apparentOutage(): LastOutage {
    const { beforeRise, atPeak, now, peak, noiseAtPeak } = this;
    const hasRisen = beforeRise.steps > 0 || peak > noiseAtPeak;
    const last = hasRisen ? (this.rise.find(({ deficit }) => deficit >= peak - noiseAtPeak) as High) : this.start;
    const outage = { steps: atPeak.steps - beforeRise.steps, successes: atPeak.successes - beforeRise.successes };
    return {
      ...endingAt(last),
      successRate: hasRisen || now.successes === 0 ? successRate(between(beforeRise, atPeak)) : undefined,
      isOver: hasRisen ? isConfirmed(outage, now.successes - atPeak.successes) : now.successes > 0,
    };
  }
}

const endingAt = ({ at, nextSuccess, nextResponse }: High): Omit<LastOutage, 'isOver' | 'successRate'> => ({
  lastFailure: at,
  nextSuccess: nextSuccess.at,
  nextResponse: nextResponse.at,
});

function between(from: Position, to: Position): Sample {
  const ok = to.successes - from.successes;
  return { ok, failed: to.steps - from.steps - ok };
}

function isConfirmed(outage: Position, successes: number): boolean {
  if (successes === 0) return false;
  if (successes >= CONFIRMING_SUCCESSES) return true;
  let chance = 1;
  for (let i = 0; i < successes; i++) chance *= outage.successes / outage.steps;
  return chance < 0.001;
}
