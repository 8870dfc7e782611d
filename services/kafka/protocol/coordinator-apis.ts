/** The messages of consumer groups and transactions. */
import { api, array, authorizedOperations, boolean, byPartition, bytes, error, int16, int32, int64 } from './schema.ts';
import { int8, list, nullable, optional32, optional64, or, since, string, text, until } from './schema.ts';

const member = { group: string, generation: optional32, memberId: string };
const producer = { producerId: int64, producerEpoch: int16 };
const wantedOffsets = nullable(list({ name: string, partitions: array(int32) }));
const foundOffsets = byPartition({ offset: optional64, epoch: since(5, optional32), metadata: or(text, ''), error });

export const GROUP_APIS = {
  OffsetCommit: api(
    { key: 8, min: 2, max: 9, flexible: 8 },
    {
      ...member,
      instanceId: since(7, text),
      retentionMs: until(4, optional64),
      topics: byPartition({ offset: int64, epoch: since(6, optional32), metadata: text }),
    },
    { throttleMs: since(3, int32), topics: byPartition({ error }) },
  ),
  OffsetFetch: api(
    { key: 9, min: 1, max: 9, flexible: 6 },
    {
      group: until(7, string),
      topics: until(7, wantedOffsets),
      groups: since(
        8,
        list({ group: string, memberId: since(9, text), memberEpoch: since(9, optional32), topics: wantedOffsets }),
      ),
      requireStable: since(7, boolean),
    },
    {
      throttleMs: since(3, int32),
      topics: until(7, foundOffsets),
      error: since(2, until(7, error)),
      groups: since(8, list({ group: string, topics: foundOffsets, error })),
    },
  ),
  FindCoordinator: api(
    { key: 10, min: 0, max: 6, flexible: 3 },
    { key: until(3, string), keyType: since(1, int8), keys: since(4, array(string)) },
    {
      throttleMs: since(1, int32),
      error: until(3, error),
      message: since(1, until(3, text)),
      id: until(3, optional32),
      host: until(3, string),
      port: until(3, optional32),
      coordinators: since(
        4,
        list({ key: string, id: optional32, host: string, port: optional32, error, message: text }),
      ),
    },
  ),
  JoinGroup: api(
    { key: 11, min: 0, max: 9, flexible: 6 },
    {
      group: string,
      sessionTimeoutMs: int32,
      rebalanceTimeoutMs: since(1, optional32),
      memberId: string,
      instanceId: since(5, text),
      protocolType: string,
      protocols: list({ name: string, metadata: bytes }),
      reason: since(8, text),
    },
    {
      throttleMs: since(2, int32),
      error,
      generation: optional32,
      protocolType: since(7, text),
      protocol: or(text, ''),
      leader: string,
      skipAssignment: since(9, boolean),
      memberId: string,
      members: list({ memberId: string, instanceId: since(5, text), metadata: bytes }),
    },
  ),
  Heartbeat: api(
    { key: 12, min: 0, max: 4, flexible: 4 },
    { ...member, instanceId: since(3, text) },
    { throttleMs: since(1, int32), error },
  ),
  LeaveGroup: api(
    { key: 13, min: 0, max: 5, flexible: 4 },
    {
      group: string,
      memberId: until(2, string),
      members: since(3, list({ memberId: string, instanceId: text, reason: since(5, text) })),
    },
    { throttleMs: since(1, int32), error, members: since(3, list({ memberId: string, instanceId: text, error })) },
  ),
  SyncGroup: api(
    { key: 14, min: 0, max: 5, flexible: 4 },
    {
      ...member,
      instanceId: since(3, text),
      protocolType: since(5, text),
      protocol: since(5, text),
      assignments: list({ memberId: string, assignment: bytes }),
    },
    { throttleMs: since(1, int32), error, protocolType: since(5, text), protocol: since(5, text), assignment: bytes },
  ),
  DescribeGroups: api(
    { key: 15, min: 0, max: 5, flexible: 5 },
    { groups: array(string), withOperations: since(3, boolean) },
    {
      throttleMs: since(1, int32),
      groups: list({
        error,
        group: string,
        state: string,
        protocolType: string,
        protocol: string,
        members: list({
          memberId: string,
          instanceId: since(4, text),
          clientId: string,
          clientHost: string,
          metadata: bytes,
          assignment: bytes,
        }),
        operations: since(3, authorizedOperations),
      }),
    },
  ),
  ListGroups: api(
    { key: 16, min: 0, max: 5, flexible: 3 },
    { states: since(4, array(string)), types: since(5, array(string)) },
    {
      throttleMs: since(1, int32),
      error,
      groups: list({ group: string, protocolType: string, state: since(4, string), type: since(5, string) }),
    },
  ),
  DeleteGroups: api(
    { key: 42, min: 0, max: 2, flexible: 2 },
    { groups: array(string) },
    { throttleMs: int32, groups: list({ group: string, error }) },
  ),
  TxnOffsetCommit: api(
    { key: 28, min: 0, max: 4, flexible: 3 },
    {
      transactionalId: string,
      group: string,
      ...producer,
      generation: since(3, optional32),
      memberId: since(3, string),
      instanceId: since(3, text),
      topics: byPartition({ offset: int64, epoch: since(2, optional32), metadata: text }),
    },
    { throttleMs: int32, topics: byPartition({ error }) },
  ),
};

export const TRANSACTION_APIS = {
  InitProducerId: api(
    { key: 22, min: 0, max: 5, flexible: 2 },
    {
      transactionalId: text,
      timeoutMs: int32,
      producerId: since(3, optional64),
      producerEpoch: since(3, or(int16, -1)),
    },
    { throttleMs: int32, error, producerId: optional64, producerEpoch: or(int16, -1) },
  ),
  AddPartitionsToTxn: api(
    { key: 24, min: 0, max: 3, flexible: 3 },
    { transactionalId: string, ...producer, topics: list({ name: string, partitions: array(int32) }) },
    { throttleMs: int32, topics: byPartition({ error }) },
  ),
  AddOffsetsToTxn: api(
    { key: 25, min: 0, max: 4, flexible: 3 },
    { transactionalId: string, ...producer, group: string },
    { throttleMs: int32, error },
  ),
  EndTxn: api(
    { key: 26, min: 0, max: 4, flexible: 3 },
    { transactionalId: string, ...producer, isCommit: boolean },
    { throttleMs: int32, error },
  ),
};
