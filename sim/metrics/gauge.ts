import type { Micros } from '../base/time.ts';
import type { Clock } from './counter.ts';
import type { LevelSeries, LevelSeriesJson } from './level-series.ts';

export interface GaugeJson {
  /** The current value. */
  readonly value: number;
  /** The time-weighted mean since the gauge was created. */
  readonly mean: number;
  readonly min: number;
  readonly max: number;
  /** The value at which the measured resource is full, if there is one. */
  readonly capacity?: number;
  readonly series?: LevelSeriesJson;
}

/** A gauge: a value that goes up and down. It starts at 0, and its mean is time-weighted. */
export class Gauge {
  readonly #clock: Clock;
  readonly #series: LevelSeries | undefined;
  readonly #madeAt: Micros;
  readonly #capacity: number | undefined;
  #value = 0;
  #min = 0;
  #max = 0;
  #area = 0;
  #since: Micros;

  constructor(clock: Clock, series?: LevelSeries, capacity?: number) {
    this.#clock = clock;
    this.#capacity = capacity;
    this.#series = series;
    this.#madeAt = clock.now;
    this.#since = clock.now;
  }

  get value(): number {
    return this.#value;
  }

  /** The integral of the value over time, in value × µs. */
  get area(): number {
    return this.#area + this.#value * (this.#clock.now - this.#since);
  }

  /** Sets the current value. It must not be negative if the gauge records a time series. */
  set(level: number): void {
    const { now } = this.#clock;
    if (now !== this.#since) {
      this.#area += this.#value * (now - this.#since);
      this.#since = now;
    }
    this.#value = level;
    if (level < this.#min) this.#min = level;
    if (level > this.#max) this.#max = level;
    if (this.#series !== undefined) this.#series.set(now, level);
  }

  /** Adds `change`, which may be negative, to the current value. */
  add(change: number): void {
    this.set(this.#value + change);
  }

  toJSON(): GaugeJson {
    const { now } = this.#clock;
    const passed = now - this.#madeAt;
    const mean = passed > 0 ? this.area / passed : this.#value;
    const full = this.#capacity === undefined ? {} : { capacity: this.#capacity };
    const json = { value: this.#value, mean, min: this.#min, max: this.#max, ...full };
    return this.#series === undefined ? json : { ...json, series: this.#series.toJSON(now) };
  }
}
