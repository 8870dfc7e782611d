/**
 * The history of one key: the writer of each version, the version order, and the reads of each version.
 *
 * An append-only list reveals its own order, because every read is a prefix of the longest (traceability; Kingsbury and
 * Alvaro, 2020). Unread appends come after all that were read. A register reveals its order only where a transaction
 * read a version and then overwrote it, which gives a tree of versions. An order supplied by the model replaces both.
 */
import { nameOfValue } from './transaction.ts';

/** A read of a version that another transaction wrote, or of the initial state. */
export interface VersionRead {
  readonly transaction: number;
  /** The number of versions in `order` up to and including the one read, or −1 if the order is unknown. */
  readonly at: number;
  /** The value read (for a list, its last element), or undefined for the initial state. */
  readonly value: unknown;
  /** Whether a predicate read found that the key does not exist. */
  readonly isAbsence: boolean;
}

export interface KeyVersion {
  readonly value: unknown;
  /** The transaction that wrote the value, or undefined if none did. */
  readonly writer: number | undefined;
}

export class KeyHistory {
  readonly name: string;
  kind: 'list' | 'register' = 'register';
  /** The known version order. It is empty for a register whose order is not given. */
  order: readonly KeyVersion[] = [];
  /** Whether the model supplied the order. */
  isGiven = false;
  readonly writers = new Map<unknown, number>();
  /** For each transaction, the map key of the last value that it wrote. */
  readonly finalOf = new Map<number, unknown>();
  readonly reads: VersionRead[] = [];
  /** For each transaction that read the key before writing it, the value that it read. */
  readonly overwrote = new Map<number, unknown>();
  private positions: Map<unknown, number> | undefined;

  constructor(name: string) {
    this.name = name;
  }

  /** Records a write. Returns false if the value was already written. */
  wrote(transaction: number, value: unknown): boolean {
    const name = nameOfValue(value);
    if (this.writers.has(name)) return false;
    this.writers.set(name, transaction);
    this.finalOf.set(transaction, name);
    return true;
  }

  writerOf(value: unknown): number | undefined {
    return this.writers.get(nameOfValue(value));
  }

  /** Returns the position of the first version that appears without its own transaction's earlier appends, or −1. */
  gap(): number {
    const missing = new Map<number, Set<unknown>>();
    for (const [name, writer] of this.writers) {
      if (this.finalOf.get(writer) === name && !missing.has(writer)) continue;
      const names = missing.get(writer);
      if (names === undefined) missing.set(writer, new Set([name]));
      else names.add(name);
    }
    return this.order.findIndex(({ value, writer }) => {
      const names = writer === undefined ? undefined : missing.get(writer);
      if (names === undefined) return false;
      const name = nameOfValue(value);
      const isFirst = names.values().next().value === name;
      names.delete(name);
      return !isFirst;
    });
  }

  setOrder(values: readonly unknown[], isGiven: boolean): void {
    this.isGiven = isGiven;
    this.order = values.map((value) => ({ value, writer: this.writerOf(value) }));
    this.positions = undefined;
  }

  /** Returns the position of a value in the version order, or −1. */
  positionOf(value: unknown): number {
    return this.positionOfName(nameOfValue(value));
  }

  positionOfName(name: unknown): number {
    if (this.positions === undefined)
      this.positions = new Map(this.order.map((version, i) => [nameOfValue(version.value), i]));
    return this.positions.get(name) ?? -1;
  }
}
