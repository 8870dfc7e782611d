/** Rates how closely each event is tied to a violation, from what the check used and what caused that. */
import type { Operation } from '../../sim/history/operation.ts';
import type { StateChange } from '../../sim/trace/state-changes.ts';
import type { StateRead } from '../../sim/trace/trace.ts';
import type { Events } from './events.ts';
import type { Subjects } from './subjects.ts';
import { overlaps, Writers } from './writers.ts';

/** The relevance of each kind of tie. */
export const TIE = {
  /** The check read what the event wrote, or the event stored or removed a value that the check names. */
  direct: 1,
  /** The event handled an operation of the witness, or a message with a value that the check names. */
  handling: 0.8,
  /** The event concerns the same key or one of many operations of the witness, or it is trouble during the incident. */
  shared: 0.5,
} as const;

/** The part of an event's relevance that passes to the event that caused it. */
export const INHERITED = 0.85;

/** A value that more events have is no identifier. */
const MAX_MENTIONS = 150;

/** A predicate that scans a collection stops at the offending item, so its last reads of each node matter. */
const MAX_READS = 6;

export interface Focus {
  /** The row of the violation, or 0 if it is the absence of an event. */
  readonly row: number;
  /** The last row that can have contributed. */
  readonly last: number;
  /** The operations that have steps of their own, and all that the witness names. */
  readonly cited: readonly Operation[];
  readonly operations: readonly Operation[];
  readonly reads: readonly StateRead[];
  /** The words of the witness, which can be names of nodes. */
  readonly named: ReadonlySet<string>;
}

export class Relevance {
  private readonly events: Events;
  readonly focus: Focus;
  /** By row. The first row of an event has the highest value of the event. */
  readonly of: Float32Array;
  /** The rows that the check used. */
  readonly anchors: number[] = [];
  /** The last writers of what the check read. */
  readonly readWriters = new Set<number>();
  /** Whether the violation is about particular values that the trace has. */
  readonly hasValues: boolean;
  readonly writers: Writers;
  private readonly started: ReadonlyMap<number, Operation>;
  /** Flags by row: those whose relevance has not yet been passed on. */
  private readonly isRaised: Uint8Array;

  constructor(events: Events, subjects: Subjects, focus: Focus) {
    this.events = events;
    this.focus = focus;
    this.started = new Map(focus.operations.map((op) => [events.reader.operation(op.id, 'invoke'), op]));
    this.isRaised = new Uint8Array(events.eventOf.length);
    this.of = new Float32Array(events.eventOf.length);
    this.writers = new Writers(events, focus.last);
    this.anchor(focus.row, TIE.direct);
    this.rateReads();
    this.rateOperations(subjects);
    this.hasValues = this.rateSubjects(subjects);
    this.passBack();
  }

  /** Returns true if the event is about the values or operations of the violation, and not only about its key. */
  isTied(event: number): boolean {
    return (this.of[event] as number) > TIE.shared;
  }

  /** Returns true if the check read what this change wrote. */
  isRead(event: number, change: StateChange): boolean {
    const node = this.events.node(event);
    return this.focus.reads.some((read) => read.node === node && overlaps(read.path, change.path));
  }

  /** Returns the operation of the witness that is invoked in this row, if any. */
  operationAt(row: number): Operation | undefined {
    return this.started.get(row);
  }

  raise(row: number, relevance: number): void {
    if (row === 0 || row > this.focus.last || (this.of[row] as number) >= Math.fround(relevance)) return;
    this.of[row] = relevance;
    this.isRaised[row] = 1;
  }

  /** Passes on the relevance of all rows that were raised since the last call. */
  passBack(): void {
    const { isRaised } = this;
    for (let row = isRaised.lastIndexOf(1); row > 0; row = isRaised.lastIndexOf(1, row - 1)) {
      isRaised[row] = 0;
      this.passOn(row);
    }
  }

