/**
 * The event trace, stored in columns. It has one row per send, delivery, drop, timer, disk write, fsync, lifecycle
 * change, fault and client event.
 *
 * Row numbers start at 1, and 0 means none. Each row refers to its cause (the row during which it was scheduled). A
 * delivery or drop also refers to the row of the send. Rows beyond `maxRows` are counted but not stored, and the result
 * includes that count, so truncation is always visible.
 */
import type { Micros } from '../base/time.ts';
import type { StateChange, StatePath } from './state-changes.ts';
import type { NodeWording } from '../base/vocabulary.ts';

/** The kinds of trace row. Stored traces refer to them by index, so only append to this list. */
export const TRACE_KINDS = [
  'none',
  'send',
  'deliver',
  'drop',
  'duplicate',
  'timer',
  'wake',
  'crash',
  'restart',
  'boot',
  'pause',
  'resume',
  'gone',
  'phase',
  'fault-begin',
  'fault-end',
  'invoke',
  'complete',
  'note',
  'hold',
  'write',
  'sync',
  'timeout',
] as const;
/** The kind of a trace row. */
export type TraceKind = (typeof TRACE_KINDS)[number];

const KIND_NUMBER = new Map<TraceKind, number>(TRACE_KINDS.map((kind, i) => [kind, i]));

/** Limits on the size and time window of a trace. */
export interface TraceOptions {
  /**
   * The maximum number of rows to store.
   * @defaultValue `250_000`
   */
  maxRows?: number;
  /**
   * The time at which recording starts.
   * @defaultValue `0`
   */
  from?: Micros;
  /**
   * The time at which recording ends.
   * @defaultValue The end of the run.
   */
  to?: Micros;
  /**
   * Receives every row of the time window as it happens, including those beyond `maxRows`.
   * @internal
   */
  listener?: (kind: TraceKind, at: Micros, node: number, peer: number, label: string, detail?: string) => void;
  /**
   * Records only what explains a failure: `changes`, but no `patches`, from which a state could be rebuilt.
   * @internal
   */
  isLight?: boolean;
}

/** The parts of the nodes' states that a check read when it found its violation, in the order of reading. */
export interface CheckReads {
  readonly check: string;
  /** The row of the event after which the check failed, or 0 if it failed at the end of the run. */
  readonly row: number;
  readonly reads: readonly StateRead[];
}

/** A scalar that a check read, or a collection whose size or keys it read. */
export interface StateRead {
  readonly node: string;
  readonly path: StatePath;
  readonly value?: unknown;
  readonly size?: number;
}

/** One change to a node's state, as an immer patch. */
export interface StatePatch {
  readonly op: 'replace' | 'remove' | 'add';
  readonly path: readonly (string | number)[];
  readonly value?: unknown;
}

/** A trace as plain data. The columns have equal length, and entry i describes row i + 1. */
export interface TraceData {
  readonly kinds: readonly string[];
  readonly strings: readonly string[];
  readonly nodes: readonly string[];
  readonly at: readonly number[];
  readonly kind: readonly number[];
  /** The node's index, or −1 for none. */
  readonly node: readonly number[];
  /** The index of the other node of a message, or −1 for none. */
  readonly peer: readonly number[];
  /** The index in `strings` of the name of the message, timer, fault or phase. */
  readonly label: readonly number[];
  readonly cause: readonly number[];
  /** For an event of a message, such as a delivery or drop, the row in which it was sent. */
  readonly sending: readonly number[];
  /** The payload or other detail as text, by row. */
  readonly detail: Readonly<Record<number, string>>;
  /** The state changes, by row. */
  readonly patches: Readonly<Record<number, readonly StatePatch[]>>;
  /**
   * For a row of a flow, the flow's previous row, and for a timeout, the row of its request. Otherwise 0.
   * @internal
   */
  readonly previous?: readonly number[];
  /**
   * The state changes with their old values, by row.
   * @internal
   */
  readonly changes?: Readonly<Record<number, readonly StateChange[]>>;
  /** @internal */
  readonly checkReads?: readonly CheckReads[];
  /**
   * The nodes whose actors are not models of the library.
   * @internal
   */
  readonly customNodes?: readonly string[];
  /** @internal By node index. */
  readonly wordings?: readonly NodeWording[];
  /** @internal The sentences in which models state what their events mean, by row. */
  readonly sentences?: Readonly<Record<number, readonly string[]>>;
  /** @internal The nodes whose state can change without a recorded change. */
  readonly partlyHidden?: readonly string[];
  /** @internal By the row of an async node's boot: the last row whose changes belong to it, because they load its state. */
  readonly loadings?: Readonly<Record<number, number>>;
  /** The state of each node when recording started, by name. */
  readonly initial: Readonly<Record<string, unknown>>;
  readonly from: Micros;
  readonly to: Micros;
  /** The number of rows that exceeded `maxRows`. */
  readonly omitted: number;
}

interface Sentence {
  readonly at: Micros;
  readonly node: number;
  /** The number of rows at the time. */
  readonly after: number;
  readonly text: string;
}

