/**
 * Draws a metric against a parameter, with confidence intervals, as static SVG. The adjacent table has the same data.
 */
import { html, type Markup } from '../base/markup.ts';

export interface ChartPoint {
  readonly x: number;
  readonly mean: number;
  readonly halfWidth: number;
}

export interface ChartLine {
  readonly name: string;
  readonly points: readonly ChartPoint[];
}

const WIDTH = 520;
const HEIGHT = 240;
const MARGIN = { left: 64, right: 12, top: 10, bottom: 24 };
/** Lines are distinguished by dash pattern and end label, not by colour. */
const DASHES = ['none', '6 4', '2 3', '10 3 2 3', '1 5', '12 6'];
/** The maximum width of a character in a line's label, and the minimum vertical distance between two labels. */
const NAME = { letter: 6.2, height: 13 };
/** With more x values than this, only the first and last are labelled. */
const MAX_TICKS = 8;

/** Returns empty markup unless at least one line has two points. */
export function intervalChart(
  label: string,
  lines: readonly ChartLine[],
  xText: (x: number) => string,
  yText: (y: number) => string,
): Markup {
  const drawn = lines
    .map(({ name, points }) => ({ name, points: points.filter(({ mean }) => Number.isFinite(mean)) }))
    .filter(({ points }) => points.length > 1);
  if (drawn.length === 0) return html``;
  const all = drawn.flatMap(({ points }) => points);
  const top = Math.max(...all.map(high), 0);
  const low = Math.min(0, ...all.map(({ mean }) => mean));
  const up = top === 0 ? 1 : top;
  const values = [...new Set(all.map(({ x }) => x))].sort((a, b) => a - b);
  const share = shareAlong(values);
  const right = WIDTH - MARGIN.right;
  const across = (x: number): number => MARGIN.left + share(x) * (right - MARGIN.left);
  const down = (y: number): number =>
    HEIGHT - MARGIN.bottom - ((y - low) / (up - low)) * (HEIGHT - MARGIN.top - MARGIN.bottom);
  const left = MARGIN.left;
  const base = HEIGHT - MARGIN.bottom;
  const ticks = values.length > MAX_TICKS ? [values[0] as number, values.at(-1) as number] : values;
  const names = drawn.length > 1 ? namesAtEnds(drawn, down) : [];
  const width = WIDTH + Math.ceil(Math.max(0, ...names.map(({ name }) => name.length)) * NAME.letter);
  return html`<figure>
    <svg viewBox="0 0 ${width} ${HEIGHT}" width="${width}" height="${HEIGHT}" role="img" aria-label="${label}">
      <g fill="none" stroke="currentColor">
        <polyline points="${left},${MARGIN.top} ${left},${base} ${right},${base}" stroke-opacity="0.5" />
        ${drawn.map(({ points }, i) => lineOf(points, DASHES[i % DASHES.length] as string, across, down, up))}
      </g>
      <g fill="currentColor" font-size="11">
        <text x="${left - 6}" y="${MARGIN.top + 9}" text-anchor="end">${yText(up)}</text>
        <text x="${left - 6}" y="${base}" text-anchor="end">${yText(low)}</text>
        ${ticks.map((x) => html`<text x="${across(x)}" y="${HEIGHT - 6}" text-anchor="middle">${xText(x)}</text>`)}
        ${names.map(({ name, y }) => html`<text x="${right + 5}" y="${y + 4}">${name}</text>`)}
      </g>
    </svg>
    <figcaption class="quiet">${label}</figcaption>
  </figure>`;
}

/**
 * Returns a function that maps a value to a position from 0 to 1. It uses a logarithmic scale if that spreads the
 * values more evenly, as for 1, 10, 100.
 */
function shareAlong(values: readonly number[]): (x: number) => number {
  const spread = (scale: (x: number) => number): ((x: number) => number) => {
    const from = scale(values[0] as number);
    const to = scale(values.at(-1) as number);
    return (x) => (scale(x) - from) / (to - from || 1);
  };
  const widestGap = (share: (x: number) => number): number =>
    Math.max(...values.slice(1).map((x, i) => share(x) - share(values[i] as number)));
  const even = spread((x) => x);
  if (values.length < 3 || (values[0] as number) <= 0) return even;
  const logarithmic = spread(Math.log);
  return widestGap(logarithmic) < widestGap(even) ? logarithmic : even;
}

/**
 * Places each label at the end of its line. Overlapping labels are moved up, and then down again if they pass the top
 * edge.
 */
function namesAtEnds(lines: readonly ChartLine[], down: (y: number) => number): { name: string; y: number }[] {
  const names = lines
    .map(({ name, points }) => ({ name, y: down((points.at(-1) as ChartPoint).mean) }))
    .sort((a, b) => b.y - a.y);
  for (const [i, one] of names.entries()) {
    const below = names[i - 1];
    if (below !== undefined) one.y = Math.min(one.y, below.y - NAME.height);
  }
  let free = MARGIN.top;
  for (const one of names.toReversed()) {
    one.y = Math.max(one.y, free);
    free = one.y + NAME.height;
  }
  return names;
}

const high = ({ mean, halfWidth }: ChartPoint): number => mean + (Number.isFinite(halfWidth) ? halfWidth : 0);

function lineOf(
  points: readonly ChartPoint[],
  dash: string,
  across: (x: number) => number,
  down: (y: number) => number,
  up: number,
): Markup {
  const at = (x: number, y: number): string => `${across(x).toFixed(1)},${down(y).toFixed(1)}`;
  const line = points.map(({ x, mean }) => at(x, mean)).join(' ');
  const bars = points.map(({ x, mean, halfWidth }) => {
    const half = Number.isFinite(halfWidth) ? halfWidth : 0;
    return html`<polyline
      points="${at(x, Math.max(0, mean - half))} ${at(x, Math.min(up, mean + half))}"
      stroke-opacity="0.6"
    />`;
  });
  return html`<polyline points="${line}" stroke-width="2" stroke-dasharray="${dash}" />${bars}`;
}