  /** Passes a row's relevance to its event, to the previous row of its flow, and to its cause. */
  private passOn(row: number): void {
    const { events } = this;
    const relevance = this.of[row] as number;
    if (relevance < TIE.shared / 2) return;
    const event = events.eventOf[row] as number;
    const previous = events.previous(row);
    this.raise(event, relevance);
    // An operation starts afresh, whatever its client did before.
    if (events.kind(row) === 'invoke' || (row === event && events.isOnClient(row) && events.has(event, 'invoke')))
      return;
    this.raise(previous, events.eventOf[previous] === event ? relevance : relevance * INHERITED);
    if (row !== event) return;
    const cause = events.cause(row);
    const isSameChain = events.origin[cause] === events.origin[row];
    this.raise(cause, relevance * (isSameChain ? INHERITED : INHERITED / 2));
  }

  private anchor(row: number, relevance: number): void {
    if (row === 0 || row > this.focus.last) return;
    this.raise(row, relevance);
    this.anchors.push(row);
  }

  /** Rates the last writers of what the check read. If the witness names a node or an entry, its peers are not to blame. */
  private rateReads(): void {
    const { reads, named } = this.focus;
    const { roles } = this.events;
    const blamed = new Set([...named].map((word) => roles.get(word)));
    for (const [node, own] of Map.groupBy(reads, (read) => read.node)) {
      if (!named.has(node) && blamed.has(roles.get(node))) continue;
      const entries = own.filter(({ path }) => path.slice(1).some((key) => named.has(String(key))));
      for (const { path } of (entries.length > 0 ? entries : own).slice(-MAX_READS)) {
        const writer = this.writers.last(node, path);
        this.anchor(writer, TIE.direct);
        if (writer > 0) this.readWriters.add(writer);
      }
    }
  }

  private rateOperations({ keys, inRow }: Subjects): void {
    const { events } = this;
    const { cited, last } = this.focus;
    for (let row = 1; row <= last; row++) {
      const op = this.operationAt(events.origin[row] as number);
      if (op === undefined) continue;
      const isCited = cited.includes(op);
      if (!isCited && keys !== 0 && inRow[row] === 0 && !events.isResponse(row)) continue;
      if (events.at(row) <= op.completedAt) this.anchor(row, isCited ? TIE.handling : TIE.shared);
      else if (isCited && events.node(row) !== events.node(events.origin[row] as number)) this.raise(row, TIE.shared);
    }
  }

  /** Returns true if the trace has a value of the violation. Otherwise a rare key counts as one. */
  private rateSubjects(subjects: Subjects): boolean {
    const { names, keys, inRow, inChanges } = subjects;
    const { events } = this;
    const { last, cited, operations } = this.focus;
    const counts = names.map(() => 0);
    for (let row = 1; row <= last; row++) {
      const bits = (inChanges[row] as number) | (events.kind(row) === 'send' ? (inRow[row] as number) : 0);
      if (bits !== 0) for (let i = 0; i < counts.length; i++) counts[i] = (counts[i] as number) + ((bits >> i) & 1);
    }
    const rare = counts.reduce((bits, count, i) => (count > 0 && count <= MAX_MENTIONS ? bits | (1 << i) : bits), 0);
    const values = rare & ~keys || rare;
    const since = Math.min(...[...cited, ...operations.slice(0, 1)].map(({ invokedAt }) => invokedAt));
    for (let row = 1; row <= last; row++) {
      // A model's sentences say what an event is about. Its state also has the values that it replaces.
      const sentences = events.sentencesOf(events.eventOf[row] as number);
      const stored = sentences.length > 0 ? subjects.inValue(sentences) : (inChanges[row] as number);
      const carried = inRow[row] as number;
      // Other clients' requests pass a value on without affecting it, unless what they cause is relevant too.
      const isOfOtherRequest =
        cited.length > 1 && events.kind(events.origin[row] as number) === 'invoke' && this.of[row] === 0;
      if (((stored | carried) & values) !== 0 && !isOfOtherRequest)
        this.anchor(row, (stored & values) === 0 ? TIE.handling : TIE.direct);
      else if ((stored | carried) !== 0 && (since === Infinity || events.at(row) >= since))
        this.raise(row, values === 0 ? TIE.shared : TIE.shared / 2);
    }
    return values !== 0;
  }
}
