/**
 * Finds the stretches of a sequence of requests in which more than a given share is harmed, however long the run around them is.
 * It uses Page's cumulative sum (CUSUM; Biometrika, 1954), so it needs no fixed windows and keeps no requests.
 */
import type { Micros } from '../../sim/index.ts';
import { LEAST_FAILURES, type Outcomes } from './finder.ts';

/** `failed` counts the harmed requests. */
export interface Episode extends Outcomes {
  readonly from: Micros;
  readonly until: Micros;
}

export class Episodes {
  readonly all: Episode[] = [];
  private readonly share: number;
  /** The requests since the sum was last zero. */
  private open: (Outcomes & { from: Micros; until: Micros; peak: number; index: number }) | undefined;

  constructor(share: number) {
    this.share = share;
  }

  /** Adds the next request, in the order of their starts. If it is harmed, its user is affected from `from` to `until`. */
  add(isHarmed: boolean, from: Micros, until: Micros): void {
    if (isHarmed) this.open ??= { from, until, total: 0, failed: 0, peak: 0, index: this.all.length };
    const { open } = this;
    if (open === undefined) return;
    open.total++;
    if (isHarmed) {
      open.failed++;
      open.until = Math.max(open.until, until);
    }
    const excess = open.failed - this.share * open.total;
    if (excess <= 0) this.open = undefined;
    // An episode ends where its excess is highest. A small excess can be chance.
    if (excess <= open.peak || excess < LEAST_FAILURES) return;
    open.peak = excess;
    this.all[open.index] = { from: open.from, until: open.until, total: open.total, failed: open.failed };
  }
}
