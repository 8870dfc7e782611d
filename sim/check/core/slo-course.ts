/** Counts, in constant memory, how the requests or messages of an SLO fared in each part of a run. */
import { sum } from '../../base/collections.ts';
import type { Micros } from '../../base/time.ts';
import { cachedClientNodeOf } from '../../history/client-groups.ts';
import type { Operation } from '../../history/operation.ts';

const BINS = 256;

/** The mean size of a backlog in each bucket of time. */
export interface BacklogSeries {
  readonly bucketUs: Micros;
  readonly values: readonly number[];
}

/** The observations behind the verdict of an SLO. */
export interface SloEvidence {
  readonly course: SloCourse;
  /** The things that the SLO counts, such as `requests`. */
  readonly items: string;
  /** The share of them that may miss the objective. */
  readonly budget: number;
  /** The longest acceptable wait, if the SLO has one. */
  readonly within?: Micros | undefined;
  /** Set if the items wait in a queue instead of being requests: the number that still wait at the end. */
  readonly waiting?: number;
  /** The remedy for an overload, if it is not more capacity. */
  readonly overloadAdvice?: string | undefined;
  /** The deliveries of messages that had been delivered before. */
  readonly redeliveries?: SloCourse | undefined;
}

/** The ways to divide requests into classes. */
export const DIVISIONS = ['group', 'endpoint', 'shard', 'kind'] as const;

export type Division = (typeof DIVISIONS)[number];

/** The items that started in each bin, and those of them that missed the objective. */
export interface BinCounts {
  readonly started: Float64Array;
  readonly missed: Float64Array;
}

const newCounts = (): BinCounts => ({ started: new Float64Array(BINS + 1), missed: new Float64Array(BINS + 1) });

function countIn(classes: Map<string, BinCounts>, name: string, bin: number, isMissed: boolean): void {
  const { started, missed } = classes.getOrInsertComputed(name, newCounts);
  (started[bin] as number)++;
  if (isMissed) (missed[bin] as number)++;
}

export class SloCourse implements BinCounts {
  readonly classes: Readonly<Record<Division, Map<string, BinCounts>>> = {
    group: new Map(),
    endpoint: new Map(),
    shard: new Map(),
    kind: new Map(),
  };

  readonly width: Micros;
  private readonly end: Micros;
  private readonly groupOf = cachedClientNodeOf();
  readonly started = new Float64Array(BINS + 1);
  private readonly ended = new Float64Array(BINS + 1);
  readonly missed = new Float64Array(BINS + 1);
  /** The time from each start to the end of its bin, minus the same for each end. */
  private readonly remainders = new Float64Array(BINS + 1);
  /** The start of the latest item that missed the objective. */
  lastMissAt: Micros = 0;
  /** The shortest time of an item that ended without missing it, or undefined if none has. */
  shortest: Micros | undefined = undefined;

  constructor(end: Micros) {
    this.end = end;
    this.width = end / BINS;
  }

  /** Adds an item that was outstanding between two instants. `to` is at or after the end of the run if it still is. */
  add(from: Micros, to: Micros, isMissed: boolean): void {
    const first = this.binOf(from);
    const last = this.binOf(to);
    (this.started[first] as number)++;
    (this.ended[last] as number)++;
    (this.remainders[first] as number) += (first + 1) * this.width - from;
    (this.remainders[last] as number) -= (last + 1) * this.width - to;
    if (!isMissed) {
      if (to < this.end) this.shortest = Math.min(this.shortest ?? Infinity, to - from);
      return;
    }
    (this.missed[first] as number)++;
    if (from > this.lastMissAt) this.lastMissAt = from;
  }

  /** Like `add`, and also counts the request for each of its classes. */
  addRequest(request: Operation, from: Micros, isMissed: boolean): void {
    const { endpoint, shards, f } = request;
    const { classes } = this;
    const bin = this.binOf(from);
    this.add(from, request.completedAt, isMissed);
    countIn(classes.group, this.groupOf(request), bin, isMissed);
    countIn(classes.kind, f === 'read' ? 'reads' : 'writes', bin, isMissed);
    if (endpoint !== undefined) countIn(classes.endpoint, endpoint, bin, isMissed);
    if (shards !== undefined) for (const shard of shards) countIn(classes.shard, shard, bin, isMissed);
  }

  /** Returns the number of items that started, ended, or started and missed the objective between two instants. */
  count(what: 'started' | 'ended' | 'missed', from: Micros, to: Micros): number {
    const edge = (at: Micros): number => Math.min(BINS, Math.round(at / this.width));
    return sum([...this[what].subarray(edge(from), edge(to))]);
  }

  /** The number of outstanding items over time. */
  get backlog(): BacklogSeries {
    const values: number[] = [];
    for (let bin = 0, open = 0; bin < BINS; bin++) {
      values.push(open + (this.remainders[bin] as number) / this.width);
      open += (this.started[bin] as number) - (this.ended[bin] as number);
    }
    return { bucketUs: this.width, values };
  }

  private binOf(at: Micros): number {
    return at >= this.end ? BINS : Math.max(0, Math.floor(at / this.width));
  }
}
