/**
 * HTML reports for sweeps, comparisons and capacity searches. They contain no scripts, and every chart has a matching
 * table.
 */
import { printable } from '../../explain/base/printable.ts';
import type { Capacity, Probe } from '../../sim/experiment/capacity.ts';
import type { Comparison } from '../../sim/experiment/compare.ts';
import type { Replicated } from '../../sim/experiment/replications.ts';
import type { StabilityMap } from '../../sim/experiment/stability.ts';
import type { SweepPoint } from '../../sim/experiment/sweep.ts';
import { documentOf } from '../html/document.ts';
import type { PageAssets } from '../html/report.ts';
import { html, isolated, type Markup } from '../base/markup.ts';
import { counted } from '../../explain/base/quantity.ts';
import { table } from '../base/html-table.ts';
import { capacityConclusion } from './capacity-text.ts';
import { chartAxis, type ChartAxis } from './chart-axis.ts';
import { formatVerdictCounts, formatMetric, paramText } from './metric-text.ts';
import { intervalChart, type ChartLine } from './interval-chart.ts';
import { narrowIntervalWarning } from './interval-warning.ts';
import { pairsPart, sideBySide } from './side-by-side.ts';
import { stabilitySection } from './stability-section.ts';
import { capacityCells, comparisonCells, loadText, formatConfiguration, sweepCells } from './rows.ts';
import { warningParagraphs, type ExperimentReview } from './warning-paragraphs.ts';
import { markOfStatus } from '../model/report.ts';

export interface ExperimentHeader {
  /** The title of the measurement, such as `sweep retry-storm`. */
  readonly title: string;
  readonly question: string;
  readonly seed: string;
  /** The number of runs for each parameter combination. */
  readonly replications: number;
  /** The command that repeats the measurement. */
  readonly command: string;
  /** The warnings to show, and the status of the measurement. */
  readonly review?: ExperimentReview;
}

type Style = Pick<PageAssets, 'style'>;

function page(head: ExperimentHeader, sentence: string, main: Markup, { style }: Style, narrow?: string): string {
  const body = html`<header class="verdict is-${markOfStatus(head.review?.status ?? 'passed')}">
      <h1><span class="scenario">${isolated(head.title)}</span></h1>
      <p class="sentence">${sentence}</p>
      <p class="quiet">${isolated(head.question)}</p>
      <p class="quiet">
        seed <span class="mono">${isolated(head.seed)}</span>, ${counted(head.replications, 'replication')} per
        configuration, all with the same seeds; means with 95 % confidence intervals
      </p>
      ${narrow === undefined ? '' : html`<p class="quiet">${isolated(narrow)}</p>`}
      <p class="replay"><code>${isolated(head.command)}</code></p>
    </header>
    <main>${warningParagraphs(head.review)}${main}</main>`;
  return documentOf({ title: printable(head.title), body, assets: { style } });
}

/** Returns the HTML report of a parameter sweep, with its stability map if there is one, a table and a chart for each metric. */
export function sweepPage(
  head: ExperimentHeader,
  places: readonly SweepPoint[],
  style: Style,
  stability?: StabilityMap,
): string {
  const varied = Object.keys(places[0]?.at ?? {});
  const metrics = Object.keys(places[0]?.figures ?? {});
  const { head: heads, rows } = sweepCells(places);
  const main = html`${stability !== undefined && stabilitySection(stability, places)}
    <section aria-labelledby="table">
      <h2 id="table">Metrics</h2>
      ${table(heads, rows)}
    </section>
    ${chartsOf(places, varied, metrics)}`;
  return page(
    head,
    counted(places.length, 'configuration'),
    main,
    style,
    narrowIntervalWarning(places, places.map(formatConfiguration)),
  );
}

/**
 * Draws one chart for each metric. The x axis is the numeric parameter with the most values, and each combination of
 * the other parameters is a line.
 */
