/** The report section with the numbered steps. Each step is a button that jumps to the same number in the diagram. */
import { html, isolated, type Markup, withCode } from '../base/markup.ts';
import { instant } from '../../explain/base/quantity.ts';
import type { Step } from '../../explain/trace/steps.ts';
import { stepStyle } from './step-style.ts';

export function stepsSection(steps: readonly Step[]): Markup {
  const items = steps.map(
    (step) =>
      html`<li class="step is-${stepStyle(step, steps)}">
        <button type="button" data-step="${step.number}">
          <span class="badge">${step.number}</span><time>${instant(step.at)}</time
          ><span class="what">${withCode(step.text)}${annotations(step)}</span>
        </button>
        ${
          step.payload !== undefined &&
          html`<details>
            <summary>payload</summary>
            <code>${step.payload}</code>
          </details>`
        }
      </li> `,
  );
  const hasAsides = steps.some((step) => stepStyle(step, steps) === 'aside');
  return html`<section id="steps" aria-labelledby="steps-title">
    <div class="row">
      <h2 id="steps-title">What happened</h2>
      ${hasAsides && html`<p class="steps-key is-aside"><span class="badge"></span> concurrent or later</p>`}
    </div>
    <ol class="steps">
      ${items}
    </ol>
  </section>`;
}

const annotations = ({ isDecisive, source, changes = [] }: Step): readonly (Markup | '')[] => [
  isDecisive ? html` <strong class="decisive">point of no return</strong>` : '',
  source === undefined ? '' : html` <small class="quiet">${isolated(source)}</small>`,
  ...changes.map((change) => html`<span class="change">${withCode(change)}</span>`),
];
