/** Draws the latency of a client group against the load, as static SVG. */
import type { CurvePoint, Metric, PredictedRow, Prediction, Range } from '../../learn/predict/prediction.ts';
import { html, type Markup } from '../base/markup.ts';
import { niceWidth } from '../base/nice-width.ts';
import { METRIC_NAMES, metricText, times } from './cells.ts';
import { logScale } from './log-scale.ts';

const WIDTH = 620;
const HEIGHT = 300;
const MARGIN = { left: 60, right: 40, top: 20, bottom: 24 };
const DRAWN: readonly Metric[] = ['p50Us', 'p99Us'];
/** Saturation is off the chart if it is this far beyond the last point. */
const MAX_GAP = 1.5;
/** A load is marked from this error rate. */
const MARKED_ERRORS = 0.01;

export function loadChart(row: PredictedRow, points: readonly CurvePoint[], { load, saturation }: Prediction): Markup {
  if (points.length < 2) return html``;
  const last = Math.max(load, ...points.map((point) => point.load));
  const [limit] = saturation.slice(0, 1).filter((one) => one.load.value <= last * MAX_GAP);
  const end = Math.max(last, limit?.load.value ?? 0, row.recorded === undefined ? 0 : 1) * 1.04;
  const ranges = [row.predicted, ...points.map(({ latency }) => latency)].flatMap((all) =>
    DRAWN.flatMap((one) => all[one] ?? []),
  );
  const { share, ticks } = logScale([
    ...ranges.flatMap(({ low, high }) => [low, high]),
    ...DRAWN.map((one) => row.recorded?.[one] ?? 0),
  ]);
  const right = WIDTH - MARGIN.right;
  const base = HEIGHT - MARGIN.bottom;
  const x = (factor: number): number => Math.round(MARGIN.left + (factor / end) * (right - MARGIN.left));
  const y = (us: number): number => Math.round(base - share(us) * (base - MARGIN.top));
  const step = niceWidth((end * 1_000) / 8) / 1_000;
  const loads = Array.from({ length: Math.floor(end / step) + 1 }, (_, i) => i * step);
  const lines = DRAWN.map((metric) => {
    const own = points.flatMap(({ load: at, latency }) => (latency[metric] ? [{ at, ...latency[metric] }] : []));
    const along = (key: keyof Range): string[] => own.map((point) => `${x(point.at)},${y(point[key])}`);
    const labelled = own[0];
    const predicted = row.predicted[metric];
    const recorded = row.recorded?.[metric];
    return html`<polygon class="band" points="${[...along('high'), ...along('low').reverse()].join(' ')}" />
      <polyline class="curve ${METRIC_NAMES[metric]}" points="${along('value').join(' ')}" />
      ${labelled && html`<text class="name" x="${x(labelled.at)}" y="${y(labelled.high) - 6}">${METRIC_NAMES[metric]}</text>`}
      ${
        predicted &&
        html`<path class="span" d="M${x(load)} ${y(predicted.low)}V${y(predicted.high)}" />
          <circle class="estimate" cx="${x(load)}" cy="${y(predicted.value)}" r="3.5" />`
      }
      ${recorded !== undefined && html`<path class="recorded" d="M${x(1)} ${y(recorded) - 6}l6 6-6 6-6-6z" />`}`;
  });
  const failing = points.flatMap(({ load: at, errorRate }) =>
    errorRate !== undefined && errorRate.value >= MARKED_ERRORS ? [{ at, rate: errorRate.value }] : [],
  );
  // The labels are vertical, because the points near saturation are close together.
  const marks = failing.map(
    ({ at, rate }) =>
      html`<path class="failing" d="M${x(at)} ${MARGIN.top}V${base}" />
        <text class="name" transform="translate(${x(at) - 4} ${base - 4}) rotate(-90)"
          >${metricText('errorRate', rate)} errors</text
        >`,
  );
  const label = `Latency of the successful requests of ${row.name} by load`;
  return html`<figure>
    <svg class="forecast" viewBox="0 0 ${WIDTH} ${HEIGHT}" role="img" aria-label="${label}">
      ${ticks.map(
        (tick) =>
          html`<path class="grid" d="M${MARGIN.left} ${y(tick)}H${right}" />
            <text x="${MARGIN.left - 6}" y="${y(tick) + 4}" text-anchor="end">${metricText('p50Us', tick)}</text>`,
      )}
      ${loads.map((one) => html`<text x="${x(one)}" y="${HEIGHT - 6}" text-anchor="middle">${times(one)}</text>`)}
      ${
        limit &&
        html`<path class="threshold" d="M${x(limit.load.value)} ${MARGIN.top}V${base}" />
          <text
            x="${x(limit.load.value)}"
            y="${MARGIN.top - 7}"
            text-anchor="${limit.load.value > end / 2 ? 'end' : 'start'}"
            >${limit.component} saturates</text
          >`
      }
      ${marks} ${lines}
    </svg>
    <figcaption class="quiet">${label}</figcaption>
  </figure>`;
}
