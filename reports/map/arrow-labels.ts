/** Labels the arrows of the map with their rates and failures. A label that would cover other text is left out. */
import { html, type Markup } from '../base/markup.ts';
import type { Frame, FrameArrow } from './frame.ts';
import { IDLE_RATE, type LinkSnapshot } from './snapshot.ts';

/** The average width of a character, in px. */
export const CHARACTER = 6.7;
/** The space between the edge of a box and its text. */
export const PAD = 12;
const LINE = 14;

export interface LabelledArrow {
  readonly arrow: FrameArrow;
  readonly now: LinkSnapshot;
  /** The thickness of the arrow. */
  readonly wide: number;
  /** Set for an arrow that divides among instances, which leaves no space for a wide label. */
  readonly isStacked?: boolean;
}

interface Area {
  readonly x: number;
  readonly y: number;
  readonly width: number;
  readonly height: number;
}

/** A possible place of a label. A stacked label has its failures on a second line. */
interface Place extends Area {
  readonly isStacked: boolean;
}

const overlap = (a: Area, b: Area): boolean =>
  a.x < b.x + b.width && b.x < a.x + a.width && a.y < b.y + b.height && b.y < a.y + a.height;

/** Failing arrows choose their places first, and then the busiest. */
export function arrowLabels(arrows: readonly LabelledArrow[], { boxes, down }: Frame): readonly Markup[] {
  const taken: Area[] = boxes.map(({ x, y, width, height }) => ({
    x: x + PAD,
    y: y + PAD / 2,
    width: width - 2 * PAD,
    height: height - PAD,
  }));
  const active = arrows.filter(({ now }) => now.rate >= IDLE_RATE);
  const failures = ({ now }: LabelledArrow): number => now.share * now.rate;
  return active
    .toSorted((a, b) => failures(b) - failures(a) || b.now.rate - a.now.rate)
    .flatMap((one) => {
      const place = placesOf(one, down).find((area) => !taken.some((other) => overlap(area, other)));
      if (place === undefined) return [];
      taken.push(place);
      return [labelAt(place, one.now, down)];
    });
}

/** Returns the places on both sides of the arrow, the best first. */
function placesOf({ arrow, now: { said, trouble }, wide, isStacked }: LabelledArrow, down: boolean): readonly Place[] {
  const [x, y] = arrow.label;
  const apart = wide / 2 + 3;
  const stacked = {
    width: Math.max(said.length, trouble.length) * CHARACTER,
    height: trouble === '' ? LINE : 2 * LINE,
    isStacked: true,
  };
  if (down) return [x + apart + 2, x - apart - stacked.width].map((left) => ({ ...stacked, x: left, y: y - LINE + 1 }));
  const inLine = { width: `${said} ${trouble}`.trim().length * CHARACTER, height: LINE, isStacked: false };
  return (isStacked ? [stacked] : [inLine, stacked]).flatMap((size) =>
    [y - apart - size.height, y + apart].map((top) => ({ ...size, x: x - size.width / 2, y: top })),
  );
}

function labelAt({ x, y, width, isStacked }: Place, { said, trouble }: LinkSnapshot, down: boolean): Markup {
  const anchor = (down ? x : x + width / 2).toFixed(1);
  const baseline = (line: number): string => (y + line * LINE - 3).toFixed(1);
  const beside = trouble !== '' && !isStacked && html` <tspan class="bad">${trouble}</tspan>`;
  const below =
    trouble !== '' && isStacked && html`<text x="${anchor}" y="${baseline(2)}" class="bad">${trouble}</text>`;
  return html`<g class="${down ? 'beside' : 'rates'}"
    ><text x="${anchor}" y="${baseline(1)}">${said}${beside}</text>${below}</g
  >`;
}
