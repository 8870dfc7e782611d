/** Learns which reads use a cache, and which change data. */
import type { Micros } from '../../sim/index.ts';
import type { GatedCall } from '../calls/gate-types.ts';
import { SECOND } from '../clients/sessions/session.ts';
import type { Task } from '../clients/sessions/task.ts';
import { evict, keysReadBy, reading, type Reading } from './caches.ts';
import { digestOf, footprintOf, mayWrite, tableOf, usesData } from './calls.ts';
import type { Sample } from './data-roles.ts';
import type { Lab } from './lab.ts';
import { isOk, type Execution } from './lab.ts';
import { cellsOf, dataName, setCells } from './outcomes.ts';
import type { Operation } from './plan.ts';
import { scriptOf } from './scripts.ts';
import { timeOf } from './times.ts';

export interface CachedRead {
  readonly operation: Operation;
  /** The tables from which it fills its cache. */
  readonly sources: ReadonlySet<string>;
  /** Set if it may also use other tables, as a stored function can. */
  readonly isOpaque: boolean;
  readonly cachedIn?: string;
  /** The longest time for which one of its entries is kept. */
  readonly lifetime: Micros;
}

export class ReadSurvey {
  readonly cachedReads: CachedRead[] = [];
  /** The patterns of the keys that are caches. */
  readonly caches = new Set<string>();
  /** The reads that have returned an empty list, with their tables. */
  readonly emptyLists: (readonly [Operation, ReadonlySet<string>])[] = [];
  /** The reads that have changed data. */
  readonly samples: Sample[] = [];
  readonly calls: GatedCall[] = [];
  private readonly lab: Lab;

  constructor(lab: Lab) {
    this.lab = lab;
  }

  *profile(operation: Operation): Task {
    const { lab } = this;
    const { step } = operation;
    if (!(yield* lab.prepare(scriptOf(operation)))) return;
    const twice = yield* lab.execute(function* () {
      const { date } = lab;
      const first = yield* reading(lab, step);
      const once = lab.observe(date);
      yield* lab.sleep(once.changes.length > 0 ? SECOND : 0);
      return { exchanges: [first.exchange], once, first, warm: yield* reading(lab, step) };
    }, 0);
    const { first, warm } = twice;
    if (!isOk(first.exchange)) return;
    this.calls.push(...first.calls);
    lab.note('read', footprintOf(first.calls).reads);
    const once = { ...twice, ...twice.once };
    if (once.changes.length > 0 && first.calls.some(mayWrite)) this.samples.push({ operation, execution: once });
    if (!isOk(warm.exchange)) return;
    const isCached = yield* this.findCachedKeys(operation, warm);
    if (!isCached) this.findMemoryCache(operation, first, warm);
    // Such keys belong to a cache, a session or a rate limiter.
    const keys = twice.changes.filter(
      ({ kind, expiresIn }) => kind === 'keys' && (isCached || expiresIn !== undefined),
    );
    lab.note(
      'volatileKeys',
      keys.map(({ table }) => table),
    );
    lab.note('volatile', this.renewedTimes(once, twice));
  }

  /** Returns the times that every read renews, such as its session's expiry. */
  private renewedTimes(once: Execution, twice: Execution): string[] {
    return twice.changes.flatMap((change) => {
      const { table, key } = change;
      const earlier = once.changes.find((one) => one.table === table && one.key === key);
      if (change.before === undefined) return [];
      return setCells(change)
        .filter(
          ([column, value]) =>
            timeOf(value, twice.dates[0]) !== undefined && cellsOf(earlier?.after).get(column) !== value,
        )
        .map(([column]) => dataName(table, column));
    });
  }

  private sourceCalls({ calls }: Reading): GatedCall[] {
    return calls.filter((call) => !this.lab.isToKeys(call) && usesData(call));
  }

  /** A key is a cache if the read, without it, reads other data and sets the key again. */
  private *findCachedKeys(operation: Operation, warm: Reading): Task<boolean> {
    const { lab } = this;
    const { step } = operation;
    const countReads = (one: Reading): number =>
      this.sourceCalls(one).filter((call) => !lab.isToTables(call) || call.access.writes.length === 0).length;
    const fills: GatedCall[] = [];
    let lifetime = 0;
    for (const key of keysReadBy(lab, warm)) {
      const { cold, timeLeft } = yield* lab.execute(function* () {
        yield* reading(lab, step);
        return { exchanges: [], timeLeft: evict(lab, key), cold: yield* reading(lab, step) };
      }, 0);
      const pattern = tableOf(key);
      const isRefilled = footprintOf(cold.calls).writes.has(pattern) && countReads(cold) > countReads(warm);
      lab.note(isRefilled ? 'volatileKeys' : 'notCaches', [pattern]);
      if (!isRefilled) continue;
      lifetime = Math.max(lifetime, Math.min(timeLeft ?? 0, Number.MAX_SAFE_INTEGER));
      lab.learn({ notCaches: lab.habits.notCaches.filter((one) => one !== pattern) });
      this.caches.add(pattern);
      fills.push(...this.sourceCalls(cold));
    }
    const { reads: sources, isOpaque } = footprintOf(fills);
    lab.note('read', sources);
    if (fills.length > 0) this.cachedReads.push({ operation, sources, isOpaque, lifetime });
    return fills.length > 0;
  }

  /** A program's memory is a cache if a repeated read skips its SQL. */
  private findMemoryCache(operation: Operation, first: Reading, warm: Reading): void {
    const { reads, writes } = footprintOf(first.calls);
    if (warm.exchange?.body.includes('[]') === true) this.emptyLists.push([operation, reads]);
    const skipped = this.sourceCalls(first).filter(
      (call) => !warm.calls.some((one) => digestOf(one) === digestOf(call)),
    );
    const call = skipped.find((one) => this.lab.isToTables(one));
    const { reads: sources, isOpaque } = footprintOf(skipped);
    if (call !== undefined && writes.size === 0)
      this.cachedReads.push({ operation, sources, isOpaque, cachedIn: call.component, lifetime: 0 });
  }
}
