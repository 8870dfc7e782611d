/** A Multi-Paxos group with clients. Variants differ in what the acceptors persist. */
import {
  crash,
  exponential,
  linearizable,
  ms,
  partition,
  paxosInvariants,
  register,
  s,
  sometimes,
  type Check,
  type Fault,
  type Micros,
  type NodeRef,
  type WorldBuilder,
} from '../../sim/index.ts';
import {
  kvClient,
  multiPaxos,
  multiPaxosStore,
  multiPaxosView,
  type MultiPaxosOptions,
  type MultiPaxosProtocol,
  type MultiPaxosState,
} from '../../models/index.ts';
import { someSuccess } from './stateful-checks.ts';

export interface PaxosGroup {
  readonly nodes: readonly NodeRef<MultiPaxosProtocol>[];
  readonly clients: readonly NodeRef[];
  /** The number of acceptors needed to choose a value. */
  readonly quorum: number;
  /** The number of promises that a proposer needs. */
  readonly prepareQuorum: number;
}

export interface PaxosGroupOptions {
  readonly world: WorldBuilder;
  readonly nodes: number;
  readonly clients: number;
  /** The length of the run. Clients start at 500 ms and stop 500 ms before it ends. */
  readonly duration: Micros;
  readonly paxos?: Omit<MultiPaxosOptions, 'nodes'>;
}

/** Adds servers n1… and clients c1… that read, write and compare-and-set three registers. */
export function paxosGroup({ world, nodes: size, clients: count, duration, paxos }: PaxosGroupOptions): PaxosGroup {
  const nodes = world.refs<MultiPaxosProtocol>('n', size);
  const actor = multiPaxos({ nodes, snapshotEvery: 40, keepSlots: 10, ...paxos });
  for (const node of nodes) world.node(node, { actor });
  const client = kvClient({
    store: multiPaxosStore({ nodes }),
    keys: ['x', 'y', 'z'],
    cas: 0.2,
    think: exponential({ mean: ms(80) }),
    from: s(0.5),
    until: duration - s(0.5),
  });
  const clients = world.refs<Record<never, never>>('c', count);
  for (const ref of clients) world.node(ref, { actor: client });
  const majority = Math.floor(size / 2) + 1;
  return { nodes, clients, quorum: paxos?.acceptQuorum ?? majority, prepareQuorum: paxos?.prepareQuorum ?? majority };
}

/** Returns the guarantees of Paxos, and the `sometimes` checks that show that the run exercised them. */
export function paxosGroupChecks({ nodes, quorum, prepareQuorum }: PaxosGroup): readonly Check[] {
  const roles = ['replica'];
  return [
    linearizable(register()),
    ...paxosInvariants<MultiPaxosState>({ view: multiPaxosView, roles, quorum, prepareQuorum }),
    someSuccess('a write is acknowledged', 'write', { roles: ['client'] }),
    sometimes(
      "a new leader resumes its predecessor's log",
      (view) =>
        nodes.some((node) => {
          const state = view.state<MultiPaxosState>(node);
          return state?.role === 'leader' && state.barrier > 0;
        }),
      { roles },
    ),
  ];
}

/**
 * Isolates the third server so that the other two choose every value. Then isolates one of those and crashes the other
 * at the same moment. After its restart, only that server's disk can stop the third from choosing different values.
 */
export function forgetfulAcceptorFaults({ nodes: [n1, n2, n3], clients }: PaxosGroup): Fault[] {
  if (n1 === undefined || n2 === undefined || n3 === undefined) return [];
  return [
    partition({ at: s(1.5), for: s(2), groups: [[n3], [n1, n2, ...clients]] }),
    partition({ at: s(3.5), for: s(2), groups: [[n1], [n2, n3, ...clients]] }),
    crash({ node: n2, at: s(3.5), for: ms(300) }),
  ];
}
