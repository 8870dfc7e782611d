/** The textbook's results for logs and queues. */
import { expect, test } from '@jest/globals';
import { BOTH_WAYS, errorsIn, simulate, statusOf, total } from './yaml.ts';

const topic = ({
  log = 'partitions: 2',
  group = 'instances: 2',
  sink = 'type: kv store',
  faults = '',
  checks = 'writes: never lost',
  more = '',
}) => `
duration: 10s
components:
  users: { type: clients, rate: 20/s, keys: 10, reads: 0%, until: 6s, calls: topic }
  topic: { type: partitioned log, ${log} }
  writer: { type: consumer group, source: topic, ${group}, calls: sink }
  sink: { ${sink} }
  ${more}
faults: [${faults}]
checks: { ${checks} }`;

test('every group gets every message, in order, although a store fails', () => {
  const more = 'mailer: { type: log processor, source: topic, calls: mail }\n  mail: { type: courier }';
  const result = simulate(
    topic({
      more,
      faults: '{ crash: sink, at: 3s, for: 1s }',
      checks: 'writes: never lost, effects: exactly once, message order: per key',
    }),
  );
  const done = total(result, 'topic', 'published');
  expect(result).toMatchObject({ status: 'held', diagnostics: [], ledger: [{ done }, { done }, { done }] });
});

test('a crash loses messages that were committed first, and repeats those that were not', () => {
  const rowOf = (commit) =>
    simulate(
      topic({
        group: `commit: ${commit}`,
        sink: 'type: courier, deduplication: no, cores: 4, service time: 100ms',
        faults: '{ crash: writer, at: 3s, for: 200ms }',
        checks: 'effects: exactly once',
      }),
    ).ledger.at(-1);
  expect(['before', 'after'].map(rowOf).map(({ lost, repeated }) => [lost > 0, repeated > 0])).toEqual([
    [true, false],
    [false, true],
  ]);
});

test.each([0, 1])('acks=%d loses the messages of a leader that is cut off, and acks=all does not', (weak) => {
  const faults =
    '{ partition: [[topic.brokers.1], [topic.brokers.2, topic.brokers.3, topic.controller]], at: 3s, for: 3s }';
  expect(
    [weak, 'all'].map((acks) => statusOf(topic({ log: `acks: ${acks}`, faults, checks: 'messages: never lost' }))),
  ).toEqual(BOTH_WAYS);
});

test.each(['replication factor: 1', 'min in sync replicas: 3'])(
  'with `%s`, the loss of one broker stops writes',
  (log) => {
    const options = { faults: '{ kill: topic.brokers.1, at: 2s, for: 5s }', checks: 'availability: 80%' };
    expect([log, 'replication factor: 3'].map((one) => statusOf(topic({ ...options, log: one })))).toEqual(BOTH_WAYS);
  },
);

test('competing workers reorder the messages of a key, unless the queue is ordered', () => {
  const text = (ordered) => `
components:
  users: { type: clients, rate: 20/s, keys: 10, calls: jobs }
  jobs: { type: queue, ordered: ${ordered} }
  senders: { type: workers, queue: jobs, instances: 4, latency: exponential 50ms }
checks: { message order: per key }`;
  expect(['no', 'yes'].map(text).map(statusOf)).toEqual(BOTH_WAYS);
  expect(errorsIn(text('yes, priorities: yes'))).toEqual(['components.jobs.ordered']);
});

test('a transaction cannot include calls', () => {
  expect(errorsIn(topic({ group: 'commit: transactional' }))).toEqual(['components.writer.commit']);
});
