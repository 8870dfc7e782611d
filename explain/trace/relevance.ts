/** Rates how closely each event is tied to a violation, from what the check used and what caused that. */
import { countAtMost } from '../../sim/base/binary-search.ts';
import { groupBy } from '../../sim/base/collections.ts';
import type { Operation } from '../../sim/history/operation.ts';
import type { StateChange } from '../../sim/trace/state-changes.ts';
import type { StateRead } from '../../sim/trace/trace.ts';
import { isRead } from '../base/operation-text.ts';
import type { Events } from './events.ts';
import type { Subjects } from './subjects.ts';
import { overlaps, Writers, type Leftovers } from './writers.ts';

/** The relevance of each kind of tie. */
export const TIE = {
  /** The check read what the event wrote, or the event stored a value that the check names. */
  direct: 1,
  /** The event handled an operation of the witness, or a message with a value that the check names. */
  handling: 0.8,
  /** The event concerns the same key, or one of many operations of the witness. */
  shared: 0.55,
  /** The event is in the causal past, at about the same time. */
  nearby: 0.45,
} as const;

/** The part of an event's relevance that passes to the event that caused it. */
export const INHERITED = 0.85;

/** A value that more events have is no identifier. */
const MOST_MENTIONS = 150;

/** A predicate that scans a collection stops at the offending item, so its last reads matter. */
const MOST_READS = 24;

const MOST_STUCK_NODES = 12;
const MOST_LEFTOVERS = 4;
/** An event that nothing ties to the violation loses half of its relevance with each of this many events in between. */
const HALF_LIFE = 400;
const LEAST_RECENCY = 0.4;
const MOST_VICTIMS = 3;

/** A crash within this many µs can have interrupted a node's work. */
const INTERRUPTED = 200_000;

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
  /** Whether the check waited for something that never happened. */
  readonly isLiveness: boolean;
  /** The time of the first fault, or 0. */
  readonly faultAt: number;
}

export class Relevance {
  private readonly events: Events;
  private readonly focus: Focus;
  /** The last row that can have contributed. */
  readonly last: number;
  /** By row. The first row of an event has the highest value of the event. */
  readonly of: Float32Array;
  /** The events that the check used. */
  readonly anchors: number[] = [];
  private readonly ordered: readonly number[];
  /** The events that first stored each value of the violation. */
  readonly firstStores = new Set<number>();
  /** The last changes to what the witness's reads returned. */
  readonly turningPoints = new Set<number>();
  /** The last writers of what the check read. */
  readonly readWriters = new Set<number>();
  /** The flags that are never reset. They count as read. */
  private readonly stuck: StateRead[] = [];
  /** Flags by row: those whose relevance has not yet been passed on. */
  private readonly isRaised: Uint8Array;
  readonly writers: Writers;
  /** The events that wrote what a relevant event probably read. */
  readonly sources = new Set<number>();
  readonly leftovers: readonly Leftovers[];

  constructor(events: Events, subjects: Subjects, focus: Focus) {
    this.events = events;
    this.focus = focus;
    this.last = focus.last;
    this.isRaised = new Uint8Array(events.eventOf.length);
    this.of = new Float32Array(events.eventOf.length);
    this.writers = new Writers(events, this.last);
    if (focus.row > 0) this.anchor(focus.row, TIE.direct);
    this.rateReads();
    this.leftovers = this.rateLeftovers();
    this.rateIgnored();
    this.rateOperations(subjects);
    this.rateSubjects(subjects);
    this.rateSources();
    this.ordered = this.anchors.toSorted((a, b) => a - b);
    this.rateVictims();
    this.rateRestarts();
    this.passBack();
  }

  /** Whether the violation is about particular values that the trace has. */
  get hasValues(): boolean {
    return this.firstStores.size > 0;
  }

  /** Returns true if the event is about the values or operations of the violation, and not only about its key. */
  isTied(event: number): boolean {
    return (this.of[event] as number) > Math.fround(TIE.shared);
  }

  /** Returns a factor that falls with the distance to the next event that the check used. */
  recency(event: number): number {
    const { all } = this.events;
    const next = this.ordered[countAtMost(this.ordered, event - 1)] ?? event;
    const distance = countAtMost(all, next) - countAtMost(all, event);
    return Math.max(LEAST_RECENCY, Math.min(1, 2 ** (1 - distance / HALF_LIFE)));
  }

  /** Returns true if the check read what this change wrote. */
  isRead(event: number, change: StateChange): boolean {
    const node = this.events.node(event);
    const isChanged = (read: StateRead): boolean => read.node === node && overlaps(read.path, change.path);
    return this.focus.reads.some(isChanged) || this.stuck.some(isChanged);
  }

