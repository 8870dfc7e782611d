import { expect, test } from '@jest/globals';
import { APIS } from '../../services/kafka/protocol/apis.ts';
import { splitBatches } from '../../services/kafka/protocol/batch.ts';
import { Reader } from '../../services/kafka/protocol/bytes.ts';
import { decode } from '../../services/kafka/protocol/schema.ts';
import { simulate } from '../programs/simulate.ts';

async function run(name, options = {}) {
  const { lines } = await simulate('test/services/states', `scenarios.ts#${name}`, { duration: '3.9s', ...options });
  const cycles = lines('driver').map((line) => JSON.parse(line));
  expect(cycles.flatMap(({ left = [] }) => left)).toEqual([]);
  return { cycles, output: lines('app') };
}

test('a BullMQ worker keeps working after each restore @slow', async () => {
  const { cycles, output } = await run('jobs');
  expect(output).toEqual(Array(3).fill('job 1 is number 1'));
  for (const { changes } of cycles) {
    expect(changes).toContainEqual({ table: 'done', key: 'done', after: { value: 1 } });
    expect(changes.find(({ table }) => table === 'bull:mail:*').after.value.data).toEqual({ to: 'ann' });
  }
});

test('Redis cannot be restored with a replica, or after a restart @slow', async () => {
  const unrestorable = [{ error: 'UnrestorableState' }];
  expect((await run('replicated', { duration: '1s' })).cycles).toEqual(unrestorable);
  const faults = [{ kind: 'kill', node: 'service', at: '0.6s', for: '100ms' }];
  expect((await run('jobs', { faults, duration: '2s' })).cycles).toEqual(unrestorable);
});

test('a restore takes new mail out of the mailbox', async () => {
  const { cycles } = await run('mail');
  const sent = { table: 'mail', after: { to: ['b@x.test'], subject: '1025', text: '.a' } };
  expect(cycles).toEqual([{ changes: [sent], left: [], extra: ['587', '465'] }]);
});

test('a stub forgets idempotency keys, but repeats no id', async () => {
  const { cycles, output } = await run('charges');
  const after = { path: '/users/7/charges', query: { live: '1' }, body: { cents: 5 } };
  expect(cycles.map(({ changes }) => changes)).toEqual(Array(3).fill([{ table: 'POST /users/:id/charges', after }]));
  expect(output).toEqual(['100002 100002', '100004 100004', '100006 100006']);
});

test('S3 restores objects, tags, versioning and buckets', async () => {
  const { cycles, output } = await run('objects');
  expect(output).toEqual(Array(3).fill('<Key>a</Key> <Key>b</Key> <Key>c</Key> 1 404 false false'));
  const brief = ({ table, key, before, after }) => [
    table,
    key,
    before?.body,
    after?.body ?? after?.md5.length,
    after?.tags,
  ];
  for (const { changes } of cycles)
    expect(changes.map(brief)).toEqual([
      ['files', 'a', 1, { n: 2 }, {}],
      ['files', 'b', 1, undefined, undefined],
      ['files', 'c', 1, 1, { k: 'v' }],
      ['other', 'new', undefined, 32, {}],
    ]);
});

test('SQS restores order and delays, forgets deduplication ids, and delivers no undone message', async () => {
  const { cycles, output } = await run('messages');
  expect(output.filter((line) => line.startsWith('fifo'))).toEqual(Array(3).fill('fifo 1 | 2,3, delayed 1'));
  // Every delivery has a duplicate, unless the restore comes first.
  const work = output.filter((line) => line.startsWith('work'));
  expect([...new Set(work)]).toEqual(['work 1 in 1', 'work 2 in 2', 'work 3 in 3']);
  expect(cycles.map(({ changes }) => changes)).toEqual(
    [1, 2, 3].map((round) => [
      { table: 'jobs.fifo', after: { body: 3, attributes: {}, groupId: 'g' } },
      { table: 'work', after: { body: round, attributes: {} } },
    ]),
  );
});

test('Kafka hides undone records from consumers, and uses no offset twice', async () => {
  const { cycles, output } = await run('undone');
  expect(cycles.map(({ changes }) => changes.map(({ table, after }) => `${table} ${after.value}`))).toEqual([
    ['t b', 't c'],
    ['t d'],
  ]);
  const offsetsIn = (index) => {
    const bytes = Buffer.from(output.find((line) => line.startsWith(`${index}: `)).slice(3), 'base64');
    const { topics } = decode(APIS.Fetch.response, new Reader(bytes, 8), { version: 11, isFlexible: false });
    return splitBatches(topics[0].partitions[0].records).map(({ offset }) => offset);
  };
  expect([3, 5, 6].map(offsetsIn)).toEqual([[], [3], [0]]);
});

test('Kafka cannot make a consumer read a backlog again', async () => {
  expect((await run('backlog')).cycles).toEqual([{ error: 'UnrestorableState' }]);
});
