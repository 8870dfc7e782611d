/** The report header: the scenario's title and question, and the leading verdict. */
import { clipped } from '../../explain/base/printable.ts';
import type { RunResult } from '../../sim/run/result.ts';
import { failureText } from '../../explain/facts/headline.ts';
import { datedHeadline } from '../../explain/trace/dated-headline.ts';
import { locationOf } from '../../explain/base/source-location.ts';
import { isSuccess } from '../model/report.ts';
import { runStatus } from '../model/run-outline.ts';
import type { HtmlOptions } from './report.ts';
import { html, isolated, type Markup } from '../base/markup.ts';
import { withUnits } from '../../explain/base/quantity.ts';
import { withWritesReached } from '../views/writes-reached.ts';
import { outcomeMark, statusMark } from './status-mark.ts';

export function verdictHeader(result: RunResult, { index }: HtmlOptions): Markup {
  const summary = datedHeadline(result);
  const { status, verdict, sentence } = summary;
  const { expectation, scenario, title, question } = result;
  // An unexpected outcome is more important than the status, and nothing has held in a run without checks.
  const mark = expectation.met && result.verdicts.length > 0 ? statusMark(status) : outcomeMark(result);
  const expected =
    expectation.checks?.length === 0 && !expectation.allowed ? 'every check holds' : `the run ${expectation.text}`;
  // The scenario's question and its load belong to its ordinary runs.
  const isExperiment = result.experiment !== undefined;
  const place = status === 'violated' ? result.evidence?.focus : undefined;
  const diagnosis = result.evidence?.proof?.experiment.diagnosis;
  return html`<header
    class="run-header is-${isSuccess(runStatus(result)) || status === 'undecided' ? status : 'violated'}"
  >
    <div class="row">
      <h1>${isolated(title ?? scenario)}</h1>
      <p class="origin">
        ${title !== undefined && html`<code>${isolated(scenario)}</code>`}
        ${index !== undefined && html`<a href="${index}">all runs</a>`}
      </p>
    </div>
    ${!isExperiment && html`<p class="question">${isolated(question)}</p>`}
    <div class="outcome">
      <div class="row">
        <p id="verdict">
          ${mark} ${verdict !== undefined && html`<strong>${isolated(diagnosis ?? verdict.check)}</strong>`}
          <span class="quiet">${withWritesReached(failureText(summary), isExperiment ? [] : result.sessions)}</span>
          ${place !== undefined && html`<span class="quiet">near <code>${isolated(locationOf(place))}</code></span>`}
          ${result.hasVariedTiming && html`<span class="quiet">with varied timing</span>`}
        </p>
        <p class="expectation" title="expected: ${clipped(expected)}">
          ${expectation.met ? outcomeMark(result) : html`<span class="quiet">expected: ${isolated(expected)}</span>`}
        </p>
      </div>
      <div title="${clipped(withUnits(verdict?.witness?.sentence ?? sentence))}">
        <p class="sentence">${isolated(withUnits(sentence))}</p>
      </div>
    </div>
  </header>`;
}