export class Trace {
  private readonly maxRows: number;
  readonly from: Micros;
  readonly to: Micros;
  readonly listener: TraceOptions['listener'];
  readonly isLight: boolean;
  readonly checkReads: CheckReads[] = [];
  readonly partlyHidden = new Set<string>();
  private loadings: Record<number, number> | undefined = undefined;
  /** The last row of the flow that is running, or 0 outside flows. */
  flowRow = 0;
  private size = 0;
  private omitted = 0;
  private readonly stringNumbers = new Map<string, number>();
  private readonly columns = {
    at: [] as number[],
    kind: [] as number[],
    node: [] as number[],
    peer: [] as number[],
    label: [] as number[],
    cause: [] as number[],
    sending: [] as number[],
    previous: [] as number[],
  };
  private readonly sentences: Sentence[] = [];
  private readonly detail: Record<number, string> = {};
  private readonly changes: Record<number, readonly StateChange[]> = {};
  private readonly patches: Record<number, readonly StatePatch[]> = {};

  constructor(options: TraceOptions = {}) {
    this.maxRows = options.maxRows ?? 250_000;
    this.listener = options.listener;
    this.isLight = options.isLight === true;
    this.from = options.from ?? 0;
    this.to = options.to ?? Number.MAX_SAFE_INTEGER;
  }

  get rows(): number {
    return this.size;
  }

  get isFull(): boolean {
    return this.size >= this.maxRows;
  }

  /** Returns the time of a stored row. */
  timeOf(row: number): Micros {
    return this.columns.at[row - 1] as number;
  }

  /** Returns the index of the node of a stored row. */
  nodeOf(row: number): number {
    return this.columns.node[row - 1] as number;
  }

  /** Runs `act` as a part of the flow whose last row is `row`, and returns the flow's last row after it. */
  inFlow(row: number, act: () => void): number {
    const outer = this.flowRow;
    this.flowRow = row;
    try {
      act();
      return this.flowRow;
    } finally {
      this.flowRow = outer;
    }
  }

  covers(at: Micros): boolean {
    return at >= this.from && at <= this.to;
  }

  /** Adds a row and returns its number. Returns 0 if it is outside the time window or the trace is full. */
  add(
    kind: TraceKind,
    at: Micros,
    node: number,
    peer: number,
    label: string,
    cause: number,
    sending = 0,
    detail?: string,
  ): number {
    if (at < this.from || at > this.to) return 0;
    this.listener?.(kind, at, node, peer, label, detail);
    if (this.isFull) {
      this.omitted++;
      return 0;
    }
    const { columns } = this;
    columns.at.push(at);
    columns.kind.push(KIND_NUMBER.get(kind) as number);
    columns.node.push(node);
    columns.peer.push(peer);
    columns.label.push(this.stringNumber(label));
    columns.cause.push(cause);
    columns.sending.push(sending);
    columns.previous.push(this.flowRow);
    this.size++;
    if (this.flowRow > 0) this.flowRow = this.size;
    if (detail !== undefined) this.detail[this.size] = detail;
    return this.size;
  }

  /** Lets the changes of a boot last until `row`. The caller then attaches all of them again. */
  extendBoot(boot: number, row: number): void {
    delete this.changes[boot];
    if (boot > 0 && row > boot) (this.loadings ??= {})[boot] = row;
  }

  /** Attaches state changes to a row. */
  addChanges(row: number, changes: readonly StateChange[]): void {
    if (row === 0 || changes.length === 0) return;
    const earlier = this.changes[row];
    this.changes[row] = earlier === undefined ? changes : [...earlier, ...changes];
  }

  /** Attaches patches to a row. */
  change(row: number, patches: readonly StatePatch[]): void {
    if (row === 0 || patches.length === 0) return;
    const earlier = this.patches[row];
    this.patches[row] = earlier === undefined ? patches : [...earlier, ...patches];
  }

  /** Attaches a sentence to a node's current event. It adds no row. */
  addSentence(at: Micros, node: number, text: string): void {
    this.sentences.push({ at, node, text, after: this.size });
  }

  /** Returns the node's latest row of that instant. A flow that has just resumed has none, and uses its next. */
  private rowOfSentence({ at, node, after }: Sentence): number | undefined {
    for (let row = after; this.timeOf(row) === at; row--) if (this.nodeOf(row) === node) return row;
    for (let row = after + 1; this.timeOf(row) === at; row++) if (this.nodeOf(row) === node) return row;
    return undefined;
  }

  private sentencesByRow(): Record<number, string[]> {
    const byRow: Record<number, string[]> = {};
    for (const sentence of this.sentences) {
      const row = this.rowOfSentence(sentence);
      if (row !== undefined) (byRow[row] ??= []).push(sentence.text);
    }
    return byRow;
  }

  private stringNumber(text: string): number {
    let number = this.stringNumbers.get(text);
    if (number === undefined) this.stringNumbers.set(text, (number = this.stringNumbers.size));
    return number;
  }

  toData(nodes: readonly string[], initial: Readonly<Record<string, unknown>>, end: Micros): TraceData {
    return {
      ...(this.loadings && { loadings: this.loadings }),
      ...(this.partlyHidden.size > 0 && { partlyHidden: [...this.partlyHidden] }),
      kinds: TRACE_KINDS,
      strings: [...this.stringNumbers.keys()],
      nodes,
      ...this.columns,
      detail: this.detail,
      patches: this.patches,
      changes: this.changes,
      sentences: this.sentencesByRow(),
      checkReads: this.checkReads,
      initial,
      from: this.from,
      to: Math.min(this.to, end),
      omitted: this.omitted,
    };
  }
}
