/**
 * A partial order over steps that are already arranged in chains. The caller adds edges between chains.
 *
 * Each step has a vector clock (Fidge and Mattern, 1988) with one entry per chain: the number of that chain's steps up
 * to and including the step. A precedence query then takes one comparison. Computing the clocks takes O((n + edges) ×
 * chains).
 */
import type { SessionStep } from './session-steps.ts';

/** The number of start steps to try when looking for a short cycle. */
const STARTS = 300;

/**
 * The reason for an edge. `session` and `reads-from` come directly from the history; the others are inferred.
 *
 * `overwritten`: the read `because` has `from` in its past but returned the value of `to`, so `to` is the later write.
 *
 * `overwrites`: the read `from` (also `because`) returned a value that `to` overwrote.
 *
 * `initial`: the read `from` returned the initial value.
 */
export type OrderReason = 'session' | 'reads-from' | 'overwritten' | 'overwrites' | 'initial';

/** An ordering constraint: step `from` precedes step `to`. */
export interface OrderEdge {
  readonly from: number;
  readonly to: number;
  readonly reason: OrderReason;
  /** For an inferred edge, the read that implies it. */
  readonly because?: number;
  /** The round in which the edge was inferred, or 0 if it comes directly from the history. */
  readonly round: number;
}

export class PartialOrder {
  readonly steps: readonly SessionStep[];
  readonly chains: readonly (readonly number[])[];
  readonly width: number;
  private readonly out: OrderEdge[][];
  private readonly known = new Set<number>();
  /**
   * The vector clocks: `reach[step × width + chain]` is the number of the chain's steps up to and including the step.
   */
  private reach: Int32Array;

  constructor(steps: readonly SessionStep[], chains: readonly (readonly number[])[]) {
    this.steps = steps;
    this.chains = chains;
    this.width = chains.length;
    this.out = steps.map(() => []);
    this.reach = new Int32Array(steps.length * this.width);
    for (const chain of chains) {
      for (let i = 1; i < chain.length; i++)
        this.add({ from: chain[i - 1] as number, to: chain[i] as number, reason: 'session', round: 0 });
    }
  }

  /** Adds an edge. Returns false if it was already present. */
  add(edge: OrderEdge): boolean {
    const name = edge.from * this.steps.length + edge.to;
    if (this.known.has(name)) return false;
    this.known.add(name);
    (this.out[edge.from] as OrderEdge[]).push(edge);
    return true;
  }

  /** Returns the outgoing edges of a step. */
  after(step: number): readonly OrderEdge[] {
    return this.out[step] as OrderEdge[];
  }

  /** Returns the number of steps of `chain` that precede or equal `step`. Call `settle` first. */
  reached(step: number, chain: number): number {
    return this.reach[step * this.width + chain] as number;
  }

  /** Returns whether `a` strictly precedes `b`. Call `settle` first. */
  before(a: number, b: number): boolean {
    const { chain, place } = this.steps[a] as SessionStep;
    return a !== b && this.reached(b, chain) > place;
  }

  /** Computes the vector clocks. Returns false if the edges contain a cycle. */
  settle(): boolean {
    const { width, reach } = this;
    const waiting = new Int32Array(this.steps.length);
    for (const edges of this.out) for (const { to } of edges) waiting[to] = (waiting[to] as number) + 1;
    const ready: number[] = [];
    for (let v = 0; v < waiting.length; v++) if (waiting[v] === 0) ready.push(v);
    reach.fill(0);
    let done = 0;
    for (let v = ready.pop(); v !== undefined; v = ready.pop()) {
      done++;
      const { chain, place } = this.steps[v] as SessionStep;
      reach[v * width + chain] = place + 1;
      for (const { to } of this.out[v] as OrderEdge[]) {
        for (let c = 0, from = v * width, into = to * width; c < width; c++, from++, into++) {
          if ((reach[from] as number) > (reach[into] as number)) reach[into] = reach[from] as number;
        }
        if ((waiting[to] = (waiting[to] as number) - 1) === 0) ready.push(to);
      }
    }
    return done === this.steps.length;
  }

  /**
   * Returns a shortest path from `from` to `to` that uses only edges from rounds before `round`, or undefined if there
   * is none.
   */
  way(from: number, to: number, round = Infinity): OrderEdge[] | undefined {
    const via = new Map<number, OrderEdge>();
    let edge: OrderEdge | undefined;
    const queue = [from];
    for (let at = 0; at < queue.length && edge === undefined; at++) {
      for (const next of this.out[queue[at] as number] as OrderEdge[]) {
        if (next.round >= round || via.has(next.to)) continue;
        via.set(next.to, next);
        if (next.to === to) edge = next;
        else queue.push(next.to);
      }
    }
    const way: OrderEdge[] = [];
    for (; edge !== undefined; edge = edge.from === from ? undefined : via.get(edge.from)) way.unshift(edge);
    return way.length === 0 ? undefined : way;
  }

  /** Returns a short cycle. Call it only after `settle` has returned false. */
  cycle(): OrderEdge[] {
    let best: OrderEdge[] | undefined;
    let left = STARTS;
    for (const from of this.cyclic()) {
      if (best !== undefined && left-- <= 0) break;
      const cycle = this.way(from, from);
      if (cycle !== undefined && (best === undefined || cycle.length < best.length)) best = cycle;
    }
    return best ?? [];
  }

  /** Returns the steps that may lie on a cycle: those that remain after repeatedly removing sources and sinks. */
  private cyclic(): number[] {
    const incoming = new Int32Array(this.steps.length);
    const outgoing = new Int32Array(this.steps.length);
    const into: number[][] = this.steps.map(() => []);
    for (const edges of this.out) {
      for (const { from, to } of edges) {
        incoming[to] = (incoming[to] as number) + 1;
        outgoing[from] = (outgoing[from] as number) + 1;
        (into[to] as number[]).push(from);
      }
    }
    const gone = new Uint8Array(this.steps.length);
    const queue: number[] = [];
    const drop = (v: number): void => {
      if (gone[v] === 1 || (incoming[v] !== 0 && outgoing[v] !== 0)) return;
      gone[v] = 1;
      queue.push(v);
    };
    for (let v = 0; v < gone.length; v++) drop(v);
    for (let v = queue.pop(); v !== undefined; v = queue.pop()) {
      for (const { to } of this.out[v] as OrderEdge[]) {
        incoming[to] = (incoming[to] as number) - 1;
        drop(to);
      }
      for (const from of into[v] as number[]) {
        outgoing[from] = (outgoing[from] as number) - 1;
        drop(from);
      }
    }
    return this.steps.map((_, v) => v).filter((v) => gone[v] === 0);
  }
}
