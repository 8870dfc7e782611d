/** Each workload holds for a correct adapter, and finds the bug of a broken one. */
import { join, resolve } from 'node:path';
import { expect, test } from '@jest/globals';
import { redis, runFile, workload } from '../../entries/programs.ts';
import { amountOf, counterChecks } from '../../programs/workloads/counter.ts';
import { crash, nemesisOf, pause, s } from '../../sim/index.ts';
import { runOrrery } from '../support/command.ts';
import { temporaryProjects } from './project.ts';

const ADAPTER = `const { BUG = '' } = process.env;
const ask = (...words) => new Promise((resolve, reject) => {
  const socket = require('net').connect(6379, 'cache').on('error', reject);
  let data = '';
  socket.on('data', (chunk) => {
    data += chunk;
    if (!data.endsWith('\\n') || /^[$]\\d+\\s+$/.test(data)) return;
    socket.end();
    resolve(/^[$*]-1/.test(data) ? null : String(data).trim().split('\\r\\n').at(-1).replace(/^[:+]/, ''));
  }).write(words.join(' ') + '\\r\\n');
});
const poll = (next, run) => setInterval(async () => {
  if (BUG === 'stall' && process.uptime() > 6) return;
  const id = await next();
  if (id === null || (BUG === 'drop' && id === '2' && !process.env.HOSTNAME.endsWith('ber-1'))) return;
  await run(BUG === 'corrupt' && id === '2' ? 'x' : id);
  if (BUG === 'twice') await run(id);
}, 300);
const push = async (id) => {
  if (BUG === 'hang' && id > 2) await new Promise(() => {});
  await ask('RPUSH', 'q', id);
  if (id === 2 && (BUG === 'unknown' || BUG === 'definite')) throw new Error(BUG);
};
if (BUG === 'dies') setTimeout(() => { throw new Error(BUG); }, 18_000);
let cached, offset = 0;
module.exports = BUG === 'empty' ? {} : {
  isDefiniteFailure: (error) => error.message === 'definite',
  enqueue: push,
  handle: (run) => poll(() => ask('LPOP', 'q'), run),
  publish: push,
  subscribe: (run) => poll(() => ask('LINDEX', 'q', offset).then((id) => (id && offset++, id)), run),
  acquire: () => ask('SET', 'lock', process.env.HOSTNAME, 'NX', { short: 'PX 20', eternal: '' }[BUG] ?? 'PX 1000').then(async (grant) => {
    if (BUG === 'slow grant' && grant && offset++ === 0) await new Promise((resolve) => setTimeout(resolve, 450));
    if (BUG === 'mute' || (BUG === 'void grant' && grant)) return;
    return grant ?? (BUG === 'zero' ? 0 : BUG === 'void' || BUG === 'slow grant' ? undefined : null);
  }),
  async release(grant) {
    if (BUG === 'short' || (BUG === 'owner' && (await ask('GET', 'lock')) !== process.env.HOSTNAME)) return;
    if (grant === 'OK' || BUG !== 'eternal') await ask('DEL', 'lock');
  },
  add: async (n) => {
    if (BUG === 'read and write') return ask('SET', 'x', Number(await ask('GET', 'x')) + n);
    if (/outage/.test(BUG) && process.uptime() < 4) {
      if (Math.random() < 0.4) setTimeout(() => ask('INCRBY', 'x', n), Math.random() * 2000);
      throw new Error(BUG);
    }
    if (BUG === 'retry') return ask('INCRBY', 'x', n).catch(() => ask('INCRBY', 'x', n));
    if ((await ask('INCRBY', 'x', n)) >= 2 ** 31) await ask('DEL', 'x');
    if (BUG === 'twice' || (BUG === 'outage, duplicate' && ++offset === 3)) await ask('INCRBY', 'x', n);
  },
  write: (value) => ask('SET', 'x', value),
  read: () => (BUG === 'stale' ? (cached ??= ask('GET', 'x')) : ask('GET', 'x')),
};
if (BUG.startsWith('tokens')) {
  const attempt = () => ask('SET', 'lock', 1, 'NX').then((grant) => grant && ++offset);
  const shared = () => (cached ??= attempt().finally(() => (cached = undefined)));
  module.exports.acquire = BUG === 'tokens' ? attempt : shared;
  module.exports.release = BUG.endsWith('stored') ? () => ask('DEL', 'lock') : (token) => ask('DEL', 'lock');
}`;

