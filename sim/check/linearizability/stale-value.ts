/**
 * Explains a stale read in an append store. Every write that the value can have started from completed before some
 * other operation started. That operation completed before the read started, but the value does not reflect it.
 */
import type { ObjectConflict } from './object-model.ts';
import { valueKey, type Span } from './span.ts';

type Sequence = string | readonly unknown[];

/** The names of the read operations and of the write operations. */
export interface Roles {
  readonly reads: readonly string[];
  readonly writes: readonly string[];
}

/**
 * Returns the stale-read conflict that ends with the completion at `reached`, or undefined if the violation is of
 * another kind. It takes O(n).
 */
export function staleValue(
  spans: readonly Span[],
  reached: number | undefined,
  { reads, writes }: Roles,
): ObjectConflict | undefined {
  const read = spans.find(({ ret, source }) => ret === reached && reads.includes(source.f));
  if (read === undefined) return undefined;
  const value = read.source.output as Sequence;
  let root: Span | undefined;
  for (const span of spans) {
    const isRoot = writes.includes(span.source.f) && beginsWith(value, span.source.input as Sequence);
    if (isRoot && span.call < read.ret && (root === undefined || span.ret > root.ret)) root = span;
  }
  const since = root?.ret ?? -1;
  const isMissing = ({ call, ret, required, source }: Span): boolean => {
    if (!required || call < since || ret > read.call) return false;
    if (source.f === 'append') return !contains(value, source.input);
    return !beginsWith(value, (reads.includes(source.f) ? source.output : source.input) as Sequence);
  };
  const missing = spans.findLast(isMissing);
  return missing === undefined ? undefined : stale(read, missing, root, reads);
}

export const beginsWith = (value: Sequence, start: Sequence): boolean =>
  typeof value === 'string'
    ? value.startsWith(start as string)
    : start.length <= value.length && (start as unknown[]).every((item, i) => valueKey(item) === valueKey(value[i]));

const contains = (value: Sequence, part: unknown): boolean =>
  typeof value === 'string' ? value.includes(String(part)) : value.some((item) => valueKey(item) === valueKey(part));

const stale = (read: Span, missing: Span, root: Span | undefined, reads: readonly string[]): ObjectConflict => ({
  kind: 'stale-value',
  steps: [...(root === undefined ? [] : [root]), missing, read],
  sentence(words) {
    const subject = words.subject(read.source);
    const ended = words.ended(missing.source, read.source);
    if (reads.includes(missing.source.f))
      return `${subject} although more had been read: ${words.subject(missing.source)}. Earlier, ${ended}`;
    return `${subject}, without ${words.named(missing.source)}; but ${ended}`;
  },
});
