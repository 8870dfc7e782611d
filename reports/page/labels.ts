/** Places texts on a canvas so that none overlaps another. Earlier calls win, and a text that finds no space is dropped. */
import { type ColourName, type Palette, SANS } from './palette.ts';

export interface Box {
  readonly left: number;
  readonly top: number;
  readonly right: number;
  readonly bottom: number;
}

/** A possible position. `align` is the share of the text that is left of `x`, and `y` is its middle. */
export interface Spot {
  readonly x: number;
  readonly y: number;
  readonly align: number;
}

export interface LabelStyle {
  readonly colour: ColourName;
  /** The font size, in px. */
  readonly size: number;
  readonly isBold?: boolean;
  /** A wider text is truncated. */
  readonly maxWidth?: number;
  /** The horizontal limits. They default to those of the canvas. */
  readonly left?: number;
  readonly right?: number;
}

/** The least space beside a text, in px. */
const GAP = 2;
/** No text that fits has more characters. */
const LONGEST = 200;

export class Labels {
  readonly #context2d: CanvasRenderingContext2D;
  readonly #palette: Palette;
  readonly #width: number;
  readonly #height: number;
  readonly #taken: Box[] = [];

  constructor(context2d: CanvasRenderingContext2D, palette: Palette, width: number, height: number) {
    this.#context2d = context2d;
    this.#palette = palette;
    this.#width = width;
    this.#height = height;
  }

  /** Takes the space if it is free and on the canvas, and returns whether it did. */
  reserve(box: Box): boolean {
    const { left, top, right, bottom } = box;
    if (left < 0 || top < 0 || right > this.#width || bottom > this.#height) return false;
    if (this.#taken.some((one) => left < one.right && one.left < right && top < one.bottom && one.top < bottom))
      return false;
    this.#taken.push(box);
    return true;
  }

  /** Draws the text at the first free spot, with an outline that keeps it legible over lines. Returns whether it did. */
  place(whole: string, spots: readonly Spot[], style: LabelStyle): boolean {
    const { colour, size, isBold = false, maxWidth = this.#width, left = 0, right = this.#width } = style;
    const context2d = this.#context2d;
    context2d.font = `${isBold ? 600 : 400} ${size}px ${SANS}`;
    const text = this.#truncated(whole, maxWidth);
    const { width } = context2d.measureText(text);
    const half = size / 2 + 1;
    for (const { x, y, align } of spots) {
      const start = x - width * align;
      if (start < left || start + width > right) continue;
      if (!this.reserve({ left: start - GAP, top: y - half, right: start + width + GAP, bottom: y + half })) continue;
      context2d.textAlign = 'left';
      context2d.textBaseline = 'middle';
      context2d.strokeStyle = this.#palette.bg;
      context2d.lineWidth = 4;
      context2d.lineJoin = 'round';
      context2d.strokeText(text, start, y);
      context2d.fillStyle = this.#palette[colour];
      context2d.fillText(text, start, y);
      return true;
    }
    return false;
  }

  #truncated(text: string, maxWidth: number): string {
    const fits = (one: string): boolean => this.#context2d.measureText(one).width <= maxWidth;
    if (text.length <= LONGEST && fits(text)) return text;
    let kept = text.slice(0, LONGEST);
    while (kept.length > 1 && !fits(`${kept}…`)) kept = kept.slice(0, -1);
    return `${kept}…`;
  }
}
