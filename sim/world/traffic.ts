/**
 * Traffic statistics: counts of calls, outcomes and messages for each pair of nodes and time interval.
 *
 * A trace grows with the number of messages. These counts grow only with pairs × intervals, so runs of any length can
 * have them. Counting uses no randomness, schedules nothing and does not affect the digest.
 */
import { checkOptions, type OptionFields } from '../base/options.ts';
import { ms, parsePeriod, type Duration, type Micros } from '../base/time.ts';
import type { Clock } from '../metrics/counter.ts';
import { CallError } from './call-error.ts';
import { CallLatencies, type TrafficLatency } from './traffic-latency.ts';
import { EventKind } from './event-kind.ts';
import type { CallOp, Response } from './call.ts';
import type { Node } from './node.ts';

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
const MOST_CELLS = 262_144;
const MOST_INTERVALS = 4_096;
const USUAL_INTERVALS = 256;
const MOST_NODES = 1_024;

/** The counts of one link: `WIDTH` values for each interval. */
type Cells = number[];

export class TrafficCounts {
  private readonly clock: Clock;
  private readonly nodes: readonly Node[];
  private readonly mostIntervals: number;
  private readonly latencies: CallLatencies | undefined;
  private every: Micros;
  /** A sparse array indexed by both nodes, which is faster than a map. */
  private readonly cells: Cells[][] = [];
  private pairs = 0;
  private offset = 0;
  private until = 0;
  private readonly phases: [at: Micros, phase: string][][] = [];

  constructor(options: TrafficOptions, clock: Clock, nodes: readonly Node[]) {
    checkOptions(options, OPTIONS, 'traffic');
    this.clock = clock;
    this.nodes = nodes;
    this.mostIntervals = options.every === undefined ? USUAL_INTERVALS : MOST_INTERVALS;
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
    const row = (this.cells[from] ??= []);
    let cells = row[to];
    if (cells === undefined) {
      cells = [];
      row[to] = cells;
      this.pairs++;
      this.coarsen();
    }
    const { offset } = this;
    while (cells.length <= offset) for (let i = 0; i < WIDTH; i++) cells.push(0);
    cells[offset + what] = (cells[offset + what] as number) + 1;
  }

  private moveOn(): void {
    this.findInterval();
    this.coarsen();
    if (this.nodes.length > MOST_NODES) return;
    for (const { index, servicePhase: phase } of this.nodes) {
      const changes = (this.phases[index] ??= []);
      if (changes.at(-1)?.[1] !== phase) changes.push([this.clock.now, phase]);
    }
  }

  private findInterval(): void {
    const interval = Math.floor(this.clock.now / this.every);
    this.offset = interval * WIDTH;
    this.until = (interval + 1) * this.every;
  }

  /** Merges adjacent intervals until the size limits are met. */
  private coarsen(): void {
    const intervals = (): number => this.offset / WIDTH + 1;
    while (intervals() > 1 && (intervals() > this.mostIntervals || intervals() * this.pairs > MOST_CELLS)) {
      this.every *= 2;
      for (const row of this.cells) row?.forEach(halve);
      this.findInterval();
    }
  }

  toJSON(): Traffic {
    const links: LinkTraffic[] = [];
    this.cells.forEach((row, from) => row.forEach((cells, to) => links.push(this.link(from, to, cells))));
    const phases = this.phases.map((changes, i) => ({ node: this.idOf(i), changes }));
    const latency = this.latencies === undefined ? {} : { latency: this.latencies.toJSON() };
    return { every: this.every, links, phases: phases.filter(({ changes }) => changes.length > 1), ...latency };
  }

  private link(from: number, to: number, cells: Cells): LinkTraffic {
    const counts: Partial<Record<Count, readonly number[]>> = {};
    for (const [name, i] of Object.entries(COUNT) as [Count, number][]) {
      const values = columnOf(cells, i);
      if (values.length > 0) counts[name] = values;
    }
    return { from: this.idOf(from), to: this.idOf(to), ...counts };
  }

  private idOf(index: number): string {
    return (this.nodes[index] as Node).id;
  }
}

/** Returns one count's value in each interval, without trailing zeros. */
function columnOf(cells: Cells, what: number): number[] {
  let last = cells.length - WIDTH + what;
  while (last >= 0 && cells[last] === 0) last -= WIDTH;
  const values: number[] = [];
  for (let cell = what; cell <= last; cell += WIDTH) values.push(cells[cell] as number);
  return values;
}

function halve(cells: Cells): void {
  const half = Math.ceil(cells.length / WIDTH / 2) * WIDTH;
  for (let i = 0; i < half; i++) {
    const first = 2 * i - (i % WIDTH);
    cells[i] = (cells[first] as number) + (cells[first + WIDTH] ?? 0);
  }
  cells.length = half;
}

/** Creates the traffic counts, or returns undefined if they are disabled. */
export const trafficCounts = (
  asked: boolean | TrafficOptions = false,
  clock: Clock,
  nodes: readonly Node[],
): TrafficCounts | undefined =>
  asked === false ? undefined : new TrafficCounts(asked === true ? {} : asked, clock, nodes);
