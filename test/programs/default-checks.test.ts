/** The default checks find crashes, hangs, leaks and lost progress, and accept correct programs that look similar. */
import { resolve } from 'node:path';
import { expect, test } from '@jest/globals';
import { temporaryProjects } from './project.ts';
import { simulate } from './simulate.ts';

const project = temporaryProjects();
const from = (file) => JSON.stringify(resolve(file));

function run(code, { others = '', restart, checks = '', defaultChecks, ...options } = {}) {
  const app = { main: 'app.cjs', node: restart && { supervisor: { first: restart } } };
  const folder = project({
    'app.cjs': `const net = require('net'), http = require('http'); ${code}`,
    'slow.cjs': `require('http').createServer((_, r) => setTimeout(() => r.end(), 12_000)).listen(80);`,
    'set-up.mjs': `import { httpLoad, postgres, redis } from ${from('programs/index.ts')};
      import { always } from ${from('sim/index.ts')};
      export const all = () => ({ programs: { ${others} app: ${JSON.stringify(app)} }, checks: [${checks}] });`,
  });
  return simulate(folder, 'set-up.mjs#all', { duration: '25s', settings: { defaultChecks }, ...options });
}

const kindsOf = ({ verdicts }) =>
  verdicts.flatMap(({ witness, status }) => (status === 'held' ? [] : (witness?.facts.kind ?? status)));
const crash = (node) => [{ kind: 'crash', node, at: '2s', for: '1s' }];
const REJECTS = "setTimeout(() => Promise.reject(new Error('boom')), 15_000);";
const OWN = "always('own', () => true)";

test.each([
  [{}, ['uncaught error'], 0],
  [{ checks: OWN }, [], 1],
  [{ legacyTiming: true }, [], 1],
  [{ checks: OWN, defaultChecks: true }, ['uncaught error'], 0],
  [{ checks: OWN, defaultChecks: false }, [], 0],
  [{ defaultChecks: { crashes: false } }, [], 0],
])('a supervised crash with %j', async (options, kinds, warnings) => {
  const result = await run(REJECTS, { restart: '1s', ...options });
  expect([kindsOf(result), result.warnings.filter((text) => text.includes('boom')).length]).toEqual([kinds, warnings]);
});

test.each(['yes', { leak: false }, { leaks: 'off' }, { within: 0 }])(
  'rejects defaultChecks: %j',
  async (defaultChecks) => {
    await expect(run('', { defaultChecks })).rejects.toThrow('defaultChecks');
  },
);

const REDIS = `const send = (...words) => {
  const socket = net.connect(6379, 'cache').on('error', () => {}).resume();
  socket.write(['*' + words.length, ...words.flatMap((word) => ['$' + word.length, word]), ''].join('\\r\\n'));
  return socket;
};`;
const POP = "send('BLPOP', 'jobs', '0')";

test.each([
  ['a half-open long poll', POP, 'cache', ['half-open connection']],
  ['a live long poll', POP, 'app', []],
  ['keep-alive', `${POP}.setKeepAlive(true, 60_000)`, 'cache', []],
  ['a pending timeout', `${POP}.setTimeout(60_000, () => process.exit())`, 'cache', []],
  ['a subscription', "send('SUBSCRIBE', 'news')", 'cache', []],
  ['a connection per call', "setInterval(() => send('PING'), 1000)", 'app', ['growing connections']],
  ['closed connections', "setInterval(() => send('PING').end(), 1000)", 'app', []],
  ['more and more subscribers', "setInterval(() => send('SUBSCRIBE', 'news'), 1000)", 'app', []],
  ['a pool that starts full', "for (let i = 0; i < 20; i++) setTimeout(() => send('PING'), i * 20)", 'app', []],
])('Redis: %s @slow', async (_, code, node, kinds) => {
  expect(kindsOf(await run(REDIS + code, { others: 'cache: redis(),', faults: crash(node) }))).toEqual(kinds);
});

test('a pool that fills up under load is no leak', async () => {
  const code = "setInterval(() => http.get('http://slow', (response) => response.resume()), 1000)";
  expect((await run(code, { others: "slow: { main: 'slow.cjs' }," })).status).toBe('held');
});

const SQL = `const framed = (text) => Buffer.from('\\0\\0\\0' + String.fromCharCode(text.length + 4) + text, 'latin1');
const query = (sql) => {
  const socket = net.connect(5432, 'db').once('data', () => socket.write('Q') && socket.write(framed(sql + '\\0')));
  socket.write(framed('\\0\\x03\\0\\0user\\0postgres\\0\\0'));
};`;

test.each([
  ['begin', [], ['open transaction']],
  ['begin; commit', [], []],
  ["set idle_in_transaction_session_timeout = '1min'; begin", [], []],
  ['listen news', crash('db'), []],
  ['select pg_advisory_lock(1)', [], []],
  ['select pg_advisory_lock(1)', crash('app'), ['held lock']],
])('PostgreSQL: %s, with the faults %j @slow', async (sql, faults, kinds) => {
  const code = `${SQL} setTimeout(() => query(${JSON.stringify(sql)}), 500);`;
  expect(kindsOf(await run(code, { others: 'db: postgres(),', faults }))).toEqual(kinds);
});

const serves = (isOk) => `const isFirst = Date.now() % 60_000 < 1000;
  http.createServer((_, response) => response.writeHead(${isOk} ? 200 : 500).end()).listen(80);`;
const EXITS = `${serves(true)} if (!isFirst && Date.now() % 60_000 < 4000) process.exit(1);`;

test.each([
  ['a server that stays broken', serves('isFirst'), {}, ['no progress']],
  ['a server that recovers', serves(true), {}, []],
  ['failures that need no fault', serves('Date.now() % 60_000 < 2000'), {}, []],
  ['a finished load', serves(true), { until: '3s' }, []],
  ['an exit without a supervisor', EXITS, {}, ['not restarted']],
  ['an exit and a restart', EXITS, { restart: '1s' }, []],
  ['a pending restart', EXITS, { restart: '1m' }, []],
])('progress: %s @slow', async (_, code, { until = '25s', restart }, kinds) => {
  const others = `users: httpLoad({ url: 'http://app/', rate: '3/s', until: '${until}' }),`;
  expect(kindsOf(await run(code, { others, restart, faults: crash('app') }))).toEqual(kinds);
});
