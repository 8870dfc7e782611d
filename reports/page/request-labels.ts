/** Labels the generic requests of library models, whose message is `ask`, with their operation. */
import type { PageTrace } from '../packing/trace-columns.ts';

const NAMES = ['read', 'write', 'request', 'reply', 'error'];
const OPERATION = /"op":"(read|write)"/;

/** Returns the trace with `read` and `write` for `ask`, and `reply` and `error` for its responses, which do not repeat the operation. */
export function withRequestLabels(trace: PageTrace): PageTrace {
  const { strings, sending, detail } = trace;
  const labelOf = (name: string): number => strings.length + NAMES.indexOf(name);
  const ask = strings.indexOf('ask');
  const responses = new Map(['reply', 'error'].map((name) => [strings.indexOf(`ask ${name}`), labelOf(name)]));
  responses.delete(-1);
  const label = trace.label.slice();
  let hasOperations = false;
  for (const [i, own] of trace.label.entries()) {
    if (own !== ask) {
      label[i] = responses.get(own) ?? own;
      continue;
    }
    const operation = OPERATION.exec(detail.get(sending[i] || i + 1) ?? '')?.[1];
    hasOperations ||= operation !== undefined;
    label[i] = labelOf(operation ?? 'request');
  }
  // A custom actor may have its own message `ask`.
  return hasOperations ? { ...trace, strings: [...strings, ...NAMES], label } : trace;
}