  /** Raises the last writers of the entries that an event names. */
  raiseSources(event: number, relevance: number, writers = this.writers.ofEntries(event)): void {
    for (const [i, writer] of writers.entries()) {
      this.raise(writer, relevance * INHERITED ** (i / 2));
      this.sources.add(writer);
    }
  }

  raise(row: number, relevance: number): void {
    if (row === 0 || row > this.last || (this.of[row] as number) >= Math.fround(relevance)) return;
    this.of[row] = relevance;
    this.isRaised[row] = 1;
  }

  /** Passes on the relevance of all rows that were raised since the last call, and returns those rows. */
  passBack(): number[] {
    const { isRaised } = this;
    const rows: number[] = [];
    for (let row = isRaised.lastIndexOf(1); row > 0; row = isRaised.lastIndexOf(1, row - 1)) {
      isRaised[row] = 0;
      this.passOn(row);
      rows.push(row, ...this.rateLosses(row));
    }
    return rows;
  }

  /** A message that a relevant event sent in vain can be why a timer was not cancelled. Returns the drops. */
  private rateLosses(row: number): number[] {
    const { events, of } = this;
    if (events.eventOf[row] !== row) return [];
    const drops = events
      .rowsOf(row)
      .map((own) => events.fate[own] as number)
      .filter((fate) => events.kind(fate) === 'drop');
    for (const drop of drops) of[drop] = Math.max(of[drop] as number, Math.min(of[row] as number, TIE.shared));
    return drops;
  }

  /** Passes a row's relevance to its event, to the previous row of its flow, and to its cause. */
  private passOn(row: number): void {
    const { events } = this;
    const relevance = this.of[row] as number;
    if (relevance < TIE.nearby / 2) return;
    const event = events.eventOf[row] as number;
    const previous = events.previous(row);
    this.raise(event, relevance);
    // An operation starts afresh, whatever its client did before.
    if (events.kind(row) === 'invoke' || (row === event && events.isOnClient(row) && this.invokes(event))) return;
    this.raise(previous, events.eventOf[previous] === event ? relevance : relevance * INHERITED);
    if (row !== event) return;
    const cause = events.cause(row);
    const isSameChain = events.origin[cause] === events.origin[row];
    this.raise(cause, relevance * (isSameChain ? INHERITED : INHERITED / 2));
  }

  private invokes(event: number): boolean {
    return this.events.rowsOf(event).some((row) => this.events.kind(row) === 'invoke');
  }

  private anchor(row: number, relevance: number): void {
    if (row === 0 || row > this.last) return;
    this.raise(row, relevance);
    this.anchors.push(row);
  }

  /** Returns the nodes whose state is to blame: those that the witness names, or that differ from most, or else all. */
  private suspects(): ReadonlySet<string> {
    const { reads, named } = this.focus;
    const nodes = [...new Set(reads.map(({ node }) => node))];
    if (nodes.some((node) => named.has(node))) return new Set(nodes.filter((node) => named.has(node)));
    const readsOf = (node: string): string =>
      JSON.stringify(reads.filter((read) => read.node === node).map(({ path, value, size }) => [path, value, size]));
    const groups = [...groupBy(nodes, readsOf).values()].toSorted((a, b) => a.length - b.length);
    const isOdd = this.focus.isLiveness && groups.length === 2 && groups[0]?.length === 1 && nodes.length > 2;
    return new Set(isOdd ? groups[0] : nodes);
  }

  /** Rates the last writers of what the check read, and the messages that those nodes had ignored just before. */
  private rateReads(): void {
    const { reads, named } = this.focus;
    const suspects = this.suspects();
    const own = reads.filter((read) => suspects.has(read.node));
    const isNamed = ({ path }: StateRead): boolean => path.slice(1).some((key) => named.has(String(key)));
    for (const { node, path } of (own.some(isNamed) ? own.filter(isNamed) : own).slice(-MOST_READS)) {
      const writer = this.writers.last(node, path);
      if (writer === 0 || this.readWriters.has(writer)) continue;
      this.anchor(writer, TIE.direct);
      this.readWriters.add(writer);
      for (const ignored of this.writers.ignored(writer, this.writers.last(node, path, writer) || writer))
        this.raise(ignored, TIE.handling);
    }
  }

