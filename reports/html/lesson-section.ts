/** The report section with the scenario's own explanation, and the scenarios that fix it or that it fixes. */
import type { RunResult } from '../../sim/run/result.ts';
import { html, isolated, type Markup, withCode } from '../base/markup.ts';
import type { HtmlOptions } from './report.ts';

export function lessonSection(result: RunResult, { related = {}, contrast }: HtmlOptions): Markup | '' {
  const { fixedBy = [], fixes = [], expectation } = result;
  // The explanation describes the expected outcome.
  const explanation = expectation.met ? result.explanation : undefined;
  if (explanation === undefined && fixedBy.length + fixes.length === 0) return '';
  const reference = (name: string): Markup => {
    const target = Object.hasOwn(related, name) ? related[name] : undefined;
    if (target !== undefined && 'url' in target) return html`<dd><a href="${target.url}">${isolated(name)}</a></dd>`;
    return html`<dd><code>${isolated(target?.command ?? name)}</code></dd>`;
  };
  const group = (term: string, names: readonly string[]): Markup | false =>
    names.length > 0 &&
    html`<div>
      <dt>${term}</dt>
      ${names.map(reference)}
    </div>`;
  return html`<section id="lesson" aria-label="Explanation">
    ${contrast?.checks.map(
      ({ check, here, there }) =>
        html`<p class="contrast">
          <strong>${isolated(check)}</strong>
          <span><span class="good">✓ Here:</span> ${withCode(here)}</span>
          <span><span class="bad">✗ ${isolated(contrast.scenario)}:</span> ${withCode(there)}</span>
        </p>`,
    )}
    ${explanation !== undefined && html`<p><strong>Why.</strong> ${withCode(explanation)}</p>`}
    ${fixedBy.length + fixes.length > 0 && html`<dl>${group('Fixed by', fixedBy)}${group('Fixes', fixes)}</dl>`}
  </section>`;
}
