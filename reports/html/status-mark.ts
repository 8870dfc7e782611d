import type { Status } from '../../sim/check/core/verdict.ts';
import type { RunResult } from '../../sim/run/result.ts';
import { html, type Markup } from '../base/markup.ts';
import { markOfStatus } from '../model/report.ts';
import { runStatus } from '../model/run-outline.ts';
import { outcomeOf, warningsSuffix } from '../views/outcome.ts';

const MARKS: Readonly<Record<Status, readonly [symbol: string, word: string]>> = {
  held: ['✓', 'held'],
  violated: ['✗', 'violated'],
  undecided: ['?', 'undecided'],
};

/** Renders a status as a symbol, a word and a colour, so that it never relies on colour alone. */
export function statusMark(status: Status): Markup {
  const [symbol, word] = MARKS[status];
  return html`<span class="mark ${status}"><span aria-hidden="true">${symbol}</span> ${word}</span>`;
}

/** Renders the outcome of a run with the same symbol as the terminal. */
export function outcomeMark(result: RunResult): Markup {
  const outcome = outcomeOf(result) + warningsSuffix(result.review);
  const status = markOfStatus(runStatus(result));
  return html`<span class="mark ${status}"><span aria-hidden="true">${MARKS[status][0]}</span> ${outcome}</span>`;
}

/** Renders whether the scenario's expectation was met. */
export const expectationMark = (met: boolean): Markup =>
  met
    ? html`<span class="mark held"><span aria-hidden="true">✓</span> as expected</span>`
    : html`<span class="mark violated"><span aria-hidden="true">✗</span> unexpected results</span>`;
