/**
 * Derives spans from a recorded trace. Its rows do not pair a response with its request, so each message is a span from
 * send to delivery, and its parent is the message or operation whose handler sent it.
 */
import type { RunResult } from '../../../sim/run/result.ts';
import { formatRequest } from '../../../explain/base/operation-text.ts';
import { TraceReader } from '../../../explain/facts/trace-reader.ts';
import type { RunSpan } from '../../../sim/spans/run-span.ts';
import type { TraceData } from '../../../sim/trace/trace.ts';

export function recordedSpans(result: RunResult, trace: TraceData): readonly RunSpan[] {
  const reader = new TraceReader(trace);
  const spans: RunSpan[] = [];
  const operations = new Map<number, RunSpan>();
  for (const operation of result.operations) {
    const { id, client, invokedAt: start } = operation;
    const node = client.split('/')[0] as string;
    const name = formatRequest(operation);
    const span: RunSpan = { type: 'operation', index: spans.length, parent: -1, node, name, start, operation: id };
    spans.push(span);
    operations.set(id, span);
  }
  const parents: (RunSpan | undefined)[] = [];
  /** The most recently invoked operation, by causing row and node. A client sends its request in the same handler. */
  const begun = new Map<string, number>();
  for (let row = 1; row <= reader.rows; row++) {
    const { kind, at, node, peer, label, cause, sending, detail } = reader.row(row);
    const id = Number(/^#(\d+) /.exec(detail ?? '')?.[1] ?? NaN);
    if (kind === 'invoke') begun.set(`${cause} ${node}`, id);
    if (kind === 'complete') operations.delete(id);
    if (kind === 'send') {
      const parent = operations.get(begun.get(`${cause} ${node}`) ?? NaN) ?? parents[cause];
      const place = { index: spans.length, parent: parent?.index ?? -1 };
      spans.push((parents[row] = { type: 'message', ...place, node, name: label, start: at, peer, row }));
    } else {
      // A timer starts a new trace, regardless of what set it.
      parents[row] = kind === 'timer' ? undefined : parents[cause];
    }
    const message = kind === 'deliver' || kind === 'drop' ? parents[sending] : undefined;
    if (message === undefined || message.end !== undefined) continue;
    message.end = at;
    if (kind === 'drop') message.error = { code: 'dropped', message: `dropped: ${detail ?? ''}` };
  }
  return spans;
}
