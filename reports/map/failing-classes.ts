/** Finds the times at which one endpoint, or the reads or the writes, fail. The total of a client group hides a rare one. */
import { partitionPoint } from '../../sim/base/binary-search.ts';
import type { Micros } from '../../sim/base/time.ts';
import { ByRequestClass, className, covers } from '../../sim/history/request-classes.ts';
import type { Operation } from '../../sim/history/operation.ts';
import { latencyStart } from '../../sim/metrics/latency-start.ts';
import { midpoints, type Bins } from '../base/time-bins.ts';
import { ENOUGH } from './snapshot.ts';

/** The numbers of consecutive requests that are tested. A short outage needs few, and a partial one many. */
const SAMPLE_SIZES = [4, 8, 24, 64];
/** The standard deviations by which the failures of a sample must exceed the tolerated share. */
const DEVIATIONS = 2.3;

/** The share of failures that a class may always have. If other requests fail too, it is up to `1 - ENOUGH`. */
const LEAST_TOLERATED = 0.05;

interface Sent {
  readonly at: Micros;
  readonly isFailed: boolean;
}

const failuresIn = (requests: readonly Sent[]): number => requests.filter(({ isFailed }) => isFailed).length;

class Requests {
  readonly #all: Sent[] = [];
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

  /** Returns whether significantly many requests fail around a time. `whole` has all requests of the client group. */
  failsAt(time: Micros, whole: Requests): boolean {
    const index = this.#indexAfter(time);
    return SAMPLE_SIZES.some((size) => {
      const before = this.#all.slice(Math.max(0, index - size / 2), index);
      const after = this.#all.slice(index, index + size / 2);
      // Without a failure on each side, the time is before the outage or after it.
      if (failuresIn(before) === 0 || failuresIn(after) === 0) return false;
      const sample = [...before, ...after];
      const usual = whole.#failedShare(sample[0]?.at ?? time, sample.at(-1)?.at ?? time);
      const share = Math.min(1 - ENOUGH, Math.max(LEAST_TOLERATED, 2 * usual));
      const expected = sample.length * share;
      return failuresIn(sample) > Math.max(2, expected + DEVIATIONS * Math.sqrt(expected * (1 - share)));
    });
  }

  #failedShare(from: Micros, to: Micros): number {
    const requests = this.#all.slice(this.#indexAfter(from - 1), this.#indexAfter(to));
    return failuresIn(requests) / Math.max(1, requests.length);
  }

  #indexAfter(time: Micros): number {
    return partitionPoint(this.#all, ({ at }) => at <= time);
  }
}

/** Names the failing classes of a client group's requests in each bin, except those that a listed one includes. */
export function failingClasses(requests: readonly Operation[], bins: Bins, end: Micros): readonly string[][] {
  const classes = new ByRequestClass(() => new Requests(end));
  for (const request of requests.toSorted((a, b) => a.invokedAt - b.invokedAt)) classes.add(request);
  const parts = classes.parts();
  return midpoints(bins).map((time) => {
    const failing = parts.filter(([, own]) => own.failsAt(time, classes.whole)).map(([of]) => of);
    return failing.filter((one) => !failing.some((other) => other !== one && covers(other, one))).map(className);
  });
}
