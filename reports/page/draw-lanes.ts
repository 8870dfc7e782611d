/** Draws the background of the diagram: the time grid, fault bands, lanes, phases and operations. */
import { printable } from '../base/markup.ts';
import type { PageData } from '../html/page-data.ts';
import { type Geometry, type Strip, stripY, ticks, tickText } from './geometry.ts';
import { type ColourName, type Palette, SANS } from './palette.ts';
import type { OperationBar, PhaseBar, Scene } from './scene.ts';

export interface Canvas {
  readonly context2d: CanvasRenderingContext2D;
  readonly palette: Palette;
  readonly geometry: Geometry;
}

export const hueOf = (hue: number): ColourName => `hue-${hue}` as ColourName;

export function drawGrid({ context2d, palette, geometry }: Canvas): void {
  const { at, step } = ticks(geometry);
  context2d.font = `12px ${SANS}`;
  context2d.textAlign = 'center';
  context2d.textBaseline = 'middle';
  context2d.lineWidth = 1;
  for (const tick of at) {
    const x = Math.round(geometry.x(tick)) + 0.5;
    context2d.strokeStyle = palette.line;
    line(context2d, x, geometry.top - 4, x, geometry.bottom);
    const text = tickText(tick, step);
    const half = context2d.measureText(text).width / 2;
    if (x - half < geometry.left || x + half > geometry.width - 2) continue;
    context2d.fillStyle = palette.quiet;
    context2d.fillText(text, x, geometry.bottom + 13);
  }
}

export function line(context2d: CanvasRenderingContext2D, x1: number, y1: number, x2: number, y2: number): void {
  context2d.beginPath();
  context2d.moveTo(x1, y1);
  context2d.lineTo(x2, y2);
  context2d.stroke();
}

/** Draws a band on each lane that a fault targets, and a labelled bar above the lanes. An instant is a line. */
export function drawFaults({ context2d, palette, geometry }: Canvas, page: PageData, strips: readonly Strip[]): void {
  const lanes = new Map(page.lanes.map(({ node }, lane) => [node, lane]));
  for (const { fault, row } of strips) {
    const from = Math.max(geometry.left, geometry.x(fault.at));
    const to = Math.min(geometry.right, Math.max(from + 2, geometry.x(fault.until)));
    const colour = palette[hueOf(fault.hue)];
    context2d.fillStyle = colour;
    const isInstant = fault.until === fault.at;
    context2d.globalAlpha = isInstant ? 1 : 0.13;
    for (const node of fault.nodes) {
      const lane = lanes.get(node);
      if (lane !== undefined)
        context2d.fillRect(from, geometry.y(lane) - geometry.laneHeight / 2 + 1, to - from, geometry.laneHeight - 2);
    }
    context2d.globalAlpha = 1;
    const y = stripY(row);
    context2d.fillRect(from, y, to - from, isInstant ? 8 : 2);
    context2d.font = `600 12px ${SANS}`;
    context2d.textAlign = 'left';
    context2d.textBaseline = 'bottom';
    const text = printable(`${fault.id} ${fault.text}`);
    const space = geometry.right - from;
    if (space > 40) context2d.fillText(fitted(context2d, text, space), from + 1, y - 1);
  }
}

/** Truncates text to the given width. */
function fitted(context2d: CanvasRenderingContext2D, text: string, space: number): string {
  if (context2d.measureText(text).width <= space) return text;
  let kept = text.slice(0, 200);
  while (kept.length > 1 && context2d.measureText(`${kept}…`).width > space) kept = kept.slice(0, -1);
  return `${kept}…`;
}

export function drawLanes(canvas: Canvas, page: PageData, scene: Scene): void {
  const { context2d, palette, geometry } = canvas;
  for (const [lane, { node, client }] of page.lanes.entries()) {
    const y = Math.round(geometry.y(lane)) + 0.5;
    context2d.strokeStyle = palette.lane;
    context2d.lineWidth = 1;
    if (client && scene.operations[lane]?.length !== 0) context2d.setLineDash([1, 3]);
    line(context2d, geometry.left, y, geometry.right, y);
    context2d.setLineDash([]);
    context2d.font = `${Math.min(13, geometry.laneHeight)}px ${SANS}`;
    context2d.textAlign = 'right';
    context2d.textBaseline = 'middle';
    context2d.fillStyle = palette.ink;
    context2d.fillText(fitted(context2d, printable(node), geometry.left - 16), geometry.left - 10, y);
    for (const bar of scene.phases[lane] ?? []) drawPhase(canvas, bar, y);
    for (const bar of scene.operations[lane] ?? []) drawOperation(canvas, bar, y);
  }
}

