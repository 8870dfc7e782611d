/** Hatches and labels the time that was not recorded, so that it is not mistaken for idle time. */
import type { PageData } from '../html/page-data.ts';
import type { Labels } from './labels.ts';
import type { Palette } from './palette.ts';

/** The rectangle to draw in. `x` maps a time to a horizontal position. */
export interface TimeBox {
  readonly left: number;
  readonly right: number;
  readonly top: number;
  readonly bottom: number;
  x(at: number): number;
}

const SPACING = 7;

/** Returns the left and right edges of the visible parts that were not recorded. */
function stretchesOf(box: TimeBox, { recorded, end }: PageData): readonly (readonly [number, number])[] {
  if (recorded === undefined) return [];
  const edges = (from: number, to: number): readonly [number, number] => [
    Math.max(box.left, box.x(from)),
    Math.min(box.right, box.x(to)),
  ];
  return [edges(0, recorded[0]), edges(recorded[1], end)].filter(([x1, x2]) => x2 - x1 >= 1);
}

export function drawUnrecorded(
  context2d: CanvasRenderingContext2D,
  palette: Palette,
  box: TimeBox,
  page: PageData,
): void {
  const { top, bottom } = box;
  const tall = bottom - top;
  for (const [x1, x2] of stretchesOf(box, page)) {
    context2d.save();
    context2d.beginPath();
    context2d.rect(x1, top, x2 - x1, tall);
    context2d.clip();
    context2d.fillStyle = palette.bg;
    context2d.fillRect(x1, top, x2 - x1, tall);
    context2d.strokeStyle = palette.line;
    context2d.lineWidth = 1.5;
    context2d.beginPath();
    for (let x = x1 - tall - ((x1 - tall) % SPACING); x < x2; x += SPACING) {
      context2d.moveTo(x, bottom);
      context2d.lineTo(x + tall, top);
    }
    context2d.stroke();
    context2d.restore();
  }
}

export function labelUnrecorded(labels: Labels, box: TimeBox, page: PageData): void {
  const y = (box.top + box.bottom) / 2;
  for (const [left, right] of stretchesOf(box, page)) {
    const spots = [0, -18, 18].map((dy) => ({ x: (left + right) / 2, y: y + dy, align: 0.5 }));
    labels.place('not recorded', spots, { colour: 'quiet', size: 12, isBold: true, left, right });
  }
}
