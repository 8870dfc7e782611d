/**
 * Whether events may be appended to a stream, by what their writer expects of it: the rules of EventStoreDB.
 *
 * A writer that got no answer appends again, and must neither store twice nor be told of a conflict with itself. So an append whose events already
 * stand where it wanted them is accepted, and nothing is stored. Whoever expects the version that the stream has is always stored, even events that it
 * has already: such a writer has seen them.
 */
import { nearest } from '../../sim/index.ts';

/** The version of the last event, from 0, or what is known of the stream. `stream-exists`: it has an event, whichever. */
export type ExpectedVersion = 'any' | 'no-stream' | 'stream-exists' | number;

/** `repeated`: all of it is stored, the last event as `version`. */
export type AppendVerdict =
  | { readonly kind: 'new' }
  | { readonly kind: 'repeated'; readonly version: number }
  | { readonly kind: 'conflict' };

const CONFLICT: AppendVerdict = { kind: 'conflict' };

/** `stored` are the ids of the stream's events in their order, `ids` those that are to follow. */
export function judgeAppend(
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

/** What is wrong with an expected version that a request names; undefined: nothing. */
export function whyNotExpected(value: unknown): string | undefined {
  if (NAMED.includes(value as string) || (Number.isInteger(value) && (value as number) >= 0)) return undefined;
  const close = typeof value === 'string' ? nearest(value, NAMED) : undefined;
  const hint = close === undefined ? '' : `; did you mean ${JSON.stringify(close)}?`;
  return `expected: got ${JSON.stringify(value)}, expected a version from 0, or one of ${NAMED.join(', ')}${hint}`;
}
