/** Routes the requests of idempotent and transactional producers to their coordinators. */
import { OFFSETS_TOPIC } from '../cluster/metadata.ts';
import type { TransactionalProducer, TransactionShard } from '../coordinators/transaction-shard.ts';
import type { ErrorName } from '../protocol/errors.ts';
import { mapPartitions, type Call, type Handlers } from './call.ts';
import { autoCreate } from './topics.ts';

/** Versions before `first` do not know PRODUCER_FENCED. */
const compatible = (error: ErrorName, { version }: Call, first: number): ErrorName =>
  error === 'PRODUCER_FENCED' && version < first ? 'INVALID_PRODUCER_EPOCH' : error;

async function inShard(
  { transactionalId }: TransactionalProducer,
  call: Call,
  act: (shard: TransactionShard) => Promise<ErrorName>,
): Promise<ErrorName> {
  const shard = call.coordinators.transactionShard(transactionalId);
  return typeof shard === 'string' ? shard : compatible(await act(shard), call, 2);
}

export const TRANSACTIONS: Handlers<'InitProducerId' | 'AddPartitionsToTxn' | 'AddOffsetsToTxn' | 'EndTxn'> = {
  async InitProducerId(request, call) {
    const { transactionalId } = request;
    if (transactionalId === null) {
      const producerId = call.broker.newProducerId();
      return producerId === undefined ? { error: 'COORDINATOR_LOAD_IN_PROGRESS' } : { producerId, producerEpoch: 0 };
    }
    const shard = transactionalId === '' ? 'INVALID_REQUEST' : call.coordinators.transactionShard(transactionalId);
    if (typeof shard === 'string') return { error: shard };
    const response = await shard.init(transactionalId, request);
    return { ...response, error: compatible(response.error ?? 'NONE', call, 4) };
  },

  async AddPartitionsToTxn(request, call) {
    const partitions = request.topics.flatMap(({ name, partitions: all }) =>
      all.map((index) => ({ topic: name, index })),
    );
    const exists = (index: number, topic: string): boolean =>
      call.broker.topics.get(topic)?.partitions[index] !== undefined;
    const error = partitions.every(({ topic, index }) => exists(index, topic))
      ? await inShard(request, call, (shard) => shard.add(request, partitions))
      : 'OPERATION_NOT_ATTEMPTED';
    return {
      topics: mapPartitions(request.topics, (index, topic): { error: ErrorName } => ({
        error: exists(index, topic) ? error : 'UNKNOWN_TOPIC_OR_PARTITION',
      })),
    };
  },

  async AddOffsetsToTxn(request, call) {
    if (!call.broker.topics.has(OFFSETS_TOPIC)) await autoCreate(call.broker, OFFSETS_TOPIC);
    const index = call.coordinators.indexOf(OFFSETS_TOPIC, request.group);
    if (index < 0) return { error: 'COORDINATOR_NOT_AVAILABLE' };
    return { error: await inShard(request, call, (shard) => shard.add(request, [{ topic: OFFSETS_TOPIC, index }])) };
  },

  EndTxn: async (request, call) => ({
    error: await inShard(request, call, (shard) => shard.end(request, request.isCommit)),
  }),
};
