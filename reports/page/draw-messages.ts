/**
 * Draws messages as lines, or as a density plot if there are too many. Drops and the messages that led to the failure
 * are always drawn.
 */
import { type Canvas, drawFolds, drawPhases, line } from './draw-lanes.ts';
import { DELIVERED, DROPPED, type Messages, type Scene } from './scene.ts';

/** More lines than this are unreadable and slow to draw. */
const MAX_LINES = 6_000;
const MAX_ARROWS = 900;
const MAX_CROSSES = 250;

/** Returns true if these messages are drawn as a density plot. */
export const isDense = (visible: readonly number[]): boolean => visible.length > MAX_LINES;

/** `past` flags the rows to highlight. Without it, all messages are drawn alike. Returns those that are not faded. */
export function drawMessages(
  canvas: Canvas,
  scene: Scene,
  visible: readonly number[],
  past: Uint8Array | undefined,
): readonly number[] {
  const { messages } = scene;
  const isPast = (i: number): boolean => past === undefined || past[messages.endRow[i] as number] === 1;
  const strong = visible.filter(isPast);
  const faint = visible.filter((i) => !isPast(i));
  if (!isDense(faint)) drawLines(canvas, scene, faint, 0.16);
  // The other messages recede behind those of the steps.
  const usual = strong.some((i) => isStrong(scene, i)) ? 0.55 : 1;
  if (!isDense(strong)) drawLines(canvas, scene, strong, past === undefined ? usual : 1.6);
  drawDrops(canvas, messages, past === undefined ? visible : strong);
  if (past === undefined) drawFolds(canvas);
  // A phase that faded in a fold would seem to be interrupted.
  drawPhases(canvas, scene);
  drawHighlights(canvas, scene, strong);
  return strong;
}

export function visibleMessages({ geometry: { view } }: Canvas, { count, sentAt, endAt }: Messages): number[] {
  const visible: number[] = [];
  for (let i = 0; i < count; i++) {
    if ((endAt[i] as number) >= view.from && (sentAt[i] as number) <= view.to) visible.push(i);
  }
  return visible;
}

/** Returns true if the message led to a step. */
export const isStrong = (scene: Scene, i: number): boolean =>
  scene.highlighted.has(scene.messages.sendRow[i] as number) && scene.messages.fate[i] === DELIVERED;

/** Uses one path for each colour, so that a frame strokes a few paths instead of thousands. */
function drawLines(canvas: Canvas, scene: Scene, visible: readonly number[], strength: number): void {
  const { context2d, palette, geometry } = canvas;
  const { messages, families } = scene;
  const arrows = visible.length <= MAX_ARROWS;
  const opacity = Math.min(1, 160 / Math.max(1, visible.length));
  context2d.lineWidth = 1;
  context2d.save();
  clip(canvas);
  for (const [family, { colour }] of families.entries()) {
    context2d.strokeStyle = context2d.fillStyle = palette[colour];
    context2d.globalAlpha = Math.min(1, (0.32 + 0.38 * opacity) * strength);
    context2d.beginPath();
    for (const i of visible) {
      if (messages.family[i] !== family || messages.fate[i] !== DELIVERED) continue;
      const x1 = geometry.x(messages.sentAt[i] as number);
      const y1 = geometry.y(messages.from[i] as number);
      const x2 = geometry.x(messages.endAt[i] as number);
      const y2 = geometry.y(messages.to[i] as number);
      context2d.moveTo(x1, y1);
      context2d.lineTo(x2, y2);
      if (arrows) arrow(context2d, x1, y1, x2, y2, 5);
    }
    context2d.stroke();
  }
  context2d.restore();
}

function clip({ context2d, geometry }: Canvas): void {
  context2d.beginPath();
  context2d.rect(geometry.left, 0, geometry.right - geometry.left, geometry.bottom);
  context2d.clip();
}

