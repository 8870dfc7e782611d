/** Draws the foreground of the diagram: the time of the failure and the selected event. */
import type { PageData } from '../html/page-data.ts';
import type { PageTrace } from '../packing/trace-columns.ts';
import { type Canvas, line } from './draw-lanes.ts';
import type { Scene } from './scene.ts';

export function drawViolation({ context2d, palette, geometry }: Canvas, { failedAt }: PageData): void {
  if (failedAt === undefined || failedAt < geometry.view.from || failedAt > geometry.view.to) return;
  const x = geometry.x(failedAt);
  context2d.strokeStyle = palette.bad;
  context2d.lineWidth = 1.5;
  context2d.setLineDash([4, 3]);
  line(context2d, x, geometry.top - 4, x, geometry.bottom);
  context2d.setLineDash([]);
}

export function drawSelection(
  { context2d, palette, geometry }: Canvas,
  scene: Scene,
  trace: PageTrace,
  row: number,
): void {
  if (row === 0) return;
  const at = trace.at[row - 1] as number;
  if (at < geometry.view.from || at > geometry.view.to) return;
  const x = geometry.x(at);
  context2d.strokeStyle = palette.accent;
  context2d.lineWidth = 1.5;
  context2d.globalAlpha = 0.45;
  line(context2d, x, geometry.top - 4, x, geometry.bottom);
  context2d.globalAlpha = 1;
  drawSelectedMessage({ context2d, palette, geometry }, scene, trace, row);
  const lane = scene.laneOf[trace.node[row - 1] as number] ?? -1;
  if (lane < 0) return;
  context2d.fillStyle = palette.bg;
  context2d.beginPath();
  context2d.arc(x, geometry.y(lane), 4, 0, Math.PI * 2);
  context2d.fill();
  context2d.stroke();
  // The number of a step covers the dot, but not this ring.
  context2d.beginPath();
  context2d.arc(x, geometry.y(lane), 11, 0, Math.PI * 2);
  context2d.stroke();
}

function drawSelectedMessage(
  { context2d, palette, geometry }: Canvas,
  scene: Scene,
  trace: PageTrace,
  row: number,
): void {
  const sendRow = trace.sending[row - 1] === 0 ? row : (trace.sending[row - 1] as number);
  const { messages } = scene;
  const i = messages.sendRow.indexOf(sendRow);
  if (i < 0) return;
  context2d.strokeStyle = palette.accent;
  context2d.lineWidth = 2.5;
  line(
    context2d,
    geometry.x(messages.sentAt[i] as number),
    geometry.y(messages.from[i] as number),
    geometry.x(messages.endAt[i] as number),
    geometry.y(messages.to[i] as number),
  );
  context2d.lineWidth = 1.5;
}
