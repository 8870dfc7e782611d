/** Hatches and labels the time that was not recorded, so that it is not mistaken for idle time. */
import type { PageData } from '../html/page-data.ts';
import { type Palette, SANS } from './palette.ts';

/** The rectangle to draw in. `x` maps a time to a horizontal position. */
export interface TimeBox {
  readonly left: number;
  readonly right: number;
  readonly top: number;
  readonly bottom: number;
  x(at: number): number;
}

const SPACING = 7;

export function drawUnrecorded(
  context2d: CanvasRenderingContext2D,
  palette: Palette,
  box: TimeBox,
  page: PageData,
): void {
  if (page.recorded === undefined) return;
  const [from, to] = page.recorded;
  stretch(context2d, palette, box, box.x(0), box.x(from));
  stretch(context2d, palette, box, box.x(to), box.x(page.end));
}

function stretch(
  context2d: CanvasRenderingContext2D,
  palette: Palette,
  { left, right, top, bottom }: TimeBox,
  from: number,
  to: number,
): void {
  const x1 = Math.max(left, from);
  const x2 = Math.min(right, to);
  if (x2 - x1 < 1) return;
  const tall = bottom - top;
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
  context2d.font = `600 12px ${SANS}`;
  context2d.textAlign = 'center';
  context2d.textBaseline = 'middle';
  const text = 'not recorded';
  const width = context2d.measureText(text).width;
  if (x2 - x1 > width + 8) {
    const [x, y] = [(x1 + x2) / 2, (top + bottom) / 2];
    context2d.fillStyle = palette.bg;
    context2d.fillRect(x - width / 2 - 6, y - 9, width + 12, 18);
    context2d.fillStyle = palette.quiet;
    context2d.fillText(text, x, y);
  }
  context2d.restore();
}
