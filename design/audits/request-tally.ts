/** Counts what users observed, for each class of requests and each period of a run, in one pass. */
import { sum } from '../../sim/base/collections.ts';
import { clientNodeOf, s, type Micros, type Operation, type RunView } from '../../sim/index.ts';
import type { Design } from '../core/design.ts';
import type { Topology } from '../framework/site.ts';
import { coverageOf, USUAL_LATENCY, type Coverage } from './coverage.ts';
import { Episodes } from './episodes.ts';
import { isDeliberate, LEAST_FAILURES, PERIODS, type Outcomes } from './finder.ts';

/** A request that has waited this long at the end of the run has failed. */
const HUNG = s(10);
/** The share of requests that fail or are slow in a bad period, and the share of a long tail. */
const BAD_SHARE = 0.25;
const TAIL_SHARE = 0.02;
/** The errors of a call to an instance that is stopping, starting or changing its role. */
const NOT_SERVING: readonly unknown[] = [
  'reset',
  'not-ready',
  'not-primary',
  'no-endpoints',
  'no-backend',
  'no-healthy-backend',
];

export const collapseLimitOf = ({ latencyLimit }: Coverage): Micros => 2 * latencyLimit;
export const tailLimitOf = (coverage: Coverage): Micros => Math.max(USUAL_LATENCY, collapseLimitOf(coverage));

export interface Period extends Outcomes {
  /** The number of requests that succeeded after the latency limit. */
  slow: number;
  /** The number of failures that no check limits. */
  unchecked: number;
  /** The sum for the requests that succeeded. */
  latency: Micros;
}

/** Consecutive requests, and the times at which the first and the last began. */
export interface Streak {
  readonly from: Micros;
  until: Micros;
  count: number;
}

/** Requests that an average over the others can hide. */
export interface RequestClass {
  readonly name: string;
  /** A plural noun, such as "requests to the endpoint export". */
  readonly label: string;
  readonly periods: readonly Period[];
  /** The lowest latency limit and the highest budgets of its requests. */
  coverage: Coverage;
  /** The failures since the last success. */
  failing?: Streak | undefined;
  /** The periods in which many requests failed, many exceeded the collapse limit, and some exceeded the tail limit. */
  readonly failures: Episodes;
  readonly collapses: Episodes;
  readonly tails: Episodes;
}

/** For the operations of nodes that are no clients, such as jobs. */
const NO_LIMITS: Coverage = {
  hasSlo: true,
  hasFailureLimit: true,
  latencyLimit: Infinity,
  failureBudget: 1,
  latencyBudget: 1,
  hasFailureWindow: true,
  hasLatencyWindow: true,
};

const LABELS = {
  group: (name: string): string => `requests of ${name}`,
  endpoint: (name: string): string => `requests to the endpoint ${name}`,
  kind: (name: string): string => name,
  shard: (name: string): string => `requests for the keys of ${name}`,
};

export const totalOf = (periods: readonly Period[]): Period => ({
  total: sum(periods.map(({ total }) => total)),
  failed: sum(periods.map(({ failed }) => failed)),
  slow: sum(periods.map(({ slow }) => slow)),
  unchecked: sum(periods.map(({ unchecked }) => unchecked)),
  latency: sum(periods.map(({ latency }) => latency)),
});

function merged(a: Coverage, b: Coverage): Coverage {
  if (a.latencyLimit <= b.latencyLimit && a.failureBudget >= b.failureBudget && a.latencyBudget >= b.latencyBudget)
    return a;
  return {
    ...a,
    latencyLimit: Math.min(a.latencyLimit, b.latencyLimit),
    failureBudget: Math.max(a.failureBudget, b.failureBudget),
    latencyBudget: Math.max(a.latencyBudget, b.latencyBudget),
  };
}

/** The coverage of each client group, by endpoint. */
type Coverages = ReadonlyMap<string, ReadonlyMap<string, Coverage>>;

function extended(streak: Streak | undefined, at: Micros): Streak {
  const own = streak ?? { from: at, until: at, count: 0 };
  own.until = Math.max(own.until, at);
  own.count++;
  return own;
}

export class RequestTally {
  /** The ways to divide requests into classes. One cause shows in several, so finders report the first. */
  readonly divisions = {
    group: new Map<string, RequestClass>(),
    endpoint: new Map<string, RequestClass>(),
    kind: new Map<string, RequestClass>(),
    shard: new Map<string, RequestClass>(),
  };
  /** The periods in which every request failed or was slow. */
  readonly outages: Streak[] = [];
  /** The rejections since the last success, for each client group that is meant to be rejected. */
  readonly rejections = new Map<string, Streak | undefined>();
  /** The requests that no instance served before the first fault, unless an SLO with a window covers them. */
  unserved: Streak | undefined;
  private outage: Streak | undefined;
  private readonly end: Micros;
  private readonly firstFaultAt: Micros;
  private readonly coverages: Coverages;
  private readonly hasSlo: boolean;

