/**
 * The report section that explains a violation with client operations: the valid prefix, the first invalid operation
 * and the reason.
 */
import { framedTable, numeric } from '../base/html-table.ts';
import type { Edge } from '../../sim/check/core/verdict.ts';
import type { Operation } from '../../sim/history/operation.ts';
import type { RunResult } from '../../sim/run/result.ts';
import { html, isolated, type Markup } from '../base/markup.ts';
import {
  explainOperations,
  type OperationExplanation,
  type OperationRole,
  type ExplainedOperation,
} from '../../explain/facts/operation-explanation.ts';
import { formatResponse, formatRequest } from '../../explain/base/operation-text.ts';
import { counted, instant } from '../../explain/base/quantity.ts';
import { operationsFigure } from './operations-chart.ts';

const MAX_EDGES = 40;
/** A table with more rows is collapsed, because the chart shows the same data. */
const MAX_UNFOLDED = 12;

export function operationsSection(result: RunResult): Markup | string {
  const stories = explainOperations(result);
  if (stories.length === 0) return '';
  return html`<section id="operations" aria-labelledby="operations-title">
    <h2 id="operations-title">Client operations</h2>
    ${stories.map((story) => storyPart(result, story, stories.length > 1))}
  </section>`;
}

function storyPart(result: RunResult, story: OperationExplanation, named: boolean): Markup {
  const edges = result.verdicts.find(({ check }) => check === story.check)?.witness?.edges ?? [];
  return html`<div class="story">
    ${named ? html`<h3>${isolated(story.check)}</h3>` : ''}
    <dl class="reasons">
      ${story.lines.map(
        ([name, text]) =>
          html`<div>
            <dt>${name}</dt>
            <dd>${isolated(text)}</dd>
          </div>`,
      )}
    </dl>
    <div class="table-frame" tabindex="0" role="group" aria-label="Operations over time">
      ${operationsFigure(result, story)}
    </div>
    <ul class="legend keys-of-operations">
      ${keysOf(story).map(([name, text]) => html`<li><span class="key ${name}"></span>${text}</li>`)}
    </ul>
    ${operationsTable(story)} ${edgeList(edges, result.operations)}
  </div>`;
}

/** Returns the legend entries that apply to this chart. */
function keysOf({ bars, words }: OperationExplanation): (readonly [name: string, text: string])[] {
  const has = (standing: OperationRole): boolean => bars.some((bar) => bar.standing === standing);
  return [
    ...(has('illegal') ? [['illegal', words.illegal] as const] : []),
    ...(has('evidence') ? [['evidence', words.evidence] as const] : []),
    ...(has('legal') ? [['legal', words.legal] as const] : []),
    ...(bars.some(({ point }) => point !== undefined) ? [['point', 'possible linearization point'] as const] : []),
    ...(bars.some(({ certain }) => !certain) ? [['uncertain', 'may have taken effect'] as const] : []),
  ];
}

function operationsTable({ bars, omitted, words }: OperationExplanation): Markup {
  // Valid operations appear only in the chart.
  const shown = bars.filter(({ standing }) => standing !== 'legal');
  const times = ['invoked', 'completed'].map(numeric);
  const heads = [numeric('id'), 'client', 'request', 'response', 'server', ...times, 'took effect', 'role'];
  const rows = shown.map((bar) => operationRow(bar, words));
  const table = framedTable(heads, rows, 'compact');
  const rest = omitted > 0 ? html`<p class="quiet hint">${counted(omitted, 'more operation')} in report.json.</p>` : '';
  if (shown.length <= MAX_UNFOLDED && shown.some(({ standing }) => standing !== 'beside')) return html`${table}${rest}`;
  return html`<details>
      <summary>Show ${counted(shown.length, 'operation')} as a table</summary>
      ${table}
    </details>
    ${rest}`;
}

const operationRow = ({ op, certain, standing }: ExplainedOperation, words: OperationExplanation['words']): Markup =>
  html`<tr>
    <td class="number">${op.id}</td>
    <th scope="row">${isolated(op.client)}</th>
    <td>${isolated(formatRequest(op))}</td>
    <td>${isolated(formatResponse(op))}</td>
    <td>${isolated(op.node ?? '–')}</td>
    <td class="number">${instant(op.invokedAt)}</td>
    <td class="number">${instant(op.completedAt)}</td>
    <td>${certain ? 'certainly' : 'possibly'}</td>
    <td>${standing === 'illegal' ? '✗ ' : ''}${words[standing]}</td>
  </tr> `;

function edgeList(edges: readonly Edge[], operations: readonly Operation[]): Markup | string {
  if (edges.length === 0) return '';
  const name = (id: number): string => {
    const op = operations[id];
    return op === undefined ? `operation ${id}` : `${op.client} ${formatRequest(op)}`;
  };
  const items = edges
    .slice(0, MAX_EDGES)
    .map(
      ({ before, after, reason }) =>
        html`<li>
          ${isolated(name(before))} <span class="quiet">must come before</span> ${isolated(name(after))}<span
            class="quiet"
            >: ${isolated(reason)}</span
          >
        </li> `,
    );
  return html`<h3>Why no valid order exists</h3>
    <ul class="edges">
      ${items}
    </ul>`;
}
