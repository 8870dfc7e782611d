/**
 * Finds and classifies the dependency cycles that violate isolation levels (Adya, 1999; Kingsbury and Alvaro, 2020).
 *
 * G0 has only ww edges, and G1c has ww and wr edges. G-single has one anti-dependency (rw). G-nonadjacent has several,
 * but no two in a row. G2-item has two in a row. G2 has two in a row, one of them from a predicate read. The suffix
 * `-session` means that the cycle also uses session order, and `-realtime` that it uses real-time order.
 *
 * Strongly connected components decide exactly which kinds of cycle exist, in O(n + edges). For "no two
 * anti-dependencies in a row", the states are pairs of a transaction and whether the last edge was an anti-dependency.
 * A search with an edge budget then finds one short cycle of each kind. It finds a cycle even if the budget is too
 * small to find the shortest.
 */
import { components, follow, KINDS, maskOf, PathFinder, type GraphEdge } from './typed-graph.ts';
import type { Kind, TypedGraph, Walk } from './typed-graph.ts';

export type CycleName = 'G0' | 'G1c' | 'G-single' | 'G-nonadjacent' | 'G2-item' | 'G2';
export type CycleOrder = '' | '-session' | '-realtime';

/** An edge between two transactions, with auxiliary nodes removed. */
export interface CycleEdge extends Omit<GraphEdge, 'kind'> {
  readonly kind: Kind;
}

export interface Cycle {
  readonly name: CycleName;
  readonly order: CycleOrder;
  /** Whether one of the anti-dependencies comes from a predicate read. */
  readonly hasPredicate: boolean;
  readonly edges: readonly CycleEdge[];
}

/** The maximum number of edges to visit for each kind of cycle. */
const BUDGET = 2_000_000;

interface Pattern {
  readonly kinds: readonly Kind[];
  readonly layered: boolean;
  /** The search starts from edges of these kinds. */
  readonly through: readonly Kind[];
}

const DEPENDENCIES: readonly Kind[] = ['ww', 'wr'];
const PATTERNS: readonly Pattern[] = [
  { kinds: ['ww'], layered: false, through: ['ww'] },
  { kinds: DEPENDENCIES, layered: false, through: ['wr'] },
  { kinds: [...DEPENDENCIES, 'rw', 'prw'], layered: true, through: ['rw', 'prw'] },
  { kinds: [...DEPENDENCIES, 'rw'], layered: false, through: ['rw'] },
  { kinds: [...DEPENDENCIES, 'rw', 'prw'], layered: false, through: ['rw', 'prw'] },
];

/**
 * Returns a short cycle of every kind in the graph. If a kind exists without session or real-time edges, those edges
 * are only used to find a shorter cycle.
 */
export function cyclesOf(graph: TypedGraph): Cycle[] {
  const everything = { mask: maskOf(KINDS), layered: false };
  if (!components(graph, everything).some((component) => component >= 0)) return [];
  const found = new Map<string, Cycle>();
  const shortest = new Map<Pattern, number>();
  for (const [order, extra] of ORDERS) {
    for (const pattern of PATTERNS) {
      const known = shortest.get(pattern) ?? Infinity;
      if (known === 2) continue;
      const cycles = cyclesLike(graph, pattern, extra).filter(({ length }) => length < known);
      if (cycles.length > 0) shortest.set(pattern, Math.min(...cycles.map(({ length }) => length)));
      for (const edges of cycles) {
        const cycle = classified(edges);
        if (order !== '' && cycle.order === '') continue;
        const name = `${cycle.name}${cycle.order}${cycle.hasPredicate ? ' by predicate' : ''}`;
        const other = found.get(name);
        if (other === undefined || cycle.edges.length < other.edges.length) found.set(name, cycle);
      }
    }
  }
  return [...found.values()];
}

const ORDERS: readonly (readonly [CycleOrder, readonly Kind[]])[] = [
  ['', []],
  ['-session', ['so']],
  ['-realtime', ['so', 'rt']],
];

/** Returns up to two short cycles that match a pattern: the shortest found, and one with a single anti-dependency. */
function cyclesLike(graph: TypedGraph, pattern: Pattern, extra: readonly Kind[]): CycleEdge[][] {
  const walk: Walk = { mask: maskOf([...pattern.kinds, ...extra]), layered: pattern.layered };
  const component = components(graph, walk);
  const through = maskOf([...pattern.through, ...extra]);
  const candidates = candidateEdges(graph, walk, component, through);
  if (candidates.length === 0) return [];
  const finder = new PathFinder(graph, BUDGET);
  const shortest = shortestThrough(graph, finder, walk, component, candidates);
  const cycles = shortest === undefined ? [] : [shortest];
  if (!pattern.layered) return cycles;
  // A cycle with a single anti-dependency is a more specific finding, so look for one too.
  const plain: Walk = { mask: maskOf([...DEPENDENCIES, ...extra]), layered: false };
  const whole = { mask: walk.mask, layered: false };
  const single = shortestThrough(
    graph,
    new PathFinder(graph, BUDGET),
    plain,
    components(graph, whole),
    candidates.filter(({ state }) => state < graph.size),
  );
  return single === undefined ? cycles : [...cycles, single];
}