function chartsOf(places: readonly SweepPoint[], varied: readonly string[], metrics: readonly string[]): Markup {
  const valuesOf = (name: string): Set<unknown> => new Set(places.map(({ at }) => at[name]));
  const [axis] = varied
    .filter((name) => chartAxis([...valuesOf(name)]) !== undefined)
    .toSorted((a, b) => valuesOf(b).size - valuesOf(a).size);
  const [first] = places;
  if (axis === undefined || first === undefined) return html``;
  const { positionOf, labelAt = (x: number) => paramText(axis, x, first) } = chartAxis([
    ...valuesOf(axis),
  ]) as ChartAxis;
  const others = varied.filter((name) => name !== axis);
  // A single string value is self-explanatory. Other values need the parameter's name.
  const isWord = ({ at }: SweepPoint, name: string): boolean => others.length === 1 && typeof at[name] === 'string';
  const nameOf = (place: SweepPoint): string =>
    others
      .map((name) => `${isWord(place, name) ? '' : `${name} `}${paramText(name, place.at[name], place)}`)
      .join(', ');
  const names = [...new Set(places.map(nameOf))];
  const linesFor = (metric: string): ChartLine[] =>
    names.map((name) => ({
      name,
      points: places
        .filter((place) => nameOf(place) === name)
        .map((place) => ({ x: positionOf(place.at[axis]), ...meanOf(place, metric) }))
        .toSorted((a, b) => a.x - b.x),
    }));
  const drawings = metrics.map((metric) =>
    intervalChart(`${metric} by ${axis}`, linesFor(metric), labelAt, (y) =>
      formatMetric(y, first.durations.includes(metric)),
    ),
  );
  return html`<section aria-labelledby="charts">
    <h2 id="charts">By ${axis}</h2>
    ${drawings}
  </section>`;
}

const meanOf = ({ figures }: Replicated, name: string): { mean: number; halfWidth: number } =>
  figures[name] ?? { mean: NaN, halfWidth: NaN };

/** Returns the HTML report that compares two designs. `names` are the names of the designs. */
export function comparisonPage(
  head: ExperimentHeader,
  comparison: Comparison,
  names: readonly [string, string],
  style: Style,
): string {
  const { first, second, figures } = comparison;
  const { head: heads, rows } = comparisonCells(comparison, names);
  const differing = figures.filter(({ secondIs }) => secondIs === 'higher' || secondIs === 'lower').length;
  const params = [first, second].map((one, i) => [
    names[i] ?? '',
    Object.entries(one.params)
      .map(([name, value]) => `${name} ${paramText(name, value, one)}`)
      .join(', '),
    formatVerdictCounts(one.answers),
  ]);
  const main = html`${sideBySide(comparison, names)}
    <section aria-labelledby="table">
      <h2 id="table">Metrics</h2>
      ${table(heads, rows)}
      <p class="quiet hint">
        Latencies cover successful operations only, so a design with more failures or timeouts may look faster.
      </p>
    </section>
    ${pairsPart(comparison, names)}
    <section aria-labelledby="designs">
      <h2 id="designs">Designs</h2>
      ${table(['design', 'parameters', 'verdicts'], params)}
    </section>`;
  const describe = ({ answers }: Replicated, name: string | undefined): string =>
    `${name}: ${formatVerdictCounts(answers)}`;
  const sentence = `${describe(first, names[0])}; ${describe(second, names[1])}. ${differing} of ${counted(figures.length, 'metric')} ${differing === 1 ? 'differs' : 'differ'} significantly.`;
  return page(head, sentence, main, style, narrowIntervalWarning([first, second], names));
}

/** Returns the HTML report of a capacity search. `load` is the name of the parameter that was varied. */
export function capacityPage(
  head: ExperimentHeader,
  load: string,
  probes: readonly Probe[],
  answer: Capacity,
  style: Style,
): string {
  const sorted = probes.toSorted((a, b) => a.load - b.load);
  const [first] = sorted;
  const metrics = Object.keys(first?.figures ?? {});
  const { head: heads, rows } = capacityCells(load, probes);
  const drawings = metrics.map((metric) =>
    intervalChart(
      `${metric} by ${load}`,
      [{ name: metric, points: sorted.map((probe) => ({ x: probe.load, ...meanOf(probe, metric) })) }],
      (x) => (answer.unit === 'us' ? formatMetric(x, true) : `${formatMetric(x, false)}${answer.unit ?? ''}`),
      (y) => formatMetric(y, first?.durations.includes(metric) ?? false),
    ),
  );
  const main = html`<section aria-labelledby="table">
      <h2 id="table">Probes</h2>
      ${table(heads, rows)}
    </section>
    <section aria-labelledby="charts">
      <h2 id="charts">By ${load}</h2>
      ${drawings}
    </section>`;
  const narrow = narrowIntervalWarning(
    probes,
    probes.map((probe) => `${load}=${loadText(probe)}`),
  );
  return page(head, capacityConclusion(load, probes, answer), main, style, narrow);
}
