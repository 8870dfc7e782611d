/** Finds a replica that answers reads although it has fallen far behind. Many designs accept brief staleness, but none a frozen copy. */
import type { ReplicaState } from '../../models/replication/replica-state.ts';
import { appliedIndex } from '../../models/replication/standby.ts';
import { instantText, s, type Micros, type NodeRef, type RunView } from '../../sim/index.ts';
import type { Design } from '../core/design.ts';
import { isSet } from '../core/field.ts';
import { REPLICAS } from '../framework/replication.ts';
import { refsOf, type Topology } from '../framework/site.ts';
import { requestOf } from '../observation/received-calls.ts';
import { LEAST_FAILURES, type Finder } from './finder.ts';

/** A read is very stale if it lacks a write that was committed this long before. */
const LONGEST_LAG = s(5);
const CHECK = 'replication lag';

/** A write that a replica lacked when it answered a read. */
interface Gap {
  readonly index: number;
  readonly since: Micros;
  staleReads: number;
}

function watch(nodes: readonly NodeRef[], view: RunView): () => readonly string[] {
  const gaps = new Map<string, Gap>();
  const stateOf = (node: NodeRef | string): ReplicaState | undefined => view.state<ReplicaState>(node);
  const isOpen = (node: string, { index }: Gap): boolean => {
    const state = stateOf(node);
    return state !== undefined && state.role !== 'primary' && appliedIndex(state) < index;
  };
  for (const node of nodes)
    view.observe?.(node, (event, call, at) => {
      if (event !== 'replied' || requestOf(call)?.op !== 'read') return;
      const gap = gaps.get(node.id);
      if (gap !== undefined && isOpen(node.id, gap)) {
        if (at - gap.since > LONGEST_LAG) gap.staleReads++;
        return;
      }
      const index = Math.max(...nodes.map((one) => stateOf(one)?.commit ?? 0));
      gaps.set(node.id, { index, since: at, staleReads: 0 });
    });
  return () =>
    [...gaps].flatMap(([node, gap]) =>
      gap.staleReads >= LEAST_FAILURES && isOpen(node, gap)
        ? `${node} answers reads, but still lacks writes from before ${instantText(gap.since)}; no check covers that, so add \`${CHECK}\``
        : [],
    );
}

export function staleReplicas({ checks }: Design, topology: Topology, view: RunView): Finder {
  if (checks.some(({ name }) => name === CHECK)) return () => [];
  const groups = [...topology.components.values()].filter((one) => isSet(one, REPLICAS));
  const watched = groups.map(({ name }) => watch(refsOf(topology, name), view));
  return () => watched.flatMap((find) => find());
}
