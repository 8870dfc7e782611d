/** The summary of a run: client groups, components, the bottleneck and the warnings. */
import { runOutline } from '../model/run-outline.ts';
import { warningText } from '../model/warning-sections.ts';
import { summaryTable } from '../summary/table-markup.ts';
import type { RunResult } from '../../sim/run/result.ts';
import { html, isolated, withCode, type Markup } from '../base/markup.ts';
import { ledgerTable } from '../summary/ledger-table.ts';
import { summariseLoad } from '../summary/run-summary.ts';
import { clientTable, componentTable, formatBottleneck, formatSpan, resourceTable } from '../summary/tables.ts';

export function summarySection(result: RunResult): Markup {
  const summary = summariseLoad(result);
  const { clients, load } = summary;
  const warnings = runOutline({ result }).warnings.map(
    (one) => html`<p class="warning">${withCode(warningText(one))}</p>`,
  );
  if (clients.length === 0)
    return html`${warnings.length > 0 && html`<section aria-label="Warnings">${warnings}</section>`}`;
  return html`<section id="run-summary" aria-labelledby="run-summary-title">
    <h2 id="run-summary-title">Summary</h2>
    <p class="quiet remark">
      Clients offered load ${formatSpan(load)}. Latencies are those of successful requests, from their intended start.
      ${clients.some(({ recovery }) => recovery?.longestOutageUs !== undefined) && html`The outage is the longest one.`}
    </p>
    ${summaryTable(clientTable(summary))} ${summaryTable(resourceTable(summary))} ${summaryTable(ledgerTable(summary))}
    ${warnings}
  </section>`;
}

export function loadSection(result: RunResult): Markup {
  const summary = summariseLoad(result);
  const { clients, bottleneck } = summary;
  if (clients.length === 0) return html``;
  return html`<section id="load" aria-label="Load of the components">
    ${bottleneck !== undefined && html`<p><strong>Bottleneck:</strong> ${isolated(formatBottleneck(bottleneck))}</p>`}
    ${summaryTable(componentTable(summary))}
  </section>`;
}
