/** An estimate on the terminal: each number with the way to it, and beside it what a run had. */
import { textTable } from './text-table.ts';

interface Step {
  readonly name: string;
  readonly text: string;
  readonly formula: string;
  readonly measured?: { readonly text: string };
}

export function estimateText(steps: readonly Step[]): string {
  const isMeasured = steps.some(({ measured }) => measured !== undefined);
  return textTable(
    ['what', 'number', ...(isMeasured ? ['measured'] : []), 'made of'],
    steps.map(({ name, text, measured, formula }) => [
      name,
      text,
      ...(isMeasured ? [measured?.text ?? ''] : []),
      formula,
    ]),
    4,
  );
}
