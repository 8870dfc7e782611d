/**
 * A primary with two replicas, the first of which lags, and an operator that promotes a replica when the primary stops
 * responding. Variants differ in when a write is acknowledged and which replica is promoted.
 */
import {
  crash,
  eventually,
  exponential,
  ms,
  noAcknowledgedWriteLost,
  partitionOneWay,
  primaryBackupInvariants,
  s,
  sometimes,
  type Check,
  type Fault,
  type Micros,
  type NodeRef,
  type PrimaryBackupView,
  type RunView,
  type WorldBuilder,
} from '../../sim/index.ts';
import {
  failoverOperator,
  kvClient,
  primaryReplica,
  primaryStore,
  replicaLogView,
  type FailoverOperatorOptions,
  type FailoverOperatorState,
  type KvClientState,
  type PrimaryReplicaOptions,
  type ReplicaProtocol,
  type ReplicaState,
  type ReplicationMode,
} from '../../models/index.ts';
import { EXCEPT_BANDWIDTH, healingNemesis } from './tolerated-faults.ts';
import { someSuccess } from './stateful-checks.ts';

export interface PromotedGroup {
  readonly nodes: readonly NodeRef<ReplicaProtocol>[];
  readonly clients: readonly NodeRef[];
  readonly operator: NodeRef;
}

export interface PromotedGroupOptions extends Pick<FailoverOperatorOptions, 'choose' | 'minResponses'> {
  readonly world: WorldBuilder;
  readonly replication: ReplicationMode;
  /** What happens to the writes that only the old primary has. */
  readonly lostTail?: NonNullable<PrimaryReplicaOptions['lostTail']>;
  /** The length of the run. Clients stop two seconds before it ends. */
  readonly duration: Micros;
}

/** Adds nodes n1…n3, clients c1…c3 and the operator o1. */
export function promotedGroup(options: PromotedGroupOptions): PromotedGroup {
  const { world, replication, lostTail = 'cut', duration, ...choice } = options;
  const nodes = world.refs<ReplicaProtocol>('n', 3);
  const actor = primaryReplica({ nodes, failover: 'operator', replication, lostTail });
  for (const node of nodes) world.node(node, { actor });
  const operator = world.node<FailoverOperatorState, Record<never, never>>('o1', {
    actor: failoverOperator({ nodes, ...choice }),
  });
  const store = primaryStore({ nodes });
  const think = exponential({ mean: ms(110) });
  const client = kvClient({ store, keys: ['x', 'y'], reads: 0.2, think, from: s(1), until: duration - s(2) });
  const clients = world.refs<Record<never, never>>('c', 3);
  for (const ref of clients) world.node<KvClientState, Record<never, never>>(ref, { actor: client });
  return { nodes, clients, operator: operator as NodeRef };
}

/** Blocks messages from the primary to n2 for one second, then crashes the primary. */
export function cutThenCrash(
  { nodes: [n1, n2] }: PromotedGroup,
  { at, for: length }: { readonly at: Micros; readonly for: Micros },
): readonly Fault[] {
  if (n1 === undefined || n2 === undefined) return [];
  return [partitionOneWay({ at: at - s(1), for: s(1), from: [n1], to: [n2] }), crash({ at, for: length, node: n1 })];
}

/**
 * The operator is not replicated, so only its links get faults. It detects whether a primary responds, not how well. A
 * primary keeps its role if its links are narrow or if one client cannot reach it, so service to that client is not
 * claimed.
 */
export const promotedNemesis = healingNemesis({
  families: EXCEPT_BANDWIDTH,
  roles: { operator: ['partition', 'loss', 'duplicate', 'reorder', 'delay', 'clog'] },
});

/**
 * Returns the writes in the log of the latest term's primary or, if there is no primary, of the node that would be
 * promoted.
 */
function survivingWrites(view: RunView, { nodes }: PromotedGroup): readonly unknown[] | undefined {
  const states = nodes.flatMap((node) => view.state<ReplicaState>(node) ?? []);
  const primaries = states.filter(({ role }) => role === 'primary');
  const candidates = primaries.length > 0 ? primaries : states;
  const rank = ({ role, term, log }: ReplicaState): number => (role === 'primary' ? term : (log.at(-1)?.term ?? 0));
  const last = candidates.reduce<ReplicaState | undefined>((best, one) => {
    if (best === undefined || rank(one) > rank(best)) return one;
    return rank(one) === rank(best) && one.log.length > best.log.length ? one : best;
  }, undefined);
  return last?.log.flatMap(({ command }) => (command?.f === 'write' ? [command.value] : []));
}

const asPrimaryBackup = ({ synced, term, role, log, commit }: ReplicaState): PrimaryBackupView => ({
  epoch: synced.term,
  isPrimary: role === 'primary' && synced.term === term,
  log: replicaLogView({ log }),
  acknowledged: role === 'primary' ? commit : 0,
  inSync: [],
  durableIndex: synced.index,
});

export function promotedGroupChecks(group: PromotedGroup): readonly Check[] {
  const promoted = (view: RunView): number => view.state<FailoverOperatorState>(group.operator)?.promoted ?? 0;
  const heard = (view: RunView): string => view.state<FailoverOperatorState>(group.operator)?.primary ?? '';
  return [
    noAcknowledgedWriteLost({ survivors: (view) => survivingWrites(view, group) }),
    ...primaryBackupInvariants<ReplicaState>({ view: asPrimaryBackup, roles: ['replica'] }),
    eventually('the operator reaches a working primary', (view) => heard(view) !== '', { within: s(2) }),
    someSuccess('a write is acknowledged', 'write', { roles: ['client'] }),
    sometimes('a replica is promoted', (view) => promoted(view) > 0, { roles: ['operator'] }),
  ];
}
