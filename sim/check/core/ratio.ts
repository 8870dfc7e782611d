/** Formats ratios and compares them with thresholds. */

/** 99.9 / 100 is above 999 / 1000 in floating point. Ratios of request counts that differ at all differ by more than this. */
const ROUNDING = 1e-14;

/** Returns whether `value` is at least `threshold`, or above it if `exclusive` is set. */
export const reaches = (value: number, threshold: number, exclusive = false): boolean =>
  exclusive ? value > threshold + ROUNDING : value >= threshold - ROUNDING;

export const percentText = (share: number): string => `${Number((100 * share).toFixed(3))} %`;

/** The number of operations that the witness of an SLO lists. */
export const WITNESS_SIZE = 20;

/** Returns the error code of the first request that has one, as a fact of a witness. */
export function firstErrorOf(requests: readonly { readonly error?: string | undefined }[]): {
  readonly error?: string;
} {
  const [error] = requests.flatMap((one) => one.error ?? []);
  return error === undefined ? {} : { error };
}