const CASES = [
  ['queue', 'none', { delivery: 'exactly-once' }, []],
  ['queue', 'drop', {}, ['every accepted job is handled']],
  ['queue', 'twice', {}, []],
  ['queue', 'twice', { delivery: 'exactly-once' }, ['no job is handled twice']],
  ['queue', 'stall', { instances: 1 }, ['jobs are handled after the drain']],
  ['queue', 'hang', {}, ['operations succeed after the drain']],
  ['queue', 'unknown', {}, []],
  ['queue', 'definite', {}, ['no unexpected job is handled']],
  ['pubsub', 'none', { delivery: 'exactly-once' }, []],
  ['pubsub', 'drop', {}, []],
  ['pubsub', 'drop', { delivery: 'at-least-once' }, ['every accepted message is received']],
  ['pubsub', 'corrupt', {}, ['no unexpected message is received']],
  ['pubsub', 'stall', {}, ['messages are received after the drain']],
  ['lock', 'none', {}, []],
  ['lock', 'eternal', {}, []],
  ['lock', 'zero', {}, []],
  ['lock', 'void', {}, []],
  ['lock', 'slow grant', {}, []],
  ['lock', 'void grant', {}, []],
  ['lock', 'owner', { lease: '990ms', load: '8s' }, []],
  ['lock', 'unconditional', { lease: '990ms', load: '8s' }, ['at most one client holds the lock']],
  ['lock', 'mute', {}, ['at most one client holds the lock']],
  ['lock', 'short', {}, ['at most one client holds the lock']],
  ['lock', 'short', { lease: '19ms' }, []],
  ['lock', 'tokens', { load: '12s' }, []],
  ['lock', 'tokens, shared attempt', { load: '12s' }, ['at most one client holds the lock']],
  ['lock', 'tokens, shared attempt, stored', { load: '12s' }, []],
  ['counter', 'none', {}, []],
  ['counter', 'twice', {}, ['linearizable counter', 'reads are sums of distinct adds']],
  ['counter', 'read and write', {}, ['linearizable counter', 'reads are sums of distinct adds']],
  ['counter', 'read and write', { instances: 1 }, ['linearizable counter', 'reads are sums of distinct adds']],
  ['counter', 'outage', { interval: '50ms' }, []],
  ['counter', 'outage, duplicate', { interval: '200ms' }, ['reads are sums of distinct adds']],
  ['counter', 'dies', {}, ['no program dies of an uncaught error']],
  ['counter', 'dies', { defaultChecks: { crashes: false } }, []],
  ['register', 'none', {}, []],
  ['register', 'stale', {}, ['linearizable register']],
];

const folder = temporaryProjects()({
  'lib/adapter.cjs': ADAPTER,
  node_modules: { link: resolve('node_modules') },
  'migrate.mjs': `import pg from 'pg';
    const db = new pg.Pool({ host: 'db', user: 'postgres' });
    await db.query('create table job (id int)');
    await db.end();`,
  'sql.mjs': `import pg from 'pg';
    import { appendFileSync, existsSync } from 'node:fs';
    const { CONNECT } = process.env;
    const db = new pg.Pool({ host: 'db', user: 'postgres' }).on('error', () => {});
    if (CONNECT === 'import') await db.query('select 1');
    if (CONNECT === 'once' && existsSync('/tmp/pid')) throw new Error('already running');
    appendFileSync('/tmp/pid', '1');
    export const enqueue = (id) => db.query('insert into job values ($1)', [id]);
    export async function handle(run) {
      if (CONNECT === 'handle') await db.query('select 1');
      setInterval(() => db.query('delete from job returning id').then(({ rows }) => rows.forEach(({ id }) => run(id)), () => {}), 1000);
    }`,
  'sql.ts': `import { postgres, workload } from 'orrery/programs';
    const base = { kind: 'queue', adapter: 'sql.mjs', machines: { db: postgres() }, setup: { main: 'migrate.mjs' }, load: '6s', drain: '3s' };
    export default ['import', 'handle', 'once'].map((name) => workload({ ...base, name, env: { CONNECT: name } }));`,
  'idle.mjs': `import Redis from 'ioredis';
    const cache = new Redis('redis://cache');
    export const enqueue = (id) => cache.rpush('q', id);
    export const handle = () => {};`,
  'idle.ts': `import { redis, workload } from 'orrery/programs';
    export default workload({ kind: 'queue', adapter: 'idle.mjs', machines: { cache: redis() }, load: '3s', drain: '1s' });`,
  'links.ts': `import { redis, workload } from 'orrery/programs';
    const base = { kind: 'counter', adapter: 'lib/adapter.cjs', machines: { cache: redis() }, load: '5s', drain: '3s', nemesis: { limits: { families: ['loss'] } } };
    export default ['retry', 'none'].map((name) => workload({ ...base, name, env: { BUG: name } }));`,
  'all.ts': `import { redis, workload } from 'orrery/programs';
    import { pause } from 'orrery';
    const base = { adapter: 'lib/adapter.cjs', machines: { cache: redis({ persistence: 'aof-always' }) }, load: '4s', drain: '3s' };
    const empty = workload({ ...base, name: 'empty', kind: 'queue', env: { BUG: 'empty' } });
    const pasted = workload({ ...base, name: 'pasted', kind: 'counter', seed: '1/7', faults: () => [pause({ node: 'cache', at: '3s', for: '1s' })] });
    export default [empty, pasted, ${CASES.map(([kind, BUG, options], i) => `workload({ ...base, ...${JSON.stringify({ name: `c${i}`, kind, env: { BUG }, ...options })} })`).join()}];`,
});

