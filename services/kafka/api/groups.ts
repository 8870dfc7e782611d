/** Routes the requests of group members and admin clients to their coordinators. */
import { OFFSETS_TOPIC, TRANSACTIONS_TOPIC } from '../cluster/metadata.ts';
import type { Group } from '../coordinators/group.ts';
import type { ErrorName } from '../protocol/errors.ts';
import type { Call, Handlers } from './call.ts';
import { autoCreate } from './topics.ts';

/** Kafka's `group.min.session.timeout.ms` and `group.max.session.timeout.ms`. */
const SESSION_TIMEOUT_MS = { min: 6_000, max: 1_800_000 };

function groupOf(id: string, { coordinators }: Call): Group | ErrorName {
  const shard = id === '' ? 'INVALID_GROUP_ID' : coordinators.groupShard(id);
  return typeof shard === 'string' ? shard : (shard.find(id) ?? 'UNKNOWN_MEMBER_ID');
}

async function findCoordinator(key: string, keyType: number, { broker, coordinators }: Call) {
  const topic = [OFFSETS_TOPIC, TRANSACTIONS_TOPIC][keyType];
  if (topic === undefined) return { key, error: 'INVALID_REQUEST' } as const;
  // Kafka does not wait for the topic, so the first request finds no coordinator.
  if (!broker.topics.has(topic)) void autoCreate(broker, topic);
  const id = coordinators.leaderOf(topic, coordinators.indexOf(topic, key));
  const address = broker.cluster.settings.brokers[id - 1];
  if (address === undefined) return { key, error: 'COORDINATOR_NOT_AVAILABLE' } as const;
  return { key, id, host: address.host, port: address.port };
}

function newMemberId(prefix: string, { broker }: Call): string {
  const digit = (): string => Math.floor(broker.scheduler.host.random() * 16).toString(16);
  return `${prefix.slice(0, 1_000)}-${'xxxxxxxx-xxxx-4xxx-8xxx-xxxxxxxxxxxx'.replace(/x/g, digit)}`;
}

type Names =
  | 'FindCoordinator'
  | `${'Join' | 'Sync' | 'Leave'}Group`
  | 'Heartbeat'
  | `${'Describe' | 'List' | 'Delete'}Groups`;

export const GROUPS: Handlers<Names> = {
  FindCoordinator: async ({ key, keyType, keys }, call) =>
    call.version < 4
      ? findCoordinator(key, keyType, call)
      : { coordinators: await Promise.all(keys.map((one) => findCoordinator(one, keyType, call))) },

  JoinGroup(request, call) {
    const { group: id, memberId, instanceId, sessionTimeoutMs } = request;
    const shard = id === '' ? 'INVALID_GROUP_ID' : call.coordinators.groupShard(id);
    if (typeof shard === 'string') return { error: shard, memberId };
    if (sessionTimeoutMs < SESSION_TIMEOUT_MS.min || sessionTimeoutMs > SESSION_TIMEOUT_MS.max)
      return { error: 'INVALID_SESSION_TIMEOUT', memberId };
    const group = memberId === '' ? shard.open(id) : shard.find(id);
    if (group === undefined) return { error: 'UNKNOWN_MEMBER_ID', memberId };
    const response = group.join(request, call, () => newMemberId(instanceId ?? call.clientId, call));
    if ('then' in response && group.state === 'PreparingRebalance') call.waits('the rebalance');
    return response;
  },

  SyncGroup(request, call) {
    const group = groupOf(request.group, call);
    if (group === 'COORDINATOR_LOAD_IN_PROGRESS') return { error: 'REBALANCE_IN_PROGRESS' };
    return typeof group === 'string' ? { error: group } : group.sync(request);
  },

  Heartbeat(request, call) {
    const group = groupOf(request.group, call);
    if (group === 'COORDINATOR_LOAD_IN_PROGRESS') return { error: 'NONE' };
    return { error: typeof group === 'string' ? group : group.heartbeat(request) };
  },

  LeaveGroup({ group: id, memberId, members }, call) {
    const group = groupOf(id, call);
    if (typeof group === 'string' && group !== 'UNKNOWN_MEMBER_ID') return { error: group };
    const leave = (member: (typeof members)[number]) => (typeof group === 'string' ? group : group.leave(member));
    if (call.version < 3) return { error: leave({ memberId, instanceId: null, reason: null }) };
    return { members: members.map((member) => ({ ...member, error: leave(member) })) };
  },

  DescribeGroups: ({ groups }, { coordinators }) => ({
    groups: groups.map((id) => {
      const shard = coordinators.groupShard(id);
      if (typeof shard === 'string') return { group: id, error: shard };
      const group = shard.find(id);
      if (group === undefined) return { group: id, state: 'Dead' };
      const { state, protocolType, protocol } = group;
      const members = [...group.members.values()].map((member) => {
        const { memberId, instanceId, clientId, clientHost, assignment } = member;
        const settled = { metadata: group.metadataOf(member), assignment: Buffer.from(assignment, 'base64') };
        return { memberId, instanceId, clientId, clientHost, ...(state === 'Stable' ? settled : {}) };
      });
      return { group: id, state, protocolType, protocol: state === 'Stable' ? protocol : '', members };
    }),
  }),

  ListGroups({ states, types }, { coordinators }) {
    if (coordinators.isLoading(OFFSETS_TOPIC)) return { error: 'COORDINATOR_LOAD_IN_PROGRESS' };
    const passes = (filter: readonly string[], value: string): boolean =>
      filter.length === 0 || filter.some((one) => one.toLowerCase() === value.toLowerCase());
    const groups = [...coordinators.groups.values()]
      .flatMap((shard) => shard.list())
      .map(({ id, protocolType, state }) => ({ group: id, protocolType, state, type: 'classic' }));
    return { groups: groups.filter(({ state, type }) => passes(states, state) && passes(types, type)) };
  },

  DeleteGroups: async ({ groups }, { coordinators }) => ({
    groups: await Promise.all(
      groups.map(async (group) => {
        const shard = coordinators.groupShard(group);
        return { group, error: typeof shard === 'string' ? shard : await shard.delete(group) };
      }),
    ),
  }),
};
