/**
 * Interns every log entry that any node of a group has held, so that logs can be compared by identity instead of entry
 * by entry.
 *
 * Nodes share an entry object if they hold the same command, with the same term and index, after the same preceding
 * entries. Holding an entry therefore implies holding its whole prefix, and one comparison shows whether a leader has
 * all committed entries.
 *
 * Tracking a log costs time proportional to its changes since the last event. To detect a change that leaves the end of
 * the log intact, each event rechecks one more entry in rotation. The whole log is rechecked at each boot and at the
 * end of the run.
 */
import { canonicalJson } from '../../base/values/json.ts';
import { copyOf } from '../../base/values/copy-of.ts';
import { isSameData } from '../../base/values/same-data.ts';
import type { Micros } from '../../base/time.ts';
import { comparableText } from '../../base/values/comparable.ts';

/** A check's view of a node's log. Indexes start at 1, and entries that were compacted into a snapshot are absent. */
export interface LogView {
  /** The index of the first remaining entry: 1, or snapshotIndex + 1 after compaction. */
  readonly firstIndex: number;
  /** The index of the last entry, or firstIndex − 1 if the log is empty. */
  readonly lastIndex: number;
  /** Returns the term of the entry at an index from firstIndex to lastIndex. */
  termAt(index: number): number;
  /**
   * Returns the entry's command as plain data, which must be equal exactly when the commands are. It is read only
   * during the current event.
   */
  commandAt(index: number): unknown;
}

/**
 * A `LogView` of an array of entries, whose first element has index `base` + 1. Entries before `firstIndex` are hidden.
 */
export class ArrayLogView<E> implements LogView {
  readonly firstIndex: number;
  private readonly base: number;
  private readonly entries: readonly E[];
  private readonly termOf: (entry: E) => number;
  private readonly commandOf: (entry: E) => unknown;

  constructor(
    entries: readonly E[],
    termOf: (entry: E) => number,
    commandOf: (entry: E) => unknown,
    base: number = 0,
    firstIndex: number = base + 1,
  ) {
    this.entries = entries;
    this.termOf = termOf;
    this.commandOf = commandOf;
    this.base = base;
    this.firstIndex = firstIndex;
  }

  get lastIndex(): number {
    return this.base + this.entries.length;
  }

  termAt(index: number): number {
    return this.termOf(this.entries[index - this.base - 1] as E);
  }

  commandAt(index: number): unknown {
    return this.commandOf(this.entries[index - this.base - 1] as E);
  }
}

/** An interned log entry, which also identifies its whole prefix. */
export interface Entry {
  readonly index: number;
  readonly term: number;
  /** A copy of the command as the view returned it. */
  readonly sample: unknown;
  /** The preceding entry, or undefined if a snapshot hides it. */
  before: Entry | undefined;
  /** The first node that held the entry. `at` is when it did. */
  readonly node: string;
  readonly at: Micros;
}

/** Two different entries with the same index and term, which violates log matching. */
export interface EntryConflict {
  readonly one: Entry;
  readonly other: Entry;
}

/** Returns an entry's command as a string. */
export const commandText = ({ sample }: Entry): string => (typeof sample === 'string' ? sample : canonicalJson(sample));

/**
 * Returns whether an entry has this command. The string form decides, but a structural comparison usually avoids
 * serialising.
 */
const isOf = (entry: Entry, command: unknown): boolean =>
  isSameData(command, entry.sample) || comparableText(command) === comparableText(entry.sample);

export class LogTrie {
  /** For each index, the entries that any node has held there. There is rarely more than one. */
  private readonly known: Entry[][] = [];
  private readonly root: Entry = { index: 0, term: 0, sample: '', before: undefined, node: '', at: 0 };
  clash: EntryConflict | undefined = undefined;
  /** The number of interned entries. */
  size = 0;

  /** The sentinel entry that precedes index 1. */
  get beginning(): Entry {
    return this.root;
  }

  /** Returns the entry with this index and term, or undefined if no node has ever held it. */
  find(index: number, term: number): Entry | undefined {
    return index === 0 ? this.root : this.known[index]?.find((entry) => entry.term === term);
  }

  /** Returns the interned entry that `node` holds at an index, and adds it if it is new. */
  enter(index: number, term: number, command: unknown, before: Entry | undefined, node: string, at: Micros): Entry {
    const there = (this.known[index] ??= []);
    for (const entry of there) {
      if (entry.term !== term || !isOf(entry, command)) continue;
      if (before === undefined || entry.before === before) return entry;
      if (entry.before === undefined) {
        entry.before = before;
        return entry;
      }
    }
    const entry: Entry = { index, term, sample: copyOf(command), before, node, at };
    const twin = there.find((other) => other.term === term);
    if (twin !== undefined) this.clash ??= { one: twin, other: entry };
    there.push(entry);
    this.size++;
    return entry;
  }
}

