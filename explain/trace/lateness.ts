/** Says which messages or writes a fault made late. */
import type { Micros } from '../../sim/base/time.ts';
import type { Fault } from '../../sim/faults/core/fault.ts';
import type { FaultOutcome } from '../../sim/run/result.ts';
import { counted, instant, length } from '../base/quantity.ts';
import { faultEnd } from '../facts/fault-window.ts';
import type { TraceReader } from '../facts/trace-reader.ts';
import type { StepContext } from './context.ts';

const MAX_NAMED = 3;

function lateMessages(reader: TraceReader, rows: readonly number[]): string {
  const sends = rows.filter((row) => row > 0 && reader.kind(row) === 'send').map((row) => reader.row(row));
  const groups = [...Map.groupBy(sends, ({ label, node }) => `\`${label}\` from ${node}`)];
  const named = groups
    .slice(0, MAX_NAMED)
    .map(([text, some]) => `${text} to ${[...new Set(some.map(({ peer }) => peer))].join(', ')}`);
  const others = groups.slice(MAX_NAMED).flatMap(([, some]) => some).length;
  return sends.length === 0 ? '' : `: ${[...named, ...(others > 0 ? [counted(others, 'other')] : [])].join('; ')}`;
}

/** Describes the longest time from a write during the fault to the next sync or crash of its node. */
function lateWrite(reader: TraceReader, { at: begin, nodes }: FaultOutcome, end: Micros): string {
  const writtenAt = new Map<string, Micros>();
  let longest = { wait: 0, text: '' };
  for (const { kind, node, at } of reader.of('write', 'sync', 'crash')) {
    const since = writtenAt.get(node);
    if (kind === 'write') {
      if (since === undefined && at >= begin && at < end && nodes.includes(node)) writtenAt.set(node, at);
    } else if (since !== undefined) {
      const outcome = kind === 'sync' ? 'becomes durable only after' : 'is still not durable after';
      const wait = at - since;
      if (wait > longest.wait)
        longest = { wait, text: `: its slowest write, at ${instant(since)}, ${outcome} ${length(wait)}` };
      writtenAt.delete(node);
    }
  }
  return longest.text;
}

/** Returns the end of the fault's step, which may be empty. */
export function latenessText({ reader, result }: StepContext, fault: FaultOutcome): string {
  if (reader === undefined) return '';
  const { kind } = (result.schedule as readonly Fault[]).find(({ id }) => id === fault.id) ?? {};
  if (kind === 'disk-slow') return lateWrite(reader, fault, faultEnd(fault, result));
  return lateMessages(reader, fault.lateSends ?? []);
}