const runCase = (scenario, faults = []) => runFile(join(folder, 'all.ts'), { scenario, seed: '1', faults });
const caseOf = (kind, bug) => `c${CASES.findIndex((one) => one[0] === kind && one[1] === bug)}`;
const violatedIn = ({ verdicts }) => verdicts.filter(({ status }) => status === 'violated').map(({ check }) => check);

test.each(CASES.map((one, i) => [...one, `c${i}`]))(
  '%s with the bug %s and %j violates %j @slow',
  async (_kind, _bug, _options, expected, name) => {
    const result = await runCase(name);
    expect(violatedIn(result)).toEqual(expected);
    expect(result.status).toBe(expected.length === 0 ? 'held' : 'violated');
  },
);

test.each([
  ['a crash loses a job that was popped', 'queue', 'none', crash, ['every accepted job is handled']],
  ['a lock passes on when its holder crashes', 'lock', 'none', crash, []],
  ['a lock without a TTL stays taken', 'lock', 'eternal', crash, ['operations succeed after the drain']],
  ['a paused holder outlives its TTL', 'lock', 'none', pause, ['at most one client holds the lock']],
])('%s @slow', async (_, kind, bug, fault, expected) => {
  const name = caseOf(kind, bug);
  const { client, invokedAt } = (await runCase(name)).operations.find(({ background }) => background);
  expect(violatedIn(await runCase(name, [fault({ node: client, at: invokedAt + 1_000, for: '2s' })]))).toEqual(
    expected,
  );
});

test.each([
  ['mute', true],
  ['short', false],
])('two holders with the bug %s mention an undefined grant: %s @slow', async (bug, expected) => {
  const { verdicts } = await runCase(caseOf('lock', bug));
  expect(verdicts.some(({ message }) => message.includes('undefined'))).toBe(expected);
});

test.each([
  ['tokens', false],
  ['tokens, shared attempt, stored', true],
])('a lock that holds with the adapter %s says that its attempts never overlapped: %s @slow', async (bug, expected) => {
  const { verdicts } = await runCase(caseOf('lock', bug));
  expect(verdicts.some(({ message }) => message.includes('one attempt at a time'))).toBe(expected);
});

test("a workload takes the seed and faults of a finding's regression test @slow", async () => {
  const result = await runFile(join(folder, 'all.ts'), { scenario: 'pasted' });
  expect(result).toMatchObject({ seed: '1/7', schedule: [{ kind: 'pause' }] });
});

test('a fault that cuts the drain short leaves liveness undecided @slow', async () => {
  const faults = [crash({ node: 'cache', at: '3s', for: '18900ms' })];
  expect((await runCase(caseOf('counter', 'none'), faults)).status).toBe('undecided');
});

test('an adapter without the functions is undecided, and they are named @slow', async () => {
  const { status, verdicts } = await runCase('empty');
  expect(status).toBe('undecided');
  expect(verdicts.find(({ check }) => check === 'producer starts').message).toContain('enqueue and handle');
});

