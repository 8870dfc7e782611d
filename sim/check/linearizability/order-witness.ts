/**
 * Validates a proposed linearization, such as the protocol's own log, in O(n).
 *
 * The order must contain every successful operation and no failed one. It must respect real time, and each operation
 * must return what the object returns when replayed in that order. Objects are independent, so only the order within
 * each object matters.
 */
import { clientText } from '../../history/client-groups.ts';
import type { Operation } from '../../history/operation.ts';
import { callOf, type Call } from './object-model.ts';
import { spanOf, type Span } from './span.ts';

export interface Replay {
  /** Creates a fresh object, as a function that accepts or rejects each call in sequence. */
  acceptor(): (call: Call) => boolean;
  partOf(operation: Operation): string;
  /** Whether operations with this name are read-only. They may be missing from the order if their result is unknown. */
  observes(f: string): boolean;
}

interface Replayed {
  readonly accepts: (call: Call) => boolean;
  latest: Span | undefined;
}

/**
 * Returns the reason why `order`, a list of operation ids, is not a linearization of `operations`, or undefined if it
 * is one.
 */
export function orderError(
  operations: readonly Operation[],
  order: readonly number[],
  replay: Replay,
): string | undefined {
  const left = new Map(operations.map((operation) => [operation.id, operation]));
  const parts = new Map<string, Replayed>();
  for (const id of order) {
    const operation = left.get(id);
    if (operation === undefined) return `operation ${id} appears twice, or is not one of the checked operations`;
    left.delete(id);
    const what = `operation ${id}, ${clientText(operation)}'s ${operation.f}`;
    if (operation.outcome === 'fail') return `${what}, failed`;
    const name = replay.partOf(operation);
    const part = parts.get(name) ?? { accepts: replay.acceptor(), latest: undefined };
    parts.set(name, part);
    const span = spanOf(operation);
    if (part.latest !== undefined && span.ret < part.latest.call)
      return `${what}, ended before operation ${part.latest.source.id}, which is earlier in the order, was invoked`;
    if (part.latest === undefined || span.call > part.latest.call) part.latest = span;
    if (!part.accepts(callOf(span))) return `${what}, could not have had its outcome there`;
  }
  for (const { id, f, outcome, output, client } of left.values()) {
    if (outcome !== 'ok' || (replay.observes(f) && output === undefined)) continue;
    return `operation ${id}, ${client}'s ${f}, succeeded and is missing`;
  }
  return undefined;
}
