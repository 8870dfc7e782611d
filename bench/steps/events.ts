/** Groups the rows of a trace into events. It shares no code with `explain/trace`, which the corpus measures. */
import type { Micros, TraceData } from '../../sim/index.ts';
import type { StateChange } from '../../sim/trace/state-changes.ts';

export interface Row {
  readonly row: number;
  readonly at: Micros;
  readonly kind: string;
  readonly node: string;
  readonly peer: string;
  readonly label: string;
  /** For a row of a message, its payload as JSON. */
  readonly detail: string;
}

/** A trigger, such as a delivery or a timer, with the rows and the state changes that it produced on its node. */
export interface Event extends Row {
  readonly rows: Row[];
  readonly changes: StateChange[];
  /** The event that sent its message. */
  readonly sender: Event | undefined;
  /** The previous event of its flow, or else the event that scheduled it. */
  parent: Event | undefined;
  /** All events of its flow, such as the arrival of a request, its handling and its response. */
  flow: Event[];
}

const OUTPUTS = new Set(['send', 'invoke', 'complete', 'note', 'phase', 'write', 'wake', 'duplicate', 'hold']);

function rowAt(trace: TraceData, index: number): Row {
  return {
    row: index + 1,
    at: trace.at[index]!,
    kind: trace.kinds[trace.kind[index]!]!,
    node: trace.nodes[trace.node[index]!] ?? '',
    peer: trace.nodes[trace.peer[index]!] ?? '',
    label: trace.strings[trace.label[index]!] ?? '',
    detail: trace.detail[trace.sending[index] || index + 1] ?? '',
  };
}

export function eventsOf(trace: TraceData): Event[] {
  const byRow = new Map<number | undefined, Event>();
  const latest = new Map<string, Event>();
  for (const index of trace.at.keys()) {
    const row = rowAt(trace, index);
    let event = latest.get(row.node);
    if (event?.at !== row.at || !OUTPUTS.has(row.kind)) {
      const sender = byRow.get(trace.sending[index]);
      event = { ...row, rows: [], changes: [], sender, parent: sender ?? byRow.get(trace.cause[index]), flow: [] };
      event.flow.push(event);
      latest.set(row.node, event);
    }
    const previous = byRow.get(trace.previous?.[index]);
    if (previous?.node === row.node && previous !== event && event.flow.length === 1) {
      event.parent = previous;
      event.flow = previous.flow;
      event.flow.push(event);
    }
    event.rows.push(row);
    event.changes.push(...(trace.changes?.[row.row] ?? []));
    byRow.set(row.row, event);
  }
  return [...new Set(byRow.values())];
}
