/** Formats the scores of the corpus. */
import { columns } from '../columns.ts';
import type { Score } from './score.ts';

export interface MeasuredRun extends Score {
  readonly lines: number;
}

function totals(runs: readonly MeasuredRun[]): string[] {
  const required = runs.reduce((sum, run) => sum + run.required, 0);
  const shown = required - runs.flatMap(({ missing }) => missing).length;
  const complete = runs.filter(({ missing }) => missing.length === 0).length;
  const lines = runs.map((run) => run.lines).sort((a, b) => a - b);
  const median = (lines[(lines.length - 1) >> 1]! + lines[lines.length >> 1]!) / 2;
  return [`${shown}/${required}`, `${complete}/${runs.length}`, String(median)];
}

function missingText(runs: readonly MeasuredRun[]): string {
  const names = runs.flatMap(({ missing }) => missing);
  return [...new Set(names)].map((name) => `${name} (${names.filter((one) => one === name).length})`).join('; ');
}

export const scoreTable = (cases: ReadonlyMap<string, readonly MeasuredRun[]>): string =>
  columns(
    [
      ['case', 'events shown', 'complete runs', 'median lines', 'missing (runs)'],
      ...[...cases].map(([name, runs]) => [name, ...totals(runs), missingText(runs)]),
      ['total', ...totals([...cases.values()].flat())],
    ],
    new Set([0, 4]),
  );
