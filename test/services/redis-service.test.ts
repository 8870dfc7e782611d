import { expect, test } from '@jest/globals';
import { redis } from '../../services/redis/service/redis.ts';
import { simulate } from '../programs/simulate.ts';

async function run(name, faults = [], duration = '5s') {
  const result = await simulate('test/services/redis-service', `scenarios.ts#${name}`, { faults, duration });
  const [{ status, message }] = result.verdicts;
  return { ...result, replies: result.lines('app'), read: status === 'violated' ? JSON.parse(message) : message };
}

const outage = (kind, at = '2.5s', node = 'cache') => ({ kind, node, at, for: '300ms' });
const isolation = {
  kind: 'partition',
  groups: [
    ['cache', 'app'],
    ['cache-replica-1', ...[1, 2, 3].map((i) => `cache-sentinel-${i}`)],
  ],
};

test.each([
  ['none', 'terminate', null],
  ['rdb', 'crash', null],
  ['rdb', 'kill', null],
  ['rdb', 'terminate', '3'],
  ['savePoint', 'crash', '1'],
  ['everysec', 'crash', '2'],
  ['everysec', 'kill', '3'],
  ['always', 'crash', '3'],
])('persistence %s after a %s keeps %s', async (name, kind, kept) => {
  const { replies, read } = await run(name, [outage(kind)]);
  expect(replies.at(-1)).toBe(`4: ${kept ?? '$-1'}`);
  expect(read).toBe(kept);
});

test('the handle reads what a stopped server would recover', async () => {
  expect((await run('everysec', [{ kind: 'crash', node: 'cache', at: '2.5s' }])).read).toBe('2');
});

test('a torn transaction is dropped whole, and the AOF stays usable', async () => {
  const { replies } = await run('torn', [outage('crash', '1.5s'), outage('crash', '3.8s')]);
  expect(replies.slice(2)).toEqual(['2.5: 1 $-1 +OK', '4.5: 5']);
});

test('a full disk makes everysec reject writes, and always exit before it replies', async () => {
  const full = [{ kind: 'disk-full', node: 'cache', at: '2s', for: '1s' }];
  expect((await run('largeEverysec', full)).replies.slice(1)).toEqual([
    '2.1: +OK',
    expect.stringContaining('-MISCONF'),
    '4: 2',
  ]);
  const { replies, states, read } = await run('largeAlways', full);
  expect(replies).not.toContain('2.1: +OK');
  expect([states.cache.exitCode, read]).toEqual([1, '1']);
});

test('a failover loses the writes that WAIT has not confirmed, and the old primary becomes a replica @slow', async () => {
  const { replies, read, lines } = await run('replicated', [{ ...isolation, at: '1s', for: '5s' }], '30s');
  expect(replies).toEqual([
    '0.5: +OK +OK :1',
    "0.7: +OK 1 -READONLY You can't write against a read only replica.",
    '1.5: +OK +OK :0',
    '8: +OK 1',
    '8.5: 10.0.0.2 6379',
  ]);
  expect(read).toEqual(['cache-replica-1', '1']);
  expect(lines('cache').at(-1)).toContain('Full resync');
});

test('a primary that restarts empty before the Sentinels notice wipes its replica', async () => {
  const { read, lines } = await run('replicated', [outage('crash')], '12s');
  expect(read).toEqual(['cache', null]);
  expect(lines('cache-replica-1').at(-1)).toContain('the 0 keys');
});

test('replicas and Sentinels are components that belong to the service', async () => {
  const { components } = await run('replicated', [], '100ms');
  expect(components.filter(({ owner }) => owner === 'cache')).toMatchObject([
    { name: 'cache-replica', instances: ['cache-replica-1'] },
    { name: 'cache-sentinel', instances: { length: 3 } },
  ]);
});

test.each(['crash', 'pause'])('the Sentinels replace a primary that stays down after a %s', async (mode) => {
  const { read } = await run('replicated', [{ kind: 'failover', node: 'cache', mode, at: '1s', stays: true }], '6s');
  expect(read[0]).toBe('cache-replica-1');
});

test('a second failover stops the promoted replica @slow', async () => {
  const failover = { kind: 'failover', node: 'cache', mode: 'pause' };
  const first = { ...failover, at: '1s', for: '5s' };
  const { read, lines } = await run('replicated', [first, { ...failover, at: '30s', stays: true }], '36s');
  expect(read[0]).toBe('cache');
  expect(lines('cache-sentinel-1').filter((line) => line.includes('+switch-master'))).toHaveLength(2);
});

