/** Formats the scores of the corpus. */
import { columns } from '../columns.ts';
import type { Score } from './score.ts';

export interface MeasuredRun extends Score {
  readonly steps: number;
  readonly lines: number;
}

function median(values: readonly number[]): string {
  const sorted = values.toSorted((a, b) => a - b);
  return String((sorted[(sorted.length - 1) >> 1]! + sorted[sorted.length >> 1]!) / 2);
}

function totals(runs: readonly MeasuredRun[]): string[] {
  const required = runs.reduce((sum, run) => sum + run.required, 0);
  const shown = required - runs.flatMap(({ missing }) => missing).length;
  const complete = runs.filter(({ missing }) => missing.length === 0).length;
  const sizes = [runs.map(({ steps }) => steps), runs.map(({ lines }) => lines)];
  return [`${shown}/${required}`, `${complete}/${runs.length}`, ...sizes.map(median)];
}

function missingText(runs: readonly MeasuredRun[]): string {
  const names = runs.flatMap(({ missing }) => missing);
  return [...new Set(names)].map((name) => `${name} (${names.filter((one) => one === name).length})`).join('; ');
}

export const scoreTable = (cases: ReadonlyMap<string, readonly MeasuredRun[]>): string =>
  columns(
    [
      ['case', 'events shown', 'complete runs', 'median steps', 'median lines', 'missing (runs)'],
      ...[...cases].map(([name, runs]) => [name, ...totals(runs), missingText(runs)]),
      ['total', ...totals([...cases.values()].flat())],
    ],
    new Set([0, 5]),
  );
