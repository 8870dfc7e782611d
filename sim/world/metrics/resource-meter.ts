/**
 * Measures a limited resource of a process, such as a connection pool, for the summary of a run. It is outside the node's
 * state, and a scrape does not return it, so it cannot change a run.
 *
 * Metrics, each created on first use: the gauges `<name>.busy`, `.idle`, `.queue` and `.size`, the histogram
 * `<name>.wait` (µs), and the counters `<name>.rejected` and `<name>.held for <node>`.
 */
import type { Micros } from '../../base/time.ts';
import type { Gauge } from '../../metrics/gauge.ts';
import type { Histogram } from '../../metrics/histogram.ts';
import type { Metrics } from '../../metrics/metrics.ts';

export class ResourceMeter {
  readonly #metrics: Metrics;
  readonly #node: string;
  readonly #name: string;
  readonly #capacity: number;
  #busy: Gauge | undefined = undefined;
  #idle: Gauge | undefined = undefined;
  #queue: Gauge | undefined = undefined;
  #size: Gauge | undefined = undefined;
  #wait: Histogram | undefined = undefined;

  constructor(metrics: Metrics, node: string, name: string, capacity: number) {
    this.#metrics = metrics;
    this.#node = node;
    this.#name = name;
    this.#capacity = capacity;
  }

  /** Sets the number of units that are taken. */
  setBusy(units: number): void {
    // A resource that is resized has no constant capacity.
    (this.#busy ??= this.#gauge('busy', this.#size === undefined ? { capacity: this.#capacity } : {})).set(units);
  }

  addBusy(change: number): void {
    this.setBusy((this.#busy?.value ?? 0) + change);
  }

  /** Sets how many of the taken units do no work. */
  setIdle(units: number): void {
    if (units > 0 || this.#idle !== undefined) (this.#idle ??= this.#gauge('idle')).set(units);
  }

  setQueue(length: number): void {
    if (length > 0 || this.#queue !== undefined) (this.#queue ??= this.#gauge('queue')).set(length);
  }

  /** Sets a capacity that can change. Call it before the first `setBusy`. */
  resize(capacity: number): void {
    (this.#size ??= this.#gauge('size')).set(capacity);
  }

  /** The name of the histogram of its waits. */
  get waitName(): string {
    return `${this.#name}.wait`;
  }

  /** Records the wait of one request, whether or not it got a unit. */
  recordWait(time: Micros): void {
    (this.#wait ??= this.#metrics.histogram(this.#node, this.waitName)).record(time);
  }

  countRejection(): void {
    this.#metrics.counter(this.#node, `${this.#name}.rejected`, { series: true }).add(1);
  }

  /** Records that a unit was held during a call that does not need it. */
  countHolding(callee: string): void {
    this.#metrics.counter(this.#node, `${this.#name}.held for ${callee}`).add(1);
  }

  /** Frees all units when the process ends. */
  reset(): void {
    for (const gauge of [this.#busy, this.#idle, this.#queue]) gauge?.set(0);
  }

  #gauge(suffix: string, options: { readonly capacity?: number } = {}): Gauge {
    return this.#metrics.gauge(this.#node, `${this.#name}.${suffix}`, { series: true, ...options });
  }
}
