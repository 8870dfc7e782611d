/**
 * Finds a stage that cannot sustain the load of some replications, whatever their objectives say. A short run meets a generous SLO above
 * the service rate, because the backlog has had no time to grow.
 *
 * A stage is overloaded if its backlog does not settle, or if it is offered all of its capacity (the utilisation law). With n arrivals,
 * neither test can tell a utilisation of 100 % from one that is 1/√n lower, so such a load counts as too high as well.
 */
import { sum } from '../base/collections.ts';
import { s, type Micros } from '../base/time.ts';
import { backlogGrowth, type BacklogSample } from '../check/steady-state/backlog-growth.ts';
import { isBacklogGauge, isUnsettled, mean, samplesOf } from '../check/steady-state/backlog-trend.ts';
import { clientNodeOf, userRequests } from '../history/client-groups.ts';
import type { Operation } from '../history/operation.ts';
import { latencyStart } from '../metrics/latency-start.ts';
import { loadedInterval } from '../metrics/loaded-interval.ts';
import type { MetricsJson } from '../metrics/metrics.ts';
import type { RunResult } from '../run/result.ts';

/** The share of its capacity at which a resource is full. A worker's slot is not busy while it fetches a message. */
const FULL: ReadonlyMap<string, number> = new Map([
  ['cpu.busy', 1],
  ['threads.busy', 1],
  ['queue limit.busy', 1],
  ['concurrency.busy', 0.98],
]);
/** The margin below `FULL`, in standard errors of a mean of exponential service times. */
const MARGIN = 2;
/** Without this limit, a few requests would make any load too high. */
const WIDEST_MARGIN = 0.25;
/** The load is constant if no eighth of it differs from the mean by this many standard deviations. */
const LOAD_NOISE = 4.5;
/** The counters of the requests that a node rejected because its queue was full or too slow, and of those that it accepted. */
const REJECTED = ['shed', 'queue.rejected'];
const ACCEPTED = ['served', 'failed', 'queue.enqueued'];

/** The rate that a client group is meant to send. */
export interface OfferedRate {
  readonly client: string;
  readonly perSecond: number;
}

interface Measured<T> {
  readonly node: string;
  readonly runs: T[];
}

type Samples = readonly BacklogSample[];

const total = ({ counters }: MetricsJson, node: string, names: readonly string[]): number =>
  sum(counters.flatMap(({ scope, name, value }) => (scope === node && names.includes(name) ? value : [])));

export class Saturation {
  private readonly backlogs = new Map<string, Measured<Samples>>();
  /** For each resource, the work that was offered to it as a share of `FULL`. */
  private readonly resources = new Map<string, Measured<number>>();
  private readonly rate: OfferedRate | undefined;
  private isConstant = true;
  private runs = 0;
  private requests = 0;
  private earlyJobs = 0;
  private unfinishedJobs = 0;

  /** Without a `rate`, a resource may be busy all the time, as it is under a closed loop. */
  constructor(rate: OfferedRate | undefined) {
    this.rate = rate;
  }

  add(result: RunResult): void {
    const { metrics, operations, neverBegun = [], engine, faults } = result;
    const requests = userRequests(operations);
    const { fromUs, toUs } = loadedInterval(requests, neverBegun, engine.reached);
    if (toUs <= fromUs) return;
    this.runs++;
    this.requests += requests.length;
    this.isConstant &&= faults.length === 0 && isEven(requests, fromUs, toUs);
    for (const { scope: node, name, series, value } of metrics.gauges) {
      if (series === undefined || !isBacklogGauge(name)) continue;
      // Messages are meant to stay in a queue that has never delivered one, such as a dead-letter queue.
      if (name === 'waiting' && value > 0 && value === total(metrics, node, ['queue.enqueued'])) continue;
      this.backlogs
        .getOrInsertComputed(`${node}/${name}`, () => ({ node, runs: [] }))
        .runs.push(samplesOf(series, fromUs, toUs));
    }
    if (this.rate === undefined) return;
    const { client, perSecond } = this.rate;
    const warm = fromUs + (toUs - fromUs) / 8;
    const sent = requests.filter((one) => latencyStart(one) >= warm);
    const own = sent.filter((one) => clientNodeOf(one) === client).length;
    const jobs = operations.filter(
      ({ background, invokedAt }) => background === true && invokedAt < (fromUs + toUs) / 2,
    );
    this.earlyJobs += jobs.length;
    this.unfinishedJobs += jobs.filter(({ outcome }) => outcome === 'pending').length;
    // Workers reach their steady utilisation only when their first jobs end.
    const longestJob = jobs.reduce((longest, job) => Math.max(longest, job.completedAt - job.invokedAt), 0);
    const from = Math.max(warm, fromUs + Math.min(longestJob, (toUs - fromUs) / 2));
    // Random arrivals fall short of their rate in some runs.
    if (own > 0) this.addResources(result, from, toUs, 1 + ((perSecond * (toUs - warm)) / s(1) - own) / sent.length);
  }

