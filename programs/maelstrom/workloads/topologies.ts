/** The neighbours that the broadcast workload suggests to each node. */
import { oneOf } from '../../../sim/index.ts';
import { TOPOLOGIES } from './topology-names.ts';

type Topology = (typeof TOPOLOGIES)[number];

/** Returns the indexes of the neighbours of node `i` of `n`. Indexes out of range are ignored. */
type Neighbours = (i: number, n: number) => number[];

const grid: Neighbours = (i, n) => {
  const side = Math.ceil(Math.sqrt(n));
  return [i + side, i - side, (i + 1) % side === 0 ? -1 : i + 1, i % side === 0 ? -1 : i - 1];
};

const tree =
  (branches: number): Neighbours =>
  (i) => [Math.floor((i - 1) / branches), ...Array.from({ length: branches }, (_, k) => i * branches + k + 1)];

const NEIGHBOURS: Readonly<Record<Topology, Neighbours>> = {
  grid,
  line: (i) => [i - 1, i + 1],
  total: (i, n) => Array.from({ length: n }, (_, k) => k).filter((k) => k !== i),
  tree: tree(2),
  tree2: tree(2),
  tree3: tree(3),
  tree4: tree(4),
};

/** @throws ConfigError if there is no topology with this name. */
export function topologyOf(name: string, nodes: readonly string[]): Record<string, string[]> {
  const neighbours = NEIGHBOURS[oneOf(name, TOPOLOGIES, 'topology') as Topology];
  return Object.fromEntries(nodes.map((node, i) => [node, neighbours(i, nodes.length).flatMap((k) => nodes[k] ?? [])]));
}
