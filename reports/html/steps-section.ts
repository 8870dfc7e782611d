/** The report section with the numbered steps. Each step is a button that jumps to the same number in the diagram. */
import type { RunResult } from '../../sim/run/result.ts';
import { html, isolated, type Markup } from '../base/markup.ts';
import { instant } from '../base/quantity.ts';
import type { Step } from '../analysis/steps.ts';

export function stepsSection(result: RunResult, steps: readonly Step[]): Markup {
  const items = steps.map(
    (step) =>
      html`<li class="step is-${step.kind}">
        <button type="button" data-step="${step.number}">
          <span class="badge">${step.number}</span><time>${instant(step.at)}</time
          ><span class="what">${isolated(step.text)}</span>
        </button>
      </li> `,
  );
  return html`<section id="steps" aria-labelledby="steps-title">
    <h2 id="steps-title">What happened</h2>
    <p class="question">${isolated(result.question)}</p>
    <ol class="steps">
      ${items}
    </ol>
  </section>`;
}
