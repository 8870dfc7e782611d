/**
 * A time axis for the operations chart. With many events it is linear. With few, each interval between adjacent events
 * gets a width proportional to the square root of its length, so that a 1 ms violation stays visible next to a 1 s
 * wait.
 */
import type { Micros } from '../../sim/base/time.ts';

export interface NonlinearAxis {
  readonly from: Micros;
  readonly to: Micros;
  readonly bent: boolean;
  /** Maps a time to a position from 0 to 1, clamped to the ends of the axis. */
  place(at: Micros): number;
}

/** With more distinct times than this, the axis is linear, because adjacent times are close anyway. */
const MAX_BENT = 90;

/** Creates an axis on which all `instants` are distinguishable. There must be at least one. */
export function nonlinearAxis(instants: readonly Micros[]): NonlinearAxis {
  const marks = [...new Set(instants)].sort((a, b) => a - b);
  const from = marks[0] ?? 0;
  const to = marks.at(-1) ?? 0;
  const bent = marks.length <= MAX_BENT;
  const places = [0];
  for (let i = 1; i < marks.length; i++) {
    const stretch = (marks[i] as Micros) - (marks[i - 1] as Micros);
    places.push((places[i - 1] as number) + (bent ? Math.sqrt(stretch) : stretch));
  }
  const all = Math.max(1e-9, places.at(-1) ?? 0);
  const place = (at: Micros): number => {
    if (at <= from) return 0;
    if (at >= to) return 1;
    let i = 1;
    while ((marks[i] as Micros) < at) i++;
    const before = marks[i - 1] as Micros;
    const after = marks[i] as Micros;
    const share = (at - before) / (after - before);
    return ((places[i - 1] as number) + share * ((places[i] as number) - (places[i - 1] as number))) / all;
  };
  return { from, to, bent, place };
}
