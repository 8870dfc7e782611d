/** Prints a report as an HTML page without scripts. */
import { printable } from '../../explain/base/printable.ts';
import { withUnits } from '../../explain/base/quantity.ts';
import { framedTable, table } from '../base/html-table.ts';
import { html, isolated, type Markup } from '../base/markup.ts';
import { PLAIN } from '../base/paint.ts';
import { documentOf } from '../html/document.ts';
import { statusMark } from '../html/status-mark.ts';
import {
  documentSections,
  markOfStatus,
  type Block,
  type Report,
  type Section,
  type SourceRow,
} from '../model/report.ts';
import { warningsSuffix } from '../views/outcome.ts';
import { curveMarkup } from './curve.ts';
import { gridMarkup, LOCAL_FILE, overviewMarkup } from './overview.ts';
import { scaleMarkup } from './scale.ts';
import { stepLines } from './terminal.ts';

const codeMarkup = (lines: readonly string[]): Markup =>
  html`<pre class="replay regression"><code>${lines.map((line) => html`<span>${line}</span>`)}</code></pre>`;

const cellMarkup = (text: string): Markup =>
  text === 'held' || text === 'violated' ? statusMark(text) : isolated(text);

const anchoredRow = ([first = '', ...cells]: readonly string[], id = ''): Markup =>
  html`<tr id="${id}">
    <th scope="row">${isolated(first)}</th>
    ${cells.slice(0, -1).map((cell) => html`<td>${isolated(cell)}</td>`)}
    <td><code>${isolated(cells.at(-1) ?? '')}</code></td>
  </tr>`;

function sourceRow({ number, text, markedFrom }: SourceRow, i: number, rows: readonly SourceRow[]): Markup {
  const isAfterGap = i > 0 && rows[i - 1]?.number !== number - 1;
  const marked = markedFrom !== undefined && html`<mark>${text.slice(markedFrom)}</mark>`;
  return html`<code data-line="${number}" ${isAfterGap && html`class="after-gap"`}
    >${text.slice(0, markedFrom)}${marked}</code
  >`;
}

function blockMarkup(block: Block): Markup | readonly Markup[] {
  const label = block.label ? html`<span class="quiet">${block.label}:</span> ` : '';
  switch (block.style) {
    case 'text':
      return block.lines.map((line) => html`<p class="sentence">${isolated(withUnits(line))}</p>`);
    case 'literals':
      return block.lines.map((line) => html`<p>${label}<code>${isolated(line)}</code></p>`);
    case 'code':
      return html`${block.intro && html`<p>${label}${isolated(block.intro)}:</p>`}${codeMarkup(block.lines)}`;
    case 'source':
      return html`<h3>${isolated(block.label ?? '')}</h3>
        <pre class="listing">${block.rows.map(sourceRow)}</pre>`;
    case 'steps':
      return codeMarkup(stepLines(block.rows, PLAIN, Infinity));
    case 'rows':
      return codeMarkup(block.rows.map(([name, text]) => `${name.padEnd(8)} ${text}`));
    case 'table': {
      const anchored = block.ids?.map((id, i) => anchoredRow(block.rows[i] ?? [], id));
      if (anchored !== undefined) return html`<div class="triggers">${framedTable(block.heads, anchored)}</div>`;
      const rows = block.rows.map((cells) => cells.map(cellMarkup));
      return html`${block.curve && curveMarkup(block.curve)}${block.scales?.map(scaleMarkup)}${table(block.heads, rows)}`;
    }
    default:
      return block.lines.map(
        (line) => html`<p class="${block.style === 'caveats' && 'warning'}">${label}${isolated(line)}</p>`,
      );
  }
}

/** A folded finding still shows its heading and its message. Any other folded section shows only its heading. */
function sectionMarkup(section: Section, i: number, isFolded: boolean): Markup {
  const { kind, title, remarks = [], mark, page = '', id = `section-${i}`, blocks } = section;
  const name = LOCAL_FILE.test(page) ? html`<a href="${page}">${isolated(title)}</a>` : isolated(title);
  const heading = html`<h2 id="${id}">${kind === 'known' ? 'Known:' : mark && statusMark(mark)} ${name}</h2>`;
  const facts = remarks.length > 0 && html`<p class="quiet">${isolated(remarks.join(' · '))}</p>`;
  const parts = blocks.map(blockMarkup);
  let body = html`${heading} ${facts} ${parts.flat()}`;
  if (isFolded && kind === 'finding')
    body = html`${heading} ${facts} ${parts[0]}
      <details>
        <summary>Steps, faults and commands</summary>
        ${parts.slice(1).flat()}
      </details>`;
  else if (isFolded && blocks.length > 0)
    body = html`<details>
      <summary>${heading}</summary>
      ${facts} ${parts.flat()}
    </details>`;
  return html`<section class="${kind}" aria-labelledby="${id}">${body}</section>`;
}

/** A page with an overview opens on one screen. It never folds warnings, or the totals that qualify a result other than a failure. */
function startsFolded({ kind, mark, isOpen }: Section, { overview, outline }: Report): boolean {
  if (overview === undefined || kind === 'warnings' || isOpen) return false;
  return kind === 'totals' ? outline.status === 'failed' : kind !== 'other' || mark !== 'violated';
}

export function printPage(report: Report, style: string): string {
  const { status } = report.outline;
  const { overview } = report;
  const sections = documentSections(report, overview && ['totals', 'warnings', 'known', 'finding']);
  const body = html`<header class="verdict is-${markOfStatus(status)}">
      <h1>${isolated(report.title)}</h1>
      <p class="sentence mark ${markOfStatus(status)}">
        <strong>${status.toUpperCase()}</strong>${warningsSuffix(report.outline)}
        ${overview && html`<span class="question">${isolated(overview.question)}</span>`}
      </p>
      ${overview && html`<p class="quiet">${isolated(overview.totals.join(' · '))}</p>`}
    </header>
    <main class="search">
      ${overview && overviewMarkup(overview)}${sections.map((section, i) => sectionMarkup(section, i, startsFolded(section, report)))}${overview && gridMarkup(overview)}
    </main>`;
  return documentOf({ title: printable(`${report.title} · ${status}`), body, assets: { style } });
}
