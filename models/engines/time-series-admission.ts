/**
 * Decides which samples a time-series store accepts. Chunks hold samples in time order and blocks are written once, so
 * a late sample is rejected unless the out-of-order window allows it. Every series uses memory, however few samples it
 * has, so cardinality is limited.
 */
import type { SampleChange } from './time-series-key.ts';
import { lookUpSample, type TimeSeriesSettings, type TimeSeriesState } from './time-series-state.ts';

/** The reason why a sample is rejected. */
export interface SampleRefusal {
  readonly code: 'late-sample' | 'duplicate-sample' | 'too-many-series';
  readonly message: string;
}

/** The decision on a sample. `same` means that an identical sample is already stored. */
export type SampleVerdict = 'taken' | 'same' | SampleRefusal;

type Limits = Pick<TimeSeriesSettings, 'interval' | 'outOfOrder' | 'duplicates' | 'maxSeries'>;

/**
 * Validates a batch of samples in order, as if each accepted sample had already been written. It does not change the
 * state.
 */
export class Admission {
  /** The number of chunks that were read. */
  read = 0;
  private readonly state: TimeSeriesState;
  private readonly limits: Limits;
  private newest: number;
  /**
   * The effects of the earlier samples in the batch: the newest time of each series, and the values by series and time.
   */
  private readonly last = new Map<string, number>();
  private readonly taken = new Map<string, Map<number, number | undefined>>();
  private series: number;

  constructor(state: TimeSeriesState, limits: Limits) {
    this.state = state;
    this.limits = limits;
    this.newest = state.newest;
    this.series = state.head.size;
  }

  judge(change: SampleChange): SampleVerdict {
    const { series, time, value } = change;
    const last = this.last.get(series) ?? this.state.head.get(series)?.last;
    // Blocks contain no samples at or after the cut.
    const isNext = time >= this.state.cut && (last === undefined || time > last);
    const present = isNext ? undefined : this.valueAt(series, time);
    if (Object.is(present, value)) return 'same';
    const refusal = value === undefined ? undefined : this.refusal(change, { last, present });
    if (refusal !== undefined) return refusal;
    this.note(change, last);
    return 'taken';
  }

  private refusal(
    { series, time }: SampleChange,
    { last, present }: { readonly last: number | undefined; readonly present: number | undefined },
  ): SampleRefusal | undefined {
    const { outOfOrder, interval, duplicates, maxSeries } = this.limits;
    const name = JSON.stringify(series);
    if (present !== undefined && duplicates === 'refuse')
      return { code: 'duplicate-sample', message: `${name} already has a different value at ${time}: ${present}` };
    const isInOrder = (last === undefined || time > last) && time >= this.newest - interval / 2;
    if (!isInOrder && time < this.newest - outOfOrder) {
      const ofSeries = last === undefined ? '' : `the newest sample of the series is at ${last}, `;
      const message = `${name} at ${time} is too late: ${ofSeries}the newest sample overall is at ${this.newest}, and the out-of-order window is ${outOfOrder} ms`;
      return { code: 'late-sample', message };
    }
    if (last === undefined && this.series >= maxSeries)
      return {
        code: 'too-many-series',
        message: `${name} would exceed the limit of ${maxSeries} series`,
      };
    return undefined;
  }

  private valueAt(series: string, time: number): number | undefined {
    const taken = this.taken.get(series);
    if (taken?.has(time) === true) return taken.get(time);
    const { value, read } = lookUpSample(this.state, series, time);
    this.read += read;
    return value;
  }

  private note({ series, time, value }: SampleChange, last: number | undefined): void {
    const taken = this.taken.get(series) ?? new Map<number, number | undefined>();
    this.taken.set(series, taken.set(time, value));
    if (value === undefined) return;
    if (last === undefined) this.series++;
    this.last.set(series, Math.max(time, last ?? time));
    this.newest = Math.max(this.newest, time);
  }
}
