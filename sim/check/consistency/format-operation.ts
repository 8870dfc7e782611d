/** Formats operations for witness sentences, with their clients, values and times. */
import { clientText } from '../../history/client-groups.ts';
import { valueText } from '../../base/values/comparable.ts';
import type { Operation } from '../../history/operation.ts';

const seconds = (t: number): string => (t / 1_000_000).toFixed(4);

/** Formats the interval of an operation: `0.5000–0.6000 s`, or `from 0.5000 s, never completed`. */
export function intervalText({ outcome, invokedAt, completedAt }: Operation): string {
  if (outcome === 'pending') return `from ${seconds(invokedAt)} s, never completed`;
  return `${seconds(invokedAt)}–${seconds(completedAt)} s`;
}

/** Formats a key and value as `x=5`, or as `5` if the history has no keys. */
export const assignedText = (key: string, value: unknown): string =>
  key === '' ? valueText(value) : `${key}=${valueText(value)}`;

/** Describes an operation: `c1's write of x=5`, `c2's compare-and-set of x from 5 to 7` or `c3's read of x=7`. */
export function operationText(op: Operation): string {
  if (op.f === 'cas') {
    const [from, to] = op.input as [unknown, unknown];
    return `${clientText(op)}'s compare-and-set of ${op.key === '' ? 'the register' : op.key} from ${valueText(from)} to ${valueText(to)}`;
  }
  return `${clientText(op)}'s ${op.f} of ${assignedText(op.key, op.f === 'read' ? op.output : op.input)}`;
}

/** Describes an operation, followed by its interval in parentheses. */
export const operationWithInterval = (op: Operation): string => `${operationText(op)} (${intervalText(op)})`;

/** Formats the value that a read or compare-and-set observed. */
export const observedText = (op: Operation): string =>
  assignedText(op.key, op.f === 'cas' ? (op.input as unknown[])[0] : op.output);
