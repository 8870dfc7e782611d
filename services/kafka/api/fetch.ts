/** Serves records and offsets to consumers. */
import { partitionPoint } from '../../../sim/base/binary-search.ts';
import type { Partition } from '../broker/partition.ts';
import { isInternal } from '../cluster/metadata.ts';
import type { Request, Response } from '../protocol/apis.ts';
import { recordsOf, type Batch } from '../protocol/batch.ts';
import type { ErrorName } from '../protocol/errors.ts';
import { MILLISECOND } from '../runtime/scheduler.ts';
import { mapPartitions, type Call, type Handlers } from './call.ts';

const READ_COMMITTED = 1;
/** The special timestamps of ListOffsets. */
const WANTED = { latest: -1, earliest: -2, maxTimestamp: -3, earliestLocal: -4 };

type Wanted = Request<'Fetch'>['topics'][number];

interface Found {
  readonly error?: ErrorName;
  readonly offset?: number;
  readonly timestamp?: number;
  readonly epoch?: number;
}

const limitOf = ({ log }: Partition, isolation: number): number =>
  isolation === READ_COMMITTED ? log.lastStable : log.highWatermark;

/** Returns the next batches for a consumer. It skips those that a restore has undone. */
function nextBatches(
  partition: Partition,
  offset: number,
  isolation: number,
  maxBytes: number,
  atLeastOne: boolean,
  { broker }: Call,
): Batch[] {
  const { from, to } = broker.cluster.undone.next(partition.key, offset);
  return partition.log.read(from, Math.min(to, limitOf(partition, isolation)), maxBytes, atLeastOne);
}

function recordFetch({ key }: Partition, batches: readonly Batch[], { broker: { cluster } }: Call): void {
  const fetched = cluster.fetched.get(key) ?? 0;
  const first = batches.find(({ end }) => end > fetched);
  if (first === undefined) return;
  cluster.fetched.set(key, (batches.at(-1) as Batch).end);
  cluster.onFirstFetch?.(key, first.offset);
}

export const FETCH: Handlers<'Fetch' | 'ListOffsets' | 'OffsetForLeaderEpoch'> = {
  async Fetch(request, call) {
    // A broker may decline to create a fetch session, and this one always does.
    if (request.sessionEpoch > 0) return { error: 'FETCH_SESSION_ID_NOT_FOUND' };
    const { scheduler, metadata } = call.broker;
    const topics = request.topics.map((topic) =>
      call.version < 13 ? topic : { ...topic, name: metadata.topics.find(({ id }) => id === topic.id)?.name ?? '' },
    );
    if (topics.some(({ name }) => isInternal(name)))
      call.gap("Kafka's internal topics cannot be consumed. Read offsets with an admin client");
    const isReady = (): boolean => hasEnough({ ...request, topics }, call);
    if (topics.length > 0 && request.maxWaitMs > 0 && !isReady()) {
      call.waits('records');
      await scheduler.until(isReady, request.maxWaitMs * MILLISECOND);
    }
    return read({ ...request, topics }, call);
  },

  ListOffsets: ({ topics, isolation }, call) => ({
    topics: mapPartitions(topics, ({ index, currentEpoch, timestamp }, topic): Found => {
      const partition = call.broker.leaderOf(topic, index, currentEpoch);
      return typeof partition === 'string' ? { error: partition } : findOffset(partition, timestamp, isolation, call);
    }),
  }),

  OffsetForLeaderEpoch: ({ topics }, { broker }) => ({
    topics: mapPartitions(topics, ({ index, currentEpoch, epoch }, topic) => {
      const partition = broker.leaderOf(topic, index, currentEpoch);
      if (typeof partition === 'string') return { error: partition };
      if (epoch < 0 || epoch > partition.state.epoch) return {};
      const found = partition.log.endOfEpoch(epoch);
      return epoch === partition.state.epoch || found.epoch < 0 ? { epoch, end: found.end } : found;
    }),
  }),
};

