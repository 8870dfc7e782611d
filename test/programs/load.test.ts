import { expect, test } from '@jest/globals';
import { grpcLoad, httpLoad } from '../../entries/programs.ts';
import { methodNamed } from '../../programs/clients/load/proto.ts';
import { dashboardOf } from '../../reports/dashboard/dashboard-data.ts';
import { summariseRun } from '../../reports/index.ts';
import { ConfigError, kill, pause, trafficSpike } from '../../sim/index.ts';
import { simulate } from './simulate.ts';

const run = (setup, options) => simulate('test/programs/load', `setups.ts#${setup}`, options);
const of = ({ operations }, node) => operations.filter(({ client }) => client.split('/')[0] === node);
const endings = (result, node) => of(result, node).map(({ outcome, error }) => [outcome, error]);
const statusesOf = ({ verdicts }) => verdicts.map(({ status }) => status);

test('an open loop drives a service over reused connections, and the reports show both machines @slow', async () => {
  const result = await run('steady');
  expect(statusesOf(result)).toEqual(['held', 'held']);
  expect(result.nodes.map(({ role }) => role)).toEqual(['program', 'client']);
  expect(result.operations[0].invokedAt).toBeGreaterThanOrEqual(1e6);
  expect(result.lines('api').length).toBeLessThan(5);
  const { clients, components } = summariseRun(result);
  expect(clients[0].throughputPerSecond / 50).toBeCloseTo(1, 0.4);
  expect(components[0].throughputPerSecond / clients[0].throughputPerSecond).toBeCloseTo(1, 1);
  expect(dashboardOf(result).components[0].requests.totals.offered).toBeGreaterThan(150);
  expect((await run('steady')).digest).toBe(result.digest);
}, 30_000);

test('a killed server breaks the SLOs, and the recovery time is measured @slow', async () => {
  const result = await run('steady', { duration: '9s', faults: [kill({ node: 'api', at: '4s', for: '1s' })] });
  expect(statusesOf(result)).toEqual(['violated', 'violated']);
  const failures = result.operations.filter(({ error }) => error === 'ECONNREFUSED');
  expect(failures.length).toBeGreaterThan(30);
  expect(
    failures.every(({ outcome, invokedAt }) => outcome === 'fail' && invokedAt > 3.99e6 && invokedAt < 5.2e6),
  ).toBe(true);
  expect(result.recovery).toMatchObject([{ client: 'users', status: 'recovered' }]);
});

test('a traffic spike multiplies the rate @slow', async () => {
  const { operations } = await run('steady', { faults: [trafficSpike({ at: '2s', for: '1s', factor: 4 })] });
  const during = (second) => operations.filter(({ invokedAt }) => Math.floor(invokedAt / 1e6) === second).length;
  expect(during(2)).toBeGreaterThan(2.5 * Math.max(during(1), during(3)));
});

test('a request that waits in the generator keeps its intended start', async () => {
  const { operations, neverBegun } = await run('queued', { duration: '2s' });
  expect(operations.slice(1, 4).map(({ intendedAt }) => intendedAt)).toEqual([100_000, 150_000, 200_000]);
  expect(operations[3].invokedAt).toBeGreaterThan(340_000);
  expect(operations.length + neverBegun.length).toBeGreaterThanOrEqual(39);
  const paused = await run('steady', { duration: '3s', faults: [pause({ node: 'users', at: '1.5s', for: '1s' })] });
  expect(paused.operations.filter(({ intendedAt }) => intendedAt !== undefined).length).toBeGreaterThan(30);
});

test('each user of a closed loop waits for its response and thinks', async () => {
  const result = await run('closed');
  for (const client of ['users', 'users/1', 'users/2']) {
    const own = result.operations.filter((one) => one.client === client);
    expect(own).toHaveLength(5);
    for (const [i, one] of own.slice(1).entries()) expect(one.invokedAt - own[i].completedAt).toBe(100_000);
  }
  expect(of(result, 'paced').map(({ invokedAt }) => invokedAt)).toEqual([1e6, 1.25e6, 1.5e6]);
  expect(result.states.users.exitCode).toBeNull();
});

