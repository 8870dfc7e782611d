/**
 * Analyses a history of transactions key by key, and finds the anomalies of individual reads: aborted (G1a),
 * intermediate (G1b), garbage, future, duplicated, incompatible with other reads, or inconsistent with the
 * transaction's own operations.
 */
import type { OptionFields } from '../../base/options.ts';
import { canonicalJson } from '../../base/values/json.ts';
import { KeyHistory } from './key-history.ts';
import { nameOfValue } from './transaction.ts';
import type { MicroOperation, Transaction } from './transaction.ts';

export type ReadAnomalyName =
  | 'G1a'
  | 'G1b'
  | 'garbage read'
  | 'future read'
  | 'duplicate elements'
  | 'incompatible order'
  | 'internal';

/** An anomaly in a read of `key` by the transaction `reader`. */
export interface ReadAnomaly {
  readonly name: ReadAnomalyName;
  readonly key: string;
  readonly reader: number;
  /** The other transaction involved, if any. */
  readonly other?: number;
  readonly value: unknown;
  readonly expected?: unknown;
  /** For `internal`: the list contains the reader's own appends, but does not end with them in their order. */
  readonly isMisplaced?: boolean;
}

export interface Observations {
  readonly transactions: readonly Transaction[];
  readonly keys: ReadonlyMap<string, KeyHistory>;
  readonly anomalies: readonly ReadAnomaly[];
  /** For each transaction, 1 if it committed: either it was acknowledged, or one of its writes was read. */
  readonly committed: Uint8Array;
  /** The reason why the history cannot be checked, if any. */
  readonly problem: string | undefined;
}

export interface TransactionOptions {
  /**
   * Returns a key's values (for a list, its elements) in the order in which the store installed them, or undefined if
   * that is unknown.
   * @defaultValue The order is inferred from the history.
   */
  readonly versions?: (key: string) => readonly unknown[] | undefined;
  /**
   * The initial value of registers. A read of null also counts as the initial state.
   * @defaultValue `null`
   */
  readonly initial?: unknown;
}

export const TRANSACTION_OPTIONS: OptionFields<TransactionOptions> = { versions: true, initial: true };

/** A read of null from a register to which another transaction wrote null. It may also have seen the initial state. */
export interface NullRead {
  /** Identifies the reader and the key, also in a subset of the history. */
  readonly id: string;
  readonly completesBeforeWrite: boolean;
}

export type NullSource = 'write' | 'initial' | 'ignored';

export interface ObserverOptions extends TransactionOptions {
  /** Returns the source to assume for an ambiguous read. By default, it is the write. */
  readonly nullSource?: (read: NullRead) => NullSource;
}

export function observe(transactions: readonly Transaction[], options: ObserverOptions): Observations {
  return new Observer(transactions, options).run();
}

/** A read that observes other transactions rather than the reader's own writes. */
interface OutsideRead {
  readonly transaction: number;
  readonly seen: unknown;
  readonly isAbsence: boolean;
}

class Observer {
  private readonly transactions: readonly Transaction[];
  private readonly options: ObserverOptions;
  private readonly keys = new Map<string, KeyHistory>();
  private readonly outside = new Map<KeyHistory, OutsideRead[]>();
  private readonly anomalies: ReadAnomaly[] = [];
  private readonly committed: Uint8Array;
  private problem: string | undefined;

  constructor(transactions: readonly Transaction[], options: ObserverOptions) {
    this.transactions = transactions;
    this.options = options;
    this.committed = Uint8Array.from(transactions, ({ outcome }) => (outcome === 'ok' ? 1 : 0));
  }

  run(): Observations {
    for (const transaction of this.transactions) this.noteWrites(transaction);
    for (const transaction of this.transactions) if (transaction.outcome === 'ok') this.noteReads(transaction);
    for (const key of this.keys.values()) this.settle(key, this.outside.get(key) ?? []);
    const { transactions, keys, anomalies, committed, problem } = this;
    return { transactions, keys, anomalies, committed, problem };
  }

  private key(name: string | number): KeyHistory {
    const text = String(name);
    let key = this.keys.get(text);
    if (key === undefined) this.keys.set(text, (key = new KeyHistory(text)));
    return key;
  }

