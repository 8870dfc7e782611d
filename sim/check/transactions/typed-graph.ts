/** A directed graph with typed edges, stored in flat arrays, with strongly connected components and shortest paths. */

/**
 * The kinds of edge. `ww`: the target overwrote the source. `wr`: the target read from the source. `rw`: the target
 * overwrote what the source read (anti-dependency). `prw`: the same for a predicate read. `so`: session order. `rt`:
 * real-time order. `link`: a zero-length edge out of an auxiliary node.
 */
export const KINDS = ['ww', 'wr', 'rw', 'prw', 'so', 'rt', 'link'] as const;
export type Kind = (typeof KINDS)[number];

export const maskOf = (kinds: readonly Kind[]): number =>
  kinds.reduce((mask, kind) => mask | (1 << KINDS.indexOf(kind)), 0);

export interface GraphEdge {
  readonly from: number;
  readonly to: number;
  readonly kind: number;
  /** A label that the creator of the edge defines, as is `detail`. */
  readonly topic: number;
  readonly detail: number;
}

export class TypedGraph {
  /** The number of real nodes. Nodes from this index on are auxiliary. */
  readonly real: number;
  private nodes: number;
  private readonly sources: number[] = [];
  private readonly targets: number[] = [];
  private readonly kinds: number[] = [];
  private readonly topics: number[] = [];
  private readonly details: number[] = [];
  /** The edges of node v are edgesOf[first[v]] … edgesOf[first[v + 1] − 1]. */
  private first = new Int32Array(0);
  private edgesOf = new Int32Array(0);

  constructor(real: number) {
    this.real = real;
    this.nodes = real;
  }

  get size(): number {
    return this.nodes;
  }

  auxiliary(): number {
    return this.nodes++;
  }

  add(from: number, to: number, kind: Kind, topic = -1, detail = -1): void {
    this.sources.push(from);
    this.targets.push(to);
    this.kinds.push(KINDS.indexOf(kind));
    this.topics.push(topic);
    this.details.push(detail);
  }

  edge(index: number): GraphEdge {
    const at = <T>(list: readonly T[]): T => list[index] as T;
    return {
      from: at(this.sources),
      to: at(this.targets),
      kind: at(this.kinds),
      topic: at(this.topics),
      detail: at(this.details),
    };
  }

  source(index: number): number {
    return this.sources[index] as number;
  }

  target(index: number): number {
    return this.targets[index] as number;
  }

  kind(index: number): number {
    return this.kinds[index] as number;
  }

  /** Builds the adjacency index. Call it after all edges have been added. */
  seal(): void {
    this.first = new Int32Array(this.nodes + 1);
    for (const from of this.sources) this.first[from + 1] = (this.first[from + 1] as number) + 1;
    for (let v = 0; v < this.nodes; v++) this.first[v + 1] = (this.first[v + 1] as number) + (this.first[v] as number);
    const next = this.first.slice();
    this.edgesOf = new Int32Array(this.sources.length);
    for (let e = 0; e < this.sources.length; e++) {
      const from = this.sources[e] as number;
      this.edgesOf[next[from] as number] = e;
      next[from] = (next[from] as number) + 1;
    }
  }

  begin(node: number): number {
    return this.first[node] as number;
  }

  end(node: number): number {
    return this.first[node + 1] as number;
  }

  edgeAt(place: number): number {
    return this.edgesOf[place] as number;
  }
}

/**
 * The edges that a search may follow. If `layered` is set, two anti-dependencies (rw, prw) may not be consecutive. A
 * state is then a node plus whether the last edge was an anti-dependency, numbered node + layer × size.
 */
export interface Walk {
  readonly mask: number;
  readonly layered: boolean;
}

const ANTI = maskOf(['rw', 'prw']);
const LINK = KINDS.indexOf('link');

/** Returns the state that an edge leads to from `state`, or −1 if the walk forbids the edge. */
export function follow(graph: TypedGraph, { mask, layered }: Walk, state: number, edge: number): number {
  const kind = graph.kind(edge);
  const to = graph.target(edge);
  if (kind === LINK) return !layered || state < graph.size ? to : to + graph.size;
  if ((mask & (1 << kind)) === 0) return -1;
  if (!layered || (ANTI & (1 << kind)) === 0) return to;
  return state < graph.size ? to + graph.size : -1;
}

