/** Draws the numbers of the steps in the diagram, and a caption beside each. */
import { printable } from '../../explain/base/printable.ts';
import type { Step } from '../../explain/trace/steps.ts';
import { stepStyle, type StepStyle } from '../html/step-style.ts';
import type { Canvas } from './draw-lanes.ts';
import { AXIS, type Geometry, type Strip, stripY } from './geometry.ts';
import type { Labels, Spot } from './labels.ts';
import { type ColourName, SANS } from './palette.ts';
import type { Stage } from './stage.ts';

const RADIUS = 9;
const MAX_CAPTION = 190;

interface Point {
  readonly x: number;
  readonly y: number;
}

export interface Badge extends Point {
  readonly step: Step;
}

/** A violation can be dated later than its event, and is drawn at its own time. */
const timeOf = ({ kind, row, at }: Step, { trace }: Stage): number =>
  kind === 'violation' ? at : (trace.at[row - 1] ?? at);

/** Draws the numbers of the visible steps, starting with the violation, and names the others at the ends of the axis. */
export function drawBadges(canvas: Canvas, labels: Labels, stage: Stage, strips: readonly Strip[]): readonly Badge[] {
  const { geometry } = canvas;
  const { steps } = stage.page;
  const before = steps.filter((step) => timeOf(step, stage) < geometry.view.from);
  const after = steps.filter((step) => timeOf(step, stage) > geometry.view.to);
  const style = { colour: 'ink', size: 11, isBold: true } as const;
  const y = AXIS / 2 + 1;
  if (before.length > 0) labels.place(`◂ ${rangeOf(before)}`, [{ x: 8, y, align: 0 }], style);
  if (after.length > 0) labels.place(`${rangeOf(after)} ▸`, [{ x: geometry.width - 8, y, align: 1 }], style);
  const pivot = steps.find(({ kind }) => kind === 'violation')?.number ?? steps.length;
  const visible = steps.filter((step) => !before.includes(step) && !after.includes(step));
  const badges: Badge[] = [];
  for (const step of visible.sort((a, b) => Math.abs(a.number - pivot) - Math.abs(b.number - pivot))) {
    const point = freePoint(labels, geometry, pointOf(step, geometry, stage, strips), step.number <= pivot ? -1 : 1);
    if (point === undefined) continue;
    drawBadge(canvas, step.number, point, stepStyle(step, steps));
    badges.push({ ...point, step });
  }
  return badges;
}

/** Returns `step 3` or `steps 1–4, 6`. */
function rangeOf(steps: readonly Step[]): string {
  const numbers = steps.map(({ number }) => number);
  const firsts = numbers.filter((number) => !numbers.includes(number - 1));
  const lasts = numbers.filter((number) => !numbers.includes(number + 1));
  const ranges = firsts.map((first, i) => (first === lasts[i] ? first : `${first}–${lasts[i]}`));
  return `${steps.length === 1 ? 'step' : 'steps'} ${ranges.join(', ')}`;
}

function pointOf(step: Step, geometry: Geometry, stage: Stage, strips: readonly Strip[]): Point {
  const x = geometry.x(timeOf(step, stage));
  const strip = strips.find(({ fault }) => fault.id === step.fault);
  if (strip !== undefined) return { x: x + (step.kind === 'heal' ? 1 : -1) * (RADIUS + 3), y: stripY(strip.row) - 6 };
  const node = stage.page.nodes[stage.trace.node[step.row - 1] ?? -1];
  const lane = stage.page.lanes.findIndex((one) => one.node === (step.node ?? node));
  return { x, y: lane < 0 ? geometry.top : geometry.y(lane) };
}

/** Moves a badge along its lane until it is free. Earlier steps move left and later ones right, which keeps their order. */
function freePoint(labels: Labels, geometry: Geometry, { x, y }: Point, direction: number): Point | undefined {
  for (const sign of [direction, -direction]) {
    for (let at = x; at >= Math.min(x, geometry.left) && at <= geometry.width; at += sign * 2)
      if (labels.reserve({ left: at - RADIUS, top: y - RADIUS, right: at + RADIUS, bottom: y + RADIUS }))
        return { x: at, y };
  }
  return undefined;
}

const COLOURS: Readonly<Record<StepStyle, ColourName>> = {
  fault: 'warn',
  event: 'ink',
  aside: 'ink',
  violation: 'bad',
};

function drawBadge({ context2d, palette }: Canvas, number: number, { x, y }: Point, style: StepStyle): void {
  const isHollow = style === 'aside';
  context2d.fillStyle = isHollow ? palette.bg : palette[COLOURS[style]];
  context2d.strokeStyle = palette[COLOURS[style]];
  context2d.lineWidth = 1;
  context2d.beginPath();
  context2d.arc(x, y, RADIUS - 1, 0, Math.PI * 2);
  context2d.fill();
  context2d.stroke();
  context2d.fillStyle = isHollow ? palette.ink : palette['on-ink'];
  context2d.font = `700 11px ${SANS}`;
  context2d.textAlign = 'center';
  context2d.textBaseline = 'middle';
  context2d.fillText(String(number), x, y + 0.5);
}

/** Names the event of each badge. Returns the rows that got a caption. */
export function drawCaptions(labels: Labels, stage: Stage, badges: readonly Badge[]): Set<number> {
  const captioned = new Set<number>();
  for (const { step, x, y } of badges) {
    const text = captioned.has(step.row) ? '' : printable(captionOf(step, stage));
    if (text === '') continue;
    const near = RADIUS + 8;
    const spots: Spot[] = [
      ...[-near, near].map((dy) => ({ x, y: y + dy, align: 0.5 })),
      ...[-near, near].flatMap((dy) => [0, 1].map((align) => ({ x: x + (align - 0.5) * 12, y: y + dy, align }))),
      { x: x + RADIUS + 4, y, align: 0 },
      { x: x - RADIUS - 4, y, align: 1 },
    ];
    const colour = step.kind === 'violation' ? 'bad' : 'ink';
    if (labels.place(text, spots, { colour, size: 12, isBold: true, maxWidth: MAX_CAPTION })) captioned.add(step.row);
  }
  return captioned;
}

function captionOf({ at, row, operation, fault }: Step, { trace, scene }: Stage): string {
  if (row === 0 || fault !== undefined) return '';
  const bar = operation === undefined ? undefined : scene.operations.flat().find(({ id }) => id === operation);
  if (bar !== undefined) return bar.text;
  if (at !== trace.at[row - 1]) return '';
  const label = trace.strings[trace.label[row - 1] as number] ?? '';
  const kind = trace.kinds[trace.kind[row - 1] as number] ?? '';
  switch (kind) {
    case 'deliver':
      return trace.strings[scene.messages.label[scene.messages.endRow.indexOf(row)] ?? -1] ?? label;
    case 'send':
    case 'phase':
    case 'note':
    case 'invoke':
    case 'complete':
      return label;
    case 'timer':
      return `timer ${label}`;
    case 'drop':
      return `${label} dropped`;
    case 'timeout':
      return `${label} timed out`;
    case 'sync':
      return 'fsync';
    case 'wake':
    case 'fault-begin':
    case 'fault-end':
      return '';
    default:
      return kind;
  }
}
