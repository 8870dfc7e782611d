/** A logarithmic axis. Latencies and limits differ by orders of magnitude. */

export interface LogScale {
  /** Maps a value to a position from 0 to 1. Values beyond the axis are at its ends. */
  share(value: number): number;
  readonly ticks: readonly number[];
}

const MAX_TICKS = 8;

/** Returns an axis between the round numbers next to the finite, positive values. */
export function logScale(values: readonly number[]): LogScale {
  const usable = values.filter((value) => value > 0 && value < Infinity);
  const [min, max] = usable.length === 0 ? [1, 1] : [Math.min(...usable), Math.max(...usable)];
  const first = Math.floor(Math.log10(min)) - 1;
  const decades = Array.from({ length: Math.ceil(Math.log10(max)) - first + 2 }, (_, i) => Number(`1e${first + i}`));
  const round = decades.flatMap((decade) => [decade, 2 * decade, 5 * decade]);
  const from = round.findLast((one) => one < min) as number;
  const to = round.find((one) => one > max) as number;
  const within = (all: readonly number[]): readonly number[] => all.filter((one) => one >= from && one <= to);
  return {
    share: (value) => Math.min(1, Math.log(Math.max(value, from) / from) / Math.log(to / from)),
    ticks: within(round).length > MAX_TICKS ? within(decades) : within(round),
  };
}
