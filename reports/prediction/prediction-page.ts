/** The HTML report of a prediction or a replay. It contains no scripts, and every chart has a matching table. */
import { printable } from '../../explain/base/printable.ts';
import type { Cells } from '../experiment/rows.ts';
import type { Metric, Prediction } from '../../learn/predict/prediction.ts';
import { html, isolated, type Markup } from '../base/markup.ts';
import type { ExperimentHeader } from '../experiment/experiment-page.ts';
import { documentOf } from '../html/document.ts';
import type { PageAssets } from '../html/report.ts';
import { table } from '../base/html-table.ts';
import {
  bottleneckSentence,
  legendOf,
  METRIC_NAMES,
  metricCells,
  metricText,
  rowName,
  saturationCells,
  saturationText,
  shownRows,
  times,
  uncertainCells,
  type View,
} from './cells.ts';
import { loadChart } from './load-chart.ts';
import { rangeChart } from './range-chart.ts';

interface Header extends Omit<ExperimentHeader, 'replications'> {
  /** Warnings besides those of the prediction. */
  readonly warnings?: readonly string[];
}

const PERCENTILES: readonly Metric[] = ['p50Us', 'p95Us', 'p99Us'];

const tableOf = ({ head, rows }: Cells): Markup =>
  table(
    head,
    rows.map((row) => row.map(isolated)),
  );

const section = (id: string, title: string, hint: string, content: Markup): Markup =>
  html`<section aria-labelledby="${id}">
    <h2 id="${id}">${title}</h2>
    <p class="quiet hint">${hint}</p>
    ${content}
  </section>`;

function latencySection(prediction: Prediction, view: View): Markup {
  const charts = (['p50Us', 'p99Us'] as const).map((metric) => {
    const lines = shownRows(prediction, view).flatMap((row) => {
      const recorded = row.recorded?.[metric];
      const value = row.replayed?.[metric] ?? 0;
      const range = view === 'predicted' ? row.predicted[metric] : { value, low: value, high: value };
      if (range === undefined || range.high === 0) return [];
      if (view === 'predicted' && row.tooFewRequests.includes(metric)) return [];
      const text = `${recorded === undefined ? '' : `${metricText(metric, recorded)} → `}${metricText(metric, range)}`;
      return [{ name: rowName(row), range, recorded, text }];
    });
    return rangeChart({ label: `${METRIC_NAMES[metric]} latency`, lines, tickText: (us) => metricText(metric, us) });
  });
  const hasRecording = prediction.rows.some(({ recorded }) => recorded !== undefined);
  const key = `${hasRecording ? '◇ recorded, ' : ''}● ${view}${view === 'predicted' ? ', with its range' : ''}.`;
  const { head, rows } = metricCells(prediction, view);
  // A screen reader needs a heading in every row.
  let name = '';
  const named = rows.map(([first = '', ...cells]) => [(name = first || name), ...cells]);
  return section(
    'latency',
    hasRecording ? `Recorded and ${view}` : 'Predicted',
    [key, ...legendOf(prediction, view)].join(' '),
    html`<div class="designs">${charts}</div>
      ${tableOf({ head, rows: named })}`,
  );
}

function curveSection(prediction: Prediction): Markup {
  const { curve, rows } = prediction;
  if (curve.length === 0) return html``;
  const groups = rows.filter(({ kind }) => kind === 'clients');
  const pointsOf = (name: string) => curve.filter(({ clients }) => clients === name);
  const cells = groups
    .flatMap(({ name }) => pointsOf(name))
    .map(({ clients, load, latency, errorRate }) => [
      clients,
      times(load),
      ...PERCENTILES.map((one) => metricText(one, latency[one])),
      metricText('errorRate', errorRate),
    ]);
  const head = ['clients', 'load', ...PERCENTILES.map((one) => METRIC_NAMES[one]), METRIC_NAMES.errorRate];
  const charts = groups.map((row) => loadChart(row, pointsOf(row.name), prediction));
  return section(
    'curve',
    'Latency by load',
    'Percentiles count only successful requests, so a vertical line marks each load with 1 % errors or more. Each band spans a few short runs without faults, including the ends of the uncertain values. It is narrower than the range of a prediction.',
    html`<div class="designs">${charts}</div>
      ${tableOf({ head, rows: cells })}`,
  );
}

function saturationSection(prediction: Prediction): Markup {
  const { saturation, load } = prediction;
  if (saturation.length === 0) return html``;
  const chart = rangeChart({
    label: 'Load at which each component saturates',
    lines: saturation.map((one) => ({ name: one.component, range: one.load, text: saturationText(one) })),
    tickText: times,
    mark: { at: load, name: `at ${times(load)}` },
  });
  return section(
    'saturation',
    'Saturation',
    'The load at which utilisation would reach 100 %, if it grows in proportion. A retry storm can begin earlier.',
    html`<div class="designs">${chart}${tableOf(saturationCells(prediction))}</div>`,
  );
}

export function predictionPage(
  head: Header,
  prediction: Prediction,
  view: View,
  assets: Pick<PageAssets, 'style'>,
): string {
  const warnings = [...(head.warnings ?? []), ...prediction.warnings.map(({ message }) => message)];
  const uncertain = section(
    'uncertain',
    'Uncertain values',
    'If you know a value, set it in the design or with --param, which narrows the ranges.',
    tableOf(uncertainCells(prediction)),
  );
  const body = html`<header class="verdict is-held">
      <h1><span class="scenario">${isolated(head.title)}</span></h1>
      <p class="sentence">${isolated(bottleneckSentence(prediction))}</p>
      <p class="quiet">${isolated(head.question)}; seed <span class="mono">${isolated(head.seed)}</span></p>
      ${warnings.map((warning) => html`<p class="caveat">Warning: ${isolated(warning)}.</p>`)}
      <p class="replay"><code>${isolated(head.command)}</code></p>
    </header>
    <main>
      ${latencySection(prediction, view)} ${curveSection(prediction)} ${saturationSection(prediction)}
      ${prediction.uncertain.length > 0 && uncertain}
    </main>`;
  return documentOf({ title: printable(head.title), body, assets });
}
