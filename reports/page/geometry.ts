/** The geometry of the diagram, in CSS pixels. */
import { niceWidth } from '../base/nice-width.ts';
import type { PageData, PageFault } from '../html/page-data.ts';
import { type Axis, LINEAR } from './axis.ts';
import type { View } from './store.ts';

const STRIP_ROW = 22;
/** The height of the time axis. It is at the top, so that it is visible when the lanes need scrolling. */
export const AXIS = 24;
const RIGHT = 14;
/** The space below the lanes, for the durations of folds. */
const BOTTOM = 14;

export interface Geometry {
  readonly width: number;
  readonly height: number;
  /** The left edge of the time axis. */
  readonly left: number;
  readonly right: number;
  readonly top: number;
  readonly laneHeight: number;
  /** The bottom edge of the lanes. */
  readonly bottom: number;
  readonly view: View;
  readonly axis: Axis;
  x(at: number): number;
  at(x: number): number;
  /** Returns the y coordinate of a lane's centre. */
  y(lane: number): number;
}

/** A visible fault and its row in the area above the lanes. */
export interface Strip {
  readonly fault: PageFault;
  readonly row: number;
}

const MAX_STRIPS = 4;

export function stripsIn(page: PageData, view: View, { position, time }: Axis): readonly Strip[] {
  const labelWidth = (position(view.to) - position(view.from)) * 0.3;
  const seen = page.faults.filter((fault) => fault.effective && fault.at <= view.to && fault.until >= view.from);
  const busyUntil: number[] = [];
  const strips: Strip[] = [];
  for (const fault of seen.toSorted((a, b) => a.at - b.at)) {
    let row = busyUntil.findIndex((until) => until < fault.at);
    if (row < 0) row = busyUntil.length;
    if (row >= MAX_STRIPS) continue;
    // Leave space for the label, which may be longer than the bar.
    busyUntil[row] = Math.max(fault.until, time(position(Math.max(fault.at, view.from)) + labelWidth));
    strips.push({ fault, row });
  }
  return strips;
}

export interface GeometryOptions {
  readonly width: number;
  readonly gutter: number;
  readonly laneHeight: number;
  readonly lanes: number;
  readonly stripRows: number;
  readonly view: View;
  readonly axis: Axis;
}

/** Returns the height of everything but the lanes. */
export const chromeHeight = (stripRows: number): number => AXIS + stripRows * STRIP_ROW + 6 + BOTTOM;

export function geometryOf({ width, gutter, laneHeight, lanes, stripRows, view, axis }: GeometryOptions): Geometry {
  const left = gutter;
  const right = Math.max(left + 40, width - RIGHT);
  const top = chromeHeight(stripRows) - BOTTOM;
  const bottom = top + lanes * laneHeight;
  const start = axis.position(view.from);
  const scale = (right - left) / (axis.position(view.to) - start);
  return {
    width,
    height: bottom + BOTTOM,
    left,
    right,
    top,
    laneHeight,
    bottom,
    view,
    axis,
    x: (at) => left + (axis.position(at) - start) * scale,
    at: (x) => axis.time(start + (x - left) / scale),
    y: (lane) => top + (lane + 0.5) * laneHeight,
  };
}

/** Returns the y coordinate of a fault's bar. Its label is above it. */
export const stripY = (row: number): number => AXIS + 18 + row * STRIP_ROW;

/** Returns the edges and the duration of each fold that is completely in view. */
export const foldsIn = ({ axis, view, x }: Geometry): { left: number; right: number; duration: number }[] =>
  axis.folds
    .filter(([from, to]) => from >= view.from && to <= view.to)
    .map(([from, to]) => ({ left: x(from), right: x(to), duration: to - from }));

/** Returns tick times, about one per `spacing` px. They are round in linear time. */
export function ticks(geometry: Geometry, spacing = 90): { readonly at: readonly number[]; readonly step: number } {
  const { view, left, right } = geometry;
  if (geometry.axis !== LINEAR) {
    const xs = Array.from({ length: Math.ceil((right - left) / spacing) }, (_, i) => left + i * spacing);
    const shortest = Math.min(...xs.map((x) => geometry.at(x + spacing) - geometry.at(x)));
    return { at: xs.map(geometry.at).filter((tick) => tick >= 0), step: shortest };
  }
  const least = ((view.to - view.from) / (right - left)) * spacing;
  const step = niceWidth(least);
  const at: number[] = [];
  for (let tick = Math.max(0, Math.ceil(view.from / step) * step); tick <= view.to; tick += step) at.push(tick);
  return { at, step };
}

/** Formats a tick in seconds, with enough decimals to distinguish adjacent ticks. */
export function tickText(at: number, step: number): string {
  const digits = Math.min(6, Math.max(0, Math.ceil(6 - Math.log10(step) - 1e-9)));
  return `${(at / 1e6).toFixed(digits)} s`;
}
