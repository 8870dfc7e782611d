/** Sockets, names and signals of Go programs. All machines run one binary, whose first argument selects a role. */
import { readFileSync } from 'node:fs';
import { expect } from '@jest/globals';
import { testAuthority } from '../../programs/os/tls/authority.ts';
import { crash, isolate, kill, terminate } from '../../sim/index.ts';
import { simulate } from '../programs/simulate.ts';
import { withGo } from '../support/go.ts';

const FOLDER = 'test/go/network';
const goTest = (title, body) => withGo(title, body, 300_000);
const go = (...args) => ({ main: '.', args });
const node = (...args) => ({ main: 'peer.mjs', args });
const run = (programs, options) => simulate(FOLDER, programs, options);

function withCertificate(program, name, authority = testAuthority()) {
  const { cert, key } = authority.issue(name);
  return { ...program, env: { CERT: cert, KEY: key } };
}

goTest('sockets and signals within a machine behave as on Linux', async () => {
  const { lines } = await run({ app: go('local') }, { duration: '10s' });
  expect(lines()).toEqual(readFileSync(`${FOLDER}/local.txt`, 'utf8').trimEnd().split('\n'));
});

goTest('Go and Node programs call each other, name their steps alike, and repeat exactly', async () => {
  const programs = {
    api: go('serve'),
    web: withCertificate(node(), 'web'),
    gopher: go('get', 'http://api/404/1ms', 'http://web/', 'http://api:81/', 'http://nowhere/'),
    user: node('http://api/200/1ms'),
  };
  const { lines, digest, pilot, trail } = await run(programs, { watch: true });
  expect(lines('user')).toEqual(['200 HTTP/1.1 from api']);
  expect(lines('gopher')).toEqual([
    '404 HTTP/1.1 from api',
    '200 from node',
    expect.stringContaining('dial tcp 10.0.0.1:81: connect: connection refused'),
    expect.stringMatching(/lookup nowhere .* no such host/),
  ]);
  const steps = pilot.steps.flatMap(({ node: id, actions }) => actions.map((action) => [id, ...action].join(' ')));
  for (const step of [/^api rejects GET \S+ gopher/, /^api replies GET \S+ user/, /^gopher resumes GET \/ web/])
    expect(steps).toContainEqual(expect.stringMatching(step));
  expect(pilot.trail).toEqual(trail);
  expect((await run(programs)).digest).toBe(digest);
});

goTest('a Go program uses the Redis service', async () => {
  expect((await run('setup.ts#withRedis')).lines('app')).toEqual([String.raw`":1\r\n"`]);
});

goTest('the HTTP/1 and HTTP/2 responses of a Go server under load are counted', async () => {
  const { metrics } = await run('setup.ts#withLoad');
  const counts = metrics.counters.filter(({ scope }) => scope === 'api').map(({ name, value }) => [name, value]);
  expect(Object.fromEntries(counts)).toEqual({ served: 6 + 1, failed: 3 + 1 });
});

goTest('HTTPS works between Go programs, which trust only the test authority', async () => {
  const programs = {
    api: withCertificate(go('serve'), 'api'),
    other: withCertificate(go('serve'), 'other', testAuthority('other')),
    client: go('get', 'https://api/200/1ms', 'https://other/200/1ms'),
  };
  const { lines, digest } = await run(programs);
  expect(lines('client')).toEqual(['200 HTTP/2.0 from api', expect.stringContaining('unknown authority')]);
  expect((await run(programs)).digest).toBe(digest);
});

goTest('TLS between Go and Node fails with an explanation', async () => {
  const { lines } = await run({
    api: withCertificate(go('serve'), 'api'),
    web: withCertificate(node(), 'web'),
    gopher: go('get', 'https://web/'),
    user: node('https://api/200/1ms'),
  });
  for (const id of ['api', 'gopher']) expect(lines(id)).toContainEqual(expect.stringMatching(/^orrery: TLS/));
});

goTest('SIGTERM lets a server finish its requests', async () => {
  const programs = { api: go('serve'), client: go('get', 'http://api/200/2s', 'http://api/200/1ms') };
  const { lines } = await run(programs, { faults: [terminate({ node: 'api', at: '1s', for: '10s' })] });
  expect(lines('client')).toEqual(['200 HTTP/1.1 from api', expect.stringContaining('connection refused')]);
  expect(lines('api')).toEqual(['stopped <nil> 2']);
});

const server = { node: 'server', at: '1s', for: '1000s' };

for (const [title, fault, timeout, expected] of [
  ['the end of a process closes its sockets', kill(server), '1s', /^EOF [01]$/],
  ['keep-alive detects a reboot', crash({ ...server, for: '1s' }), '1s', /reset by peer 15$/],
  ['keep-alive gives up after nine probes', crash(server), '1s', /read: connection timed out 150$/],
  ['a dial ends at its deadline', isolate({ ...server, at: '0s' }), '3s', /^dial .* i\/o timeout 3$/],
  ['the kernel ends a dial after 127 s', isolate({ ...server, at: '0s' }), '1h', /connect: connection timed out 127$/],
])
  goTest(title, async () => {
    const programs = { server: go('hold'), client: go('dial', 'server:80', timeout) };
    const { lines } = await run(programs, { faults: [fault], duration: '200s' });
    expect(lines('client')).toEqual([expect.stringMatching(expected)]);
  });

for (const [role, status] of [
  [['getWithin', '0'], 'violated'],
  [['getWithin', '1m'], undefined],
  [['get'], 'held'],
])
  goTest(`the default check of a call whose server crashes: ${role.join(' ')}`, async () => {
    const programs = { server: go('serve'), client: go(...role, 'http://server/200/1h') };
    const faults = [crash({ ...server, for: '1s' })];
    const { verdicts } = await run(programs, { faults, duration: '40s', settings: { defaultChecks: true } });
    expect(verdicts.find(({ check }) => check === 'no call waits forever')?.status).toBe(status);
  });

goTest('datagrams reach a machine or a multicast group', async () => {
  const { lines } = await run({ echo: go('echo'), client: go('ping', 'echo:7', '224.0.0.251:7', 'echo:8') });
  expect(lines('client')).toEqual([
    'echo:7 10.0.0.1:7 <nil>',
    '224.0.0.251:7 10.0.0.1:7 <nil>',
    expect.stringContaining('i/o timeout'),
  ]);
});

goTest('names rotate, change after their TTL, and have reverse and service records', async () => {
  const names = { db: { machines: 'app', ttl: '2s', port: 5432, changes: [{ at: '1s', machines: 'pool-1' }] } };
  const queries = ['pool', 'pool', 'db', '1500ms', 'db', '1s', 'db', '_sql._tcp.db', '10.0.0.1', 'localhost'];
  const { lines } = await run(
    { app: go('names', ...queries), pool: { ...go('hold'), instances: 2 } },
    { settings: { names } },
  );
  expect(lines('app')).toEqual([
    '[127.0.0.1/8 ::1/128 10.0.0.1/8]',
    ...['[10.0.0.2 10.0.0.3]', '[10.0.0.3 10.0.0.2]', '[10.0.0.1]', '[10.0.0.1]', '[10.0.0.2]'].map(
      (it) => `${it} <nil>`,
    ),
    '{pool-1. 5432 0 1} <nil>',
    '[app.] <nil>',
    expect.stringContaining('127.0.0.1'),
  ]);
});

goTest('a connection has TCP_NODELAY until the program clears it', async () => {
  expect((await run({ app: go('nagle') })).lines()).toEqual(['0', '40']);
});