/** Adds an arrowhead at the end of a line to the current path. */
function arrow(
  context2d: CanvasRenderingContext2D,
  x1: number,
  y1: number,
  x2: number,
  y2: number,
  size: number,
): void {
  const direction = Math.atan2(y2 - y1, x2 - x1);
  for (const side of [-0.42, 0.42]) {
    context2d.moveTo(x2, y2);
    context2d.lineTo(x2 - size * Math.cos(direction + side), y2 - size * Math.sin(direction + side));
  }
}

/** Draws a histogram of arrivals on each lane, with 2 px buckets. */
export function drawDensity(
  { context2d, palette, geometry }: Canvas,
  messages: Messages,
  visible: readonly number[],
): void {
  const columns = Math.ceil((geometry.right - geometry.left) / 2);
  const counts = new Map<number, number>();
  let most = 1;
  for (const i of visible) {
    const column = Math.floor((geometry.x(messages.endAt[i] as number) - geometry.left) / 2);
    if (column < 0 || column >= columns) continue;
    const cell = (messages.to[i] as number) * columns + column;
    const count = (counts.get(cell) ?? 0) + 1;
    counts.set(cell, count);
    if (count > most) most = count;
  }
  context2d.fillStyle = palette['message-0'];
  context2d.globalAlpha = 0.6;
  for (const [cell, count] of counts) {
    const height = Math.max(1, (geometry.laneHeight - 6) * Math.sqrt(count / most));
    context2d.fillRect(
      geometry.left + (cell % columns) * 2,
      geometry.y(Math.floor(cell / columns)) - height / 2,
      1.5,
      height,
    );
  }
  context2d.globalAlpha = 1;
}

/**
 * Draws a dropped message as a shortened line with a cross. A message that a partition drops immediately has no
 * duration.
 */
function drawDrops(canvas: Canvas, messages: Messages, visible: readonly number[]): void {
  const { context2d, palette, geometry } = canvas;
  context2d.save();
  clip(canvas);
  context2d.strokeStyle = palette.bad;
  context2d.lineWidth = 1.2;
  const short = geometry.laneHeight * 0.7;
  const dropped = visible.filter((i) => messages.fate[i] === DROPPED);
  const crowded = dropped.length > MAX_CROSSES;
  if (crowded) context2d.globalAlpha = Math.max(0.12, MAX_CROSSES / dropped.length);
  for (const i of dropped) {
    const x1 = geometry.x(messages.sentAt[i] as number);
    const y1 = geometry.y(messages.from[i] as number);
    const x2 = Math.max(geometry.x(messages.endAt[i] as number), x1 + 5);
    const down = Math.sign((messages.to[i] as number) - (messages.from[i] as number));
    const late = (messages.endAt[i] as number) > (messages.sentAt[i] as number);
    const y2 = late ? geometry.y(messages.to[i] as number) - down * 4 : y1 + down * short;
    line(context2d, x1, y1, x2, y2);
    if (crowded) continue;
    line(context2d, x2 - 3, y2 - 3, x2 + 3, y2 + 3);
    line(context2d, x2 - 3, y2 + 3, x2 + 3, y2 - 3);
  }
  context2d.restore();
}

function drawHighlights(canvas: Canvas, scene: Scene, visible: readonly number[]): void {
  const { context2d, palette, geometry } = canvas;
  const { messages } = scene;
  context2d.save();
  clip(canvas);
  context2d.strokeStyle = palette.ink;
  context2d.lineWidth = 1.6;
  for (const i of visible) {
    if (!isStrong(scene, i)) continue;
    const x1 = geometry.x(messages.sentAt[i] as number);
    const y1 = geometry.y(messages.from[i] as number);
    const x2 = geometry.x(messages.endAt[i] as number);
    const y2 = geometry.y(messages.to[i] as number);
    context2d.beginPath();
    context2d.moveTo(x1, y1);
    context2d.lineTo(x2, y2);
    arrow(context2d, x1, y1, x2, y2, 8);
    context2d.stroke();
  }
  context2d.restore();
}