  private noteWrites({ micros, index, op }: Transaction): void {
    const { initial } = this.options;
    for (const micro of micros) {
      if (micro[0] === 'all') continue;
      const key = this.key(micro[1]);
      if (micro[0] === 'r') continue;
      const kind = micro[0] === 'append' ? 'list' : 'register';
      if (key.writers.size > 0 && key.kind !== kind)
        this.problem ??= `key ${key.name} is both appended to and written (operation ${op.id})`;
      key.kind = kind;
      const isTwice = !key.wrote(index, micro[2]);
      const isInitial = kind === 'register' && initial !== undefined && isEqual(micro[2], initial);
      if (isTwice || isInitial) {
        const how = isTwice ? 'written to' : 'the initial value of';
        const again = isTwice ? 'twice' : 'and was written';
        this.problem ??= `${canonicalJson(micro[2])} was ${how} ${key.name} ${again} (operation ${op.id}): the write that a read observed is ambiguous; write unique values`;
      }
    }
  }

  private noteReads(transaction: Transaction): void {
    const own = new OwnView(transaction, (anomaly) => this.anomalies.push(anomaly));
    for (const micro of transaction.micros) {
      if (micro[0] === 'all') this.noteAll(transaction, micro, own);
      else if (micro[0] === 'r') this.noteRead(this.key(micro[1]), transaction, micro[2], false, own);
      else own.write(this.key(micro[1]), micro[2]);
    }
  }

  private noteAll(transaction: Transaction, micro: MicroOperation & readonly ['all', unknown], own: OwnView): void {
    if (micro[1] === null || micro[1] === undefined) return;
    const rows = new Map(micro[1].map(([name, seen]) => [String(name), seen]));
    for (const name of rows.keys()) this.key(name);
    for (const [name, key] of this.keys) this.noteRead(key, transaction, rows.get(name) ?? null, !rows.has(name), own);
  }

  private noteRead(key: KeyHistory, { index }: Transaction, shown: unknown, isAbsence: boolean, own: OwnView): void {
    if (shown === undefined) return;
    const seen = this.isInitial(key, shown) ? null : shown;
    const value = key.kind === 'list' ? (seen ?? []) : key.writers.size === 0 && isEmptyList(seen) ? null : seen;
    if (key.kind === 'list' && !Array.isArray(value)) {
      this.problem ??= `operation ${this.transactions[index]?.op.id}: ${key.name} is a list, and was read as ${canonicalJson(seen)}`;
      return;
    }
    const outside = own.read(key, value);
    if (outside === undefined) return;
    const reads = this.outside.get(key);
    const read = { transaction: index, seen: outside, isAbsence };
    if (reads === undefined) this.outside.set(key, [read]);
    else reads.push(read);
  }

  /** Returns whether a read returned the register's initial value. */
  private isInitial(key: KeyHistory, seen: unknown): boolean {
    const { initial } = this.options;
    return initial !== undefined && key.kind === 'register' && isEqual(seen, initial);
  }

  private settle(key: KeyHistory, reads: readonly OutsideRead[]): void {
    const given = this.options.versions?.(key.name);
    if (given !== undefined) key.setOrder(given, true);
    if (key.kind === 'list') this.settleList(key, reads);
    else this.settleRegister(key, reads);
    for (const { writer } of key.order) if (writer !== undefined) this.observed(writer);
  }

  private settleList(key: KeyHistory, reads: readonly OutsideRead[]): void {
    const standing = this.hasAborted(key) ? longestOf(reads, (list) => this.stands(key, list)) : undefined;
    const longest = standing ?? longestOf(reads, () => true);
    if (!key.isGiven && longest !== undefined) key.setOrder(longest.seen as unknown[], false);
    const gap = key.gap();
    const torn = gap < 0 ? undefined : reads.find(({ seen }) => (seen as unknown[]).length > gap);
    if (torn !== undefined)
      this.anomalies.push({
        name: 'incompatible order',
        key: key.name,
        reader: torn.transaction,
        value: torn.seen,
        expected: this.appendsOf(key, key.order[gap]?.writer),
      });
    const suspect = key.order.findIndex(
      ({ writer }, at) =>
        writer === undefined ||
        this.transactions[writer]?.outcome === 'fail' ||
        key.positionOf(key.order[at]?.value) !== at,
    );
    for (const read of reads) {
      const list = read.seen as readonly unknown[];
      const isPrefix = list.length <= key.order.length && list.every((value, i) => isEqual(value, key.order[i]?.value));
      const isStray =
        (!isPrefix || (suspect !== -1 && suspect < list.length)) && this.strayElements(key, read.transaction, list);
      if (!isPrefix && !isStray) {
        this.anomalies.push({
          name: 'incompatible order',
          key: key.name,
          reader: read.transaction,
          value: list,
          expected: key.order.map(({ value }) => value),
          ...(longest === undefined || longest.transaction === read.transaction ? {} : { other: longest.transaction }),
        });
      }
      if (isPrefix) this.noteVersion(key, read, list.length, list.at(-1));
    }
  }

