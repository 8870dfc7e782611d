import { expect, test } from '@jest/globals';
import { simulate } from '../programs/simulate.ts';
import { underRandomFaults } from './under-faults.ts';

const run = (name, options) =>
  simulate('test/compatibility/redis', `scenarios.ts#${name}`, { duration: '10s', ...options });

async function followsFailover(name) {
  const { output } = await run(name, { faults: [{ kind: 'crash', node: 'cache', at: '2s' }] });
  const last = output.lines.findLast(({ node }) => node === 'app');
  expect(last.at).toBeGreaterThan(9e6);
  expect(Number(last.text)).toBeGreaterThan(10);
  await underRandomFaults('redis', `scenarios.ts#${name}`, { profiles: ['crashes'] });
}

test('ioredis: runs transactions and scripts, and follows a failover through the endpoint', () =>
  followsFailover('ioredis'));
test('ioredis: follows a failover through Sentinel', () => followsFailover('ioredisSentinel'));
test('redis: runs transactions and scripts, and follows a failover through the endpoint', () =>
  followsFailover('nodeRedis'));
test('redis: follows a failover through Sentinel', () => followsFailover('nodeRedisSentinel'));

/** Returns the index of the first generated schedule whose result has the problem, as a search does. */
async function search(name, generated, hasProblem) {
  for (let index = 0; index < 30; index++)
    if (hasProblem(await run(name, { generated: { ...generated, index } }))) return index;
  throw new Error('30 schedules have found nothing');
}

test('bullmq: processes every job, deterministically under random faults', async () => {
  const healthy = await run('queue', { duration: '13s' });
  expect(healthy.states.worker.exitCode).toBe(null);
  expect(healthy.verdicts).toMatchObject([{ status: 'held' }]);
  expect(healthy.operations.filter(({ f, outcome }) => f === 'send' && outcome === 'ok').length).toBeGreaterThan(20);
  await underRandomFaults('redis', 'scenarios.ts#queue', { profiles: ['network'] });
});

test('bullmq: loses acknowledged jobs in a failover', async () => {
  const groups = [
    ['cache', 'cache-sentinel-1', 'app'],
    ['cache-replica-1', 'cache-sentinel-2', 'cache-sentinel-3', 'worker'],
  ];
  const { verdicts } = await run('queue', {
    faults: [{ kind: 'partition', groups, at: '2s', for: '3s' }],
    duration: '7s',
  });
  expect(verdicts).toMatchObject([{ status: 'violated', message: expect.stringContaining('lost') }]);
});

function hasTwoHolders({ lines }) {
  const [first, second] = ['app-1', 'app-2'].map((node) => lines(node).map((line) => line.split(' ').map(Number)));
  expect(first.length + second.length).toBeGreaterThan(0);
  return first.some(([from, to]) => second.some(([otherFrom, otherTo]) => from < otherTo && otherFrom < to));
}

test('redlock: has two holders after generated crashes, unless the servers sync every write @long', async () => {
  const limits = { spare: ['app-1', 'app-2'], maxConcurrentDown: 2, maxDuration: '300ms' };
  const index = await search('volatileLock', { profile: 'crashes', limits }, hasTwoHolders);
  expect(hasTwoHolders(await run('durableLock', { generated: { profile: 'crashes', limits, index } }))).toBe(false);
  await underRandomFaults('redis', 'scenarios.ts#durableLock', { profiles: ['crashes'] });
});

test('@socket.io/redis-adapter: broadcasts between servers, deterministically under random faults', async () => {
  const { lines } = await run('chat', { duration: '3s' });
  expect(new Set(lines('user'))).toEqual(new Set(['chat-1', 'chat-2']));
  await underRandomFaults('redis', 'scenarios.ts#chat', { profiles: ['network'] });
});
