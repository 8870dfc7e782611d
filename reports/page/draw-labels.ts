/** Draws all texts of the diagram, the most important first, because a text that would overlap another is dropped. */
import { printable } from '../../explain/base/printable.ts';
import { length } from '../../explain/base/quantity.ts';
import type { PageData } from '../html/page-data.ts';
import { type Canvas, hueOf } from './draw-lanes.ts';
import { isStrong } from './draw-messages.ts';
import { drawBadges, drawCaptions } from './draw-steps.ts';
import { labelUnrecorded } from './draw-unrecorded.ts';
import { AXIS, foldsIn, type Geometry, type Strip, stripY, ticks, tickText } from './geometry.ts';
import { Labels } from './labels.ts';
import { DROPPED, type Scene } from './scene.ts';
import type { Stage } from './stage.ts';

/** With more visible messages, only those that led to a step get a label. */
const MAX_LABELLED = 40;
/** A line narrower than this, in px, is hard to match with a label. It gets one only if it led to a step. */
const NARROW = 8;

/** The visible faults, and the indexes of the visible messages that are not faded. */
interface Visible {
  readonly strips: readonly Strip[];
  readonly messages: readonly number[];
}

export function drawLabels(canvas: Canvas, stage: Stage, { strips, messages }: Visible): void {
  const { context2d, palette, geometry } = canvas;
  const { page, scene } = stage;
  const labels = new Labels(context2d, palette, geometry.width, geometry.height);
  labelLanes(labels, geometry, page);
  const badges = drawBadges(canvas, labels, stage, strips);
  labelFailure(labels, geometry, page);
  labelFaults(labels, geometry, strips, badges);
  const captioned = drawCaptions(labels, stage, badges);
  labelTicks(labels, geometry);
  labelUnrecorded(labels, geometry, page);
  const { sendRow, endRow, fate } = scene.messages;
  const unnamed = messages.filter(
    (i) => fate[i] !== DROPPED && !captioned.has(sendRow[i] as number) && !captioned.has(endRow[i] as number),
  );
  labelPhases(labels, geometry, scene);
  for (const i of unnamed) if (isStrong(scene, i)) labelMessage(labels, geometry, stage, i);
  if (messages.length > MAX_LABELLED) return;
  for (const i of unnamed) if (!isStrong(scene, i)) labelMessage(labels, geometry, stage, i);
}

function labelLanes(labels: Labels, { left, y }: Geometry, { lanes }: PageData): void {
  const style = { colour: 'ink', size: 13, maxWidth: left - 16 } as const;
  for (const [lane, { node }] of lanes.entries())
    labels.place(printable(node), [{ x: left - 12, y: y(lane), align: 1 }], style);
}

function labelFailure(labels: Labels, { view, x }: Geometry, { failedAt }: PageData): void {
  if (failedAt === undefined || failedAt < view.from || failedAt > view.to) return;
  const spots = [0.5, 1, 0].map((align) => ({ x: x(failedAt), y: AXIS / 2 + 1, align }));
  labels.place('✗ failure', spots, { colour: 'bad', size: 12, isBold: true });
}

/** A label ends before the next fault or badge in its row. */
function labelFaults(
  labels: Labels,
  geometry: Geometry,
  strips: readonly Strip[],
  badges: readonly { readonly x: number; readonly y: number }[],
): void {
  for (const { fault, row } of strips) {
    const x = Math.max(geometry.left, geometry.x(fault.at)) + 1;
    const y = stripY(row) - 8;
    const obstacles = [
      ...strips.filter((other) => other.row === row).map((other) => geometry.x(other.fault.at)),
      ...badges.filter((badge) => Math.abs(badge.y - y) < 16).map((badge) => badge.x),
    ];
    const maxWidth = Math.min(geometry.width + 8, ...obstacles.filter((other) => other > x)) - x - 12;
    const text = printable(`${fault.id} ${fault.text}`);
    const style = { colour: hueOf(fault.hue), size: 12, isBold: true };
    // A short fault has its label after the badge of its end, and one at the right edge before that of its start.
    const isPlaced = maxWidth > 90 && labels.place(text, [{ x, y, align: 0 }], { ...style, maxWidth });
    const beside = [
      { x: geometry.x(fault.until) + 26, y, align: 0 },
      { x: x - 26, y, align: 1 },
    ];
    if (!isPlaced) labels.place(text, beside, { ...style, maxWidth: geometry.width / 2.5 });
  }
}

function labelTicks(labels: Labels, geometry: Geometry): void {
  for (const { left, right, duration } of foldsIn(geometry)) {
    const spot = { x: (left + right) / 2, y: geometry.height - 7, align: 0.5 };
    labels.place(`‹${length(Number(duration.toPrecision(2)))}›`, [spot], { colour: 'quiet', size: 10 });
  }
  const { at, step } = ticks(geometry);
  for (const tick of at) {
    const spot = { x: geometry.x(tick), y: AXIS / 2 + 1, align: 0.5 };
    labels.place(tickText(tick, step), [spot], { colour: 'quiet', size: 11 });
  }
}

function labelPhases(labels: Labels, geometry: Geometry, { phases }: Scene): void {
  for (const [lane, bars] of phases.entries()) {
    for (const { from, to, phase, rank } of bars) {
      const x = Math.max(geometry.left, geometry.x(from));
      const right = Math.min(geometry.right, geometry.x(to));
      if (rank === 'ordinary' || right - x < 60) continue;
      const colour = rank === 'down' ? 'bad' : rank === 'leading' ? 'good' : 'warn';
      const spots = [3, 14].map((dx) => ({ x: x + dx, y: geometry.y(lane) - 10, align: 0 }));
      labels.place(phase, spots, { colour, size: 11, isBold: true, maxWidth: right - x - 6 });
    }
  }
}

/** Puts the label beside the line, between two lanes. */
function labelMessage(labels: Labels, geometry: Geometry, { scene, trace }: Stage, i: number): void {
  const { from, to, sentAt, endAt, label, family } = scene.messages;
  const start = geometry.x(sentAt[i] as number);
  const run = geometry.x(endAt[i] as number) - start;
  if (run < NARROW && !isStrong(scene, i)) return;
  const crossed = (to[i] as number) - (from[i] as number);
  const spots = Array.from({ length: Math.min(3, Math.abs(crossed)) }, (_, gap) => {
    const share = (gap + 0.5) / Math.abs(crossed);
    return { x: start + run * share + 5, y: geometry.y((from[i] as number) + crossed * share), align: 0 };
  });
  const colour = isStrong(scene, i) ? 'ink' : (scene.families[family[i] as number]?.colour ?? 'quiet');
  const text = printable(trace.strings[label[i] as number] ?? '');
  labels.place(text, spots, { colour, size: 11, maxWidth: 220, left: geometry.left });
}
