/** Draws the background of the diagram: the time grid, fault bands, lanes, phases, operations and timeouts. */
import type { PageData } from '../html/page-data.ts';
import { foldsIn, type Geometry, type Strip, stripY, ticks } from './geometry.ts';
import type { ColourName, Palette } from './palette.ts';
import type { OperationBar, PhaseBar, Scene } from './scene.ts';

export interface Canvas {
  readonly context2d: CanvasRenderingContext2D;
  readonly palette: Palette;
  readonly geometry: Geometry;
}

export const hueOf = (hue: number): ColourName => `hue-${hue}` as ColourName;

export function drawGrid({ context2d, palette, geometry }: Canvas): void {
  context2d.lineWidth = 1;
  context2d.strokeStyle = palette.line;
  for (const tick of ticks(geometry).at) {
    const x = Math.round(geometry.x(tick)) + 0.5;
    line(context2d, x, geometry.top - 4, x, geometry.bottom);
  }
}

/** Fades the folded intervals, whose many messages would otherwise be the darkest part of the diagram. */
export function drawFolds({ context2d, palette, geometry }: Canvas): void {
  context2d.fillStyle = palette.panel;
  context2d.globalAlpha = 0.7;
  for (const { left, right } of foldsIn(geometry))
    context2d.fillRect(left, geometry.top, right - left, geometry.height);
  context2d.globalAlpha = 1;
}

export function line(context2d: CanvasRenderingContext2D, x1: number, y1: number, x2: number, y2: number): void {
  context2d.beginPath();
  context2d.moveTo(x1, y1);
  context2d.lineTo(x2, y2);
  context2d.stroke();
}

/** Draws a band on each lane that a fault targets, and a bar above the lanes. An instant is a line. */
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
  }
}

export function drawLanes(canvas: Canvas, page: PageData, scene: Scene): void {
  const { context2d, palette, geometry } = canvas;
  for (const [lane, { client }] of page.lanes.entries()) {
    const y = Math.round(geometry.y(lane)) + 0.5;
    context2d.strokeStyle = palette.lane;
    context2d.lineWidth = 1;
    if (client && scene.operations[lane]?.length !== 0) context2d.setLineDash([1, 3]);
    line(context2d, geometry.left, y, geometry.right, y);
    context2d.setLineDash([]);
    for (const bar of scene.operations[lane] ?? []) drawOperation(canvas, bar, y);
    for (const at of scene.timeouts[lane] ?? []) drawTimeout(canvas, at, y);
  }
}

export function drawPhases(canvas: Canvas, { phases }: Scene): void {
  for (const [lane, bars] of phases.entries())
    for (const bar of bars) drawPhase(canvas, bar, Math.round(canvas.geometry.y(lane)) + 0.5);
}

function drawPhase({ context2d, palette, geometry }: Canvas, { from, to, rank }: PhaseBar, y: number): void {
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

/** Draws a diamond on the caller's lane. */
function drawTimeout({ context2d, palette, geometry }: Canvas, at: number, y: number): void {
  if (at < geometry.view.from || at > geometry.view.to) return;
  const x = geometry.x(at);
  context2d.fillStyle = palette.warn;
  context2d.beginPath();
  context2d.moveTo(x - 4, y);
  context2d.lineTo(x, y - 4);
  context2d.lineTo(x + 4, y);
  context2d.lineTo(x, y + 4);
  context2d.fill();
}