  constructor({ end, firstFaultAt = Infinity }: RunView, coverages: Coverages) {
    this.end = end;
    this.firstFaultAt = firstFaultAt;
    this.coverages = coverages;
    this.hasSlo = [...coverages.values()].some((own) => [...own.values()].some(({ hasSlo }) => hasSlo));
  }

  /** Returns the index of the period that contains an instant. */
  periodOf(at: Micros): number {
    return Math.min(PERIODS - 1, Math.floor((at * PERIODS) / this.end));
  }

  add(request: Operation): void {
    const { outcome, invokedAt, completedAt, endpoint, f, shards } = request;
    if (request.background === true || (outcome === 'pending' && this.end - invokedAt < HUNG)) return;
    const group = clientNodeOf(request);
    const coverage = this.coverages.get(group)?.get(endpoint ?? '') ?? NO_LIMITS;
    // If only other requests have an SLO, then these, such as those of crawlers, are meant to be rejected.
    if (!coverage.hasSlo && this.hasSlo) {
      const isRejected = outcome !== 'ok' && isDeliberate(request.error);
      this.rejections.set(group, isRejected ? extended(this.rejections.get(group), invokedAt) : undefined);
      if (isRejected) return;
    }
    if (NOT_SERVING.includes(request.error) && completedAt < this.firstFaultAt && !coverage.hasFailureWindow)
      this.unserved = extended(this.unserved, completedAt);
    const isSlow = outcome === 'ok' && completedAt - invokedAt > coverage.latencyLimit;
    this.count('group', group, request, coverage);
    if (endpoint !== undefined) this.count('endpoint', endpoint, request, coverage);
    this.count('kind', f === 'read' ? 'reads' : 'writes', request, coverage);
    if (shards !== undefined) for (const shard of shards) this.count('shard', shard, request, coverage);
    this.outage = outcome === 'ok' && !isSlow ? undefined : extended(this.outage, invokedAt);
    if (this.outage?.count === LEAST_FAILURES) this.outages.push(this.outage);
  }

  private count(division: keyof typeof LABELS, name: string, request: Operation, coverage: Coverage): void {
    const { outcome, invokedAt, completedAt } = request;
    const own = this.divisions[division].get(name) ?? this.open(division, name, coverage);
    if (own.coverage !== coverage) own.coverage = merged(own.coverage, coverage);
    const period = own.periods[this.periodOf(invokedAt)] as Period;
    period.total++;
    const latency = outcome === 'ok' ? completedAt - invokedAt : 0;
    const isSlow = latency > coverage.latencyLimit;
    if (isSlow) period.slow++;
    period.latency += latency;
    if (outcome !== 'ok') period.failed++;
    if (outcome !== 'ok' && !coverage.hasFailureLimit) period.unchecked++;
    // Rejections are how a design is meant to pass a peak, and its SLOs count them.
    const isFailure = outcome !== 'ok' && !(coverage.hasSlo && isDeliberate(request.error));
    own.failures.add(isFailure && !coverage.hasFailureWindow, invokedAt, invokedAt);
    own.collapses.add(
      isSlow && latency > collapseLimitOf(coverage) && !coverage.hasLatencyWindow,
      invokedAt,
      completedAt,
    );
    own.tails.add(isSlow && latency > tailLimitOf(coverage), invokedAt, completedAt);
    own.failing = outcome === 'ok' ? undefined : extended(own.failing, invokedAt);
  }

  private open(division: keyof typeof LABELS, name: string, coverage: Coverage): RequestClass {
    const own = {
      name,
      label: LABELS[division](name),
      periods: Array.from({ length: PERIODS }, () => totalOf([])),
      coverage,
      failures: new Episodes(BAD_SHARE),
      collapses: new Episodes(BAD_SHARE),
      tails: new Episodes(TAIL_SHARE),
    };
    this.divisions[division].set(name, own);
    return own;
  }
}

/** Returns a function that gives the tally when the run has ended, also if the run drops its history. */
export function tallyRequests(design: Design, topology: Topology, view: RunView): () => RequestTally {
  const groups = [...topology.components.values()].filter(({ type }) => type.clients !== undefined);
  const coverage = new Map(
    groups.map((one) => {
      const endpoints = one.type.clients?.endpoints(one) ?? [];
      return [one.name, new Map(endpoints.map((name) => [name, coverageOf(one, name, design, topology)]))];
    }),
  );
  const followed = new RequestTally(view, coverage);
  const isDropped = view.follow?.((request) => followed.add(request));
  let kept: RequestTally | undefined;
  return () => {
    if (isDropped?.() === true) return followed;
    if (kept !== undefined) return kept;
    kept = new RequestTally(view, coverage);
    for (const request of view.operations) kept.add(request);
    return kept;
  };
}
