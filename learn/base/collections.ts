/** Grouping and summarising lists of any length. */

/** Returns the groups, the largest first. */
export const largestGroups = <T, K>(items: Iterable<T>, keyOf: (item: T) => K): [K, T[]][] =>
  [...Map.groupBy(items, keyOf)].sort((a, b) => b[1].length - a[1].length);

export const sumOf = <T>(items: readonly T[], amountOf: (item: T) => number): number =>
  items.reduce((sum, item) => sum + amountOf(item), 0);

export const countOf = <T>(items: readonly T[], matches: (item: T) => boolean): number =>
  sumOf(items, (item) => Number(matches(item)));

/** Returns a function that gives the quantiles of the values by nearest rank, or 0 if there are none. */
export function quantilesOf(values: readonly number[]): (fraction: number) => number {
  const sorted = Float64Array.from(values).sort();
  return (fraction) => sorted[Math.max(0, Math.ceil(fraction * sorted.length) - 1)] ?? 0;
}

export const medianOf = (values: readonly number[]): number => quantilesOf(values)(0.5);

const MAX_NAMES = 5;

/** Lists the first few names, and counts the rest. */
export const listed = (names: readonly string[]): string =>
  `${names.slice(0, MAX_NAMES).join(', ')}${names.length > MAX_NAMES ? ` and ${names.length - MAX_NAMES} more` : ''}`;
