/** The contents of a table after each crash, restart or loss of a node. The final contents alone would not show a loss that later writes have covered. */
import type { Micros } from '../../sim/index.ts';
import { appendTo } from '../../sim/base/collections.ts';
import { appliedBy, type StoreWrite } from '../observation/store-writes.ts';

export type Rows = Iterable<readonly [key: string, value: unknown]>;

export const rowText = (key: string, value: unknown): string => JSON.stringify([key, value ?? null]);

interface Snapshot {
  readonly at: Micros;
  /** The `rowText` of each key. Only the latest snapshot is complete: the others keep the rows that differ in the next one. */
  readonly rows: Map<string, string>;
}

/** A time at which a key had a value, and the latest time at which that value can have been written. */
interface Observation {
  readonly at: Micros;
  readonly writtenBy: Micros;
}

export class TableHistory {
  private readonly snapshots: Snapshot[] = [];
  /** The keys that were read when the store responded to their writes, by time. */
  private readonly samples = new Map<Micros, Snapshot>();
  /** For each key, the periods in which a copy was on its way from a node that had stopped. */
  private readonly transits = new Map<string, { readonly from: Micros; readonly until: Micros }[]>();
  private readonly appliesRetries: boolean;

  constructor(appliesRetries = false) {
    this.appliesRetries = appliesRetries;
  }

  record(at: Micros, contents: Rows): void {
    const rows = new Map([...contents].map(([key, value]) => [key, rowText(key, value)]));
    const previous = this.snapshots.at(-1)?.rows;
    if (previous !== undefined)
      for (const [key, row] of rows) {
        if (previous.get(key) === row) previous.delete(key);
        else if (!previous.has(key)) previous.set(key, rowText(key, null));
      }
    this.snapshots.push({ at, rows });
  }

  sample(at: Micros, contents: Rows): void {
    const { rows } = this.samples.getOrInsertComputed(at, () => ({ at, rows: new Map() }));
    for (const [key, value] of contents) rows.set(key, rowText(key, value));
  }

  /** Ignores what the snapshots of a period say about a key, because they missed a copy that was in the network. */
  inTransit(key: string, from: Micros, until: Micros): void {
    appendTo(this.transits, key, { from, until });
  }

  /** Returns the `rowText` of every row that some snapshot has. */
  seen(): ReadonlySet<string> {
    return new Set(this.snapshots.flatMap(({ rows }) => [...rows.values()]));
  }

  /**
   * Returns the missing writes, each with a time at which it was missing. A write is missing if, after the store's response, its key has
   * no value, or one that was acknowledged before the write was sent. A write without a response is compared with the latest snapshot.
   * With `areLatest`, any value that none of the writes has is older than they are.
   */
  missing(writes: readonly StoreWrite[], areLatest = false): ReadonlyMap<StoreWrite, Micros> {
    const missing = new Map<StoreWrite, Micros>();
    const earlier = [...this.snapshots];
    const last = earlier.pop();
    if (last === undefined) return missing;
    const observation = observationsAmong(writes, areLatest, this.appliesRetries);
    const keys = new Set(writes.map(({ key }) => key));
    // Going back in time, this holds the oldest value that each key has had since.
    const oldest = new Map([...keys].map((key) => [key, observation(key, last)]));
    for (const write of writes.toSorted((a, b) => b.repliedAt - a.repliedAt)) {
      if (write.repliedAt > last.at && write.repliedAt < Infinity) continue;
      while ((earlier.at(-1)?.at ?? -1) > write.repliedAt) {
        const snapshot = earlier.pop() as Snapshot;
        for (const key of snapshot.rows.keys()) {
          if (this.transits.get(key)?.some(({ from, until }) => from <= snapshot.at && snapshot.at <= until)) continue;
          const seen = observation(key, snapshot);
          if (seen.writtenBy < (oldest.get(key)?.writtenBy ?? -1)) oldest.set(key, seen);
        }
      }
      const { at, writtenBy } = oldest.get(write.key) as Observation;
      if (writtenBy < write.sentAt) missing.set(write, at);
      const sample = this.samples.get(write.repliedAt);
      if (sample?.rows.has(write.key) && observation(write.key, sample).writtenBy < write.sentAt)
        missing.set(write, sample.at);
    }
    return missing;
  }
}

function observationsAmong(
  writes: readonly StoreWrite[],
  areLatest: boolean,
  appliesRetries: boolean,
): (key: string, snapshot: Snapshot) => Observation {
  const byRow = Map.groupBy(writes, ({ key, value }) => rowText(key, value));
  return (key, { at, rows }) => {
    const absent = rowText(key, null);
    const row = rows.get(key) ?? absent;
    const sources = byRow.get(row)?.filter(({ sentAt }) => sentAt <= at) ?? [];
    if (sources.length === 0) return { at, writtenBy: row === absent || areLatest ? -1 : Infinity };
    return { at, writtenBy: sources.reduce((latest, one) => Math.max(latest, appliedBy(one, appliesRetries)), 0) };
  };
}
