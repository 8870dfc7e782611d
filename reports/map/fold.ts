/** Folds a long map into rows that run right and left in turn. Arrows between two rows make a U-turn at the side. */
import type { Layout } from './layout.ts';

export interface Fold {
  readonly width: number;
  readonly height: number;
  isReversed(along: number): boolean;
  /** Moves a point of the unfolded map into the row that contains `anchor`, which by default is its own row. */
  place(along: number, across: number, anchor?: number): readonly [x: number, y: number];
}

/** The space above and below each row. */
const MARGIN = 10;

/** Each row has `columns` layers, whose boxes are `wide` px wide and `gap` px apart. The first layer begins at `start`. */
export function foldOf(
  { layers, boxes, arrows }: Layout,
  heights: readonly number[],
  { columns, wide, gap, start }: Readonly<Record<'columns' | 'wide' | 'gap' | 'start', number>>,
): Fold {
  const width = columns * (wide + gap);
  const spots = [...boxes, ...arrows.flat()].map((spot, i) => ({ ...spot, reach: (heights[i] ?? 0) / 2 + MARGIN }));
  const shifts: number[] = [];
  let height = 0;
  for (let row = 0; row * columns < layers; row++) {
    const own = spots.filter(({ layer }) => Math.floor(layer / columns) === row);
    const shift = height - Math.min(...own.map(({ middle, reach }) => middle - reach));
    shifts.push(shift);
    height = shift + Math.max(...own.map(({ middle, reach }) => middle + reach));
  }
  const rowOf = (along: number): number => Math.floor((along - start + gap / 2) / width);
  const isReversed = (along: number): boolean => rowOf(along) % 2 === 1;
  return {
    width,
    height,
    isReversed,
    place(along, across, anchor = along) {
      const x = along - start + gap / 2 - rowOf(anchor) * width;
      return [isReversed(anchor) ? width - x : x, across + (shifts[rowOf(anchor)] ?? 0)];
    },
  };
}
