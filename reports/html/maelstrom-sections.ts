/** The report sections of a Maelstrom test: its metrics, and the stderr of each node. */
import { clipped, untabbed } from '../../explain/base/printable.ts';
import type { RunResult } from '../../sim/run/result.ts';
import type { PrintedLine } from '../../sim/world/recording/output.ts';
import { maelstromMetrics } from '../views/maelstrom-metrics.ts';
import { html, type Markup } from '../base/markup.ts';
import { counted, instant } from '../../explain/base/quantity.ts';
import { table } from '../base/html-table.ts';

export function maelstromSection(result: RunResult): Markup | '' {
  const rows = maelstromMetrics(result).map(({ name, value, meaning }) => [
    name,
    value.replaceAll(/(?<!·) /g, '\u00a0'),
    meaning,
  ]);
  if (rows.length === 0) return '';
  return html`<section id="maelstrom" aria-labelledby="maelstrom-title">
    <h2 id="maelstrom-title">Maelstrom metrics</h2>
    ${table(['metric', 'value', 'meaning'], rows)}
  </section>`;
}

/** The number of lines shown for each node, and their maximum length. */
const MAX_LINES = 200;
const LONGEST_LINE = 500;
/** With more lines than this in total, the nodes start collapsed. */
const MAX_OPEN = 30;

export function stderrSection({ output, nodes }: RunResult): Markup {
  const { lines = [], omitted = 0 } = output ?? {};
  const byNode = nodes.map(({ id }) => [id, lines.filter(({ node }) => node === id)] as const);
  const isCut = omitted > 0 || byNode.some(([, own]) => own.length > MAX_LINES);
  const remark = isCut
    ? 'These are the most recent lines. For earlier ones, search the events for “stderr”, or run with --log-stderr.'
    : 'To see these lines between the messages, search the events for a node’s name.';
  return html`<section id="programs" aria-labelledby="programs-title">
    <h2 id="programs-title">Each node’s stderr</h2>
    <p class="quiet">${lines.length === 0 ? 'No node wrote to stderr.' : remark}</p>
    ${byNode.map(([id, own]) => (own.length === 0 ? '' : nodeLog(id, own.slice(-MAX_LINES), lines.length <= MAX_OPEN)))}
  </section>`;
}

function nodeLog(node: string, lines: readonly PrintedLine[], isOpen: boolean): Markup {
  const rows = lines.map(({ at, text }) => [instant(at), html`<code>${clipped(untabbed(text), LONGEST_LINE)}</code>`]);
  return html`<details ${isOpen && html`open`}>
    <summary>${node}: ${counted(lines.length, 'line')}</summary>
    ${table(['at', 'line'], rows, 'compact')}
  </details>`;
}