  private hasAborted(key: KeyHistory): boolean {
    for (const writer of key.finalOf.keys()) if (this.transactions[writer]?.outcome === 'fail') return true;
    return false;
  }

  /**
   * Returns whether a list has no element from an aborted transaction. Elements after an aborted one say nothing about
   * the version order.
   */
  private stands(key: KeyHistory, list: readonly unknown[]): boolean {
    return list.every((value) => this.transactions[key.writerOf(value) ?? -1]?.outcome !== 'fail');
  }

  private appendsOf(key: KeyHistory, writer: number | undefined): unknown[] {
    const micros = this.transactions[writer ?? -1]?.micros ?? [];
    return micros.flatMap((micro) => (micro[0] === 'append' && String(micro[1]) === key.name ? [micro[2]] : []));
  }

  /** Reports garbage, aborted and duplicate elements in a list. Returns whether it found any. */
  private strayElements(key: KeyHistory, reader: number, list: readonly unknown[]): boolean {
    const before = this.anomalies.length;
    const seen = new Set<unknown>();
    for (const value of list) {
      this.checkValue(key, reader, value);
      if (seen.has(nameOfValue(value)))
        this.anomalies.push({ name: 'duplicate elements', key: key.name, reader, value });
      seen.add(nameOfValue(value));
    }
    return this.anomalies.length > before;
  }

  private checkValue(key: KeyHistory, reader: number, value: unknown): void {
    const writer = key.writerOf(value);
    if (writer === undefined) this.anomalies.push({ name: 'garbage read', key: key.name, reader, value });
    else if (this.transactions[writer]?.outcome === 'fail')
      this.anomalies.push({ name: 'G1a', key: key.name, reader, other: writer, value });
  }

  private settleRegister(key: KeyHistory, reads: readonly OutsideRead[]): void {
    for (const read of reads) {
      const source = read.seen === null ? this.sourceOfNull(key, read.transaction) : 'write';
      if (source === 'ignored') continue;
      const value = source === 'write' ? read.seen : undefined;
      if (value !== undefined) {
        this.checkValue(key, read.transaction, value);
        const writer = key.writerOf(value);
        if (writer !== undefined) this.observed(writer);
      }
      if (key.isGiven && value !== undefined && key.positionOf(value) < 0) {
        if (this.committed[key.writerOf(value) ?? -1] === 1)
          this.anomalies.push({
            name: 'incompatible order',
            key: key.name,
            reader: read.transaction,
            value,
            expected: key.order.map((version) => version.value),
          });
        continue;
      }
      const at = !key.isGiven ? -1 : value === undefined ? 0 : key.positionOf(value) + 1;
      this.noteVersion(key, read, at, value);
    }
  }

  private sourceOfNull(key: KeyHistory, reader: number): NullSource {
    const writer = this.transactions[key.writerOf(null) ?? -1];
    if (writer === undefined || writer.index === reader) return 'initial';
    const { op } = this.transactions[reader] as Transaction;
    const read = { id: `${op.id} ${key.name}`, completesBeforeWrite: op.completed < writer.op.completed };
    return this.options.nullSource?.(read) ?? 'write';
  }

  private noteVersion(key: KeyHistory, { transaction, isAbsence }: OutsideRead, at: number, value: unknown): void {
    key.reads.push({ transaction, at, value, isAbsence });
    if (key.finalOf.has(transaction)) key.overwrote.set(transaction, value);
    const writer = value === undefined ? undefined : key.writerOf(value);
    if (writer === undefined || writer === transaction) return;
    if (this.transactions[writer]?.outcome !== 'fail' && key.finalOf.get(writer) !== nameOfValue(value)) {
      this.anomalies.push({ name: 'G1b', key: key.name, reader: transaction, other: writer, value });
    }
  }

  private observed(writer: number): void {
    if (this.transactions[writer]?.outcome === 'unknown') this.committed[writer] = 1;
  }
}

/** Returns the first of the longest reads that `qualifies`. Lists grow, so a search from the end tests few of them. */
function longestOf(
  reads: readonly OutsideRead[],
  qualifies: (list: readonly unknown[]) => boolean,
): OutsideRead | undefined {
  let longest: OutsideRead | undefined;
  let length = 0;
  for (const read of reads.toReversed()) {
    const list = read.seen as readonly unknown[];
    if (list.length < length || !qualifies(list)) continue;
    longest = read;
    length = list.length;
  }
  return longest;
}