test('statuses, timeouts and refused connections decide the outcome', async () => {
  const result = await run('statuses');
  const ok = ['ok', undefined];
  const timeout = ['info', 'timeout'];
  expect(endings(result, 'usual')).toEqual([ok, ['fail', 'status 404'], ['info', 'status 503'], timeout]);
  expect(endings(result, 'lenient')).toEqual([['fail', 'status 204'], ok, ok, timeout]);
  expect(endings(result, 'lost')).toEqual([['fail', 'ECONNREFUSED']]);
});

test('a weighted mix rotates through several targets @slow', async () => {
  const { lines } = await run('mixed');
  const count = (node, line) => lines(node).filter((one) => one.trim() === line).length;
  expect([count('api', 'connection'), count('other', 'connection')]).toEqual([100, 100]);
  const orders = count('api', 'POST /v1/orders application/json a {"item":1}');
  expect(orders).toBeGreaterThan(12);
  expect(orders).toBeLessThan(38);
  expect(count('api', 'GET /v1/items undefined a')).toBe(100 - orders);
});

test('the history shows that a restarted server has lost a write', async () => {
  expect(statusesOf(await run('keyValue', { duration: '2s' }))).toEqual(['held']);
  const faults = [2, 2.5, 3].map((at) => kill({ node: 'api', at: `${at}s`, for: '10ms' }));
  expect(statusesOf(await run('keyValue', { duration: '4s', faults }))).toEqual(['violated']);
});

test('https verifies the certificate', async () => {
  const result = await run('secure');
  expect(of(result, 'users').map(({ outcome }) => outcome)).toEqual(['ok', 'ok']);
  expect(endings(result, 'wary')[0]).toEqual(['fail', 'ERR_TLS_CERT_ALTNAME_INVALID']);
});

test('gRPC sends encoded messages over TLS', async () => {
  const result = await run('secureGrpc');
  expect(of(result, 'users')).toMatchObject([{ f: 'Say', outcome: 'ok', output: btoa('tea') }]);
  expect(endings(result, 'wary')).toEqual([['fail', 'ERR_TLS_CERT_ALTNAME_INVALID']]);
});

test('the full name of a gRPC method is not ambiguous if it is the end of another', () => {
  const methods = [{ path: '/old.shop.Stock/Get' }, { path: '/shop.Stock/Get' }];
  expect(methodNamed({ methods }, 'shop.Stock/Get', 'method')).toBe(methods[1]);
  expect(() => methodNamed({ methods }, 'Get', 'method')).toThrow(ConfigError);
});

test('a body can be any view of bytes', async () => {
  const result = await run('binary');
  expect(result.operations.map(({ input }) => input)).toEqual(['teas', 'teas']);
});

test('a mistake in a generated request ends the run', async () => {
  await expect(run('mistaken')).rejects.toThrow('httpLoad.requests(0)');
});

const url = 'http://api/';

test.each([
  ['httpLoad', { url }],
  ['httpLoad', { url, rate: 1, users: 1 }],
  ['httpLoad.url', { url: 'api:3000', rate: 1 }],
  ['httpLoad.url', { url: [], rate: 1 }],
  ['httpLoad.rate', { url, rate: 'fast' }],
  ['httpLoad.rate', { url, rate: '0/s' }],
  ['httpLoad.users', { url, users: 0 }],
  ['httpLoad.think', { url, rate: 1, think: '1s' }],
  ['httpLoad.until', { url, rate: 1, until: '500ms' }],
  ['httpLoad.timeout', { url, rate: 1, timeout: 0 }],
  ['httpLoad.headers.a', { url, rate: 1, headers: { a: 'x\ny' } }],
  ['httpLoad.okStatuses', { url, rate: 1, okStatuses: ['200'] }],
  ['httpLoad.requests[0].path', { url, rate: 1, requests: [{ path: 'http://other/' }] }],
  ['httpLoad.requests[0].weight', { url, rate: 1, requests: [{ weight: -1 }] }],
  ['grpcLoad.target', { target: 'api', rate: 1 }],
  ['grpcLoad.okStatuses', { target: 'api:1', rate: 1, okStatuses: [0] }],
])('an invalid option is rejected as %s', (field, options) => {
  const create = () => (field.startsWith('grpc') ? grpcLoad : httpLoad)(options);
  expect(create).toThrow(ConfigError);
  expect(create).toThrow(`${field}: `);
});
