/**
 * Optimistic concurrency control and idempotence for appends, following the rules of EventStoreDB.
 *
 * A writer that gets no response retries its append. The retry must neither store duplicates nor conflict with the
 * original. An append whose events are already at the expected position therefore succeeds without storing anything. An
 * append that expects the current version is always stored, even if its event ids already exist, because that writer
 * has seen those events.
 */
import { nearest } from '../../sim/internal.ts';

/**
 * The state of the stream that an append requires: the version of its last event (counting from 0), `no-stream`,
 * `stream-exists` (at least one event) or `any`.
 */
export type ExpectedVersion = 'any' | 'no-stream' | 'stream-exists' | number;

/**
 * The result of checking an append. `repeated` means that all its events are already stored, the last one at `version`.
 */
export type AppendVerdict =
  | { readonly kind: 'new' }
  | { readonly kind: 'repeated'; readonly version: number }
  | { readonly kind: 'conflict' };

const CONFLICT: AppendVerdict = { kind: 'conflict' };

/**
 * Decides whether an append is new, a duplicate or a version conflict. `stored` lists the ids of the stream's events in
 * order, and `ids` those of the events to append.
 */
export function checkAppend(
  stored: readonly string[],
  expected: ExpectedVersion,
  ids: readonly string[],
): AppendVerdict {
  const last = stored.length - 1;
  if (expected === 'stream-exists' && last < 0) return CONFLICT;
  if (expected === 'any' || expected === 'stream-exists') {
    const places = ids.map((id) => stored.lastIndexOf(id));
    if (places[0] === undefined || places[0] < 0) return { kind: 'new' };
    return places.includes(-1) ? CONFLICT : { kind: 'repeated', version: places.at(-1) as number };
  }
  const after = expected === 'no-stream' ? -1 : expected;
  if (after === last) return { kind: 'new' };
  const isThere = after < last && ids.every((id, i) => stored[after + 1 + i] === id);
  return isThere ? { kind: 'repeated', version: after + ids.length } : CONFLICT;
}

const NAMED = ['any', 'no-stream', 'stream-exists'];

/** Returns an error message if a value is not a valid expected version, and otherwise undefined. */
export function expectedVersionError(value: unknown): string | undefined {
  if (NAMED.includes(value as string) || (Number.isInteger(value) && (value as number) >= 0)) return undefined;
  const close = typeof value === 'string' ? nearest(value, NAMED) : undefined;
  const hint = close === undefined ? '' : `; did you mean ${JSON.stringify(close)}?`;
  return `expected: got ${JSON.stringify(value)}, expected a non-negative integer or one of ${NAMED.join(', ')}${hint}`;
}
