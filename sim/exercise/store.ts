/**
 * The fake store, and the checks of a cache in front of it.
 *
 * Reads need not be linearizable: while a write is in progress, a cache may return the new value and then the old one. A value
 * is older than a write if its own write had ended before that one began, or if the store has applied them in this order.
 */
import { plural } from '../base/text.ts';
import { durationText, type Micros } from '../base/time.ts';
import type { Call, Calls } from './calls.ts';
import type { Dependency, Use } from './dependency.ts';
import type { Guarantee, Journal } from './journal.ts';
import { ROUNDING } from './limits.ts';
import type { FakeStore } from './tools.ts';
import { describeValue, identityOf, plainCopy } from './values.ts';

const INITIAL = 'initial';

export interface CacheOptions {
  readonly reads: readonly string[];
  readonly writes: readonly string[];
  readonly ttl: Micros | undefined;
  /** Whether a read may miss. Undefined if the scenario does not say. */
  readonly misses: boolean | undefined;
}

/** A use of the store that has handed a value to the cache, or has got it from there. */
interface Transfer {
  readonly key: unknown;
  readonly use: Use;
}

export class Store {
  readonly api: FakeStore;
  private readonly journal: Journal;
  private readonly calls: Calls;
  private readonly options: CacheOptions;
  private readonly values = new Map<unknown, unknown>();
  private readonly keys = new Set<unknown>();
  /** By the identity of the value. */
  private readonly transfers = new Map<string, Transfer[]>();
  /** For each written value, the number of events before the store last applied it. */
  private readonly applied = new Map<unknown, number>();
  private readonly fresh: Guarantee | undefined;
  private readonly unexpired: Guarantee | undefined;
  private readonly complete: Guarantee | undefined;
  /** The number of reads that have returned a value. */
  private reads = 0;

  constructor(journal: Journal, calls: Calls, dependency: Dependency, options: CacheOptions) {
    const { name } = dependency;
    const { reads, writes, ttl, misses } = options;
    this.journal = journal;
    this.calls = calls;
    this.options = options;
    this.api = {
      get: dependency.functionOf({ name: `${name}.get`, arity: 1, isRemote: true, effect: (use) => this.get(use) }),
      set: dependency.functionOf({ name: `${name}.set`, arity: 2, isRemote: true, effect: (use) => this.set(use) }),
    };
    const subject = reads.join(' or ');
    const guarantee = (title: string, missing: string): Guarantee =>
      Object.assign(journal.guarantee(title), { missing });
    const completed = `a completed ${writes.join(' or ')}`;
    this.fresh =
      writes.length === 0
        ? undefined
        : guarantee(
            `no ${subject} is older than ${completed}`,
            `no ${subject} returned a value after ${completed} of its key`,
          );
    this.unexpired =
      ttl === undefined
        ? undefined
        : guarantee(`no ${subject} is older than ${durationText(ttl)}`, `no ${subject} returned a value`);
    this.complete = misses === false ? guarantee(`no ${subject} is a miss`, `no ${subject} succeeded`) : undefined;
    calls.onSettle.push(
      (call) => void (call.outcome === 'ok' && reads.includes(call.plan.action.name) && this.checkRead(call)),
    );
  }

  private get(use: Use): unknown {
    const [key] = use.args;
    const value = this.values.has(key) ? this.values.get(key) : INITIAL;
    this.transfer(value, { key, use });
    return value;
  }

  private set(use: Use): void {
    const [key, value] = use.args;
    if (this.fresh !== undefined && this.writeOf(value) === undefined)
      this.journal.reject(
        `the value in ${this.journal.labelOf(use.span)}`,
        plainCopy(value),
        `the id of a call of ${this.options.writes.join(' or ')}, so that reads can be checked`,
      );
    this.values.set(key, value);
    this.applied.set(value, this.journal.events.length);
    this.transfer(value, { key, use });
  }

  private transfer(value: unknown, transfer: Transfer): void {
    this.keys.add(transfer.key);
    this.transfers.getOrInsert(identityOf(value), []).push(transfer);
  }

  private writeOf(value: unknown): Call | undefined {
    const call = this.calls.all.get(value as number);
    return call !== undefined && this.options.writes.includes(call.plan.action.name) ? call : undefined;
  }

  private checkRead(read: Call): void {
    const { fresh, unexpired, complete } = this;
    const value = read.result ?? undefined;
    const summary = (): string => plural(this.reads, 'read');
    const completed = [...this.calls.all.values()].filter(
      (one) =>
        one.outcome === 'ok' && one.ended < read.began && this.writeOf(one.plan.id) && keyOf(one) === keyOf(read),
    );
    if (value === undefined) return this.checkMiss(read);
    this.reads++;
    if (complete !== undefined) complete.observed ??= summary;
    if (fresh !== undefined && completed.length > 0) fresh.observed ??= summary;
    const report = (guarantee: Guarantee | undefined, kind: string, reason: string): void =>
      guarantee?.violate({
        kind,
        sentence: `${read.label} gets ${describeValue(value)}, ${reason}`,
        ...(typeof value === 'object' && { advice: 'If the class wraps its values, unwrap them in the action' }),
        span: read.span,
        operations: [read.operation],
      });
    const write = this.writeOf(value);
    const transfers = this.transfersOf(read, value);
    if (write === undefined ? transfers.length === 0 : keyOf(write) !== keyOf(read))
      return report(fresh ?? unexpired, 'unknown value', 'which was neither loaded nor written for that key');
    const newer = completed.findLast((one) => this.isNewer(one, write, read));
    if (newer !== undefined) report(fresh, 'stale read', `although ${newer.label} had completed before it was called`);
    if (unexpired === undefined) return;
    unexpired.observed ??= summary;
    const age = this.journal.timeOf(read.began) - this.lastSeen(transfers, write);
    if (age > (this.options.ttl as Micros) + ROUNDING)
      report(unexpired, 'expired read', `which was last loaded or written ${durationText(age)} before it was called`);
  }

  private checkMiss(read: Call): void {
    const { label, result, span, operation, plan } = read;
    if (this.options.misses === undefined)
      this.journal.allow(`${plan.action.name} was a miss; t.store rejects that with misses: false`);
    if (read.isCancelled) return;
    const sentence = `${label} gets ${describeValue(result)} instead of a value`;
    this.complete?.violate({ kind: 'miss', sentence, span, operations: [operation] });
  }

  /** The class may add a prefix to the key, or have none. */
  private transfersOf(read: Call, value: unknown): readonly Transfer[] {
    const all = this.transfers.get(identityOf(value)) ?? [];
    return this.keys.has(keyOf(read)) ? all.filter(({ key }) => key === keyOf(read)) : all;
  }

  /** Returns whether `write` has replaced the value of `older`, or the initial one. */
  private isNewer(write: Call, older: Call | undefined, read: Call): boolean {
    if (older === undefined || (older.outcome === 'ok' && older.ended < write.began)) return true;
    if (write.ended < older.began) return false;
    const applied = this.applied.get(write.plan.id) ?? Infinity;
    return applied <= read.began && (this.applied.get(older.plan.id) ?? Infinity) < applied;
  }

  /** Returns the latest time from which a cache may count the age of a value. */
  private lastSeen(transfers: readonly Transfer[], write: Call | undefined): Micros {
    const { now } = this.journal;
    const times = transfers.map(({ use }) => use.endedAt ?? now);
    return Math.max(...times, write === undefined ? -Infinity : this.journal.timeOf(write.ended));
  }
}

const keyOf = ({ readsKey, plan }: Call): string | undefined => (readsKey ? plan.key : undefined);
