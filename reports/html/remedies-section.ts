/** The changes under which the checks of a design held. If the report can replay its run, each can be applied. */
import type { Price, Remedies } from '../../sim/internal.ts';
import { html, isolated, withCode, type Markup } from '../base/markup.ts';
import { REMEDIES_HEADING, remedyDetails, remedyOption, remedyTrials } from '../summary/remedy-text.ts';

export function remediesSection(found: Remedies): Markup {
  const items = found.remedies.map(
    (remedy) =>
      html`<li>
        <code>${isolated(remedyOption(remedy))}</code>
        <button type="button" data-param="${remedy.param}" data-value="${remedy.value}" hidden>Apply</button>
        ${remedyDetails(remedy, found.before as Price).map((text) => html`<p>${withCode(text)}</p>`)}
      </li>`,
  );
  return html`<section id="remedies" aria-labelledby="remedies-title">
    <h2 id="remedies-title">${REMEDIES_HEADING}${items.length === 0 && ': none'}</h2>
    ${
      items.length > 0 &&
      html`<ol>
        ${items}
      </ol>`
    }
    <p class="quiet">${remedyTrials(found).join(' ')}</p>
  </section>`;
}
