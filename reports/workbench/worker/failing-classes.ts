/** Finds the times at which one endpoint, or the reads or the writes, fail. The total of a client group hides a rare one. */
import type { Micros } from '../../../sim/base/time.ts';
import { ByRequestClass, className, covers } from '../../../sim/history/request-classes.ts';
import { latencyStart, type Operation } from '../../../sim/index.ts';
import { midpoints, type Bins } from '../../base/time-bins.ts';
import { ENOUGH } from '../../map/snapshot.ts';

/** The numbers of consecutive requests that are tested. A short outage needs few, and a partial one many. */
const SAMPLE_SIZES = [4, 8, 24];
/** The standard deviations by which the failures of a sample must exceed the tolerated share. */
const DEVIATIONS = 2.3;

class Requests {
  readonly #all: { readonly at: Micros; readonly isFailed: boolean }[] = [];
  readonly #end: Micros;
  #slowest = 0;

  constructor(end: Micros) {
    this.#end = end;
  }

  /** Requests come in the order of their start. One that is still open has failed if no success took as long. */
  add(request: Operation): void {
    const at = request.invokedAt;
    const { outcome, completedAt } = request;
    if (outcome === 'ok') this.#slowest = Math.max(this.#slowest, completedAt - latencyStart(request));
    if (outcome !== 'pending' || this.#end - at > 2 * this.#slowest) this.#all.push({ at, isFailed: outcome !== 'ok' });
  }

  /** Returns whether significantly many requests fail around each of the ascending times. */
  failsAt(times: readonly Micros[]): readonly boolean[] {
    let next = 0;
    return times.map((time) => {
      while ((this.#all[next]?.at ?? Infinity) <= time) next++;
      return SAMPLE_SIZES.some((size) => this.#failsAround(next, size));
    });
  }

  #failsAround(index: number, size: number): boolean {
    const failures = (from: number, to: number): number =>
      this.#all.slice(Math.max(0, from), to).filter(({ isFailed }) => isFailed).length;
    const half = Math.ceil(size / 2);
    const before = failures(index - half, index);
    const after = failures(index, index + half);
    const count = Math.min(index, half) + Math.min(this.#all.length - index, half);
    const tolerated = count * (1 - ENOUGH) + DEVIATIONS * Math.sqrt(count * ENOUGH * (1 - ENOUGH));
    // Without a failure on each side, the time is before the outage or after it.
    return before > 0 && after > 0 && before + after > Math.max(2, tolerated);
  }
}

/** Names the failing classes of a client group's requests in each bin, except those that a listed one includes. */
export function failingClasses(requests: readonly Operation[], bins: Bins, end: Micros): readonly string[][] {
  const classes = new ByRequestClass(() => new Requests(end));
  for (const request of requests.toSorted((a, b) => a.invokedAt - b.invokedAt)) classes.add(request);
  const times = midpoints(bins);
  const parts = classes.parts().map(([of, sink]) => ({ of, fails: sink.failsAt(times) }));
  return times.map((_, bin) => {
    const failing = parts.filter(({ fails }) => fails[bin]);
    return failing
      .filter((one) => !failing.some((other) => other !== one && covers(other.of, one.of)))
      .map(({ of }) => className(of));
  });
}