/** A copy of one node's log, as of the node's last event. */
export class TrackedLog {
  private readonly book: LogTrie;
  private readonly node: string;
  private first = 1;
  private entries: Entry[] = [];
  /** The commands as the view returned them, kept for a fast identity comparison. */
  private commands: unknown[] = [];
  private base: Entry | undefined;
  private turn = 0;

  constructor(book: LogTrie, node: string) {
    this.book = book;
    this.node = node;
    this.base = book.beginning;
  }

  get lastIndex(): number {
    return this.first + this.entries.length - 1;
  }

  /** Returns the entry at an index, or undefined if there is none or it was compacted. */
  at(index: number): Entry | undefined {
    return index === this.first - 1 ? this.base : this.entries[index - this.first];
  }

  get last(): Entry | undefined {
    return this.entries.at(-1) ?? this.base;
  }

  /** Returns whether the node holds `entry` or has compacted its index. */
  holds(entry: Entry): boolean {
    return entry.index < this.first || this.at(entry.index) === entry;
  }

  /**
   * Updates the copy from the node's current log. Returns the lowest index whose entry was removed or replaced, or
   * undefined if the log only grew or was compacted. `snapshotTerm` is the term of the entry before the first, or 0 if
   * unknown. If `all` is set, every entry is compared.
   */
  follow(log: LogView, snapshotTerm: number, at: Micros, all: boolean): number | undefined {
    if (log.firstIndex !== this.first) this.rebase(log.firstIndex, snapshotTerm);
    const { lastIndex } = log;
    const common = Math.min(this.lastIndex, lastIndex);
    const same = all ? this.sameFromStart(log, common) : this.sameFromEnd(log, common);
    const lost = same < this.lastIndex ? same + 1 : undefined;
    const kept = Math.max(0, same - this.first + 1);
    if (kept < this.entries.length) this.entries.length = this.commands.length = kept;
    for (let i = same + 1; i <= lastIndex; i++) {
      const command = log.commandAt(i);
      this.entries.push(this.book.enter(i, log.termAt(i), command, this.at(i - 1), this.node, at));
      this.commands.push(command);
    }
    return lost;
  }

  /**
   * Moves the start of the log, after compaction, the installation of a snapshot, or a restart from an older snapshot.
   */
  private rebase(first: number, snapshotTerm: number): void {
    const dropped = first - this.first;
    const base = dropped > 0 ? this.at(first - 1) : undefined;
    const isKept = dropped > 0 && base !== undefined && (snapshotTerm === 0 || base.term === snapshotTerm);
    this.entries = isKept ? this.entries.slice(dropped) : [];
    this.commands = isKept ? this.commands.slice(dropped) : [];
    this.base = isKept ? base : this.book.find(first - 1, snapshotTerm);
    this.first = first;
  }

  private sameFromStart(log: LogView, common: number): number {
    let same = this.first - 1;
    while (same < common && this.isSame(log, same + 1)) same++;
    return same;
  }

  private sameFromEnd(log: LogView, common: number): number {
    if (common < this.first) return common;
    let same = this.inTurn(log, common);
    while (same >= this.first && !this.isSame(log, same)) same--;
    return same;
  }

  /**
   * Rechecks one entry, a different one on each call. Returns `common` if it is unchanged, otherwise the index before
   * it.
   */
  private inTurn(log: LogView, common: number): number {
    this.turn = (this.turn + 1) % (common - this.first + 1);
    const index = this.first + this.turn;
    return this.isSame(log, index) ? common : index - 1;
  }

  private isSame(log: LogView, index: number): boolean {
    const place = index - this.first;
    const entry = this.entries[place] as Entry;
    if (log.termAt(index) !== entry.term) return false;
    const command = log.commandAt(index);
    if (command === this.commands[place]) return true;
    if (!isOf(entry, command)) return false;
    this.commands[place] = command;
    return true;
  }
}

/** Returns the entry at `index` in the prefix of `head`, or undefined if a snapshot hides it. */
export function ancestor(head: Entry | undefined, index: number): Entry | undefined {
  let entry = head;
  while (entry !== undefined && entry.index > index) entry = entry.before;
  return entry;
}

/** Returns the first pair of entries at which the logs ending in `one` and `other` differ. */
export function firstDifference(one: Entry, other: Entry): { readonly one: Entry; readonly other: Entry } {
  let a = one;
  let b = other;
  for (;;) {
    const c = a.before;
    const d = b.before;
    if (c === undefined || d === undefined || c === d) return { one: a, other: b };
    a = c;
    b = d;
  }
}
