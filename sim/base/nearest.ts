/** "Did you mean" suggestions for misspelt names. */

/** Returns the edit distance: insertions, deletions, substitutions and transpositions (optimal string alignment). */
function distance(a: string, b: string): number {
  let beforeLast: number[] = [];
  let last = Array.from({ length: b.length + 1 }, (_, j) => j);
  for (let i = 1; i <= a.length; i++) {
    const row = [i];
    for (let j = 1; j <= b.length; j++) {
      const same = a[i - 1] === b[j - 1] ? 0 : 1;
      let best = Math.min((last[j] as number) + 1, (row[j - 1] as number) + 1, (last[j - 1] as number) + same);
      if (i > 1 && j > 1 && a[i - 1] === b[j - 2] && a[i - 2] === b[j - 1]) {
        best = Math.min(best, (beforeLast[j - 2] as number) + 1);
      }
      row.push(best);
    }
    beforeLast = last;
    last = row;
  }
  return last[b.length] as number;
}

/**
 * Returns the known name that is closest to `given`, or the first of them in a tie. Returns undefined if every name
 * needs more edits than a third of the length of `given`. Two edits are always allowed. `longest` bounds that length,
 * because the cost is quadratic.
 */
export function nearest(given: string, known: readonly string[], longest = 64): string | undefined {
  if (given.length > longest) return undefined;
  let best: string | undefined;
  let least = Math.max(2, Math.floor(given.length / 3)) + 1;
  for (const name of known) {
    const edits = distance(given.toLowerCase(), name.toLowerCase());
    if (edits < least) [best, least] = [name, edits];
  }
  return best;
}

/** Returns a suffix for an error message, such as `; did you mean "n1"?`, or an empty string. */
export function hint(given: unknown, known: readonly string[], longest?: number): string {
  const close = typeof given === 'string' ? nearest(given, known, longest) : undefined;
  return close === undefined || close === given ? '' : `; did you mean ${JSON.stringify(close)}?`;
}
