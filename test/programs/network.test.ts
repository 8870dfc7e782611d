import { fileURLToPath } from 'node:url';
import { describe, expect, test } from '@jest/globals';
import { inPlainNode, simulate } from './simulate.ts';

const FOLDER = fileURLToPath(new URL('network', import.meta.url));

/** Each machine is given by the arguments of roles.mjs. */
function run(machines, options) {
  const programs = Object.entries(machines).map(([name, args]) => [name, { main: 'roles.mjs', args }]);
  return simulate(FOLDER, Object.fromEntries(programs), options);
}

test('sockets within a machine behave as in plain Node @slow', async () => {
  const { lines } = await simulate(FOLDER, { app: { main: 'local.mjs' } });
  expect(lines()).toHaveLength(10);
  expect(lines()).toEqual(await inPlainNode(`${FOLDER}/local.mjs`));
}, 60_000);

describe('bind addresses', () => {
  test('a server answers other machines only on its own address or a wildcard', async () => {
    const { lines } = await run({
      server: ['listen', '127.0.0.1', '0.0.0.0', '', '10.0.0.1', '::1', '10.0.0.2'],
      client: ['visit', 'server 80', 'server 81', 'server 82', 'server 83', 'server 84'],
    });
    const plain = '10.0.0.2 to 10.0.0.1';
    const mapped = '::ffff:10.0.0.2 to ::ffff:10.0.0.1';
    expect(lines('client')).toEqual(['ECONNREFUSED', plain, mapped, plain, 'ECONNREFUSED']);
    expect(lines('server')).toEqual([
      'EADDRNOTAVAIL',
      expect.stringMatching(/^orrery: .*port 80 .* 127\.0\.0\.1.* 0\.0\.0\.0/),
      expect.stringMatching(/^orrery: .*port 84 .* ::1/),
    ]);
  });

  test('a server on localhost causes one warning, and a closed port none', async () => {
    const { lines } = await run({
      server: ['listen', 'localhost'],
      client: ['visit', 'server 80', 'server 80', 'server 81'],
    });
    expect(lines('client')).toEqual(Array(3).fill('ECONNREFUSED'));
    expect(lines('server')).toEqual([expect.stringContaining('port 80')]);
  });

  test('the file of a Unix socket survives a kill', async () => {
    const { lines } = await run({ app: ['unix'] }, { faults: [{ kind: 'kill', node: 'app', at: '1s', for: '1s' }] });
    expect(lines()).toEqual(['listening', 'EADDRINUSE']);
  });
});

describe('the end of a process', () => {
  test('the peer gets what was written, then the end, and the kernel later forgets the connection', async () => {
    const programs = { server: ['exit'], client: ['wait'] };
    const { lines, states } = await run(programs, { duration: '50s' });
    expect(lines('client')).toEqual(['data bye', 'end']);
    expect(states.server.connections).toHaveLength(1);
    expect((await run(programs, { duration: '70s' })).states.server.connections).toEqual([]);
  });

  test.each(['1', '2', '3', '4'])('unread data causes a reset that does not overtake data (seed %s)', async (seed) => {
    const { lines } = await run({ server: ['exit'], client: ['wait', 'unread'] }, { seed });
    expect(lines('client')).toEqual(['data bye', 'ECONNRESET at 0 s']);
  });
});

describe('keep-alive', () => {
  const crash = (length) => ({ faults: [{ kind: 'crash', node: 'server', at: '1s', for: length }], duration: '100s' });

  test.each([
    ['the first probe after a reboot gets a reset', '5', '1s', ['ECONNRESET at 5 s']],
    ['ten unanswered probes end the connection', '5', '60s', ['ETIMEDOUT at 15 s']],
    ['without it, a reboot goes unnoticed', '', '1s', []],
  ])('%s', async (_title, delay, downtime, expected) => {
    const { lines } = await run({ server: ['echo'], client: ['idle', delay] }, crash(downtime));
    expect(lines('client')).toEqual(expected);
  });
});

describe('a middlebox', () => {
  test.each([
    ['drops an idle connection silently', '60s', '', [expect.stringMatching(/^ETIMEDOUT at 10\d\d s/)]],
    ['keeps a connection that is probed in time', '60s', '30', ['data ping']],
    ['drops a connection that is probed too late', { server: '60s' }, '70', ['ETIMEDOUT at 80 s']],
    ['does not affect other machines', { other: '60s' }, '', ['data ping']],
  ])('%s', async (_title, idleTimeout, keepAlive, expected) => {
    const programs = { server: ['echo'], client: ['idle', keepAlive, '100'], other: ['nothing'] };
    const { lines } = await run(programs, { settings: { idleTimeout }, duration: '20m' });
    expect(lines('client')).toEqual(expected);
  });
});

