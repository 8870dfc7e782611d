/** Handles dragging of a fault's bar. Dragging the middle moves the fault, and dragging an end resizes it. */
import type { PageFault } from '../html/page-data.ts';
import { type Geometry, type Strip, stripY } from './geometry.ts';

export type MovedWindow = (id: string, at: number, until: number) => void;

/** The time window of a fault that is being dragged. */
export interface HeldWindow {
  readonly fault: PageFault;
  readonly grip: 'start' | 'end' | 'whole';
  /** The x coordinate at which the drag started. */
  readonly x: number;
  readonly at: number;
  readonly until: number;
}

/** The vertical hit radius of a bar, and the width of its resize handles, in px. */
const NEAR = 8;
const END = 7;

/** Returns the fault bar under the pointer, or undefined. */
export function windowAt(geometry: Geometry, strips: readonly Strip[], x: number, y: number): HeldWindow | undefined {
  for (const { fault, row } of strips) {
    const from = Math.max(geometry.left, geometry.x(fault.at));
    const to = Math.min(geometry.right, geometry.x(fault.until));
    if (Math.abs(y - stripY(row)) > NEAR || x < from - END || x > to + END) continue;
    const grip =
      Math.abs(x - geometry.x(fault.until)) <= END
        ? 'end'
        : x <= from + END && from > geometry.left
          ? 'start'
          : 'whole';
    return { fault, grip, x, at: fault.at, until: fault.until };
  }
  return undefined;
}

/** Returns the new time window for pointer position `x`. It snaps to milliseconds, or more finely when zoomed in. */
export function movedTo(
  held: HeldWindow,
  geometry: Geometry,
  x: number,
): { readonly at: number; readonly until: number } {
  const moved = geometry.at(x) - geometry.at(held.x);
  const perPixel = Math.abs(moved / (x - held.x || 1));
  const grain = perPixel >= 1_000 ? 1_000 : perPixel >= 100 ? 100 : 1;
  const by = Math.round(moved / grain) * grain;
  const { at, until, grip } = held;
  if (grip === 'start') return { at: Math.max(0, Math.min(at + by, until - grain)), until };
  if (grip === 'end') return { at, until: Math.max(at + grain, until + by) };
  const shift = Math.max(-at, by);
  return { at: at + shift, until: until + shift };
}

export const cursorOf = (held: HeldWindow | undefined): string =>
  held === undefined ? '' : held.grip === 'whole' ? 'grab' : 'ew-resize';
