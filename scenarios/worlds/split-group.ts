/**
 * A cluster that stores sets is partitioned, with clients on both sides. Variants differ only in the split-brain
 * resolver.
 */
import {
  always,
  exponential,
  ms,
  noAcknowledgedWriteLost,
  partition,
  s,
  sometimes,
  type Check,
  type Fault,
  type Micros,
  type NodeRef,
  type NodeView,
  type RunView,
  type WorldBuilder,
} from '../../sim/index.ts';
import {
  clusterMember,
  kvClient,
  primaryStore,
  splitArbiter,
  type ArbiterProtocol,
  type ClusterMemberState,
  type MemberOptions,
  type MemberProtocol,
  type SplitBrainResolver,
} from '../../models/index.ts';
import { RECOVERABLE_FAULTS, healingNemesis } from './tolerated-faults.ts';

export interface SplitGroup {
  readonly nodes: readonly NodeRef<MemberProtocol>[];
  readonly clients: readonly NodeRef[];
  /** The external arbiter that some resolvers consult. */
  readonly arbiter: NodeRef<ArbiterProtocol>;
}

export interface SplitGroupOptions {
  readonly world: WorldBuilder;
  readonly nodes: number;
  readonly resolver: (nodes: readonly NodeRef[], arbiter: NodeRef<ArbiterProtocol>) => SplitBrainResolver;
  readonly reconcile?: MemberOptions['reconcile'];
  /**
   * How long a human operator takes to decide at the arbiter.
   * @defaultValue The arbiter decides automatically.
   */
  readonly decidesAfter?: Micros;
  /** The length of the run. Clients stop two seconds before it ends. */
  readonly duration: Micros;
}

/** Adds members n1…, an arbiter, and one client per member. */
export function splitGroup(options: SplitGroupOptions): SplitGroup {
  const { world, nodes: size, resolver, reconcile, decidesAfter, duration } = options;
  const nodes = world.refs<MemberProtocol>('n', size);
  const [arbiter] = world.refs<ArbiterProtocol>('arbiter', 1) as [NodeRef<ArbiterProtocol>];
  world.node(arbiter, { actor: splitArbiter(decidesAfter === undefined ? {} : { decidesAfter }) });
  const member = clusterMember({
    nodes,
    resolver: resolver(nodes, arbiter),
    ...(reconcile === undefined ? {} : { reconcile }),
  });
  for (const node of nodes) world.node(node, { actor: member });
  const clients = world.refs<Record<never, never>>('c', size);
  clients.forEach((ref, i) => {
    // Each client tries its local member first.
    const store = primaryStore({ nodes: [...nodes.slice(i), ...nodes.slice(0, i)], timeout: ms(250), maxWait: s(1) });
    const client = kvClient({
      store,
      sets: true,
      reads: 0.2,
      think: exponential({ mean: ms(80) }),
      from: ms(500),
      until: duration - s(2),
    });
    world.node(ref, { actor: client });
  });
  return { nodes, clients, arbiter };
}

/** Partitions the first two members and their clients from the other members and the arbiter. */
export const splitGroupFaults = ({ nodes, clients, arbiter }: SplitGroup): readonly Fault[] => [
  partition({
    at: s(2),
    for: s(3),
    groups: [
      [...nodes.slice(0, 2), ...clients.slice(0, 2)],
      [...nodes.slice(2), ...clients.slice(2), arbiter],
    ],
  }),
];

/** Returns a member's state, which is undefined before it has booted. */
const stateOf = ({ state }: NodeView) => state as ClusterMemberState;

/** Returns whether a member is up, belongs to its view and has not agreed to another view. */
function isActive({ role, state, status }: NodeView): boolean {
  if (role !== 'member' || state === undefined || status !== 'up') return false;
  const member = state as ClusterMemberState;
  return member.role === 'member' && member.attempts.length === 0;
}

/**
 * Returns whether any two active members have different views. This is a fast path: it runs after every event and is
 * usually false.
 */
function viewsDiffer(view: RunView): boolean {
  let first: ClusterMemberState['view'] | undefined;
  for (const node of view.nodes) {
    if (!isActive(node)) continue;
    const own = stateOf(node).view;
    first ??= own;
    if (own.epoch !== first.epoch || own.members.length !== first.members.length) return true;
    for (let i = 0; i < own.members.length; i++) if (own.members[i] !== first.members[i]) return true;
  }
  return false;
}

/** Returns the views in which every member is active and has that view. Only such a view can acknowledge a write. */
function activeViews(view: RunView): readonly string[] {
  const members = view.nodes.filter(({ role, state }) => role === 'member' && state !== undefined);
  const keyOf = (node: NodeView): string => `${stateOf(node).view.epoch}: ${stateOf(node).view.members.join(' ')}`;
  const active = new Map(members.filter(isActive).map((node) => [node.id, keyOf(node)]));
  const whole = [...active].filter(([id, key]) => {
    const node = members.find((one) => one.id === id) as NodeView;
    return stateOf(node).view.members.every((name) => active.get(name) === key);
  });
  return [...new Set(whole.map(([, key]) => key))];
}

/** Returns the elements held by the members of the latest view, whether or not they are still active. */
function surviving(view: RunView): readonly string[] | undefined {
  const members = view.nodes.filter(
    (node) => node.role === 'member' && ['member', 'left', 'stopped'].includes(stateOf(node)?.role),
  );
  const latest = Math.max(0, ...members.map((node) => stateOf(node).view.epoch));
  const found = members.filter((node) => stateOf(node).view.epoch === latest);
  if (found.length === 0) return undefined;
  return found.flatMap((node) => Object.values(stateOf(node).sets).flatMap((set) => Object.keys(set)));
}

/** Returns the guarantees of every resolver, and the `sometimes` checks that show that the run exercised them. */
export function splitGroupChecks(): readonly Check[] {
  return [
    always(
      'at most one side is active',
      (view) => {
        if (!viewsDiffer(view)) return true;
        const active = activeViews(view);
        return active.length < 2 || `views are active at the same time: ${active.join('; ')}`;
      },
      { roles: ['member'] },
    ),
    noAcknowledgedWriteLost({ f: 'add', survivors: surviving }),
    sometimes(
      'a view excludes some members',
      (view) => view.nodes.some((node) => node.role === 'member' && (stateOf(node)?.view.epoch ?? 0) > 1),
      { roles: ['member'] },
    ),
    sometimes(
      'a write is acknowledged during the partition',
      (view) =>
        view.now > s(3) &&
        view.operations.some(
          ({ f, outcome, invokedAt }) => f === 'add' && outcome === 'ok' && invokedAt > s(3) && invokedAt < s(5),
        ),
      { roles: ['client'] },
    ),
  ];
}

/**
 * Only safety is claimed. A resolver decides which side stops, and a shrunken cluster also stops if it loses a majority
 * before the others have rejoined. Corruption and permanent disk loss are excluded: a member that has lost its data can
 * rejoin, but not all members at once.
 */
export const splitGroupNemesis = healingNemesis({ families: RECOVERABLE_FAULTS });
