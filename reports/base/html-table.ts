import { html, type Markup } from './markup.ts';

/** The title of a column, or its heading cell. */
type Heading = string | Markup;

/** Renders the heading of a right-aligned column. */
export const numeric = (title: string): Markup => html`<th scope="col" class="number">${title}</th>`;

/** Renders `<tr>` elements as a table, in a frame that the keyboard can scroll. */
export const framedTable = (heads: readonly Heading[], rows: readonly Markup[], style?: 'compact'): Markup =>
  html`<div class="table-frame" tabindex="0">
    <table${style !== undefined && html` class="${style}"`}>
      <thead>
        <tr>
          ${heads.map((head) => (typeof head === 'string' ? html`<th scope="col">${head}</th>` : head))}
        </tr>
      </thead>
      <tbody>
        ${rows}
      </tbody>
    </table>
  </div>`;

type Cells = readonly (Markup | string)[];

const row = ([first = '', ...cells]: Cells): Markup =>
  html`<tr>
    <th scope="row">${first}</th>
    ${cells.map((cell) => html`<td>${cell}</td>`)}
  </tr>`;

/** Renders a table whose first column holds the row headings. Returns empty markup if there are no rows. */
export const table = (heads: readonly string[], rows: readonly Cells[], style?: 'compact'): Markup =>
  rows.length === 0 ? html`` : framedTable(heads, rows.map(row), style);
