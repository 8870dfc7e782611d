/** Commits and fetches the offsets of groups. */
import type { GroupShard } from '../coordinators/group-shard.ts';
import type { CommittedOffset } from '../coordinators/group-store.ts';
import type { TransactionalProducer } from '../coordinators/transaction-shard.ts';
import type { Request } from '../protocol/apis.ts';
import type { ErrorName } from '../protocol/errors.ts';
import { mapPartitions, type Call, type Handlers } from './call.ts';

/** Kafka's `offset.metadata.max.bytes`. */
const MAX_METADATA = 4_096;

type Commit = Omit<Request<'OffsetCommit'>, 'retentionMs'>;

async function store(
  request: Commit,
  offsets: readonly CommittedOffset[],
  call: Call,
  producer?: TransactionalProducer,
): Promise<ErrorName> {
  const shard = call.coordinators.groupShard(request.group);
  if (typeof shard === 'string') return shard;
  const { journal } = shard;
  const admitted = producer === undefined ? 'NONE' : await call.coordinators.admit(journal.partition, producer);
  if (admitted !== 'NONE') return admitted === 'NOT_LEADER_OR_FOLLOWER' ? 'NOT_COORDINATOR' : admitted;
  const group = request.generation < 0 ? shard.open(request.group) : shard.find(request.group);
  const error = group?.checkCommit(request, producer !== undefined) ?? 'ILLEGAL_GENERATION';
  return error === 'NONE' ? journal.write(offsets, producer) : error;
}

async function commit(request: Commit, call: Call, producer?: TransactionalProducer) {
  const { group } = request;
  const offsets: CommittedOffset[] = [];
  const checked = mapPartitions(request.topics, ({ index, offset, epoch, metadata }, topic): { error?: ErrorName } => {
    const known = call.broker.topics.get(topic);
    if (known?.partitions[index] === undefined) return { error: 'UNKNOWN_TOPIC_OR_PARTITION' };
    if ((metadata?.length ?? 0) > MAX_METADATA) return { error: 'OFFSET_METADATA_TOO_LARGE' };
    offsets.push({ kind: 'offset', group, topic, topicId: known.id, index, offset, epoch, metadata: metadata ?? '' });
    return {};
  });
  const error = await store(request, offsets, call, producer);
  return { topics: mapPartitions(checked, (one) => ({ error: one.error ?? error })) };
}

type Wanted = Request<'OffsetFetch'>['topics'];

function offsetsIn(
  { store: stored }: GroupShard,
  group: string,
  wanted: Wanted,
  requireStable: boolean,
  { broker }: Call,
) {
  const withOffsets = (): NonNullable<Wanted> =>
    broker.metadata.topics
      .map(({ name, id, partitions }) => ({
        name,
        partitions: [...partitions.keys()].filter((index) => stored.offsetOf(group, id, index)),
      }))
      .filter(({ partitions }) => partitions.length > 0);
  const pending = requireStable ? [...stored.pending.values()].flat().filter((one) => one.group === group) : [];
  return mapPartitions(wanted ?? withOffsets(), (index, topic) => {
    if (pending.some((one) => one.topic === topic && one.index === index))
      return { error: 'UNSTABLE_OFFSET_COMMIT' } as const;
    const { offset, epoch, metadata } = stored.offsetOf(group, broker.topics.get(topic)?.id, index) ?? {};
    return { offset, epoch, metadata };
  });
}

async function fetchOffsets(group: string, wanted: Wanted, requireStable: boolean, call: Call) {
  // Version 1 has errors only for partitions.
  const failure = (error: ErrorName) => ({
    group,
    error,
    topics: call.version < 2 ? mapPartitions(wanted ?? [], () => ({ error })) : [],
  });
  const shard = call.coordinators.groupShard(group);
  if (typeof shard === 'string') return failure(shard);
  const topics = offsetsIn(shard, group, wanted, requireStable, call);
  const error = await shard.journal.commit();
  return error === 'NONE' ? { group, topics } : failure(error);
}

export const OFFSETS: Handlers<'OffsetCommit' | 'TxnOffsetCommit' | 'OffsetFetch'> = {
  OffsetCommit: (request, call) => commit(request, call),
  TxnOffsetCommit: (request, call) => commit(request, call, request),
  OffsetFetch: async ({ group, topics, groups, requireStable }, call) =>
    call.version < 8
      ? fetchOffsets(group, topics, requireStable, call)
      : { groups: await Promise.all(groups.map((one) => fetchOffsets(one.group, one.topics, requireStable, call))) },
};
