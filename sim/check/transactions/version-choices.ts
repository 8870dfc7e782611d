/**
 * Searches for an order of the unobserved versions under which a history is serializable or snapshot isolated.
 *
 * Each transaction is one instant or, for snapshot isolation, a start and a commit (Cerone, Bernardi and Gotsman,
 * CONCUR 2015). The reads-from relation and the isolation level order these instants. Either of two writers of a key
 * may come first, and each choice also puts the readers of the first version before the second writer. This is a
 * polygraph (Papadimitriou, 1979). If one alternative would close a cycle, the other is forced. The remaining choices
 * are searched, trying completion order first.
 */
import type { KeyHistory } from './key-history.ts';
import type { Level } from './levels.ts';
import type { Observations } from './observations.ts';
import type { PossibleOrder } from './possible-orders.ts';
import { Precedence } from './precedence.ts';
import type { Transaction } from './transaction.ts';

interface Rule {
  /**
   * Weakens the rule for reads. `committed`: a reader of a version may come after the next writer. `atomic`: the same,
   * unless it also read from that writer.
   */
  readonly reads?: 'committed' | 'atomic';
  /** Whether phantoms are allowed, so that a predicate read that did not find a key imposes no order. */
  readonly hasPhantoms?: boolean;
  /** Whether a transaction has separate start and commit instants, between which others may commit. */
  readonly hasSnapshot: boolean;
  readonly keeps: 'nothing' | 'sessions' | 'time';
}

const RULES: Readonly<Partial<Record<Level, Rule>>> = {
  'read committed': { hasSnapshot: false, reads: 'committed', keeps: 'nothing' },
  'read atomic': { hasSnapshot: false, reads: 'atomic', keeps: 'nothing' },
  'repeatable read': { hasSnapshot: false, hasPhantoms: true, keeps: 'nothing' },
  'snapshot isolation': { hasSnapshot: true, keeps: 'nothing' },
  'strong session snapshot isolation': { hasSnapshot: true, keeps: 'sessions' },
  'strong snapshot isolation': { hasSnapshot: true, keeps: 'time' },
  serializable: { hasSnapshot: false, keeps: 'nothing' },
  'strong session serializable': { hasSnapshot: false, keeps: 'sessions' },
  'strict serializable': { hasSnapshot: false, keeps: 'time' },
};

const STRICTEST: Rule = { hasSnapshot: false, keeps: 'time' };

/**
 * Larger histories are not searched, because the solver stores the order of all pairs. The limit is lower without
 * real-time order, which leaves more choices.
 */
const MAX_TRANSACTIONS = 5_000;
const MAX_WITHOUT_TIME = 1_000;

/** The maximum number of comparisons between a choice and the current order. */
const BUDGET = 20_000_000;

/** Two writers of a key whose order is undetermined. */
interface Choice {
  readonly key: Readers;
  readonly a: number;
  readonly b: number;
}

/** For each writer, the transactions that read its version. */
type Readers = ReadonlyMap<number, readonly number[]>;

/**
 * Returns a version order that explains every read, or `none` if there is none. Returns undefined if the search gave up
 * or does not support the level.
 */
export function versionOrder(observations: Observations, level: Level): PossibleOrder | 'none' | undefined {
  const rule = RULES[level];
  const count = observations.committed.reduce((sum, one) => sum + one, 0);
  if (rule === undefined || count > MAX_TRANSACTIONS) return undefined;
  // Try the strictest rule first: it leaves the fewest choices, and an order that satisfies it satisfies every level.
  const strictest = new Chooser(observations, STRICTEST).run();
  if ((strictest !== undefined && strictest !== 'none') || level === 'strict serializable') return strictest;
  return rule.keeps === 'time' || count <= MAX_WITHOUT_TIME ? new Chooser(observations, rule).run() : undefined;
}

class Chooser {
  private readonly transactions: readonly Transaction[];
  private readonly committed: readonly Transaction[];
  private readonly keys: readonly KeyHistory[];
  private readonly hasSnapshot: boolean;
  private readonly hasPhantoms: boolean;
  private readonly reads: Rule['reads'];
  private readonly keeps: Rule['keeps'];
  private readonly choices: Choice[] = [];
  /** For each committed transaction, its position among the committed ones. */
  private readonly places = new Map<number, number>();
  private left = BUDGET;

