/**
 * Checks for lost updates (P4 in Berenson et al., "A critique of ANSI SQL isolation levels", SIGMOD 1995). An update is
 * a write whose request has read its key. It must not replace a write that it has not seen. That is certain if another
 * update has replaced the value that it read, or if another write lies between that value's write and its own.
 */
import { eventPlot, withPlot } from '../../sim/check/core/plot.ts';
import { UNKNOWN_VALUE } from '../../models/base/component-request.ts';
import { held, violated, type CheckOutcome } from '../../models/base/end-check.ts';
import { partitionPoint } from '../../sim/base/binary-search.ts';
import { unevaluated } from '../../sim/base/diagnostics/undecided.ts';
import { requestIdOf } from '../../sim/history/request-ids.ts';
import {
  checkOptions,
  instantText,
  type Check,
  type Micros,
  type OptionFields,
  type RunView,
} from '../../sim/index.ts';
import { receivedCalls, requestOf, type ReceivedCall } from '../observation/received-calls.ts';
import { watchCopies, type CopiedSource } from './copied-reads.ts';
import type { ReadSource } from './fresh-reads.ts';
import { readsIn, type Access } from './read-histories.ts';

/** The options of `noLostUpdates`. */
export interface LostUpdatesOptions {
  /** The name of the check. */
  readonly name: string;
  /** The store to check. */
  readonly store: ReadSource;
  /**
   * The components whose responses are cached.
   * @defaultValue None.
   */
  readonly copies?: readonly CopiedSource[];
}

const OPTIONS: OptionFields<LostUpdatesOptions> = { name: 'a name', store: 'a store and its nodes', copies: true };

/** An attempt to write that the store has not rejected. */
interface Attempt {
  readonly id: string;
  readonly key: string;
  readonly value: unknown;
  /** The value that its request had read, or undefined if it had not. */
  readonly previous: unknown;
  readonly sentAt: Micros;
  readonly repliedAt: Micros;
}

/** A write that took effect at most once, through one of `attempts`. `previous` is set if they agree on it. */
interface Write extends Attempt {
  readonly attempts: readonly Attempt[];
}

/** The read and the write of a lock holder share a fencing token, and others a request. */
const readerOf = (id: string, key: string, token?: number): string => `${token ?? requestIdOf(id)}\n${key}`;

function attemptsIn(calls: readonly ReceivedCall[], copied: readonly Access[]): readonly Attempt[] {
  const direct = calls.flatMap((call) => readsIn([call]).map((read) => ({ read, token: requestOf(call)?.token })));
  const all = [...direct, ...copied.map((read) => ({ read, token: undefined }))].filter(
    ({ read }) => read.to < Infinity,
  );
  const reads = Map.groupBy(
    all.sort((a, b) => a.read.to - b.read.to),
    ({ read, token }) => readerOf(read.id, read.key, token),
  );
  return calls.flatMap((call) => {
    const request = requestOf(call);
    if (request?.operation === undefined || request.op === 'read' || call.isRejected === true) return [];
    const { operation: id, key = id, value = id, token } = request;
    const { sentAt, repliedAt, caller } = call;
    const earlier = (reads.get(readerOf(id, key, token)) ?? [])
      .map(({ read }) => read)
      .filter(({ to }) => to <= sentAt);
    const read = earlier.findLast((one) => one.caller === caller) ?? earlier.at(-1);
    return { id, key, value, sentAt, repliedAt, previous: 'previous' in request ? request.previous : read?.value };
  });
}

function writeOf(retries: readonly Attempt[]): Write {
  const first = retries[0] as Attempt;
  const repliedAt = retries.reduce((earliest, one) => Math.min(earliest, one.repliedAt), Infinity);
  const attempts = retries.filter(({ sentAt }) => sentAt <= repliedAt);
  const isAgreed = attempts.every(({ previous }) => previous === first.previous);
  return { ...first, repliedAt, attempts, previous: isAgreed ? first.previous : undefined };
}

/** The writes of one key, in the order in which they were sent. */
class KeyWrites {
  /** The updates that took effect: the store has replied, or another such update has read their value. */
  readonly updates: readonly Write[];
  private readonly writes: readonly Write[];
  private readonly byValue: ReadonlyMap<unknown, readonly Write[]>;
  private readonly byPrevious: ReadonlyMap<unknown, readonly Write[]>;

  constructor(writes: readonly Write[]) {
    this.writes = writes;
    this.byValue = Map.groupBy(writes, ({ value }) => value);
    const applied = new Set(writes.filter(({ repliedAt }) => repliedAt < Infinity));
    for (const { previous } of applied) {
      const [source, other] = this.byValue.get(previous) ?? [];
      if (source !== undefined && other === undefined) applied.add(source);
    }
    this.updates = writes.filter((one) => applied.has(one) && one.attempts.every((any) => any.previous !== undefined));
    this.byPrevious = Map.groupBy(this.updates, ({ previous }) => previous);
  }

