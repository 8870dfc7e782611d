/** Estimates a quantile from cumulative histogram buckets, for `histogram_quantile`. */

export interface Bucket {
  readonly upTo: number;
  /** The cumulative count, which includes all lower buckets. */
  readonly count: number;
}

/**
 * Interpolates linearly within a bucket, where the lowest starts at 0. A quantile in the `+Inf` bucket gives the
 * highest finite bound. Returns NaN if there are no observations or no `+Inf` bucket.
 */
export function bucketQuantile(q: number, unsorted: readonly Bucket[]): number {
  if (Number.isNaN(q)) return q;
  if (q < 0 || q > 1) return q < 0 ? -Infinity : Infinity;
  const buckets = merged(unsorted);
  const all = buckets.at(-1);
  if (buckets.length < 2 || all?.upTo !== Infinity || !(all.count > 0)) return Number.NaN;
  const rank = q * all.count;
  const found = buckets.findIndex(({ count }) => count >= rank);
  const bucket = buckets[found] as Bucket;
  const below = buckets[found - 1];
  if (bucket === all) return (below as Bucket).upTo;
  if (below === undefined && bucket.upTo <= 0) return bucket.upTo;
  const { upTo: from, count } = below ?? { upTo: 0, count: 0 };
  return from + (bucket.upTo - from) * ((rank - count) / (bucket.count - count));
}

/**
 * Sorts the buckets and merges equal bounds. Counts are forced to be monotonic, because buckets from different scrapes
 * can be inconsistent.
 */
function merged(buckets: readonly Bucket[]): readonly Bucket[] {
  const counts = new Map<number, number>();
  for (const { upTo, count } of [...buckets].sort((a, b) => a.upTo - b.upTo)) {
    counts.set(upTo, (counts.get(upTo) ?? 0) + count);
  }
  let most = -Infinity;
  return [...counts].map(([upTo, count]) => ({ upTo, count: (most = Math.max(most, count)) }));
}