  constructor({ transactions, committed, keys }: Observations, rule: Rule) {
    this.transactions = transactions;
    this.committed = transactions.filter(({ index }) => committed[index] === 1);
    this.keys = [...keys.values()];
    for (const [place, { index }] of this.committed.entries()) this.places.set(index, place);
    const { hasSnapshot, hasPhantoms = false, reads, keeps } = rule;
    this.hasSnapshot = hasSnapshot;
    this.hasPhantoms = hasPhantoms;
    this.reads = reads;
    this.keeps = keeps;
  }

  run(): PossibleOrder | 'none' | undefined {
    const order = new Precedence(this.committed.length * (this.hasSnapshot ? 2 : 1));
    const isPossible = this.begin(order) && this.keys.every((key) => this.note(key, order)) && this.keepAtomic(order);
    if (!isPossible) return 'none';
    const left = this.forced(order, this.choices);
    if (left === undefined) return 'none';
    if (!this.byCompletionOnly(order, left) && !this.solve(order, left)) return this.left > 0 ? 'none' : undefined;
    return new Map(this.keys.map((key) => [key.name, this.versions(key, order)]));
  }

  private start(index: number): number {
    const place = this.places.get(index) as number;
    return this.hasSnapshot ? 2 * place : place;
  }

  private commit(index: number): number {
    return this.start(index) + (this.hasSnapshot ? 1 : 0);
  }

  private begin(order: Precedence): boolean {
    let isPossible = true;
    if (this.hasSnapshot) for (const { index } of this.committed) order.add(this.start(index), this.commit(index));
    if (this.keeps === 'nothing') return true;
    for (const [place, later] of this.committed.entries())
      // Start with the latest predecessor, because most other edges then follow by transitivity.
      for (let i = place - 1; i >= 0; i--) {
        const earlier = this.committed[i] as Transaction;
        const isSessionOrder = earlier.outcome === 'ok' && earlier.op.client === later.op.client;
        const isTimeOrder = this.keeps === 'time' && earlier.op.completed < later.op.invoked;
        if (!isSessionOrder && !isTimeOrder) continue;
        isPossible &&= order.add(this.commit(earlier.index), this.start(later.index));
      }
    return isPossible;
  }

  /** Adds the known order between a key's writers and readers, and records the remaining choices. */
  private note(key: KeyHistory, order: Precedence): boolean {
    const writers = [...key.finalOf.keys()].filter((index) => this.places.has(index));
    const readers = new Map<number, number[]>(writers.map((writer) => [writer, []]));
    for (const { transaction: reader, value, isAbsence } of key.reads) {
      if ((isAbsence && this.hasPhantoms) || (value === undefined && this.reads !== undefined)) continue;
      if (value === undefined) {
        for (const writer of writers)
          if (writer !== reader && !order.add(this.start(reader), this.commit(writer))) return false;
        continue;
      }
      const writer = key.writerOf(value) as number;
      if (this.reads === undefined) readers.get(writer)?.push(reader);
      if (writer === reader || !order.add(this.commit(writer), this.start(reader))) return false;
    }
    return this.orderWriters(key, readers, order);
  }

  /** Puts the writers with a known order before the others, and records each undecided pair as a choice. */
  private orderWriters(key: KeyHistory, readers: Readers, order: Precedence): boolean {
    const ordered = [...new Set(key.order.map(({ writer }) => writer as number))].filter((writer) =>
      readers.has(writer),
    );
    for (const [i, writer] of ordered.entries())
      if (i > 0 && !this.put(order, { key: readers, a: ordered[i - 1] as number, b: writer })) return false;
    const open = [...readers.keys()].filter((writer) => !ordered.includes(writer));
    const last = ordered.at(-1);
    for (const [i, b] of open.entries()) {
      if (last !== undefined && !this.put(order, { key: readers, a: last, b })) return false;
      for (let j = 0; j < i; j++) {
        const choice = this.byCompletion({ key: readers, a: open[j] as number, b });
        // With real-time order, most pairs are already decided.
        if (!order.isBefore(this.commit(choice.a), this.start(choice.b))) this.choices.push(choice);
        else if (!this.put(order, choice)) return false;
      }
    }
    return true;
  }

