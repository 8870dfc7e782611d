/**
 * The form of an operation that all linearizability checkers use: its interval of events, and whether it is known to
 * have happened.
 */
import type { Operation } from '../../history/operation.ts';
import { comparableJson } from '../../base/values/comparable.ts';

/** The completion of an operation that never completed. It is later than every event. */
export const FOREVER = Number.MAX_SAFE_INTEGER;

export interface Span {
  /** The sequence number of the invocation. */
  readonly call: number;
  /** The sequence number of the completion, or FOREVER. */
  readonly ret: number;
  /**
   * Whether the operation definitely took effect between `call` and `ret`. If false, it is optional: it took effect in
   * that interval or not at all.
   */
  readonly required: boolean;
  readonly source: Operation;
}

/** Returns the span of an operation that did not fail. */
export function spanOf(operation: Operation): Span {
  const required = operation.outcome === 'ok';
  return { call: operation.invoked, ret: required ? operation.completed : FOREVER, required, source: operation };
}

/**
 * Extends the intervals of optional spans to FOREVER. This only allows more behaviours, so any remaining violation is
 * real.
 */
export const withoutDeadlines = (spans: readonly Span[]): readonly Span[] =>
  spans.map((span) => (span.required || span.ret === FOREVER ? span : { ...span, ret: FOREVER }));

/**
 * Returns the history as it was just after event `last`. Later operations are removed, and open ones become optional.
 * Linearizability is prefix-closed, so a violation in the prefix is a violation in the whole. `relaxed` makes a step
 * optional, or returns undefined if it is read-only.
 */
export function prefixOf<T extends Span>(
  steps: readonly T[],
  last: number,
  relaxed: (step: T, ret: number) => T | undefined,
): T[] {
  const prefix: T[] = [];
  for (const step of steps) {
    if (step.call > last) continue;
    const kept = step.ret <= last ? step : relaxed(step, FOREVER);
    if (kept !== undefined) prefix.push(kept);
  }
  return prefix;
}

/**
 * Returns a Map key that is equal for structurally equal values. Primitives are their own key (`-0` equals `0`), and
 * undefined equals null. Objects use their `comparableJson`, with a prefix that distinguishes it from strings.
 */
export function valueKey(value: unknown): unknown {
  return typeof value === 'object' && value !== null ? `\u0000${comparableJson(value)}` : (value ?? null);
}