  /** If a check waited in vain, returns what the nodes that it watched are still holding, the oldest first. */
  private rateLeftovers(): readonly Leftovers[] {
    const { events, focus } = this;
    if (!focus.isLiveness) return [];
    const suspects = this.suspects();
    // A predicate stops at the first node that is stuck, and its peers can be why.
    const roles = new Set([...suspects].map((node) => events.roles.get(node)));
    const nodes = events.trace.nodes.filter((node) => roles.has(events.roles.get(node))).slice(0, MOST_STUCK_NODES);
    const all = [
      ...this.writers.stuckFlags(nodes),
      ...nodes.flatMap((node) => this.writers.leftovers(node, focus.faultAt)),
    ];
    const oldest = all.toSorted((a, b) => (a.events[0] as number) - (b.events[0] as number)).slice(0, MOST_LEFTOVERS);
    for (const [i, { events: added }] of oldest.entries())
      for (const event of added) {
        this.anchor(event, i < MOST_LEFTOVERS / 2 ? TIE.direct : TIE.handling);
        this.sources.add(event);
      }
    for (const { node, path, flag } of oldest) if (flag !== undefined) this.stuck.push({ node, path });
    return oldest;
  }

  /** If a check waited in vain, rates the last message of each kind that a watched node ignored after its last change. */
  private rateIgnored(): void {
    const { events } = this;
    for (const node of this.focus.isLiveness ? [...this.suspects()].slice(0, MOST_LEFTOVERS) : []) {
      const since = this.writers.last(node, []);
      const ignored = events.all.filter(
        (event) =>
          event > since &&
          event <= this.last &&
          events.node(event) === node &&
          events.kind(event) === 'deliver' &&
          events.next[event] === 0 &&
          events.roles.get(events.peer(event)) === events.roles.get(node),
      );
      for (const event of new Map(ignored.map((one) => [events.label(one), one])).values()) {
        this.anchor(event, TIE.direct);
        this.turningPoints.add(event);
      }
    }
  }

  private rateOperations({ keys, inRow }: Subjects): void {
    const { events } = this;
    const { cited, operations } = this.focus;
    const started = new Map(operations.map((op) => [events.reader.operation(op.id, 'invoke'), op]));
    started.delete(0);
    if (started.size === 0) return;
    for (let row = Math.min(...started.keys()); row <= this.last; row++) {
      const op = started.get(events.origin[row] as number);
      if (op === undefined) continue;
      const isCited = cited.includes(op);
      const isOpen = events.at(row) <= op.completedAt;
      if (!isCited && keys !== 0 && inRow[row] === 0 && !events.isResponse(row)) continue;
      if (isOpen) this.anchor(row, isCited ? TIE.handling : TIE.shared);
      else if (isCited && events.node(row) !== events.node(events.origin[row] as number)) this.raise(row, TIE.shared);
    }
  }

  /** Rates the writers of the state from which nodes answered the witness's reads, or the requests of the violating event. */
  private rateSources(): void {
    const { events, focus } = this;
    const origins = new Set(focus.cited.filter(isRead).map(({ id }) => events.reader.operation(id, 'invoke')));
    if (events.kind(focus.row) === 'complete' || events.isResponse(focus.row))
      origins.add(events.origin[focus.row] as number);
    const requests = events.all.filter(
      (event) =>
        origins.has(events.origin[event] as number) &&
        event <= this.last &&
        events.kind(event) === 'deliver' &&
        !events.isResponse(event),
    );
    // Changes before the witness's first operation are history.
    const since = focus.cited.length === 0 ? 0 : Math.min(...focus.cited.map(({ invokedAt }) => invokedAt));
    for (const request of requests.slice(-MOST_READS)) {
      const writers = this.writers.ofEntries(request).filter((writer, i) => i === 0 || events.at(writer) >= since);
      // The last change to an entry decided what a read of it returned.
      const isCited = focus.cited.some(({ id }) => events.reader.operation(id, 'invoke') === events.origin[request]);
      if (isCited && writers[0] !== undefined && this.isDecisive(writers[0], request)) {
        this.anchor(writers[0], TIE.direct);
        this.turningPoints.add(writers[0]);
      }
      if (writers.length > 0) this.raiseSources(request, TIE.handling, writers);
      else if (!this.hasValues) this.raiseSources(request, TIE.shared, this.writers.ofFields(request));
    }
  }

  /** A node that only reads its entry depends on the last change. One that also keeps statistics there changes it often. */
  private isDecisive(writer: number, request: number): boolean {
    const { events } = this;
    return (
      events.label(writer) !== events.label(request) &&
      this.writers.keysOf(writer).some((key) => this.writers.keysOf(request).includes(key))
    );
  }

