/** Validates and appends the records of producers. */
import type { Partition } from '../broker/partition.ts';
import { isInternal } from '../cluster/metadata.ts';
import type { Request } from '../protocol/apis.ts';
import { isIntact, recordsOf, splitBatches, type Batch } from '../protocol/batch.ts';
import { MalformedMessage } from '../protocol/bytes.ts';
import type { ErrorName, Outcome } from '../protocol/errors.ts';
import { MILLISECOND } from '../runtime/scheduler.ts';
import { awaitPartitions, type Call, type Handlers } from './call.ts';

type Appended = Outcome & { readonly offset?: number; readonly appendTime?: number; readonly logStart?: number };

export const PRODUCE: Handlers<'Produce'> = {
  Produce: async (request, call) => ({
    topics: await awaitPartitions(request.topics, async ({ index, records }, topic): Promise<Appended> => {
      if (Math.abs(request.acks) > 1) return { error: 'INVALID_REQUIRED_ACKS' };
      if (isInternal(topic)) return { error: 'INVALID_TOPIC_EXCEPTION' };
      const partition = call.broker.leaderOf(topic, index);
      if (typeof partition === 'string') return { error: partition };
      const batch = validate(records, partition);
      return typeof batch === 'string' ? { error: batch } : append(batch, partition, request, call);
    }),
  }),
};

function validate(bytes: Buffer | null, partition: Partition): Batch | ErrorName {
  try {
    const [batch, ...others] = bytes === null ? [] : splitBatches(bytes);
    if (batch === undefined || others.length > 0) return 'INVALID_RECORD';
    if (batch.bytes.length > Number(partition.setting('max.message.bytes'))) return 'MESSAGE_TOO_LARGE';
    if (!isIntact(batch)) return 'CORRUPT_MESSAGE';
    const { count, offset, end, producerId, sequence } = batch;
    const isValid = count > 0 && count === end - offset && (producerId < 0 ? !batch.isTransactional : sequence >= 0);
    if (!isValid || batch.isControl || batch.codec === undefined) return 'INVALID_RECORD';
    const records = recordsOf(batch);
    if (records === undefined) return batch;
    const needsKeys = partition.setting('cleanup.policy').includes('compact');
    const fit = records.every((record, i) => record.offset === offset + i && !(needsKeys && record.key === null));
    return fit && records.length === count ? batch : 'INVALID_RECORD';
  } catch (error) {
    if (error instanceof MalformedMessage) return 'INVALID_RECORD';
    throw error;
  }
}

/** Leaves out the timestamps, which a client may set again for a retry. */
const contentOf = (batch: Batch): string | undefined =>
  recordsOf(batch)
    ?.map(({ key, value }) => `${key?.toString('hex')} ${value?.toString('hex')}`)
    .join();

async function append(batch: Batch, partition: Partition, request: Request<'Produce'>, call: Call): Promise<Appended> {
  const { acks, transactionalId, timeoutMs } = request;
  if (batch.isTransactional) {
    if (transactionalId === null) return { error: 'INVALID_TXN_STATE' };
    const error = await call.coordinators.admit(partition, { ...batch, transactionalId });
    // Kafka uses this code, because all producers retry after it.
    if (error !== 'NONE') return { error: error === 'COORDINATOR_NOT_AVAILABLE' ? 'NOT_ENOUGH_REPLICAS' : error };
    if (partition.leaderEpoch === undefined) return { error: 'NOT_LEADER_OR_FOLLOWER' };
  }
  if (acks === -1 && partition.isUnderMinIsr) return { error: 'NOT_ENOUGH_REPLICAS' };
  const checked = partition.log.producers.check(batch);
  if (typeof checked === 'string' && checked !== 'NONE') return { error: checked };
  if (checked !== 'NONE' && contentOf(checked) !== contentOf(batch))
    call.broker.scheduler.host.log(
      `dropped new records for ${partition.topic.name}[${partition.index}] as a duplicate, because ${call.clientId} has reused the sequence number ${batch.sequence}`,
    );
  const { offset, end, hasAppendTime, maxTimestamp } = checked === 'NONE' ? partition.append(batch) : checked;
  const error = acks === -1 ? await partition.replicate(end, timeoutMs * MILLISECOND) : 'NONE';
  if (error !== 'NONE') return { error };
  return { error, offset, appendTime: hasAppendTime ? maxTimestamp : -1, logStart: partition.state.start };
}