function locate({ name }: Wanted, wanted: Wanted['partitions'][number], call: Call): Partition | ErrorName {
  if (name === '' && call.version >= 13) return 'UNKNOWN_TOPIC_ID';
  const partition = call.broker.leaderOf(name, wanted.index, wanted.currentEpoch);
  if (typeof partition === 'string') return partition;
  if (wanted.lastEpoch >= 0 && partition.log.endOfEpoch(wanted.lastEpoch).end < wanted.offset)
    call.gap('a Fetch response cannot report a diverging epoch. Detect log truncation with OffsetForLeaderEpoch');
  return wanted.offset < partition.state.start || wanted.offset > partition.log.end ? 'OFFSET_OUT_OF_RANGE' : partition;
}

/** Whether a fetch has an error, or `minBytes` of records. */
function hasEnough({ topics, isolation, minBytes }: Request<'Fetch'>, call: Call): boolean {
  let missing = minBytes;
  for (const topic of topics)
    for (const wanted of topic.partitions) {
      const partition = locate(topic, wanted, call);
      if (typeof partition === 'string') return true;
      for (const { bytes } of nextBatches(partition, wanted.offset, isolation, wanted.maxBytes, true, call))
        missing -= bytes.length;
      if (missing <= 0) return true;
    }
  return false;
}

/** The first batch of a response may exceed the size limits, so that the consumer makes progress (KIP-74). */
function read({ topics, isolation, maxBytes }: Request<'Fetch'>, call: Call): Response<'Fetch'> {
  let size = 0;
  const readOne = (topic: Wanted, wanted: Wanted['partitions'][number]) => {
    const { index, offset } = wanted;
    const partition = locate(topic, wanted, call);
    if (typeof partition === 'string') return { index, error: partition };
    const { log, state } = partition;
    const batches = nextBatches(
      partition,
      offset,
      isolation,
      Math.min(wanted.maxBytes, maxBytes - size),
      size === 0,
      call,
    );
    recordFetch(partition, batches, call);
    const records = Buffer.concat(batches.map(({ bytes }) => bytes));
    size += records.length;
    const end = batches.at(-1)?.end ?? offset;
    const all = log.producers.aborted;
    const from = Math.max(offset, batches[0]?.offset ?? 0);
    const later = end === offset ? [] : all.slice(partitionPoint(all, ({ last }) => last < from));
    const aborted = isolation === READ_COMMITTED ? later.filter(({ first }) => first < end) : null;
    return {
      index,
      highWatermark: log.highWatermark,
      lastStable: log.lastStable,
      logStart: state.start,
      aborted,
      records,
    };
  };
  return {
    topics: topics.map((topic) => ({ ...topic, partitions: topic.partitions.map((one) => readOne(topic, one)) })),
  };
}

function findOffset(partition: Partition, timestamp: number, isolation: number, call: Call): Found {
  const { log, state } = partition;
  if (timestamp === WANTED.earliest || timestamp === WANTED.earliestLocal)
    return { offset: state.start, epoch: log.batches[log.indexOf(state.start)]?.epoch ?? state.epoch };
  // The high watermark of a new leader can be behind that of its predecessor (KIP-207).
  if (log.highWatermark < partition.epochStart)
    return { error: call.version >= 5 ? 'OFFSET_NOT_AVAILABLE' : 'LEADER_NOT_AVAILABLE' };
  const limit = limitOf(partition, isolation);
  if (timestamp === WANTED.latest) return { offset: limit, epoch: state.epoch };
  if (timestamp < WANTED.maxTimestamp) return {};
  const batches = log.read(state.start, limit, Infinity, true);
  const least = timestamp >= 0 ? timestamp : batches.reduce((max, batch) => Math.max(max, batch.maxTimestamp), 0);
  for (const batch of batches) {
    const found = batch.maxTimestamp < least ? undefined : firstRecordFrom(batch, least, state.start, call);
    if (found !== undefined) return { offset: found.offset, timestamp: found.timestamp, epoch: batch.epoch };
  }
  return {};
}

function firstRecordFrom(
  batch: Batch,
  least: number,
  start: number,
  call: Call,
): Required<Omit<Found, 'error' | 'epoch'>> | undefined {
  const first = { offset: batch.offset, timestamp: batch.hasAppendTime ? batch.maxTimestamp : batch.firstTimestamp };
  const fits = ({ offset, timestamp }: typeof first): boolean => timestamp >= least && offset >= start;
  if (fits(first)) return first;
  const records = recordsOf(batch);
  if (records === undefined) call.gap(`a timestamp cannot be found inside a batch with an unknown compression codec`);
  return records?.find(fits);
}