  /** If the faults delayed or lost the messages of only a few requests, the cause is in what became of those requests. */
  private rateVictims(): void {
    const { events } = this;
    const victims = new Map<number, number>();
    for (const { row, kind, detail } of events.reader.of('hold', 'drop')) {
      const origin = events.origin[row] as number;
      if (row <= this.last && !victims.has(origin) && (kind === 'hold' || detail === 'partition' || detail === 'loss'))
        victims.set(origin, row);
    }
    if (victims.size === 0 || victims.size > MOST_VICTIMS) return;
    // If the witness's own request is among them, those of other clients were only hit by the same fault.
    const own = this.focus.operations.map(({ id }) => events.reader.operation(id, 'invoke'));
    if (own.some((origin) => victims.has(origin)))
      for (const origin of victims.keys())
        if (events.kind(origin) === 'invoke' && !own.includes(origin)) victims.delete(origin);
    for (const event of events.all)
      if (event >= (victims.get(events.origin[event] as number) ?? Infinity) && !events.isOnClient(event)) {
        this.raise(event, TIE.handling * this.recency(event));
        this.sources.add(event);
      }
  }

  /** A restart matters if the node crashed soon after it had handled a value of the violation. */
  private rateRestarts(): void {
    const { events } = this;
    const tied = this.anchors.filter((row) => this.isTied(row));
    for (const { row, node, at } of events.reader.of('crash')) {
      const isInterrupted = (other: number): boolean =>
        other < row && at - events.at(other) <= INTERRUPTED && events.node(other) === node;
      if (!tied.some(isInterrupted)) continue;
      const boot = events.all.find(
        (event) => event > row && events.kind(event) === 'boot' && events.node(event) === node,
      );
      this.raise(boot ?? 0, TIE.handling);
    }
  }

  /** Other clients' requests pass a value on without affecting it, unless what they cause is relevant too. */
  private tieOfCarrier(row: number): number {
    const { events } = this;
    if (events.kind(row) === 'note') return TIE.direct;
    const isOfOtherRequest = events.kind(events.origin[row] as number) === 'invoke' && this.of[row] === 0;
    return isOfOtherRequest && this.focus.cited.length > 1 ? TIE.shared : TIE.handling;
  }

  private rateSubjects(subjects: Subjects): void {
    const { names, keys, inRow, inChanges } = subjects;
    const { events, last } = this;
    const counts = names.map(() => 0);
    for (let row = 1; row <= last; row++) {
      const bits = (inChanges[row] as number) | (events.kind(row) === 'send' ? (inRow[row] as number) : 0);
      if (bits !== 0) for (let i = 0; i < counts.length; i++) counts[i] = (counts[i] as number) + ((bits >> i) & 1);
    }
    const hasValues = names.some((_, i) => (keys & (1 << i)) === 0 && counts[i] !== 0);
    const isCommon = (i: number): boolean => (counts[i] as number) > MOST_MENTIONS;
    const isShared = (i: number): boolean => ((keys & (1 << i)) !== 0 ? hasValues || isCommon(i) : false);
    const shared = names.reduce((bits, _, i) => (isShared(i) ? bits | (1 << i) : bits), 0);
    const common = names.reduce((bits, _, i) => (isCommon(i) ? bits | (1 << i) : bits), 0);
    const since = Math.min(
      ...this.focus.cited.map(({ invokedAt }) => invokedAt),
      this.focus.operations[0]?.invokedAt ?? Infinity,
    );
    const hasEntry = (row: number): boolean => events.changesOf(row).some((change) => subjects.isEntry(change));
    // Requests that exceed a limit together can be counted under different entries of their key.
    const isNewEntry = (row: number): boolean =>
      this.focus.cited.length === 0 &&
      (this.of[row] as number) > 0 &&
      events
        .changesOf(row)
        .some(({ path, before, isItem }) => before === undefined && !isItem && subjects.inValue(path.at(-1)) !== 0);
    const isDuringRequest = (row: number): boolean =>
      this.focus.cited.some(
        ({ invokedAt, completedAt }) => events.at(row) >= invokedAt && events.at(row) <= completedAt,
      ) && hasEntry(row);
    let seen = 0;
    for (let row = 1; row <= last; row++) {
      const stored = inChanges[row] as number;
      const carried = inRow[row] as number;
      if ((stored & ~shared & ~common & ~seen) !== 0) this.firstStores.add(row);
      seen |= stored;
      if ((stored & ~shared & ~common) !== 0) this.anchor(row, TIE.direct);
      else if ((carried & ~shared & ~common) !== 0) this.anchor(row, this.tieOfCarrier(row));
      else if (stored !== 0 && (isDuringRequest(row) || isNewEntry(row))) this.anchor(row, TIE.handling);
      else if (
        (carried !== 0 || (stored !== 0 && (!hasValues || hasEntry(row)))) &&
        (since === Infinity || events.at(row) >= since)
      )
        this.raise(row, TIE.shared);
    }
  }
}
