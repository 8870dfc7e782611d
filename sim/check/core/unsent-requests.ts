/**
 * Estimates the requests that were due but never sent, because their client was still waiting for an earlier response.
 *
 * This corrects for coordinated omission (G. Tene). Without it, a service that is down for most of a run looks healthy,
 * because each user sends one request and waits.
 *
 * Open-loop load generators report their own unsent requests. Any other client whose operations never overlap is
 * treated as a closed-loop user with a regular request interval. While one of its operations takes much longer than
 * usual, the requests that it would have sent in that time count as unsent. HdrHistogram applies the same correction
 * with a given expected interval. Here the interval is measured: it is the median of the intervals that follow a
 * successful operation. For a client that sends bursts, that is the interval within a burst, so its mean pause is added.
 */
import type { Micros } from '../../base/time.ts';
import { clientNodeOf } from '../../history/client-groups.ts';
import type { Operation } from '../../history/operation.ts';
import { latencyStart } from '../../metrics/latency-start.ts';

/**
 * A series of evenly spaced requests that one client never sent. They were due at `first`, `first + every` and so on,
 * and had no response by `until`.
 */
export interface UnsentRequests {
  readonly client: string;
  readonly first: Micros;
  readonly every: Micros;
  readonly count: number;
  readonly until: Micros;
}

export interface UnsentRequestsOptions {
  readonly operations: readonly Operation[];
  /** For each open-loop load generator, the times at which its unsent requests were due. */
  readonly waiting: ReadonlyMap<string, readonly Micros[]>;
  readonly end: Micros;
  /**
   * Returns the latency above which an operation counts as blocking later requests, given the client's usual interval
   * and whether the operation succeeded.
   */
  readonly longest: (every: Micros, isOk: boolean) => Micros;
}

/** The number of intervals needed to estimate a client's request rate. */
const ENOUGH = 3;
/** The number of consecutive pauses that are averaged. */
const WINDOW = 8;
/** A client sends bursts if its mean pause is this many times its median interval. For random pauses it is below 1.5. */
const BURSTY = 8;

const medianOf = (values: readonly number[]): number => new Float64Array(values).sort()[values.length >> 1] ?? 0;

/** Returns the median of the means of consecutive pauses, which a few outages do not affect. */
function usualPause(pauses: readonly Micros[]): Micros {
  const means: number[] = [];
  for (let i = WINDOW; i <= pauses.length; i += WINDOW)
    means.push(pauses.slice(i - WINDOW, i).reduce((sum, pause) => sum + pause, 0) / WINDOW);
  return Math.round(medianOf(means));
}

/** Returns the requests that were due but never sent. It takes O(n log n) for n operations. */
export function unsentRequests({
  operations,
  waiting,
  end,
  longest,
}: UnsentRequestsOptions): readonly UnsentRequests[] {
  const found: UnsentRequests[] = [];
  for (const [client, instants] of waiting) {
    for (const first of instants) found.push({ client, first, every: 0, count: 1, until: end });
  }
  // The sessions of open-loop load generators have no list.
  const byClient = new Map<string, Operation[] | null>();
  for (const one of operations) {
    const own = byClient.get(one.client);
    if (own === undefined) byClient.set(one.client, waiting.has(clientNodeOf(one)) ? null : [one]);
    else own?.push(one);
  }
  for (const [client, own] of byClient) {
    if (own === null) continue;
    // The interval takes a sort to find, and can only raise the limit.
    if (own.every((one) => one.completedAt - latencyStart(one) <= longest(0, one.outcome === 'ok'))) continue;
    const every = usualInterval(own);
    if (every === undefined) continue;
    for (let i = 0; i < own.length; i++) {
      const one = own[i] as Operation;
      const from = latencyStart(one);
      const until = Math.min(one.completedAt, end);
      if (until - from <= longest(every, one.outcome === 'ok')) continue;
      // A client on a fixed schedule sends late requests afterwards. Those are in the history already, so do not count
      // them twice.
      const next = own[i + 1];
      const open = Math.min(until, next === undefined ? end : latencyStart(next)) - from;
      const count = Math.floor(open / every) - 1;
      if (count > 0) found.push({ client, first: from + every, every, count, until });
    }
  }
  return found;
}

/** Returns a client's usual request interval, or undefined if its operations overlap or it has made too few. */
function usualInterval(own: readonly Operation[]): Micros | undefined {
  const intervals: Micros[] = [];
  const pauses: Micros[] = [];
  for (let i = 1; i < own.length; i++) {
    const before = own[i - 1] as Operation;
    const after = own[i] as Operation;
    if (before.completedAt > after.invokedAt && before.outcome !== 'info') return undefined;
    if (before.outcome !== 'ok') continue;
    intervals.push(latencyStart(after) - latencyStart(before));
    pauses.push(Math.max(0, latencyStart(after) - before.completedAt));
  }
  if (intervals.length < ENOUGH) return undefined;
  const median = medianOf(intervals);
  if (median <= 0) return undefined;
  const pause = usualPause(pauses);
  return pause > BURSTY * median ? median + pause : median;
}
