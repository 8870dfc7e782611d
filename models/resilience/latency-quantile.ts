/**
 * A compact estimate of a recent latency quantile. It uses logarithmic buckets, sixteen per power of two (about 4%
 * wide). All counts are halved when their total reaches `MOST`, so old samples fade.
 */
import type { Micros } from '../../sim/index.ts';

export interface LatencyBuckets {
  /** The count in each bucket. */
  counts: number[];
  total: number;
}

const MOST = 1_000;
const FINE = 16;
/** About 18 minutes. Longer latencies are clamped to it. */
const LONGEST = 2 ** 30;

/** Returns the bucket of a latency: exact below 16 µs, and by the five leading bits above that. */
function bucketOf(latency: Micros): number {
  const value = Math.min(LONGEST, Math.max(0, Math.floor(latency)));
  if (value < FINE) return value;
  const shift = 27 - Math.clz32(value);
  return shift * FINE + (value >>> shift);
}

/** Returns the exclusive upper bound of a bucket. */
const upperEnd = (bucket: number): Micros =>
  bucket < FINE ? bucket + 1 : ((bucket % FINE) + FINE + 1) * (1 << (Math.floor(bucket / FINE) - 1));

export function noteLatency(buckets: LatencyBuckets, latency: Micros): void {
  const bucket = bucketOf(latency);
  while (buckets.counts.length <= bucket) buckets.counts.push(0);
  buckets.counts[bucket] = (buckets.counts[bucket] as number) + 1;
  buckets.total++;
  if (buckets.total < MOST) return;
  // Fractional counts are exact in binary, and keep a single slow sample from being forgotten immediately.
  buckets.counts = buckets.counts.map((count) => count / 2);
  buckets.total = buckets.counts.reduce((sum, count) => sum + count, 0);
}

/**
 * Returns the `share` quantile of the latencies, at most 7% too high, or undefined if there are fewer than `least`
 * samples.
 */
export function latencyQuantile(buckets: LatencyBuckets, share: number, least: number): Micros | undefined {
  if (buckets.total < least) return undefined;
  let below = 0;
  for (const [bucket, count] of buckets.counts.entries()) {
    below += count;
    if (below >= share * buckets.total) return upperEnd(bucket);
  }
  return undefined;
}