test.each([
  ['its replica is down', { kind: 'crash', node: 'cache-replica-1', at: '1s' }],
  ['a Sentinel is in TILT mode', { kind: 'pause', node: 'cache-sentinel-1', at: '1s', for: '2.5s' }],
])('a primary does not stay down while %s', async (_, fault) => {
  const { faults } = await run('replicated', [fault, { kind: 'failover', node: 'cache', at: '4s', stays: true }], '5s');
  expect(faults[1].effects).toBe(0);
});

test('there is no failover without a majority of the Sentinels', async () => {
  const faults = ['cache', 'cache-sentinel-1', 'cache-sentinel-2'].map((node) => ({ kind: 'crash', node, at: '1s' }));
  expect((await run('replicated', faults, '10s')).read).toContain('no running primary');
});

test('min-replicas-to-write rejects writes until a replica has resynchronised partially', async () => {
  const { replies, lines } = await run('guarded', [{ ...outage('kill', '1.5s', 'cache-replica-1'), for: '1s' }]);
  expect(replies[1]).toMatch(/^2: -NOREPLICAS .* -NOREPLICAS .* script: /);
  expect(replies[2]).toBe('3: 1');
  expect(lines('cache-replica-1').at(-1)).toContain('Partial');
});

test('WAITAOF waits for the own writes of a client, and SENTINEL FAILOVER moves the other replica', async () => {
  const { replies, read } = await run('forced');
  expect(replies.sort()).toEqual([
    '0.2: +OK :1 :2',
    '0.3: +OK :0 :0',
    '0.4: +PONG :1 :2',
    '1.5: +OK -INPROG Failover already in progress',
    '4.5: :3 :1',
  ]);
  expect(read).toEqual([expect.stringContaining('replica'), '3']);
});

test('messages of clients and Sentinels are not writes that a check could evaluate', async () => {
  expect((await run('unwritten', [], '3s')).read).toContain('no client has written');
});

test('scripts read no stale data on a replica that must not serve it', async () => {
  const { replies } = await run('stale', [{ kind: 'kill', node: 'cache', at: '500ms' }], '2s');
  expect(replies[0]).toMatch(/^1: -MASTERDOWN .* -ERR Can not execute the command on a stale replica/);
});

test('a crash before the initial data has reached the disk does not lose it', async () => {
  expect((await run('seeded', [outage('crash', '1us')])).replies).toEqual(['0.5: :6', '3: :7']);
});

test('a server that cannot create its AOF acknowledges no write', async () => {
  const { replies } = await run('seeded', [
    outage('crash', '1us'),
    { kind: 'disk-full', node: 'cache', at: '2us', for: '1s' },
  ]);
  expect(replies).toEqual([expect.stringContaining('-MISCONF'), '3: :6']);
});

test('functions survive a restart, and scripts do not', async () => {
  expect((await run('functions', [outage('crash', '1s')])).replies[1]).toMatch(/^3: :2 -NOSCRIPT/);
});

test('an endless script is a gap, and later runs see the same addresses and random numbers @slow', async () => {
  const first = await run('addresses');
  expect((await run('endless')).verdicts[1].message).toContain('endless loop');
  expect(first.replies[0]).toMatch(/table: .* 0\.\d+ table: /);
  expect((await run('addresses')).replies).toEqual(first.replies);
});

test('the handle reads every type', async () => {
  expect((await run('types')).read).toEqual([
    ...[['hash', 'list', 'set', 'sorted', 'stream', 'text'], 'é', { a: '1' }, ['b', 'a'], ['a', 'b']],
    ...[['b-Infinity', 'a2'], [{ id: '1-1', fields: { f: 'v' } }], 2, '1'],
  ]);
});

test.each([
  [{ replica: 1 }, 'replicas'],
  [{ replicas: 1.5 }, 'redis.replicas'],
  [{ persistence: 'aof' }, 'aof-everysec'],
  [{ maxMemory: '1 GB' }, 'redis.maxMemory'],
  [{ config: { appendfsync: 'often' } }, 'redis.config.appendfsync'],
  [{ config: { save: '60' } }, 'redis.config.save'],
  [{ data: { user: {} } }, 'redis.data.user'],
  [{ sentinel: {} }, 'redis.replicas'],
  [{ replicas: 1, sentinel: { quorum: 4 } }, 'redis.sentinel.quorum'],
])('rejects the options %j', (options, text) => {
  expect(() => redis(options)).toThrow(text);
});
