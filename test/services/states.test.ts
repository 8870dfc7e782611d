import { expect, test } from '@jest/globals';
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
