/** A Raft group with clients. Scenarios differ in how it votes, how it serves reads, and its membership. */
import {
  exponential,
  linearizable,
  logNormal,
  ms,
  raftInvariants,
  register,
  s,
  sometimes,
  type Check,
  type Micros,
  type NodeOptions,
  type NodeRef,
  type RunView,
  type WorldBuilder,
} from '../../sim/index.ts';
import {
  kvClient,
  raft,
  raftOperator,
  raftStore,
  raftView,
  raftVoters,
  type OperatorStep,
  type RaftOptions,
  type RaftProtocol,
  type RaftState,
} from '../../models/index.ts';
import { someSuccess } from './stateful-checks.ts';

export interface RaftGroup {
  readonly nodes: readonly NodeRef<RaftProtocol>[];
  readonly clients: readonly NodeRef[];
}

export interface RaftGroupOptions {
  readonly world: WorldBuilder;
  /** The number of servers, including non-members. */
  readonly nodes: number;
  readonly clients: number;
  /**
   * The time at which clients start.
   * @defaultValue 1 s.
   */
  readonly from?: Micros;
  /**
   * The number of clients, counted from the first, that only read.
   * @defaultValue `0`
   */
  readonly readers?: number;
  /** The length of the run. Clients stop one second before it ends. */
  readonly duration: Micros;
  readonly raft?: Omit<RaftOptions, 'nodes'>;
  readonly machine?: Omit<NodeOptions<RaftState, RaftProtocol>, 'actor'>;
  /**
   * The one-way latency between any two nodes.
   * @defaultValue The latency within a data centre.
   */
  readonly latency?: Micros;
  /**
   * The operator's actions during the run.
   * @defaultValue No operator.
   */
  readonly steps?: readonly OperatorStep[];
}

/** Adds servers n1…, clients c1… that read, write and compare-and-set three registers, and an optional operator. */
export function raftGroup({ world, nodes: size, clients: count, duration, ...rest }: RaftGroupOptions): RaftGroup {
  if (rest.latency !== undefined) world.links({ latency: logNormal({ median: rest.latency, sigma: 0.1 }) });
  const nodes = world.refs<RaftProtocol>('n', size);
  const actor = raft({ nodes, snapshotEvery: 200, keepEntries: 20, ...rest.raft });
  for (const node of nodes) world.node(node, { ...rest.machine, actor });
  const store = raftStore({ nodes });
  const keys = ['x', 'y', 'z'];
  const think = exponential({ mean: ms(120) });
  const usual = { store, keys, think, from: rest.from ?? s(1), until: duration - s(1) };
  const client = kvClient({ ...usual, cas: 0.2 });
  const reader = kvClient({ ...usual, reads: 1 });
  const clients = world.refs<Record<never, never>>('c', count);
  for (const [i, ref] of clients.entries()) world.node(ref, { actor: i < (rest.readers ?? 0) ? reader : client });
  if (rest.steps !== undefined) world.node('operator', { actor: raftOperator({ nodes, steps: rest.steps }) });
  return { nodes, clients };
}

/** Returns the guarantees of Raft, and the `sometimes` checks that show that the run exercised them. */
export function raftGroupChecks(group: RaftGroup): readonly Check[] {
  const roles = ['replica'];
  return [
    linearizable(register()),
    ...raftInvariants<RaftState>({ view: raftView, voters: raftVoters, roles }),
    someSuccess('a write is acknowledged', 'write', { roles: ['client'] }),
    sometimes('a second leader is elected', (view) => leads(view, group, (state) => state.term > 1), { roles }),
  ];
}

/** Returns whether there is a leader whose state satisfies `is`. */
export const leads = (view: RunView, { nodes }: RaftGroup, is: (state: RaftState) => boolean): boolean =>
  nodes.some((node) => {
    const state = view.state<RaftState>(node);
    return state?.role === 'leader' && is(state);
  });
