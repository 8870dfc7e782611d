/** Clusters with a scripted client. The message of the check is the content of the topic `t`. */
import { finalState, kafka } from '../../../entries/programs.ts';
import { APIS } from '../../../services/kafka/protocol/apis.ts';
import { buildBatch } from '../../../services/kafka/protocol/batch.ts';
import { Writer } from '../../../services/kafka/protocol/bytes.ts';
import { withLength } from '../../../services/kafka/protocol/frames.ts';
import { encode } from '../../../services/kafka/protocol/schema.ts';

export function send(seconds, host, name, request) {
  const { key, flexible, request: type } = APIS[name];
  // The correlation id tells the test how to decode the response.
  const writer = new Writer()
    .int(4, 0)
    .int(2, key)
    .int(2, flexible - 1)
    .int(4, key)
    .int(2, -1);
  encode(type, request, writer, { version: flexible - 1, isFlexible: false });
  return [seconds, host, withLength(writer.finish()).toString('base64')];
}

export const about = (partition) => ({ topics: [{ name: 't', partitions: [partition] }] });

/** Writes one batch with a record for each letter. */
export function write(seconds, host, letters, acks = -1) {
  const { bytes } = buildBatch(
    [...letters].map((one) => ({ key: null, value: Buffer.from(one), headers: [] })),
    0,
  );
  return send(seconds, host, 'Produce', { acks, timeoutMs: 500, ...about({ records: bytes }) });
}

const scenario =
  (options, ...script) =>
  () => ({
    programs: {
      k: kafka({ topics: { t: {} }, node: { disk: { crashKeeps: 'nothing' } }, ...options }),
      app: { main: 'client.cjs', args: [JSON.stringify(script)] },
    },
    checks: ({ k }) => [
      finalState(
        'content',
        () =>
          `[${k
            .records('t')
            .map(({ value }) => value)
            .join('')}]`,
      ),
      finalState('empty', () => k.records('t').length === 0),
    ],
  });

const PAIR = { brokers: 2, brokerSessionTimeout: '1s' };
const lastReplica = (options) =>
  scenario(
    { ...PAIR, minInSyncReplicas: 2, ...options },
    write(1, 'k-1', 'ab'),
    send(10, 'k-2', 'Metadata', { topics: [{ name: 't' }] }),
  );
export const plain = lastReplica({});
export const eligible = lastReplica({ eligibleLeaderReplicas: true });

export const restartOfOne = scenario({}, write(7, 'k', 'a'), write(14, 'k', 'b'));
export const restartOfThree = scenario({ brokers: 3 }, write(7, 'k-2', 'a'), write(14, 'k-2', 'b'));

export const fresh = scenario(
  { rareBehaviour: 1 },
  ...[1, 1.02].map((at) => send(at, 'k', 'FindCoordinator', { key: 'g' })),
  ...[1.02, 4].map((at) => send(at, 'k', 'OffsetFetch', { group: 'g' })),
  ...[5, 6].map((at) => send(at, 'k', 'InitProducerId', {})),
);

export const rewritten = scenario(PAIR, write(1, 'k-1', 'ab'), write(8, 'k-1', 'xyz'));
export const bounced = scenario(PAIR, write(1, 'k-1', 'a'), write(5, 'k-2', 'b'), write(9, 'k-1', 'c'));
export const alternating = scenario(
  { ...PAIR, uncleanLeaderElection: true },
  write(1, 'k-1', 'a'),
  write(4, 'k-2', 'b'),
  write(7, 'k-1', 'cde'),
  write(10, 'k-2', 'f'),
  write(13, 'k-1', 'gh'),
);
export const consumerAhead = scenario(
  { ...PAIR, uncleanLeaderElection: true },
  write(1, 'k-1', 'a'),
  write(4, 'k-1', 'bcd'),
  write(8, 'k-2', 'x'),
  ...[{ offset: 4 }, { currentEpoch: 0 }, { currentEpoch: 99 }].map((one) => send(9, 'k-2', 'Fetch', about(one))),
  ...[0, 99].map((epoch) => send(9, 'k-2', 'OffsetForLeaderEpoch', about({ epoch }))),
);