  /** Whether most jobs from the first half of the load outlast their run, which then cannot show that the workers keep up. */
  get isTooShort(): boolean {
    return this.unfinishedJobs > this.earlyJobs / 2;
  }

  private addResources({ metrics, components = [] }: RunResult, from: Micros, to: Micros, correction: number): void {
    // Workers that share a queue are one pool.
    const pools = components.filter(
      ({ consumes }) => consumes !== undefined && total(metrics, consumes, ['queue.enqueued']) > 0,
    );
    const gauges = new Map(metrics.gauges.map((gauge) => [`${gauge.scope}/${gauge.name}`, gauge]));
    for (const [key, { scope: node, name, series, capacity }] of gauges) {
      const full = FULL.get(name);
      const size = capacity ?? gauges.get(key.replace(/busy$/, 'size'))?.max ?? 0;
      // An autoscaler can keep its instances busy and still have more to start.
      if (full === undefined || series === undefined || size === 0 || gauges.has(`${node}/running`)) continue;
      const busy = mean(samplesOf(series, from, to).map((sample) => sample.size)) / size;
      const excess = total(metrics, node, REJECTED) / Math.max(1, total(metrics, node, ACCEPTED));
      const pool = pools.find(({ instances }) => instances.includes(node)) ?? { name: node, instances: [node] };
      const share = (busy * (1 + excess) * correction) / (full * pool.instances.length);
      this.resources
        .getOrInsertComputed(`${pool.name}/${name}`, () => ({ node: pool.name, runs: [] }))
        .runs.push(share);
    }
  }

  /** The node with the largest backlog that is not steady, or else one that is offered more than it can serve. */
  get node(): string | undefined {
    // The utilisation of a CPU is the more precise test, if it is known.
    const isMeasured = (key: string): boolean =>
      this.isConstant && this.resources.has(key.replace(/\/cpu\.queue$/, '/cpu.busy'));
    const growing = [...this.backlogs]
      .filter(([key]) => !isMeasured(key))
      .map(([, { node, runs }]) => ({ node, runs, samples: meanOf(runs) }))
      .filter(({ runs, samples }) => this.grows(runs, samples))
      .toSorted((a, b) => (b.samples.at(-1)?.size ?? 0) - (a.samples.at(-1)?.size ?? 0));
    const isFull = ({ runs }: Measured<number>): boolean =>
      this.isConstant && sum(runs) / this.runs >= 1 - Math.min(WIDEST_MARGIN, MARGIN / Math.sqrt(this.requests));
    return (growing[0] ?? [...this.resources.values()].find(isFull))?.node;
  }

  /** After a fault or a change of the load, a backlog can be high and still return to a steady level. */
  private grows(runs: readonly Samples[], samples: Samples): boolean {
    if (!isUnsettled(runs)) return false;
    if (!this.isConstant) return backlogGrowth(samples) !== undefined;
    const peak = Math.max(...samples.map(({ size }) => size));
    // An autoscaler works off the backlog that made it act.
    const decline = samples.map(({ at, size }) => ({ at, size: peak - size }));
    return (decline.at(-1) as BacklogSample).size < peak / 4 || backlogGrowth(decline) === undefined;
  }
}

const meanOf = (runs: readonly Samples[]): Samples =>
  (runs[0] ?? []).map(({ at }, i) => ({ at, size: mean(runs.map((samples) => samples[i]?.size ?? 0)) }));

function isEven(requests: readonly Operation[], from: Micros, to: Micros): boolean {
  const counts = Array.from({ length: 8 }, () => 0);
  for (const request of requests) {
    const eighth = Math.floor((8 * (latencyStart(request) - from)) / (to - from));
    (counts[Math.max(0, Math.min(7, eighth))] as number)++;
  }
  const expected = requests.length / 8;
  return counts.every((count) => Math.abs(count - expected) <= LOAD_NOISE * Math.sqrt(expected));
}