/** An edge from a search state, with both ends in the same component. */
interface Candidate {
  readonly edge: number;
  readonly state: number;
  readonly to: number;
}

function candidateEdges(graph: TypedGraph, walk: Walk, component: Int32Array, through: number): Candidate[] {
  const candidates: Candidate[] = [];
  const sizes = new Map<number, number>();
  for (let state = 0; state < component.length; state++) {
    const inside = component[state] as number;
    if (inside < 0) continue;
    sizes.set(inside, (sizes.get(inside) ?? 0) + 1);
    const node = state % graph.size;
    for (let place = graph.begin(node); place < graph.end(node); place++) {
      const edge = graph.edgeAt(place);
      if ((through & (1 << graph.kind(edge))) === 0) continue;
      const to = follow(graph, walk, state, edge);
      if (to >= 0 && component[to] === inside) candidates.push({ edge, state, to });
    }
  }
  const sizeOf = ({ state }: Candidate): number => sizes.get(component[state] as number) as number;
  return candidates.sort((a, b) => sizeOf(a) - sizeOf(b) || a.edge - b.edge);
}

/** Returns the shortest cycle through one of the candidates that the budget allows to be found. */
function shortestThrough(
  graph: TypedGraph,
  finder: PathFinder,
  walk: Walk,
  component: Int32Array,
  candidates: readonly Candidate[],
): CycleEdge[] | undefined {
  let best: CycleEdge[] | undefined;
  for (const { edge, state, to } of candidates) {
    // If the walk uses the same edges as the component, the first candidate succeeds. If it uses fewer, try until the
    // budget runs out.
    if (finder.left <= 0) break;
    const back = walk.layered ? state : state % graph.size;
    const most = best === undefined ? Infinity : best.length - 2;
    const way = finder.way(walk.layered ? to : to % graph.size, (other) => other === back, walk, component, most);
    if (way === undefined) continue;
    const cycle = collapsed(graph, [edge, ...way]);
    if (best === undefined || cycle.length < best.length) best = cycle;
    if (best.length === 2) break;
  }
  return best;
}

/** Converts a cycle to edges between transactions, by merging each path through auxiliary nodes into one edge. */
function collapsed(graph: TypedGraph, edges: readonly number[]): CycleEdge[] {
  // Rotate the cycle so that it starts at a transaction.
  const start = edges.findIndex((edge) => graph.source(edge) < graph.real);
  const turned = [...edges.slice(start), ...edges.slice(0, start)];
  const cycle: CycleEdge[] = [];
  for (let i = 0; i < turned.length;) {
    const { from, kind, topic, detail } = graph.edge(turned[i] as number);
    let to = graph.target(turned[i++] as number);
    while (to >= graph.real) to = graph.target(turned[i++] as number);
    cycle.push({ from, to, kind: KINDS[kind] as Kind, topic, detail });
  }
  return cycle;
}

const isAnti = ({ kind }: CycleEdge): boolean => kind === 'rw' || kind === 'prw';

function classified(edges: readonly CycleEdge[]): Cycle {
  const anti = edges.filter(isAnti).length;
  const adjacent = edges.some(
    (edge, i) => anti > 1 && isAnti(edge) && isAnti(edges[(i + 1) % edges.length] as CycleEdge),
  );
  const hasPredicate = edges.some(({ kind }) => kind === 'prw');
  const order = edges.some(({ kind }) => kind === 'rt')
    ? '-realtime'
    : edges.some(({ kind }) => kind === 'so')
      ? '-session'
      : '';
  return { name: nameOf(anti, adjacent, hasPredicate, edges), order, hasPredicate, edges };
}

function nameOf(anti: number, adjacent: boolean, hasPredicate: boolean, edges: readonly CycleEdge[]): CycleName {
  if (adjacent) return hasPredicate ? 'G2' : 'G2-item';
  if (anti > 1) return 'G-nonadjacent';
  if (anti === 1) return 'G-single';
  return edges.some(({ kind }) => kind === 'wr') ? 'G1c' : 'G0';
}