test.each([
  ['import', []],
  ['handle', []],
  ['once', ['no program dies of an uncaught error']],
])(
  'a worker that restarts while PostgreSQL is down, and connects on %s, violates %j @slow',
  async (scenario, expected) => {
    const faults = [
      { kind: 'terminate', node: 'db', at: '2.4s', for: '3s' },
      { kind: 'terminate', node: 'worker-1', at: '2.5s', for: '500ms' },
    ];
    const result = await runFile(join(folder, 'sql.ts'), { scenario, seed: '1', faults });
    expect(violatedIn(result)).toEqual(expected);
    expect(result.status).toBe(expected.length === 0 ? 'held' : 'violated');
  },
  120_000,
);

test('the evidence shows frames of the adapter, and none of the generated entry file @slow', () => {
  const args = ['run', 'idle.ts'];
  const { stdout } = runOrrery(args, { cwd: folder });
  expect(stdout).toContain('idle.mjs:3');
  expect(stdout).not.toContain('.workload.cjs');
}, 60_000);

test.each([
  ['retry', 1],
  ['none', 0],
])(
  'a search of the links of a counter with the bug %s exits with %i @slow @long',
  (bug, expected) => {
    const args = ['search', `links.ts#${bug}`, '--seed', '1', '--schedules', '12', '--jobs', '1', '--no-shrink'];
    const { status, stdout } = runOrrery(args, { cwd: folder });
    expect([status, stdout.includes('applied twice')]).toEqual([expected, expected === 1]);
  },
  120_000,
);

const range = (length, map) => Array.from({ length }, (_, i) => map(i));

test.each([
  ['irregular amounts', range(300, (i) => 3 * i + (i % 7 === 0)), 0, 'held'],
  ['even amounts', range(300, (i) => 2 * i), 0, 'held'],
  ['even amounts, with an odd sum', range(300, (i) => 2 * i), 1, 'violated'],
  ['amounts that need an exhaustive search', range(300, (i) => 4 * i || 1), 2, 'undecided'],
])('a read after many adds of unknown outcome and %s', (_, serials, error, status) => {
  const plan = { instances: 2, interval: s(0.5), loadUntil: s(80), finalFrom: 0, finalUntil: 0 };
  const adds = serials.map((serial) => ({ f: 'add', input: amountOf(plan, serial), outcome: 'info' }));
  const total = adds.reduce((sum, { input }, i) => sum + (i % 3 === 1 ? input : 0), error);
  const [first, last] = [0, total].map((output) => ({ f: 'read', output, outcome: 'ok' }));
  const operations = [first, ...adds, last].map((one, id) =>
    Object.assign(one, { id, client: 'a', invoked: 2 * id, completed: 2 * id + 1, completedAt: id }),
  );
  expect(counterChecks(plan)[1].begin({ operations }).finish().status).toBe(status);
});

const base = { kind: 'queue', adapter: join(folder, 'lib/adapter.cjs'), machines: { cache: redis() } };

test('a search spares the load, and its faults end with the load phase', () => {
  const { limits, topology } = nemesisOf(workload({ ...base, load: '9s', nemesis: { limits: { spare: ['cache'] } } }));
  expect(limits.spare).toEqual(['cache', 'producer']);
  expect(topology.end - limits.quietAfter).toBe(s(9));
});

test.each(['counter', 'register'])('a search does not spare the clients of a %s', (kind) => {
  expect(nemesisOf(workload({ ...base, kind })).limits.spare).toEqual([]);
});

test.each([
  ['kind', { kind: 'stack' }],
  ['adapter', { adapter: 'missing.js' }],
  ['machines', { machines: { worker: redis() } }],
  ['lease', { lease: '1s' }],
  ['delivery', { delivery: 'once' }],
  ['delivery', { kind: 'lock', delivery: 'exactly-once' }],
  ['instances', { kind: 'lock', instances: 1 }],
  ['load', { load: '1s' }],
  ['interval', { interval: '1m' }],
  ['nemesis.limits', { nemesis: { limits: { quietAfter: '1s' } } }],
])('rejects an invalid %s', (field, options) => {
  expect(() => nemesisOf(workload({ ...base, ...options }))).toThrow(`workload.${field}`);
});
