/**
 * Finds a counting proof that a mutex history is not linearizable. Acquisitions and releases alternate, so between two
 * operations of one kind there must be one of the other kind. A time window that contains too many of one kind for the
 * others that overlap it is a violation, whatever happened earlier.
 */
import type { ObjectConflict } from './object-model.ts';
import type { ObjectFormatter } from './object-formatter.ts';
import type { Span } from './span.ts';

/**
 * Returns the shortest unbalanced window that ends with the last completion, or undefined if there is none. It takes
 * O(n log n).
 */
export function unbalancedWindow(spans: readonly Span[]): ObjectConflict | undefined {
  const last = spans.reduce<Span | undefined>(
    (latest, span) => (span.required && (latest === undefined || span.ret > latest.ret) ? span : latest),
    undefined,
  );
  return last === undefined ? undefined : windowBefore(last, spans);
}

function windowBefore(last: Span, spans: readonly Span[]): ObjectConflict | undefined {
  const { f } = last.source;
  const within = spans.filter(({ source, required }) => source.f === f && required).sort((a, b) => b.call - a.call);
  const between = spans.filter(({ source, call }) => source.f !== f && call < last.ret).sort((a, b) => b.ret - a.ret);
  let others = 0;
  for (const [i, { call }] of within.entries()) {
    while (others < between.length && (between[others] as Span).ret > call) others++;
    if (i > others) return crowded(within.slice(0, i + 1), between.slice(0, others), last);
  }
  // The lock starts free, so in a window that starts with the history, the releases may not outnumber the acquisitions.
  const isFirst = f === 'release' && within.length > between.length;
  return isFirst ? crowded(within, between, last) : undefined;
}

const crowded = (within: readonly Span[], between: readonly Span[], last: Span): ObjectConflict => ({
  kind: 'crowded',
  steps: [...within, ...between].sort((a, b) => a.call - b.call),
  sentence: (words) => sentenceOf(within, between, last, words),
});

function sentenceOf(within: readonly Span[], between: readonly Span[], last: Span, words: ObjectFormatter): string {
  const subject = words.subject(last.source);
  const [one, other] = last.source.f === 'acquire' ? ['acquisition', 'release'] : ['release', 'acquisition'];
  const rest = within.filter((span) => span !== last);
  const [first] = rest;
  if (first === undefined) return `${subject}, but no client had acquired ${words.object}`;
  if (between.length === 0)
    return `${subject} although ${words.subject(first.source)} too, and there was no ${other} in between`;
  const count = between.length === 1 ? `only one ${other}` : `only ${between.length} ${other}s`;
  return `${subject}: that makes ${within.length} ${one}s since ${words.instant(Math.min(...within.map(({ source }) => source.invokedAt)))}, and ${count} can have come in between`;
}
