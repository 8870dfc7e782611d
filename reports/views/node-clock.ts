/** Computes a node's local clock readings at a given time. */
import type { Micros } from '../../sim/base/time.ts';
import type { ClockTurn } from '../../sim/world/nodes/node-clock.ts';
import { instant, length } from '../../explain/base/quantity.ts';

export interface LocalClock {
  /** The monotonic clock, which timers and leases use, in µs. */
  readonly monotonic: number;
  readonly wall: number;
  /** The rate of the monotonic clock, in local µs per true µs. */
  readonly rate: number;
}

/** Returns the clock readings at `at`. `turns` is undefined for a clock that always showed true time. */
export function localClock(turns: readonly ClockTurn[] | undefined, at: Micros): LocalClock {
  const turn = turns?.findLast(([since]) => since <= at);
  if (turn === undefined) return { monotonic: at, wall: at, rate: 1 };
  const [since, monotonic, wall, rate, wallRate] = turn;
  return {
    monotonic: Math.floor(monotonic + (at - since) * rate),
    wall: Math.floor(wall + (at - since) * wallRate),
    rate,
  };
}

const skewText = (reading: number, at: Micros): string => {
  const skew = reading - at;
  return skew === 0 ? '' : `, ${length(Math.abs(skew))} ${skew < 0 ? 'behind' : 'ahead'}`;
};

/** Returns one line for each skewed clock, such as `3.2037 s, 1.0873 s behind, rate ×0.7`. */
export function clockLines(clock: LocalClock, at: Micros): readonly (readonly [name: string, text: string])[] {
  const { monotonic, wall, rate } = clock;
  const lines: [string, string][] = [];
  const speed = rate === 1 ? '' : rate === 0 ? ', stopped' : `, rate ×${Number(rate.toPrecision(4))}`;
  if (monotonic !== at || rate !== 1)
    lines.push(['local clock', `${instant(monotonic)}${skewText(monotonic, at)}${speed}`]);
  if (wall !== monotonic) lines.push(['wall clock', `${wallText(wall)}${skewText(wall, at)}`]);
  return lines;
}

const wallText = (reading: number): string => (reading < 0 ? `−${instant(-reading)}` : instant(reading));
