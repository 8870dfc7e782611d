/** What nodes have come to by the end of a run, for people. */
import type { RunResult } from '../../sim/run/result.ts';
import { grouped } from '../base/quantity.ts';

export interface NodeFigures {
  readonly node: string;
  /** In the order of their names. */
  readonly figures: readonly (readonly [name: string, value: string])[];
}

export function nodeFigures({ metrics }: Pick<RunResult, 'metrics'>): readonly NodeFigures[] {
  const nodes = new Map<string, [string, string][]>();
  for (const { scope, name, value } of metrics.figures ?? []) {
    const figures = nodes.get(scope) ?? [];
    nodes.set(scope, figures);
    figures.push([name, value === null ? 'unknown' : figureText(value)]);
  }
  return [...nodes].map(([node, figures]) => ({ node, figures }));
}

/** Three digits; all of a large number's. */
const figureText = (value: number): string =>
  Math.abs(value) >= 1_000 ? grouped(Math.round(value)) : String(Number(value.toPrecision(3)));
