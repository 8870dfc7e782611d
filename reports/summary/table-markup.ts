/** Renders a table of the summary as HTML, for reports and the workbench. */
import { framedTable, numeric } from '../base/html-table.ts';
import { html, isolated, type Markup } from '../base/markup.ts';
import type { SummaryTable } from './tables.ts';

export function summaryTable({ header: [title = '', ...header], rows, notes }: SummaryTable): Markup {
  if (rows.length === 0) return html``;
  const body = rows.map(
    ([name = '', ...cells]) =>
      html`<tr>
        <th scope="row">${isolated(name)}</th>
        ${cells.map((cell) => html`<td class="number">${cell}</td>`)}
      </tr>`,
  );
  return html`${framedTable([title, ...header.map(numeric)], body, 'compact')}
    <div class="quiet notes">${notes.map((note) => html`<p>${isolated(note)}</p>`)}</div>`;
}