describe('a connection-reset fault', () => {
  const programs = { server: ['watch'], client: ['persist', 'server'] };
  const reset = { kind: 'connection-reset', at: '1s', from: ['client'], to: ['server'] };
  const runWith = (faults, options) => run(programs, { faults, duration: '1500ms', ...options });

  test.each([
    ['client', 'server'],
    ['server', 'client'],
  ])('from %s to %s fails both ends, and the client can reconnect', async (from, to) => {
    const { lines, faults } = await runWith([{ ...reset, from: [from], to: [to] }]);
    expect(lines('client')).toEqual(['ECONNRESET at 1 s']);
    expect(lines('server')).toEqual(['data 1', 'data 1', 'ECONNRESET at 1 s', 'data 2']);
    expect(faults[0].effects).toBe(2);
  });

  test('discards data in flight', async () => {
    const { lines } = await runWith([{ kind: 'clog', at: '700ms', for: '400ms', nodes: ['server'] }, reset]);
    expect(lines('server').slice(0, 2)).toEqual(['data 1', 'ECONNRESET at 1 s']);
    expect(lines('server').filter((line) => line === 'data 1')).toHaveLength(1);
  });

  test('reaches a paused program when it resumes', async () => {
    const faults = [{ kind: 'pause', node: 'server', at: '900ms', for: '2s' }, reset];
    const { lines } = await runWith(faults, { duration: '3s' });
    expect(lines('client')).toEqual(['ECONNRESET at 1 s']);
    expect(lines('server').slice(0, 3)).toEqual(['data 1', 'data 1', 'ECONNRESET at 2 s']);
  });

  test('reaches a program whose peer has crashed', async () => {
    const { lines } = await runWith([{ kind: 'crash', node: 'server', at: '900ms' }, reset]);
    expect(lines('client')).toEqual(['ECONNRESET at 1 s']);
  });

  test('does not affect other links or connections within a machine', async () => {
    const faults = [{ ...reset, from: ['other'], to: '*' }];
    const result = await run({ ...programs, other: ['loopback'] }, { faults, duration: '1500ms' });
    expect(result.lines()).toEqual(Array(6).fill('data 1'));
    expect(result.faults[0].effects).toBe(0);
  });
});

describe('an unreliable network', () => {
  test('late segments do not enter a newer connection between the same ports', async () => {
    const faults = [
      { kind: 'duplicate', at: '1ms', for: '4s', probability: 0.5 },
      { kind: 'reorder', at: '1ms', for: '4s', probability: 0.3, window: '60ms' },
    ];
    const { lines } = await run({ server: ['echo'], client: ['reconnect'] }, { faults });
    const { complete, corrupt } = JSON.parse(lines('client')[0]);
    expect(corrupt).toBe(0);
    expect(complete).toBeGreaterThan(30);
  });

  test('a late duplicate of a connection request opens no connection', async () => {
    const faults = [
      { kind: 'duplicate', at: '1ms', for: '4s', probability: 1 },
      { kind: 'reorder', at: '1ms', for: '4s', probability: 0.3, window: '500ms' },
    ];
    const [server, client] = ['server', 'client'].map((role) => ({ main: 'short.mjs', args: [role] }));
    const { lines } = await simulate(FOLDER, { server, client }, { faults, duration: '10s' });
    expect(lines('server')).toHaveLength(40);
  });

  test('a full window blocks the writer without a timeout, and all data arrives after the writer has exited', async () => {
    const faults = [{ kind: 'loss', at: '1ms', for: '2900s', probability: 0.05 }];
    const { lines } = await run({ server: ['sink'], client: ['flood'] }, { faults, duration: '3000s' });
    expect(lines('client')).toEqual([lines('server')[0], 'written after the pause']);
  });
});

test('multicast reaches the members of a group, and broadcast reaches every machine', async () => {
  const { lines } = await run({ sender: ['group', 'joins', 'sends'], member: ['group', 'joins'], other: ['group'] });
  const multicast = 'multicast from 10.0.0.1';
  const broadcast = 'broadcast from 10.0.0.1';
  expect(lines('sender')).toEqual(['EACCES', multicast, broadcast]);
  expect(lines('member')).toEqual([multicast, broadcast]);
  expect(lines('other')).toEqual([broadcast]);
});

describe('DNS', () => {
  const programs = { userService: ['nothing'], b: ['nothing'], client: ['resolve'] };

  test('names ignore case, can have several addresses, and change after their TTL', async () => {
    const api = { machines: ['userService', 'b'], port: 80, ttl: '10s', changes: [{ at: '5s', machines: 'b' }] };
    const { lines } = await run(programs, { settings: { names: { 'DB.internal': 'b', api } }, duration: '15s' });
    const records = ['userService', 'b'].map((name) => ({ name, port: 80, priority: 0, weight: 1 }));
    expect(lines('client')).toEqual([
      ...['10.0.0.1', '10.0.0.2', '10.0.0.1 10.0.0.2', 'ENOTFOUND', 'ENOTFOUND', JSON.stringify(records)],
      ...['b ENODATA', expect.stringMatching(/^10.0.0.1 [67]$/), expect.stringMatching(/^10.0.0.1 [23]$/)],
      '10.0.0.2 10',
    ]);
  });

  test.each([
    [{ names: ['api'] }, 'options.names'],
    [{ names: { api: ['b', 'c'] } }, 'options.names.api'],
    [{ names: { localhost: 'b' } }, 'options.names'],
    [{ names: { api: { machines: 'b', changes: [{ at: 'soon', machines: [] }] } } }, 'names.api.changes[0].at'],
    [{ names: { api: { machines: 'b', port: 0 } } }, 'names.api.port'],
    [{ idleTimeout: 0 }, 'options.idleTimeout'],
    [{ idleTimeout: { c: '1s' } }, 'options.idleTimeout'],
  ])('rejects %j', async (settings, place) => {
    await expect(run(programs, { settings })).rejects.toThrow(place);
  });
});

test('headersTimeout limits the headers of a request, and requestTimeout all of it', async () => {
  const { lines } = await run({ app: ['timeouts'] }, { duration: '10s' });
  expect(lines()).toEqual(['200 3', '408 4', '408 1']);
});
