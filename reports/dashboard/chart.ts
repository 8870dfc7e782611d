/** Draws one panel of the dashboard as SVG. */
import { binEnd, type TimeBins } from '../base/time-bins.ts';
import type { Micros } from '../../sim/base/time.ts';
import { html, type Markup } from '../base/markup.ts';
import { formatTick, timeTicks } from './axes.ts';
import type { DashboardData } from './dashboard-data.ts';
import type { Marker } from './markers.ts';
import type { Line, Panel } from './panels.ts';
import type { SloLine } from './slo-lines.ts';

const TOP = 20;
/** The height of the time axis. */
const FOOT = 22;
const LEFT = 56;
const RIGHT = 14;
/** The minimum distances between the labels of ticks and of markers, in px. */
const TICK_GAP = 56;
const MARKER_GAP = 17;

const round = (px: number): number => Math.round(px * 10) / 10;

/** Converts a time to an x coordinate in a chart that is `width` px wide. */
export const xOf = (at: Micros, width: number, { end }: TimeBins): number =>
  round(LEFT + ((width - LEFT - RIGHT) * Math.min(at, end)) / end);

export const timeAt = (x: number, width: number, { end }: TimeBins): Micros =>
  Math.round(Math.max(0, Math.min(1, (x - LEFT) / (width - LEFT - RIGHT))) * end);

interface Scale {
  readonly bins: TimeBins;
  readonly right: number;
  readonly bottom: number;
  x(at: Micros): number;
  y(value: number): number;
}

export function chartSvg(panel: Panel, { bins, markers }: DashboardData, width: number, height = 190): Markup {
  const bottom = height - FOOT;
  const scale: Scale = {
    bins,
    bottom,
    right: width - RIGHT,
    x: (at) => xOf(at, width, bins),
    y: (value) => round(bottom - (bottom - TOP) * panel.axis.heightOf(value)),
  };
  // The lines of other variants go behind those of this run.
  const lines = panel.lines.toSorted((a, b) => Number(a.bins === undefined) - Number(b.bins === undefined));
  return html`<svg width="${width}" height="${height}" aria-hidden="true">
    ${axes(panel, scale)}${markerLines(markers, scale)}
    ${panel.slos.map((slo) => sloLine(slo, scale))}${lines.map((line) => seriesPath(line, scale))}
    <path class="dash-cursor" d="M0 ${TOP}V${bottom}" visibility="hidden" />
  </svg>`;
}

function axes({ axis, unit }: Panel, { x, y, right, bottom, bins }: Scale): Markup {
  const values = axis.ticks.map(
    (tick) =>
      html`<path d="M${LEFT} ${y(tick)}H${right}" /><text x="${LEFT - 6}" y="${y(tick) + 4}" text-anchor="end"
          >${formatTick(tick, unit)}</text
        >`,
  );
  const times = timeTicks(bins.end, Math.max(2, (right - LEFT) / TICK_GAP)).map(
    ([at, label]) =>
      html`<path d="M${x(at)} ${bottom}v4" /><text
          x="${Math.min(x(at), right + RIGHT - label.length * 3.2)}"
          y="${bottom + FOOT - 5}"
          text-anchor="middle"
          >${label}</text
        >`,
  );
  return html`<g class="dash-axes">${values}${times}</g>`;
}

/** Draws each marker with its number in the list of markers, unless an earlier number is in the way. */
function markerLines(markers: readonly Marker[], { x, bottom }: Scale): readonly Markup[] {
  let free = 0;
  return markers.map(({ kind, text, at, until }, i) => {
    const from = x(at);
    const to = x(until ?? at);
    const middle = Math.max(from, free);
    const hasCapacity = middle - from <= 2 * MARKER_GAP;
    if (hasCapacity) free = middle + MARKER_GAP;
    const tag = html`<circle cx="${middle}" cy="8" r="7.5" /><text x="${middle}" y="11.5">${i + 1}</text>`;
    return html`<g class="dash-marker dash-${kind}"
      ><title>${text}</title><rect x="${from}" y="${TOP}" width="${round(to - from)}" height="${bottom - TOP}" /><path
        d="M${middle} 12L${from} ${TOP}V${bottom}${to > from ? `M${to} ${TOP}V${bottom}` : ''}"
      />${hasCapacity && tag}</g
    >`;
  });
}

type Point = readonly [x: number, y: number];

/** Splits a series at its gaps. An isolated value becomes a short horizontal line, so that it is visible. */
function segmentsOf(points: readonly (Point | undefined)[]): readonly (readonly Point[])[] {
  const segments: Point[][] = [];
  for (const [i, point] of points.entries()) {
    if (point === undefined) continue;
    if (points[i - 1] !== undefined) segments.at(-1)?.push(point);
    else if (points[i + 1] !== undefined) segments.push([point]);
    else segments.push([-2, 2].map((side) => [round(point[0] + side), point[1]]));
  }
  return segments;
}

const SYMBOLS: Partial<Record<Line['shape'], string>> = {
  crosses: 'm-2.5-2.5l5 5m0-5l-5 5',
  rings: 'm-2.5 0a2.5 2.5 0 1 0 5 0a2.5 2.5 0 1 0-5 0',
};

function seriesPath({ values, tone, shape, bins: own }: Line, { x, y, bottom, bins: shown }: Scale): Markup {
  const bins = own ?? shown;
  const points = values.map((value, bin): Point | undefined =>
    value === null || bin * bins.width >= shown.end
      ? undefined
      : [x((bin * bins.width + binEnd(bins, bin)) / 2), y(value)],
  );
  const symbol = SYMBOLS[shape];
  const segments = segmentsOf(points);
  const line =
    symbol === undefined
      ? segments.map((segment) => `M${segment.join(' ')}`)
      : points.map((point) => (point === undefined ? '' : `M${point.join()}${symbol}`));
  const area = segments.map((segment) => `M${segment.join(' ')}V${bottom}H${segment[0]?.[0]}z`);
  return html`<g class="dash-series dash-${tone} dash-${shape}"
    >${shape === 'area' && html`<path class="dash-fill" d="${area}" />`}<path d="${line}"
  /></g>`;
}

/** Draws the sample of a line for the legend. */
export function legendKey({ tone, shape }: Pick<Line, 'tone' | 'shape'>): Markup {
  const symbol = SYMBOLS[shape];
  return html`<svg width="16" height="10" aria-hidden="true" class="dash-series dash-${tone} dash-${shape}">
    <path d="${symbol === undefined ? 'M0 5h16' : `M8 5${symbol}`}" />
  </svg>`;
}

/** Returns the style of an SLO line, for the chart and for its legend. */
export const sloStyle = ({ isViolated }: SloLine): Pick<Line, 'tone' | 'shape'> => ({
  tone: isViolated ? 'red' : 'grey',
  shape: 'dashed',
});

/** The legend has the details of an SLO, because a long label would hide the series where it crosses the line. */
function sloLine(slo: SloLine, { y, right }: Scale): Markup {
  const top = y(slo.value);
  return html`<g class="dash-slo dash-${sloStyle(slo).tone}"
    ><path d="M${LEFT} ${top}H${right}" /><text x="${LEFT + 3}" y="${top < TOP + 14 ? top + 12 : top - 4}">SLO</text></g
  >`;
}