  /**
   * Enforces read atomicity: among the writers that a transaction read from, the one whose version of a key it read
   * must be the last to write that key.
   */
  private keepAtomic(order: Precedence): boolean {
    if (this.reads !== 'atomic') return true;
    const reads = this.keys.flatMap((key) =>
      key.reads.flatMap(({ transaction, value }) =>
        value === undefined ? [] : [{ key, reader: transaction, writer: key.writerOf(value) as number }],
      ),
    );
    return [...Map.groupBy(reads, ({ reader }) => reader).values()].every((own) =>
      own.every(({ key, writer: last }) =>
        own.every(
          ({ writer }) =>
            writer === last || !key.finalOf.has(writer) || order.add(this.commit(writer), this.start(last)),
        ),
      ),
    );
  }

  private byCompletion(choice: Choice): Choice {
    const end = (index: number): number => (this.transactions[index] as Transaction).op.completed;
    return end(choice.a) <= end(choice.b) ? choice : reversed(choice);
  }

  /** Returns whether `a` can still be ordered before `b`. */
  private isOpen(order: Precedence, { key, a, b }: Choice): boolean {
    const readers = key.get(a) as readonly number[];
    this.left -= 1 + readers.length;
    if (order.isBefore(this.start(b), this.commit(a)) || this.start(b) === this.commit(a)) return false;
    return readers.every((reader) => reader === b || !order.isBefore(this.commit(b), this.start(reader)));
  }

  private put(order: Precedence, { key, a, b }: Choice): boolean {
    if (!order.add(this.commit(a), this.start(b))) return false;
    return (key.get(a) as readonly number[]).every(
      (reader) => reader === b || order.add(this.start(reader), this.commit(b)),
    );
  }

  /**
   * Tries completion order for every open choice, which is correct in most stores. Changes `order` only if that
   * succeeds.
   */
  private byCompletionOnly(order: Precedence, choices: readonly Choice[]): boolean {
    const { mark } = order;
    const isDone = choices.every((choice) => this.put(order, this.isOpen(order, choice) ? choice : reversed(choice)));
    if (!isDone) order.undo(mark);
    return isDone;
  }

  /** Resolves all choices by backtracking. Returns false if that is impossible or the budget runs out. */
  private solve(order: Precedence, choices: readonly Choice[]): boolean {
    const made: { readonly mark: number; readonly choice: Choice }[] = [];
    for (let open = choices; this.left > 0;) {
      const left = this.forced(order, open);
      const [next] = left ?? [];
      if (left !== undefined && next === undefined) return true;
      if (left !== undefined && next !== undefined) {
        made.push({ mark: order.mark, choice: next });
        open = left;
        if (this.put(order, next)) continue;
      }
      // Backtrack: reverse the latest choice, or else an earlier one, and reopen all the others.
      let isBack = false;
      while (!isBack) {
        const last = made.pop();
        if (last === undefined) return false;
        order.undo(last.mark);
        isBack = this.put(order, reversed(last.choice));
      }
      open = choices;
    }
    return false;
  }

  /**
   * Resolves the choices that have only one valid alternative. Returns the remaining ones, or undefined if a choice has
   * none.
   */
  private forced(order: Precedence, choices: readonly Choice[]): readonly Choice[] | undefined {
    let left = choices;
    for (let before = -1; before !== left.length && this.left > 0;) {
      before = left.length;
      const still: Choice[] = [];
      for (const choice of left) {
        const one = this.isOpen(order, choice);
        const other = this.isOpen(order, reversed(choice));
        if (one && other) still.push(choice);
        else if (!(one || other) || !this.put(order, one ? choice : reversed(choice))) return undefined;
      }
      left = still;
    }
    return left;
  }

  private versions(key: KeyHistory, order: Precedence): readonly unknown[] {
    const writers = [...key.finalOf.keys()].filter((index) => this.places.has(index));
    writers.sort((a, b) => (order.isBefore(this.commit(a), this.commit(b)) ? -1 : 1));
    return writers.flatMap((index) =>
      (this.transactions[index] as Transaction).micros.flatMap((micro) =>
        (micro[0] === 'w' || micro[0] === 'append') && String(micro[1]) === key.name ? [micro[2]] : [],
      ),
    );
  }
}

const reversed = ({ key, a, b }: Choice): Choice => ({ key, a: b, b: a });
