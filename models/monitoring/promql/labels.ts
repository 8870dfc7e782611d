/** The label set that identifies a series, sorted by name. A label with an empty value is omitted. */

export type Labels = readonly (readonly [name: string, value: string])[];

/** The label that holds a metric's name. */
export const NAME = '__name__';

const byCodeUnit = (a: string, b: string): number => (a < b ? -1 : a > b ? 1 : 0);

/** Builds a label set. If a name is repeated, the last value wins. */
export function labelsOf(entries: Iterable<readonly [string, string]>): Labels {
  return [...new Map(entries)].filter(([, value]) => value !== '').sort(([a], [b]) => byCodeUnit(a, b));
}

/** Returns the value of a label, or `''` if it is absent. */
export const labelIn = (labels: Labels, name: string): string => labels.find(([own]) => own === name)?.[1] ?? '';

export const withoutLabels = (labels: Labels, names: readonly string[]): Labels =>
  labels.filter(([name]) => !names.includes(name));

export const onlyLabels = (labels: Labels, names: readonly string[]): Labels =>
  labels.filter(([name]) => names.includes(name));

/** Returns a string that is equal for equal label sets. */
export const keyOf = (labels: Labels): string => JSON.stringify(labels);

/** Formats a series in Prometheus notation, such as `requests_total{instance="s1"}`. */
export function labelsText(labels: Labels): string {
  const own = withoutLabels(labels, [NAME]).map(([name, value]) => `${name}=${JSON.stringify(value)}`);
  return `${labelIn(labels, NAME)}${own.length === 0 ? '' : `{${own.join(', ')}}`}`;
}
