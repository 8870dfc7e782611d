/** Counts attempts whose failures no user sees as errors, such as optional calls, retried calls and jobs, and finds those that keep failing. */
import { sum } from '../../sim/base/collections.ts';
import { durationText, instantText, s, type Micros, type RunView } from '../../sim/index.ts';
import { firstChangeOf } from '../build/disturbances.ts';
import type { Topology } from '../framework/site.ts';
import { finalStateFrom, isBroken, LEAST_FAILURES, PERIODS, timeWithoutFaults, type Outcomes } from './finder.ts';

/** Attempts are broken for a long time if this share fails for this long while no fault is active. */
const BROKEN_SHARE = 0.5;
const LONG = s(10);
/** A change has made attempts worse if at least this share fails, and this many times as many as before. */
const LEAST_NEW_SHARE = 0.02;
const FACTOR = 3;

const totalOf = (all: readonly Outcomes[]): Outcomes => ({
  total: sum(all.map(({ total }) => total)),
  failed: sum(all.map(({ failed }) => failed)),
});

export class Attempts {
  private readonly periods = Array.from({ length: PERIODS }, () => ({ total: 0, failed: 0 }));
  private readonly last = { total: 0, failed: 0 };
  private readonly view: RunView;

  constructor(view: RunView) {
    this.view = view;
  }

  add(at: Micros, total: number, failed: number): void {
    const period = this.periods[Math.min(PERIODS - 1, Math.floor((at * PERIODS) / this.view.end))] as Outcomes;
    period.total += total;
    period.failed += failed;
    if (at < finalStateFrom(this.view)) return;
    this.last.total += total;
    this.last.failed += failed;
  }

  /** Describes their failures if these are more than `share` at the end, have risen after a change, or have lasted without a fault. */
  failures(label: string, share: number, topology: Topology): string | undefined {
    const { last, periods, view } = this;
    const atEnd = `${last.failed} of the last ${last.total} ${label} failed`;
    if (isBroken(last, share)) return atEnd;
    const length = view.end / PERIODS;
    const change = firstChangeOf(topology, view);
    const before = totalOf(change < Infinity ? periods.slice(0, Math.floor(change / length)) : []);
    const hasRisen = isBroken(last, Math.max(LEAST_NEW_SHARE, (FACTOR * (before.failed + 1)) / before.total));
    const isSettled = timeWithoutFaults({ from: finalStateFrom(view), until: view.end }, view) >= view.end / 4;
    if (hasRisen && isSettled && last.failed >= 2 * LEAST_FAILURES)
      return `${atEnd}, against ${before.failed} of ${before.total} before ${instantText(change)}`;
    const brokenTime = sum(
      periods.map(({ total, failed }, i) =>
        failed > BROKEN_SHARE * total ? timeWithoutFaults({ from: i * length, until: (i + 1) * length }, view) : 0,
      ),
    );
    const broken = totalOf(periods.filter(({ total, failed }) => failed > BROKEN_SHARE * total));
    return brokenTime >= LONG && broken.total >= 4 * LEAST_FAILURES
      ? `most ${label} failed for about ${durationText(s(Math.round(brokenTime / s(1))))} while no fault was active`
      : undefined;
  }
}