/** Returns the strongly connected component of each state, or −1 for a component of one state (Tarjan, 1972). */
export function components(graph: TypedGraph, walk: Walk): Int32Array {
  const states = graph.size * (walk.layered ? 2 : 1);
  const index = new Int32Array(states).fill(-1);
  const low = new Int32Array(states);
  const component = new Int32Array(states).fill(-2);
  const place = new Int32Array(states);
  const open: number[] = [];
  const path: number[] = [];
  let counter = 0;
  let found = 0;
  for (let root = 0; root < states; root++) {
    if (index[root] !== -1) continue;
    path.push(root);
    while (path.length > 0) {
      const state = path[path.length - 1] as number;
      const node = state % graph.size;
      if (index[state] === -1) {
        index[state] = low[state] = counter++;
        place[state] = graph.begin(node);
        open.push(state);
      }
      let child = -1;
      while ((place[state] as number) < graph.end(node)) {
        const next = follow(graph, walk, state, graph.edgeAt(place[state] as number));
        if (next >= 0 && index[next] === -1) {
          child = next;
          break;
        }
        if (next >= 0 && component[next] === -2) low[state] = Math.min(low[state] as number, index[next] as number);
        place[state] = (place[state] as number) + 1;
      }
      if (child !== -1) {
        path.push(child);
        continue;
      }
      path.pop();
      const parent = path[path.length - 1];
      if (parent !== undefined) low[parent] = Math.min(low[parent] as number, low[state] as number);
      if (low[state] === index[state]) found = close(state, open, component, found);
    }
  }
  return component;
}

/** Pops a component off the stack of open states. */
function close(root: number, open: number[], component: Int32Array, found: number): number {
  if (open[open.length - 1] === root) {
    open.pop();
    component[root] = -1;
    return found;
  }
  for (;;) {
    const state = open.pop() as number;
    component[state] = found;
    if (state === root) return found + 1;
  }
}

/** Finds shortest paths by breadth-first search, with one edge budget for all searches. Link edges have length zero. */
export class PathFinder {
  private readonly graph: TypedGraph;
  private readonly stamp: Int32Array;
  private readonly via: Int32Array;
  private readonly cameFrom: Int32Array;
  private round = 0;
  /** The number of edges that may still be visited. */
  left: number;

  constructor(graph: TypedGraph, budget: number) {
    this.graph = graph;
    this.stamp = new Int32Array(2 * graph.size);
    this.via = new Int32Array(2 * graph.size);
    this.cameFrom = new Int32Array(2 * graph.size);
    this.left = budget;
  }

  /**
   * Returns a path of at most `most` edges from state `from` to a state that satisfies `goal`, within one component, or
   * undefined if there is none.
   */
  way(
    from: number,
    goal: (state: number) => boolean,
    walk: Walk,
    component: Int32Array,
    most = Infinity,
  ): number[] | undefined {
    this.round++;
    if (goal(from)) return [];
    this.stamp[from] = this.round;
    let now = [from];
    for (let steps = 0; now.length > 0; steps++) {
      // Links lead to states at the same distance, so follow them before any other edge.
      const found = this.walk(now, now, true, goal, walk, component);
      if (found >= 0) return this.trace(from, found);
      if (steps === most) return undefined;
      const next: number[] = [];
      const further = this.walk(now, next, false, goal, walk, component);
      if (further >= 0) return this.trace(from, further);
      now = next;
    }
    return undefined;
  }

  /**
   * Follows either the links or all other edges from `states`, and adds new states to `reached`. Returns the goal
   * state, or −1.
   */
  private walk(
    states: readonly number[],
    reached: number[],
    isLink: boolean,
    goal: (state: number) => boolean,
    walk: Walk,
    component: Int32Array,
  ): number {
    for (let at = 0; at < states.length; at++) {
      const state = states[at] as number;
      const node = state % this.graph.size;
      for (let place = this.graph.begin(node); place < this.graph.end(node); place++) {
        this.left--;
        const edge = this.graph.edgeAt(place);
        if ((this.graph.kind(edge) === LINK) !== isLink) continue;
        const to = follow(this.graph, walk, state, edge);
        if (to < 0 || this.stamp[to] === this.round || component[to] !== component[state]) continue;
        this.stamp[to] = this.round;
        this.via[to] = edge;
        this.cameFrom[to] = state;
        if (goal(to)) return to;
        reached.push(to);
      }
    }
    return -1;
  }

  private trace(from: number, to: number): number[] {
    const edges: number[] = [];
    for (let state = to; state !== from; state = this.cameFrom[state] as number) edges.push(this.via[state] as number);
    return edges.toReversed();
  }
}
