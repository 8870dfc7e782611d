/** The quantity that a check counts or measures, over time. The workbench draws it as its first chart. */
import type { Micros } from '../../base/time.ts';

export interface Sample {
  readonly at: Micros;
  readonly value: number;
  /** The highest value that the check allows. */
  readonly limit?: number;
}

export interface Plot {
  /** A noun phrase, such as `Stale reads`. */
  readonly title: string;
  /** The values of `events` add up, those of `levels` are readings, and those of `waits` are durations that end at their time. */
  readonly kind: 'events' | 'levels' | 'waits';
  readonly samples: readonly Sample[];
  /** Replaces the total of events of several kinds: `10 stale, 2 regressed`. */
  readonly breakdown?: string;
}

export const eventPlot = (title: string, times: readonly Micros[]): Plot => ({
  title,
  kind: 'events',
  samples: times.map((at) => ({ at, value: 1 })),
});

/** Adds a plot to the outcome of a check if the run wants one. */
export const withPlot = <T extends object>(outcome: T, view: { readonly wantsPlots?: boolean }, plot: () => Plot): T =>
  view.wantsPlots === true ? { ...outcome, plot: plot() } : outcome;
