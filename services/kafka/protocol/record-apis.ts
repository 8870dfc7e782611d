/** The messages with which clients find partitions, and write and read records. */
import { api, array, authorizedOperations, boolean, byPartition, bytes, error, int16, int32, int64 } from './schema.ts';
import { int8, list, nullable, optional32, optional64, or, since, string, text, until, uuid } from './schema.ts';

const topicNameOrId = { name: until(12, string), id: since(13, uuid) };

export const RECORD_APIS = {
  Produce: api(
    { key: 0, min: 3, max: 11, flexible: 9 },
    { transactionalId: text, acks: int16, timeoutMs: int32, topics: byPartition({ records: nullable(bytes) }) },
    {
      topics: byPartition({
        error,
        offset: optional64,
        appendTime: optional64,
        logStart: since(5, optional64),
        recordErrors: since(8, list({ index: int32, message: text })),
        message: since(8, text),
      }),
      throttleMs: int32,
    },
  ),
  Fetch: api(
    { key: 1, min: 4, max: 17, flexible: 12 },
    {
      replicaId: until(14, optional32),
      maxWaitMs: int32,
      minBytes: int32,
      maxBytes: int32,
      isolation: int8,
      sessionId: since(7, int32),
      sessionEpoch: since(7, optional32),
      topics: list({
        ...topicNameOrId,
        partitions: list({
          index: int32,
          currentEpoch: since(9, optional32),
          offset: int64,
          lastEpoch: since(12, optional32),
          logStart: since(5, optional64),
          maxBytes: int32,
        }),
      }),
      forgotten: since(7, list({ ...topicNameOrId, partitions: array(int32) })),
      rack: since(11, string),
    },
    {
      throttleMs: int32,
      error: since(7, error),
      sessionId: since(7, int32),
      topics: list({
        ...topicNameOrId,
        partitions: list({
          index: int32,
          error,
          highWatermark: optional64,
          lastStable: optional64,
          logStart: since(5, optional64),
          aborted: nullable(list({ producerId: int64, first: int64 })),
          readReplica: since(11, optional32),
          records: or(nullable(bytes), bytes.fallback),
        }),
      }),
    },
  ),
  ListOffsets: api(
    { key: 2, min: 1, max: 9, flexible: 6 },
    {
      replicaId: optional32,
      isolation: since(2, int8),
      topics: byPartition({ currentEpoch: since(4, optional32), timestamp: int64 }),
    },
    {
      throttleMs: since(2, int32),
      topics: byPartition({ error, timestamp: optional64, offset: optional64, epoch: since(4, optional32) }),
    },
  ),
  Metadata: api(
    { key: 3, min: 0, max: 12, flexible: 9 },
    {
      topics: nullable(list({ id: since(10, uuid), name: text })),
      mayCreate: since(4, or(boolean, true)),
      withClusterOperations: since(8, until(10, boolean)),
      withTopicOperations: since(8, boolean),
    },
    {
      throttleMs: since(3, int32),
      brokers: list({ id: int32, host: string, port: int32, rack: since(1, text) }),
      clusterId: since(2, text),
      controller: since(1, optional32),
      topics: list({
        error,
        name: text,
        id: since(10, uuid),
        isInternal: since(1, boolean),
        partitions: list({
          error,
          index: int32,
          leader: int32,
          epoch: since(7, optional32),
          replicas: array(int32),
          isr: array(int32),
          offline: since(5, array(int32)),
        }),
        operations: since(8, authorizedOperations),
      }),
      operations: since(8, until(10, authorizedOperations)),
    },
  ),
  OffsetForLeaderEpoch: api(
    { key: 23, min: 0, max: 4, flexible: 4 },
    { replicaId: since(3, int32), topics: byPartition({ currentEpoch: since(2, optional32), epoch: int32 }) },
    {
      throttleMs: since(2, int32),
      topics: list({
        name: string,
        partitions: list({ error, index: int32, epoch: since(1, optional32), end: optional64 }),
      }),
    },
  ),
};
