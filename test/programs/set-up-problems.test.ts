/** Runs in which a host is missing or a service only returns errors. */
import { resolve } from 'node:path';
import { expect, test } from '@jest/globals';
import { ErrorWatch } from '../../programs/hosting/error-watch.ts';
import { summariseServices } from '../../reports/summary/services.ts';
import { temporaryProjects } from './project.ts';
import { simulate } from './simulate.ts';

const project = temporaryProjects();

function run(code, others, options = {}) {
  const folder = project({
    'app.cjs': code,
    'set-up.mjs': `import { httpLoad, redis, s3 } from ${JSON.stringify(resolve('entries/programs.ts'))};
      export const all = () => ({ programs: { app: { main: 'app.cjs' }, ${others} } });`,
  });
  return simulate(folder, 'set-up.mjs#all', options);
}

const USERS = "users: httpLoad({ url: 'http://app/', rate: '2/s', okStatuses: [200, 404] })";
const server = (host, status) => `require('dns').lookup('${host}', () => {});
  require('http').createServer((_, response) => response.writeHead(${status}).end()).listen(80);`;
const about = (name, { diagnostics }) => diagnostics.filter(({ message }) => message.includes(name));

test('an unknown host is a gap, and a server that never succeeds cannot pass even if that is intended', async () => {
  expect((await run(server('broker', 200), USERS)).verdicts).toMatchObject([{ reason: 'unknown-host', scope: 'app' }]);
  const intended = { 'unknown-host app (broker)': 'It is down.' };
  const { verdicts } = await run(server('broker', 404), USERS, { intended });
  expect(verdicts).toMatchObject([{ status: 'undecided', message: expect.stringContaining('broker') }]);
});

test('a name that the scenario defines is not unknown while it has no machines', async () => {
  const names = { broker: { machines: [], changes: [{ at: '1s', machines: 'app' }] } };
  const result = await run(server('broker', 404), USERS, { settings: { names } });
  expect([result.verdicts, about('broker', result)]).toEqual([[], []]);
});

const sends = (...commands) =>
  `require('net').connect(6379, 'cache').on('error', () => {}).resume().write('${commands.join('\\r\\n')}\\r\\n');`;

test('a service that answers only with errors makes the run undecided', async () => {
  const failing = sends('HELLO 3', 'INFO', 'GET');
  const [verdict] = (await run(failing, 'cache: redis()')).verdicts;
  expect(verdict).toMatchObject({ status: 'undecided', message: expect.stringContaining('wrong number') });
  expect(verdict.unjudged).toBeUndefined();
  expect((await run(sends('GET', 'GET a'), 'cache: redis()')).verdicts).toEqual([]);
  const faults = [{ kind: 'crash', node: 'app', at: '100ms' }];
  expect((await run(failing, 'cache: redis()', { faults })).verdicts).toMatchObject([{ unjudged: true }]);
});

test('a service that answers only health checks and an error is a gap', async () => {
  const { verdicts } = await run(sends('GET', 'PING a'), 'cache: redis()');
  expect(verdicts).toMatchObject([{ status: 'undecided', type: 'only-errors', scope: 'cache' }]);
});

test('a missing bucket is an error, and a missing key is not', async () => {
  const gets = (path) => run(`require('http').get('http://files/${path}');`, "files: s3({ buckets: ['photos'] })");
  expect((await gets('fotos/a')).verdicts).toMatchObject([{ message: expect.stringContaining('NoSuchBucket') }]);
  expect((await gets('photos/a')).verdicts).toEqual([]);
});

const MISSING = 'select * from a ! ERROR 42P01: relation "a" does not exist';

test.each([
  ['postgres', true, ['SET timezone = 0', 'select oid from pg_type', 'BEGIN', MISSING, 'ROLLBACK']],
  ['postgres', true, ['SELECT 1+1 AS result', MISSING, MISSING, MISSING]],
  ['postgres', false, ['select 1', MISSING]],
  ['postgres', false, [MISSING, MISSING, MISSING, 'select 1']],
  ['postgres', false, [MISSING, 'create table a ()']],
  ['postgres', false, ['BEGIN', 'select pg_sleep(9) ! the server has crashed']],
  ['redis', false, ['CLIENT SETINFO a b ! ERR unknown subcommand', 'XGROUP CREATE a b $ ! BUSYGROUP exists']],
  ['redis', true, ['AUTH (redacted) ! WRONGPASS invalid']],
  ['kafka', true, ['ApiVersions', 'Metadata a ! UNKNOWN_TOPIC_OR_PARTITION']],
  ['kafka', false, ['Metadata a ! UNKNOWN_TOPIC_OR_PARTITION', 'Produce a']],
])('%s has answered only with errors: %s for %j', (product, expected, requests) => {
  const watch = new ErrorWatch(product, { name: 'service', now: () => 0 });
  for (const [request, error] of requests.map((text) => text.split(' ! ')))
    watch.answered(request, error ?? 'OK', error !== undefined);
  expect(watch.problems.onlyErrors !== undefined).toBe(expected);
});

test('a long request is shortened, and keeps its error', () => {
  const watch = new ErrorWatch('http-stub', { name: 'service', now: () => 0 });
  watch.answered(`POST /pay ${'x'.repeat(700)}`, '500', true);
  expect(watch.problems.onlyErrors.message).toMatch(/POST \/pay x{1,99}… → 500$/);
});

test('the summary of an idle service does not step through the run', async () => {
  const result = await run('', 'cache: redis()');
  const century = { fromUs: 0, toUs: 3e15 };
  expect(summariseServices(result, century)).toMatchObject([{ requests: 0, throughputPerSecond: 0 }]);
});