/** A key that was never written may be a list or a register, so an empty list also counts as its initial state. */
const isEmptyList = (seen: unknown): boolean => Array.isArray(seen) && seen.length === 0;

const isEqual = (a: unknown, b: unknown): boolean =>
  a === b || (typeof a === 'object' && nameOfValue(a) === nameOfValue(b));

/** Tracks what a transaction must observe of its own reads and writes, key by key. */
class OwnView {
  private readonly transaction: Transaction;
  private readonly report: (anomaly: ReadAnomaly) => void;
  /** For each key, the state if known, the appends since that state, and all of the transaction's appends. */
  private readonly known = new Map<
    KeyHistory,
    { state: unknown; isKnown: boolean; appended: unknown[]; own: unknown[]; wrote: boolean }
  >();

  /** For each key, the values that the transaction has yet to write. */
  private readonly later = new Map<string, Set<unknown>>();

  constructor(transaction: Transaction, report: (anomaly: ReadAnomaly) => void) {
    this.transaction = transaction;
    this.report = report;
    for (const micro of transaction.micros) {
      if (micro[0] !== 'append' && micro[0] !== 'w') continue;
      const names = this.later.get(String(micro[1]));
      if (names === undefined) this.later.set(String(micro[1]), new Set([nameOfValue(micro[2])]));
      else names.add(nameOfValue(micro[2]));
    }
  }

  write(key: KeyHistory, value: unknown): void {
    this.later.get(key.name)?.delete(nameOfValue(value));
    const view = this.known.get(key) ?? { state: undefined, isKnown: false, appended: [], own: [], wrote: false };
    if (key.kind === 'list') {
      view.appended.push(value);
      view.own.push(value);
    } else [view.state, view.isKnown] = [value, true];
    view.wrote = true;
    this.known.set(key, view);
  }

  /** Checks a read. Returns the state that it reveals of other transactions, or undefined if it reveals nothing new. */
  read(key: KeyHistory, seen: unknown): unknown {
    const view = this.known.get(key);
    const isList = key.kind === 'list';
    this.checkFuture(key, isList ? (seen as unknown[]) : [seen]);
    const expected =
      view === undefined
        ? undefined
        : isList
          ? [...((view.state as unknown[] | undefined) ?? []), ...view.appended]
          : view.state;
    const wrong =
      view !== undefined && (view.isKnown ? !sameState(seen, expected) : !endsWith(seen as unknown[], view.appended));
    const own = view?.own ?? [];
    const endsWithOwn = isList && endsWith(seen as unknown[], own);
    const isMisplaced = isList && !endsWithOwn && containsAny(seen as unknown[], own);
    const reader = this.transaction.index;
    if (isMisplaced) this.report({ name: 'internal', key: key.name, reader, value: seen, expected: own, isMisplaced });
    else if (wrong) this.report({ name: 'internal', key: key.name, reader, value: seen, expected });
    this.known.set(key, { state: seen, isKnown: true, appended: [], own, wrote: view?.wrote ?? false });
    if (view?.wrote !== true) return seen;
    // The elements before the transaction's own appends are the state that it appended to.
    return endsWithOwn && (!view.isKnown || wrong)
      ? (seen as unknown[]).slice(0, (seen as unknown[]).length - own.length)
      : undefined;
  }

  /** Reports a read of a value that the transaction writes only later, which no isolation level allows. */
  private checkFuture(key: KeyHistory, seen: readonly unknown[]): void {
    const later = this.later.get(key.name);
    if (later === undefined || later.size === 0) return;
    const value = seen.find((one) => later.has(nameOfValue(one)));
    if (value !== undefined && value !== null)
      this.report({ name: 'future read', key: key.name, reader: this.transaction.index, value });
  }
}

const sameState = (a: unknown, b: unknown): boolean =>
  Array.isArray(a) && Array.isArray(b)
    ? a.length === b.length && a.every((value, i) => isEqual(value, b[i]))
    : isEqual(a, b);

const containsAny = (list: readonly unknown[], values: readonly unknown[]): boolean =>
  values.some((value) => list.some((element) => isEqual(element, value)));

const endsWith = (list: readonly unknown[], tail: readonly unknown[]): boolean =>
  list.length >= tail.length && tail.every((value, i) => isEqual(value, list[list.length - tail.length + i]));