function drawPhase({ context2d, palette, geometry }: Canvas, { from, to, phase, rank }: PhaseBar, y: number): void {
  const { view } = geometry;
  if (to < view.from || from > view.to || rank === 'ordinary') return;
  const x1 = Math.max(geometry.left, geometry.x(from));
  const x2 = Math.min(geometry.right, geometry.x(to));
  if (rank === 'down') {
    context2d.strokeStyle = palette.bg;
    context2d.lineWidth = 3;
    line(context2d, x1, y, x2, y);
    context2d.strokeStyle = palette.bad;
    context2d.lineWidth = 1.5;
    context2d.setLineDash([2, 5]);
    line(context2d, x1, y, x2, y);
    context2d.setLineDash([]);
  } else {
    context2d.fillStyle = rank === 'leading' ? palette.good : palette.warn;
    const half = rank === 'leading' ? 3 : 2;
    context2d.fillRect(x1, y - half, Math.max(1, x2 - x1), half * 2);
  }
  if (x2 - x1 < 60 || geometry.laneHeight < 18) return;
  context2d.font = `600 11px ${SANS}`;
  context2d.textAlign = 'left';
  context2d.textBaseline = 'bottom';
  context2d.fillStyle = rank === 'down' ? palette.bad : rank === 'leading' ? palette.good : palette.warn;
  haloText(context2d, palette, fitted(context2d, phase, x2 - x1 - 6), x1 + 3, y - 3);
}

/** Draws text with an outline in the background colour, so that it is legible over lines. */
export function haloText(
  context2d: CanvasRenderingContext2D,
  palette: Palette,
  text: string,
  x: number,
  y: number,
): void {
  context2d.strokeStyle = palette.bg;
  context2d.lineWidth = 3;
  context2d.lineJoin = 'round';
  context2d.strokeText(text, x, y);
  context2d.fillText(text, x, y);
}

/** Draws an operation from invocation to completion. The bar is open-ended if the outcome is unknown. */
function drawOperation({ context2d, palette, geometry }: Canvas, bar: OperationBar, y: number): void {
  const { view } = geometry;
  if (bar.to < view.from || bar.from > view.to) return;
  const x1 = Math.max(geometry.left, geometry.x(bar.from));
  const x2 = Math.max(x1 + 1.5, Math.min(geometry.right, geometry.x(bar.to)));
  const half = Math.min(5, geometry.laneHeight / 2 - 2);
  const known = bar.outcome === 'ok' || bar.outcome === 'fail';
  context2d.fillStyle = bar.contradicts ? palette.bad : palette.accent;
  context2d.globalAlpha = bar.contradicts ? 0.3 : 0.14;
  context2d.fillRect(x1, y - half, x2 - x1, half * 2);
  context2d.globalAlpha = bar.contradicts ? 1 : 0.55;
  context2d.strokeStyle = bar.contradicts ? palette.bad : palette.accent;
  context2d.lineWidth = 1;
  context2d.beginPath();
  context2d.moveTo(x2, y - half);
  context2d.lineTo(x1, y - half);
  context2d.lineTo(x1, y + half);
  context2d.lineTo(x2, y + half);
  if (known) context2d.closePath();
  context2d.stroke();
  context2d.globalAlpha = 1;
}

/**
 * Labels the operations in the violation with their request and response. It is drawn last, so that nothing covers it.
 */
export function drawContradiction(canvas: Canvas, scene: Scene): void {
  const { context2d, palette, geometry } = canvas;
  if (geometry.laneHeight < 16) return;
  context2d.font = `600 12px ${SANS}`;
  context2d.textBaseline = 'middle';
  context2d.fillStyle = palette.bad;
  for (const [lane, bars] of scene.operations.entries()) {
    for (const bar of bars) {
      if (!bar.told || !bar.contradicts || bar.to < geometry.view.from || bar.from > geometry.view.to) continue;
      const x1 = Math.max(geometry.left, geometry.x(bar.from));
      const x2 = Math.min(geometry.right, geometry.x(bar.to));
      const width = context2d.measureText(bar.text).width;
      const before = x1 - width - 16 > geometry.left;
      context2d.textAlign = before ? 'right' : 'left';
      const space = before ? width : geometry.right - x2 - 20;
      haloText(context2d, palette, fitted(context2d, bar.text, space), before ? x1 - 14 : x2 + 14, geometry.y(lane));
    }
  }
}
