/**
 * Histograms of call durations for each caller, callee, message and time interval, as the caller sees them.
 *
 * Durations are rounded to within 1/32. Memory does not grow with the length of the run: adjacent intervals are merged
 * when there are too many intervals or histogram buckets.
 */
import { ms, type Micros } from '../../base/time.ts';
import type { Clock } from '../../metrics/counter.ts';
import type { CallOp } from '../calls/call.ts';
import type { Node } from '../nodes/node.ts';

/** The durations of the calls that ended in one interval, in µs, each with its number of calls. */
export type Durations = readonly (readonly [duration: Micros, calls: number])[];

/** The calls with one message from one node to another. Each list has one entry per interval from time 0. */
export interface LinkLatency {
  readonly from: string;
  readonly to: string;
  readonly message: string;
  /** The value of the payload field that the option `latencyBy` names, if it is a string. */
  readonly group?: string;
  readonly started: readonly number[];
  readonly succeeded: readonly Durations[];
  /** The calls that got an error or timed out. A call that its caller abandoned is only in `started`. */
  readonly failed: readonly Durations[];
}

/** The durations of the calls of a run. */
export interface TrafficLatency {
  /** The length of an interval, in µs. */
  readonly every: Micros;
  readonly links: readonly LinkLatency[];
}

const MAX_INTERVALS = 128;
/** Too many buckets cause a merge only while there are more intervals than this. */
const MIN_INTERVALS = 32;
const MAX_BUCKETS = 524_288;
/** Durations below this are exact. Above it, each power of two has half as many buckets. */
const EXACT = 32;

type Buckets = Map<Micros, number>;

interface Cell {
  started: number;
  readonly succeeded: Buckets;
  readonly failed: Buckets;
}

interface Link extends Pick<LinkLatency, 'from' | 'to' | 'message' | 'group'> {
  /** A sparse array, indexed by interval. */
  cells: Cell[];
}

const emptyCell = (): Cell => ({ started: 0, succeeded: new Map(), failed: new Map() });

/** Returns the width of the bucket that contains `duration`. */
export function bucketWidth(duration: Micros): Micros {
  let step = 1;
  while (duration >= step * EXACT) step *= 2;
  return step;
}

/** Returns the middle of the bucket that contains `duration`. */
function rounded(duration: Micros): Micros {
  const step = bucketWidth(duration);
  return duration - (duration % step) + Math.floor(step / 2);
}

export class CallLatencies {
  private readonly clock: Clock;
  private readonly groupBy: string | undefined;
  private readonly links = new Map<string, Link>();
  /** Weak, because a call that is cancelled or whose caller crashes never ends. */
  private readonly open = new WeakMap<CallOp, { readonly link: Link; readonly at: Micros }>();
  private every: Micros = ms(10);
  private buckets = 0;

  constructor(clock: Clock, groupBy?: string) {
    this.clock = clock;
    this.groupBy = groupBy;
  }

  started(call: CallOp): void {
    const { to, message } = call;
    const from = call.callerNode as Node;
    const value = this.groupBy && (call.payload as Readonly<Record<string, unknown>> | undefined)?.[this.groupBy];
    const group = typeof value === 'string' ? value : '';
    const key = `${from.index} ${to.index} ${message}\n${group}`;
    let link = this.links.get(key);
    if (link === undefined) {
      link = { from: from.id, to: to.id, message, ...(group === '' ? {} : { group }), cells: [] };
      this.links.set(key, link);
    }
    this.open.set(call, { link, at: this.clock.now });
    this.currentCell(link).started++;
  }

  ended(call: CallOp, succeeded: boolean): void {
    const start = this.open.get(call);
    if (start === undefined) return;
    this.open.delete(call);
    const cell = this.currentCell(start.link);
    this.add(succeeded ? cell.succeeded : cell.failed, rounded(this.clock.now - start.at), 1);
  }

  private add(buckets: Buckets, duration: Micros, calls: number): void {
    const before = buckets.get(duration);
    if (before === undefined) this.buckets++;
    buckets.set(duration, (before ?? 0) + calls);
  }

  private currentCell(link: Link): Cell {
    const { now } = this.clock;
    while (now > this.every * (this.buckets > MAX_BUCKETS ? MIN_INTERVALS : MAX_INTERVALS)) this.mergeIntervals();
    return (link.cells[Math.floor(now / this.every)] ??= emptyCell());
  }

  private mergeIntervals(): void {
    this.every *= 2;
    this.buckets = 0;
    for (const link of this.links.values()) {
      const merged: Cell[] = [];
      link.cells.forEach((cell, i) => {
        const into = (merged[i >> 1] ??= emptyCell());
        into.started += cell.started;
        for (const [duration, calls] of cell.succeeded) this.add(into.succeeded, duration, calls);
        for (const [duration, calls] of cell.failed) this.add(into.failed, duration, calls);
      });
      link.cells = merged;
    }
  }

  toJSON(): TrafficLatency {
    const links = [...this.links.values()].map(({ cells, ...link }): LinkLatency => {
      const dense: readonly (Cell | undefined)[] = [...cells];
      return {
        ...link,
        started: dense.map((cell) => cell?.started ?? 0),
        succeeded: dense.map((cell) => [...(cell?.succeeded ?? [])]),
        failed: dense.map((cell) => [...(cell?.failed ?? [])]),
      };
    });
    return { every: this.every, links };
  }
}
