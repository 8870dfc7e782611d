/** Totals of the operations of each node. They hold all that the run summary needs, so a long run can drop its history. */
import type { Micros } from '../base/time.ts';
import { Histogram, type HistogramJson } from './histogram.ts';
import { latencyStart } from './latency-start.ts';
import type { RequestSpan } from './loaded-interval.ts';

type Request = Parameters<typeof latencyStart>[0] & {
  readonly key: string;
  readonly endpoint?: string;
  readonly outcome: string;
  readonly completedAt: Micros;
  readonly error?: string;
  readonly background?: true;
  readonly afterLoad?: true;
};

/** The user requests, or the background jobs, of one node. */
export interface OperationTally extends RequestSpan {
  readonly node: string;
  readonly background: boolean;
  /** The number of operations after the load, which are in `count` but not in the times of the span. Absent if it is 0. */
  readonly afterLoad?: number;
  /** The number of failures by cause, in order of first occurrence. */
  readonly errors: readonly (readonly [cause: string, count: number])[];
  /** The latencies of the successful operations. */
  readonly latency: HistogramJson;
  /** The first few distinct keys of the jobs. */
  readonly keys: readonly string[];
  /**
   * The completion times of the successes that may lie outside the period of load: for requests, those after the node's last request
   * started, and for jobs, those before the first or after the last request of any user.
   */
  readonly outsideLoad: readonly Micros[];
  /** The times at which the requests without an outcome were due. Absent if there is none. */
  readonly openSince?: readonly Micros[];
  /** The same totals for each endpoint that the requests name. Absent if they name none. */
  readonly endpoints?: readonly (readonly [endpoint: string, tally: OperationTally])[];
}

const MAX_KEYS = 8;
/** `outsideLoad` is filtered whenever it has doubled, starting at this length. */
const FIRST_FILTER = 256;

class Span {
  count = 0;
  firstStart: Micros = Infinity;
  lastStart: Micros = 0;
  lastEnd: Micros = 0;

  add(start: Micros, end: Micros): void {
    this.count++;
    if (start < this.firstStart) this.firstStart = start;
    if (start > this.lastStart) this.lastStart = start;
    if (end > this.lastEnd) this.lastEnd = end;
  }
}

class Tally {
  private readonly span = new Span();
  private readonly afterLoad = new Span();
  private readonly errors = new Map<string, number>();
  private readonly latency = new Histogram();
  private readonly keys = new Set<string>();
  /** For jobs, the span of all user requests. */
  private readonly users: Span | undefined;
  private outsideLoad: Micros[] = [];
  private readonly openSince: Micros[] = [];
  private readonly endpoints = new Map<string, Tally>();
  private filterAt = FIRST_FILTER;

  constructor(users: Span | undefined) {
    this.users = users;
  }

  add(request: Request): void {
    const { endpoint } = request;
    this.count(request);
    if (endpoint === undefined) return;
    let tally = this.endpoints.get(endpoint);
    if (tally === undefined) this.endpoints.set(endpoint, (tally = new Tally(this.users)));
    tally.count(request);
  }

  private count(request: Request): void {
    const { outcome, completedAt } = request;
    const start = latencyStart(request);
    (request.afterLoad === true ? this.afterLoad : this.span).add(start, completedAt);
    if (this.users !== undefined && this.keys.size < MAX_KEYS) this.keys.add(request.key);
    if (outcome === 'ok') {
      this.latency.record(Math.max(0, completedAt - start));
      if (this.outsideLoad.push(completedAt) >= this.filterAt) this.filter();
    } else if (outcome !== 'pending') {
      const cause = request.error ?? (outcome === 'fail' ? 'failed' : 'unknown outcome');
      this.errors.set(cause, (this.errors.get(cause) ?? 0) + 1);
    } else if (this.users === undefined) this.openSince.push(start);
  }

  private filter(): void {
    const { firstStart, lastStart } = this.users ?? this.span;
    this.outsideLoad = this.outsideLoad.filter((at) => at < firstStart || at > lastStart);
    this.filterAt = Math.max(FIRST_FILTER, 2 * this.outsideLoad.length);
  }

  toJSON(node: string): OperationTally {
    this.filter();
    // Without any other operations, those after the load are all that can be measured.
    const hasLoad = this.span.count > 0;
    const { firstStart, lastStart, lastEnd } = hasLoad ? this.span : this.afterLoad;
    return {
      node,
      background: this.users !== undefined,
      ...(hasLoad && this.afterLoad.count > 0 ? { afterLoad: this.afterLoad.count } : {}),
      count: this.span.count + this.afterLoad.count,
      firstStart,
      lastStart,
      lastEnd,
      errors: [...this.errors],
      latency: this.latency.toJSON(),
      keys: [...this.keys],
      outsideLoad: this.outsideLoad,
      ...(this.openSince.length === 0 ? {} : { openSince: this.openSince }),
      ...(this.endpoints.size === 0
        ? {}
        : { endpoints: [...this.endpoints].map(([name, one]) => [name, one.toJSON(node)] as const) }),
    };
  }
}

export class OperationTallies {
  private readonly users = new Span();
  private readonly requests = new Map<string, Tally>();
  private readonly jobs = new Map<string, Tally>();

  /** Adds an operation that has its final outcome. */
  add(node: string, request: Request): void {
    const isJob = request.background === true;
    const tallies = isJob ? this.jobs : this.requests;
    if (!isJob && request.afterLoad !== true) this.users.add(latencyStart(request), request.completedAt);
    let tally = tallies.get(node);
    if (tally === undefined) tallies.set(node, (tally = new Tally(isJob ? this.users : undefined)));
    tally.add(request);
  }

  toJSON(): readonly OperationTally[] {
    return [...this.requests, ...this.jobs].map(([node, tally]) => tally.toJSON(node));
  }
}
