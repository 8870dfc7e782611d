/**
 * Traffic statistics: counts of calls, outcomes and messages for each pair of nodes and time interval.
 *
 * A trace grows with the number of messages. These counts grow only with pairs × intervals, so runs of any length can
 * have them. Counting uses no randomness, schedules nothing and does not affect the digest.
 */
import { checkOptions, type OptionFields } from '../../base/options.ts';
import { ms, parsePeriod, type Duration, type Micros } from '../../base/time.ts';
import type { Clock } from '../../metrics/counter.ts';
import { CallError } from '../calls/call-error.ts';
import { CallLatencies, type TrafficLatency } from './traffic-latency.ts';
import { EventKind } from '../event-kind.ts';
import type { CallOp, Response } from '../calls/call.ts';
import type { Node } from '../nodes/node.ts';

/** The options for counting traffic. */
export interface TrafficOptions {
  /**
   * The length of an interval.
   * @defaultValue The length that gives 128 to 256 intervals.
   */
  readonly every?: Duration;
  /**
   * Whether to also record how long calls take. The dashboard needs it for the latency of components.
   * @defaultValue `false`
   */
  readonly latency?: boolean;
  /**
   * A field of the calls' payloads, such as `endpoint`. Durations are recorded separately for each of its values.
   * @defaultValue Calls with the same message are recorded together.
   */
  readonly latencyBy?: string;
}

/**
 * The counted events, each in the interval in which it happened. Responses count in the direction of their call, from
 * caller to callee.
 */
const COUNT = { calls: 0, answered: 1, refused: 2, failed: 3, timedOut: 4, messages: 5, lost: 6 } as const;
type Count = keyof typeof COUNT;

/**
 * The traffic from one node to another. Each list has one count per interval from time 0. Trailing zeros and empty
 * lists are omitted.
 */
export interface LinkTraffic {
  readonly from: string;
  readonly to: string;
  /** The calls started. Each retry counts as a call. */
  readonly calls?: readonly number[];
  readonly answered?: readonly number[];
  /** The definite failures, such as rejections and overload. */
  readonly refused?: readonly number[];
  /** The indefinite failures other than timeouts, such as connection resets. */
  readonly failed?: readonly number[];
  /** The calls that timed out. */
  readonly timedOut?: readonly number[];
  /** The one-way messages sent. */
  readonly messages?: readonly number[];
  /** The one-way messages, requests and responses that were lost. */
  readonly lost?: readonly number[];
}

/** The phase changes of a node, sampled once in each interval that has events. Nodes that never change are omitted. */
export interface NodePhases {
  readonly node: string;
  readonly changes: readonly (readonly [at: Micros, phase: string])[];
}

/**
 * The traffic statistics of a run. If pairs × intervals exceeds 262,144, or there are more than 4,096 intervals,
 * adjacent intervals are merged and `every` doubles.
 */
export interface Traffic {
  /** The length of an interval, in µs. */
  readonly every: Micros;
  readonly links: readonly LinkTraffic[];
  /** The phase changes. They are recorded only in runs with at most 1,024 nodes. */
  readonly phases: readonly NodePhases[];
  /** The durations of calls, if the option `latency` is set. */
  readonly latency?: TrafficLatency;
}

const OPTIONS: OptionFields<TrafficOptions> = { every: true, latency: true, latencyBy: true };
const WIDTH = Object.keys(COUNT).length;
const MAX_CELLS = 262_144;
const MAX_INTERVALS = 4_096;
const USUAL_INTERVALS = 256;
const MAX_NODES = 1_024;

/** The counts of one interval: `WIDTH` values for each pair of nodes. It may end before a pair that has none. */
type Cells = Uint32Array;

const NO_CELLS: Cells = new Uint32Array(0);

export class TrafficCounts {
  private readonly clock: Clock;
  private readonly nodes: readonly Node[];
  private readonly mostIntervals: number;
  private readonly latencies: CallLatencies | undefined;
  private every: Micros;
  /** The position of each pair in `Cells`. A sparse array indexed by both nodes is faster than a map. */
  private readonly offsets: number[][] = [];
  private pairs = 0;
  /** Grouping the counts by interval keeps those that change close together in memory. */
  private intervals: Cells[] = [];
  private interval = 0;
  private until = 0;
  private readonly phases: [at: Micros, phase: string][][] = [];

  constructor(options: TrafficOptions, clock: Clock, nodes: readonly Node[]) {
    checkOptions(options, OPTIONS, 'traffic');
    this.clock = clock;
    this.nodes = nodes;
    this.mostIntervals = options.every === undefined ? USUAL_INTERVALS : MAX_INTERVALS;
    this.every = parsePeriod(options.every ?? ms(10), 'traffic.every');
    this.latencies = options.latency === true ? new CallLatencies(clock, options.latencyBy) : undefined;
  }

