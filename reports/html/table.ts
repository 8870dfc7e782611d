import { html, type Markup } from '../base/markup.ts';

/** Renders a table whose first column holds the row headings. Returns empty markup if there are no rows. */
export function table(
  heads: readonly string[],
  rows: readonly (readonly (Markup | string)[])[],
  style?: 'compact',
): Markup {
  if (rows.length === 0) return html``;
  return html`<div class="table-frame" tabindex="0">
    <table${style !== undefined && html` class="${style}"`}>
      <thead>
        <tr>
          ${heads.map((head) => html`<th scope="col">${head}</th>`)}
        </tr>
      </thead>
      <tbody>
        ${rows.map(
          ([first = '', ...cells]) =>
            html`<tr>
              <th scope="row">${first}</th>
              ${cells.map((cell) => html`<td>${cell}</td>`)}
            </tr>`,
        )}
      </tbody>
    </table>
  </div>`;
}