  /** Returns a write that an update has not seen, whichever of its attempts took effect. */
  missedBy({ attempts }: Write): Write | undefined {
    const missed = attempts.map((attempt) => this.rivalOf(attempt));
    return missed.includes(undefined) ? undefined : missed[0];
  }

  private rivalOf({ value, previous, sentAt }: Attempt): Write | undefined {
    const sources = this.byValue.get(previous) ?? [];
    if (previous !== null && sources.length === 0) return undefined;
    // A value that was written several times can be replaced as often.
    const rivals = new Set<unknown>();
    for (const other of this.byPrevious.get(previous) ?? []) {
      if (other.value === value || other.sentAt > sentAt) continue;
      if (rivals.add(other.value).size >= sources.length) return other;
    }
    const writtenBy = sources.reduce((latest, { repliedAt }) => Math.max(latest, repliedAt), -Infinity);
    let next = partitionPoint(this.writes, (other) => other.sentAt <= writtenBy);
    for (let other = this.writes[next]; other && other.sentAt < sentAt; other = this.writes[++next])
      if (other.value !== value && other.repliedAt < sentAt) return other;
    return undefined;
  }
}

function violationOf(update: Write, missed: Write, summary: string, view: RunView): CheckOutcome {
  const { key, previous, sentAt } = update.attempts[0] as Attempt;
  const requests = [missed, update].map(({ id }) => requestIdOf(id));
  const read = `read ${key}=${String(previous)}`;
  const sentence =
    missed.previous === previous
      ? `${requests.join(' and ')} both ${read} and then wrote it, at ${instantText(missed.sentAt)} and ${instantText(sentAt)}, so one update is lost`
      : `${requests[1]} ${read} and wrote it at ${instantText(sentAt)}, without having seen the write of ${requests[0]} at ${instantText(missed.sentAt)}`;
  return violated(`${sentence}; ${summary}`, {
    at: Math.max(sentAt, ...[missed.repliedAt, update.repliedAt].filter(Number.isFinite)),
    operations: view.operations.filter(({ input }) => requests.includes(input as string)).map(({ id }) => id),
    edges: [],
    facts: { kind: 'lost update' },
  });
}

function outcomeOf(attempts: readonly Attempt[], { appliesRetries }: ReadSource, view: RunView): CheckOutcome {
  const keys = [...Map.groupBy(attempts, ({ key }) => key).values()].map(
    (sameKey) =>
      new KeyWrites([...Map.groupBy(sameKey, (one) => (appliesRetries ? one : one.id)).values()].map(writeOf)),
  );
  const updates = keys.flatMap((key) => key.updates.map((update) => ({ update, missed: key.missedBy(update) })));
  const lost = updates.filter(({ missed }) => missed !== undefined).sort((a, b) => a.update.sentAt - b.update.sentAt);
  const [first] = lost;
  if (first?.missed !== undefined) {
    const summary = `${lost.length} of ${updates.length} updates missed a write`;
    const times = lost.map(({ update }) => update.sentAt);
    return withPlot(violationOf(first.update, first.missed, summary, view), view, () =>
      eventPlot('Lost updates', times),
    );
  }
  if (attempts.every(({ previous }) => previous === undefined))
    return {
      ...unevaluated('no request read a key and then wrote it; send writes, and set `update` on the call to the store'),
      irrelevant: true,
    };
  if (attempts.some(({ previous }) => previous === UNKNOWN_VALUE))
    return unevaluated('a cache with a `hit rate` returned unknown values; remove it, or set `update` on the call');
  return updates.length === 0 ? unevaluated('no update succeeded') : held(`none of ${updates.length} updates was lost`);
}

/** Checks that no request that reads a key and then writes it replaces a write that it has not seen. */
export function noLostUpdates(options: LostUpdatesOptions): Check {
  const { name, store, copies = [] } = checkOptions(options, OPTIONS, 'noLostUpdates');
  return {
    name,
    kind: 'history',
    promise: 'no update replaces a write that it has not seen',
    begin(view) {
      const calls = receivedCalls(view, store.nodes);
      const watched = copies.map((source) => watchCopies(view, source));
      return {
        finish() {
          const copied = watched
            .flatMap((list) => list())
            .flatMap(([read, stores]) => (stores.length === 1 && stores[0] === store.name ? read : []));
          return { check: name, kind: 'history', ...outcomeOf(attemptsIn(calls, copied), store, view) };
        },
      };
    },
  };
}
