/** Descriptive statistics of samples. */

export type Samples = ArrayLike<number> & Iterable<number>;

/** Returns the mean, or 0 without samples. */
export function mean(samples: Samples): number {
  let sum = 0;
  for (const one of samples) sum += one;
  return samples.length === 0 ? 0 : sum / samples.length;
}

/** Returns the sample variance, or 0 for fewer than two samples. */
export function variance(samples: Samples): number {
  const centre = mean(samples);
  let sum = 0;
  for (const one of samples) sum += (one - centre) * (one - centre);
  return samples.length < 2 ? 0 : sum / (samples.length - 1);
}

/** Returns a copy in ascending order. */
export const ascending = (samples: Samples): Float64Array => Float64Array.from(samples).sort();

/** Returns a quantile of ascending samples with linear interpolation, or 0 without samples. */
export function quantile(sorted: Samples, fraction: number): number {
  const at = Math.min(1, Math.max(0, fraction)) * (sorted.length - 1);
  const below = sorted[Math.floor(at)] ?? 0;
  return below + ((sorted[Math.ceil(at)] ?? 0) - below) * (at - Math.floor(at));
}
