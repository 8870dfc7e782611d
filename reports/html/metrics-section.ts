/**
 * The report section for latency, throughput and queue lengths. The table is static HTML, and the script draws the
 * charts.
 */
import type { RunResult } from '../../sim/run/result.ts';
import { latencyTable, type LatencyRow } from '../views/charts.ts';
import { html, isolated, type Markup } from '../base/markup.ts';
import { nodeMetricRows } from '../views/node-metrics-table.ts';
import { grouped, length } from '../../explain/base/quantity.ts';
import { statesSection } from './states-section.ts';
import { framedTable, numeric, table } from '../base/html-table.ts';

const HEADS = ['operation', ...['ok', 'rejected', 'unknown', 'p50', 'p95', 'p99', 'max'].map(numeric)];

export function metricsSection(result: RunResult): Markup {
  if (result.operations.length === 0) {
    return html`<section id="measures" aria-labelledby="measures-title">
      <h2 id="measures-title">Latency and throughput</h2>
      <p class="quiet">No client recorded operations.</p>
      ${statesSection(result)}
      <div id="charts" class="charts"></div>
      ${nodeMetricsTable(result)}
    </section>`;
  }
  return html`<section id="measures" aria-labelledby="measures-title">
    <h2 id="measures-title">Latency and throughput</h2>
    ${statesSection(result)}
    <div id="charts" class="charts"></div>
    ${framedTable(HEADS, latencyTable(result.operations).map(row), 'compact')} ${nodeMetricsTable(result)}
  </section>`;
}

/** Renders the final metrics of each node. */
const nodeMetricsTable = (result: RunResult): Markup =>
  table(
    ['node', 'metric', 'final value'],
    nodeMetricRows(result).flatMap(({ node, metrics }) =>
      metrics.map(([name, value]) => [isolated(node), isolated(name), value]),
    ),
  );

function row({ f, ok, fail, info, p50, p95, p99, max }: LatencyRow): Markup {
  const times = [p50, p95, p99, max].map((us) => (ok === 0 ? '–' : length(Math.round(us))));
  const cells = [ok, fail, info].map(grouped).concat(times);
  return html`<tr>
    <th scope="row">${isolated(f)}</th>
    ${cells.map((cell) => html`<td class="number">${cell}</td>`)}
  </tr> `;
}