  /** Called before each event, when every node's state is consistent. */
  tick(): void {
    if (this.clock.now >= this.until) this.moveOn();
  }

  called(from: number, to: number, call: CallOp): void {
    this.latencies?.started(call);
    this.count(from, to, COUNT.calls);
  }

  answered(from: number, to: number, succeeded: boolean, value: unknown, call: CallOp): void {
    this.latencies?.ended(call, succeeded);
    const refused = !succeeded && value instanceof CallError && value.definite;
    this.count(from, to, succeeded ? COUNT.answered : refused ? COUNT.refused : COUNT.failed);
  }

  timedOut(from: number, to: number, call: CallOp): void {
    this.latencies?.ended(call, false);
    this.count(from, to, COUNT.timedOut);
  }

  sent(from: number, to: number): void {
    this.count(from, to, COUNT.messages);
  }

  /** Counts a lost message. A lost response counts in the direction of its call. */
  lost(from: number, to: number, kind: number, payload: unknown): void {
    if (kind !== EventKind.response) this.count(from, to, COUNT.lost);
    else this.lostReply((payload as Response).call);
  }

  private lostReply({ callerNode, to }: CallOp): void {
    this.count((callerNode as Node).index, to.index, COUNT.lost);
  }

  private count(from: number, to: number, what: number): void {
    const row = (this.offsets[from] ??= []);
    let offset = row[to];
    if (offset === undefined) {
      offset = row[to] = WIDTH * this.pairs++;
      this.coarsen();
    }
    let cells = this.intervals[this.interval] ?? NO_CELLS;
    if (offset >= cells.length) {
      const larger = new Uint32Array(Math.max(WIDTH * this.pairs, 2 * cells.length));
      larger.set(cells);
      cells = this.intervals[this.interval] = larger;
    }
    (cells[offset + what] as number)++;
  }

  private moveOn(): void {
    this.findInterval();
    this.coarsen();
    if (this.nodes.length > MAX_NODES) return;
    for (const { index, servicePhase: phase } of this.nodes) {
      const changes = (this.phases[index] ??= []);
      if (changes.at(-1)?.[1] !== phase) changes.push([this.clock.now, phase]);
    }
  }

  private findInterval(): void {
    this.interval = Math.floor(this.clock.now / this.every);
    this.until = (this.interval + 1) * this.every;
  }

  /** Merges adjacent intervals until the size limits are met. */
  private coarsen(): void {
    const intervals = (): number => this.interval + 1;
    while (intervals() > 1 && (intervals() > this.mostIntervals || intervals() * this.pairs > MAX_CELLS)) {
      this.every *= 2;
      this.intervals = halved(this.intervals);
      this.findInterval();
    }
  }

  toJSON(): Traffic {
    const links: LinkTraffic[] = [];
    this.offsets.forEach((row, from) => row.forEach((offset, to) => links.push(this.link(from, to, offset))));
    const phases = this.phases.map((changes, i) => ({ node: this.idOf(i), changes }));
    const latency = this.latencies === undefined ? {} : { latency: this.latencies.toJSON() };
    return { every: this.every, links, phases: phases.filter(({ changes }) => changes.length > 1), ...latency };
  }

  private link(from: number, to: number, offset: number): LinkTraffic {
    const counts: Partial<Record<Count, readonly number[]>> = {};
    for (const [name, i] of Object.entries(COUNT) as [Count, number][]) {
      const values = columnOf(this.intervals, offset + i);
      if (values.length > 0) counts[name] = values;
    }
    return { from: this.idOf(from), to: this.idOf(to), ...counts };
  }

  private idOf(index: number): string {
    return (this.nodes[index] as Node).id;
  }
}

/** Returns one count's value in each interval, without trailing zeros. */
function columnOf(intervals: readonly Cells[], cell: number): number[] {
  let last = intervals.length - 1;
  while (last >= 0 && !intervals[last]?.[cell]) last--;
  const values: number[] = [];
  for (let i = 0; i <= last; i++) values.push(intervals[i]?.[cell] ?? 0);
  return values;
}

/** Adds adjacent intervals, and reuses their memory. */
function halved(intervals: readonly Cells[]): Cells[] {
  const sums: Cells[] = [];
  for (let i = 0; i < intervals.length; i += 2) sums.push(added(intervals[i], intervals[i + 1]));
  return sums;
}

function added(a = NO_CELLS, b = NO_CELLS): Cells {
  if (a.length < b.length) return added(b, a);
  for (let i = 0; i < b.length; i++) (a[i] as number) += b[i] as number;
  return a;
}

/** Creates the traffic counts, or returns undefined if they are disabled. */
export const trafficCounts = (
  asked: boolean | TrafficOptions = false,
  clock: Clock,
  nodes: readonly Node[],
): TrafficCounts | undefined =>
  asked === false ? undefined : new TrafficCounts(asked === true ? {} : asked, clock, nodes);
