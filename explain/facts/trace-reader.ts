/** Reads a recorded trace row by row. Row numbers start at 1. */
import { countBelow } from '../../sim/base/binary-search.ts';
import type { Micros } from '../../sim/base/time.ts';
import type { TraceData, TraceKind } from '../../sim/trace/trace.ts';
import { memoize } from '../base/memoize.ts';

export interface TraceRow {
  readonly row: number;
  readonly at: Micros;
  readonly kind: TraceKind;
  /** The name of the node, or an empty string. */
  readonly node: string;
  /** The other endpoint of a message, or an empty string. */
  readonly peer: string;
  readonly label: string;
  readonly cause: number;
  readonly sending: number;
  readonly detail: string | undefined;
}

/** Maps operation ids to trace rows. */
type OperationRows = Readonly<Record<'invoke' | 'complete', Map<number, number>>>;

export class TraceReader {
  readonly trace: TraceData;
  /** Built on first use. */
  private operations: OperationRows | undefined = undefined;

  constructor(trace: TraceData) {
    this.trace = trace;
  }

  get rows(): number {
    return this.trace.at.length;
  }

  kind(row: number): TraceKind {
    return (this.trace.kinds[this.trace.kind[row - 1] ?? 0] ?? 'none') as TraceKind;
  }

  row(row: number): TraceRow {
    const { trace } = this;
    const i = row - 1;
    return {
      row,
      at: trace.at[i] ?? 0,
      kind: this.kind(row),
      node: trace.nodes[trace.node[i] ?? -1] ?? '',
      peer: trace.nodes[trace.peer[i] ?? -1] ?? '',
      label: trace.strings[trace.label[i] ?? -1] ?? '',
      cause: trace.cause[i] ?? 0,
      sending: trace.sending[i] ?? 0,
      detail: trace.detail[row],
    };
  }

  /** Yields the rows of the given kinds in order. */
  *of(...kinds: readonly TraceKind[]): Generator<TraceRow> {
    const wanted = new Set(kinds.map((kind) => this.trace.kinds.indexOf(kind)));
    const { kind } = this.trace;
    for (let i = 0; i < kind.length; i++) if (wanted.has(kind[i] as number)) yield this.row(i + 1);
  }

  /** Returns the row of an operation's invocation or completion, or 0 if it was not recorded. */
  operation(id: number, kind: 'invoke' | 'complete'): number {
    this.operations ??= this.findOperations();
    return this.operations[kind].get(id) ?? 0;
  }

  private findOperations(): OperationRows {
    const found: OperationRows = { invoke: new Map(), complete: new Map() };
    const { kinds, kind: column, detail } = this.trace;
    for (const kind of ['invoke', 'complete'] as const) {
      const wanted = kinds.indexOf(kind);
      for (let i = 0; i < column.length; i++) {
        if (column[i] !== wanted) continue;
        const id = /^#(\d+) /.exec(detail[i + 1] ?? '')?.[1];
        if (id !== undefined && !found[kind].has(Number(id))) found[kind].set(Number(id), i + 1);
      }
    }
    return found;
  }

  /** Returns the row and its chain of causes, latest first, up to `most` rows. */
  causes(row: number, most = 40): number[] {
    const chain: number[] = [];
    for (let at = row; at > 0 && chain.length < most; at = this.trace.cause[at - 1] ?? 0) chain.push(at);
    return chain;
  }

  /** Returns the first row at or after `at`, or the last row if there is none. Returns 0 for an empty trace. */
  firstAt(at: Micros): number {
    const times = this.trace.at;
    return Math.min(countBelow(times, at) + 1, times.length);
  }
}

/** Returns a cached reader, which all sections of a report share. */
export const readerOf = memoize((trace: TraceData) => new TraceReader(trace));

/** The rows that belong to the event during which they were written. */
export const OUTPUTS: ReadonlySet<string> = new Set([
  'send',
  'invoke',
  'complete',
  'note',
  'phase',
  'write',
  'wake',
  'duplicate',
  'hold',
]);
