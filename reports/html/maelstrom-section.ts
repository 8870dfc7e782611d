/** The report section with the metrics of a Maelstrom test. */
import type { RunResult } from '../../sim/run/result.ts';
import { maelstromMetrics } from '../analysis/maelstrom-metrics.ts';
import { html, type Markup } from '../base/markup.ts';
import { table } from './table.ts';

export function maelstromSection(result: RunResult): Markup | '' {
  const rows = maelstromMetrics(result).map(({ name, value, meaning }) => [name, value, meaning]);
  if (rows.length === 0) return '';
  return html`<section id="maelstrom" aria-labelledby="maelstrom-title">
    <h2 id="maelstrom-title">Maelstrom metrics</h2>
    ${table(['metric', 'value', 'meaning'], rows)}
  </section>`;
}
