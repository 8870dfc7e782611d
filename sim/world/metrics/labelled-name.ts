/** Parses metric names with Prometheus-style labels: `orders{country="de"}`. */

export type MeasureLabels = readonly (readonly [label: string, value: string])[];

export interface LabelledName {
  readonly name: string;
  readonly labels: MeasureLabels;
}

const FORM = /^([^{}]+)\{(.+)\}$/s;
const LABEL = /\s*([a-zA-Z_]\w*)=("(?:[^"\\]|\\.)*")\s*(?:,|$)/y;

/** Splits a metric name into its base name and labels. Returns undefined if it has no well-formed labels. */
export function labelledName(text: string): LabelledName | undefined {
  if (!text.endsWith('}')) return undefined;
  const [, name, inside] = FORM.exec(text) ?? [];
  if (name === undefined || inside === undefined) return undefined;
  const labels: (readonly [string, string])[] = [];
  LABEL.lastIndex = 0;
  while (LABEL.lastIndex < inside.length) {
    const [, label, value] = LABEL.exec(inside) ?? [];
    if (label === undefined || value === undefined) return undefined;
    try {
      labels.push([label, JSON.parse(value) as string]);
    } catch {
      return undefined;
    }
  }
  return { name, labels };
}
