/**
 * Requests that were due and never begun, because who was to make them still waited for an answer.
 *
 * Without them a service that is dead for most of a run looks well: its users ask once, and wait (coordinated omission: G. Tene). Load
 * that waits for no answer says itself what it has not begun. Everybody else is taken for a user: one whose operations never overlap,
 * and who begins one every so often. While an operation takes much longer, as many are missing as would have begun meanwhile; that is how
 * HdrHistogram corrects a latency for an expected interval, only that here the interval is measured: the median of those that
 * follow an operation that ended ok.
 */
import type { Micros } from '../../base/time.ts';
import type { Operation } from '../../history/operation.ts';
import { awaitedFrom } from '../../metrics/latency-start.ts';

/** Evenly spaced requests of one client, due at `first`, `first + every`, …; none is answered by `until`. */
export interface NeverBegun {
  readonly client: string;
  readonly first: Micros;
  readonly every: Micros;
  readonly count: number;
  readonly until: Micros;
}

export interface NeverBegunOptions {
  readonly operations: readonly Operation[];
  /** By node, for load that waits for no answer: when the requests were due that it has not begun. */
  readonly waiting: ReadonlyMap<string, readonly Micros[]>;
  readonly end: Micros;
  /** An operation stands in the way of others when it takes longer than this, given the user's usual interval, and whether it ended ok. */
  readonly longest: (every: Micros, isOk: boolean) => Micros;
}

/** Intervals that have to be known before anything is said of a user. */
const ENOUGH = 3;

/** O(operations · log operations). */
export function neverBegun({ operations, waiting, end, longest }: NeverBegunOptions): readonly NeverBegun[] {
  const found: NeverBegun[] = [];
  for (const [client, instants] of waiting) {
    for (const first of instants) found.push({ client, first, every: 0, count: 1, until: end });
  }
  const byClient = new Map<string, Operation[]>();
  for (const one of operations) {
    const own = byClient.get(one.client);
    if (own === undefined) byClient.set(one.client, [one]);
    else own.push(one);
  }
  for (const [client, own] of byClient) {
    const [node = client] = client.split('/');
    if (waiting.has(node)) continue;
    const every = usualInterval(own);
    if (every === undefined) continue;
    for (const [i, one] of own.entries()) {
      const from = awaitedFrom(one);
      const until = Math.min(one.completedAt, end);
      if (until - from <= longest(every, one.outcome === 'ok')) continue;
      // Who keeps to a beat makes up for what was late: those are operations of their own.
      const next = own[i + 1];
      const open = Math.min(until, next === undefined ? end : awaitedFrom(next)) - from;
      const count = Math.floor(open / every) - 1;
      if (count > 0) found.push({ client, first: from + every, every, count, until });
    }
  }
  return found;
}

/** Undefined when it is no user: its operations overlap, or it has made too few. */
function usualInterval(own: readonly Operation[]): Micros | undefined {
  const intervals: Micros[] = [];
  for (let i = 1; i < own.length; i++) {
    const [before, after] = [own[i - 1], own[i]] as [Operation, Operation];
    if (before.completedAt > after.invokedAt && before.outcome !== 'info') return undefined;
    if (before.outcome === 'ok') intervals.push(awaitedFrom(after) - awaitedFrom(before));
  }
  if (intervals.length < ENOUGH) return undefined;
  const median = intervals.sort((a, b) => a - b)[intervals.length >> 1] as Micros;
  return median > 0 ? median : undefined;
}
