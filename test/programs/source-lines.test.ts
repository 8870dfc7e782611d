/** Reports name the line that chose a call or a response, and the machine behind an address. */
import { expect, test } from '@jest/globals';
import { skipLibraries } from '../../programs/call-log/libraries.ts';
import { forwardingAt } from '../../programs/node/forwarding.ts';
import { withSourceLine } from '../../explain/facts/headline.ts';
import { withClearMessage } from '../../sim/run/clear-messages.ts';
import { temporaryProjects } from './project.ts';
import { simulate } from './simulate.ts';

const project = temporaryProjects();

// The position of the call is after the bar.
test.each([
  ['cb.|apply(receiver, args);', 'function'],
  ['Reflect.|apply(original, this, args);', 'function'],
  ['const limit = (task) => |task();', 'function'],
  ['client.evalsha.|apply(client, args);', undefined],
  ['async function load(url) {\n  return |fetch(`${url}/items`);', undefined],
  ['const all = (sql: string, values: unknown[]): Rows => pool.|query(sql, values);', 'data'],
  [
    'function reply(res, code, data) {\n  const text = format(data);\n  res.statusCode = code;\n  res.|end(text);',
    'data',
  ],
  ['function other(sql) {}\nfunction add(n) {\n  const sql = insert(n);\n  pool.|query(sql);', undefined],
  ['function show(req, res) {\n  if (note) {\n    res.|json(note);', undefined],
  ['const release = (key) => redis.|del(key);', undefined],
])('%j forwards %s', (source, expected) => {
  const before = source.slice(0, source.indexOf('|')).split('\n');
  expect(forwardingAt(source.replace('|', '').split('\n'), before.length, before.at(-1).length + 1)).toBe(expected);
});

test('calls and responses skip wrappers and helpers, and a crash names its host @slow', async () => {
  const program = (files) => ({ main: 'echo.cjs', files, execArgv: ['--require', '/srv/main.js'] });
  const api = program({
    '/srv/main.js': `require('http').createServer((request, response) => {
      const answer = (status, body) => response.writeHead(status).end(JSON.stringify(body));
      if (request.url === '/found') return answer(200, {});
      answer(404, {});
    }).listen(81);`,
  });
  const app = program({
    '/srv/main.js': `require('store').work().then(() => setTimeout(require('net').connect, 2000, 82, 'api'));`,
    '/srv/node_modules/wrap/index.js': `const start = (fn, args, done) => fn(...args, done);
      module.exports = (fn) => (...args) => new Promise((done) => start(fn, args, done));`,
    '/srv/node_modules/store/index.js': `const { get } = require('http');
      const wrapped = require('wrap')(get);
      exports.work = async () => {
        (await wrapped('http://api:81/found')).resume();
        (await wrapped('http://api:81/missing')).resume();
      };`,
  });
  const programs = { api, app: { ...app, startAfter: ['api'] } };
  const options = { explain: true, settings: { defaultChecks: true } };
  const { callLog, verdicts } = await simulate('test/programs/call-log', programs, options);
  const { calls, frames } = callLog;
  const requests = calls.filter(({ kind }) => kind === 'request');
  expect(requests.map((call) => [frames[call.packageFrame], frames[call.replyFrame].line])).toMatchObject([
    [{ package: 'store', line: 4 }, 3],
    [{ package: 'store', line: 5 }, 4],
  ]);
  expect(verdicts.find(({ status }) => status === 'violated').message).toContain('ECONNREFUSED api:82');
}, 120_000);

const violation = (kind, sentence, operations = []) => ({
  kind,
  status: 'violated',
  message: sentence,
  witness: { sentence, operations },
});

test.each([
  ['dial tcp 10.0.0.1:5432: i/o timeout', 'dial tcp db:5432: i/o timeout'],
  ['connect EHOSTUNREACH ::ffff:10.0.0.1.', 'connect EHOSTUNREACH db.'],
  ['connect ECONNREFUSED 10.0.0.11:80, 127.0.0.1:80', 'connect ECONNREFUSED 10.0.0.11:80, 127.0.0.1:80'],
  ['client 10.0.0.1 is over its limit', 'client 10.0.0.1 is over its limit'],
])('%j is reported as %j', (sentence, expected) => {
  const verdict = withClearMessage(violation('always', sentence), { nodes: [{ id: 'db', address: '10.0.0.1' }] });
  expect(verdict).toMatchObject({ message: expected, witness: { sentence: expected } });
});

test('a sentence gets its source line once', () => {
  expect(withSourceLine('failed in api.js:18', 'api.js:18')).toBe('failed in api.js:18');
  expect(withSourceLine('failed in api.js:18', 'api.js:1')).toContain('near api.js:1');
});

// A frame is a package and a line. The expected one has an asterisk.
test.each([
  ['an ORM', { read: 'orm:1 orm:2 *app:1 web:1', write: 'orm:1 orm:3 *app:2 web:1' }],
  ['an ORM and its adapter', { read: 'orm:1 glue:1 glue:2 *app:1 web:1', write: 'orm:1 glue:1 glue:3 *app:2 web:1' }],
  ['an ORM with a helper', { read: 'orm:1 app:9 *app:1', write: 'orm:1 app:9 *app:2' }],
  [
    'a save',
    { count: 'orm:1 *app:3', read: 'orm:1 orm:2 *app:1', begin: 'orm:1 orm:3 *app:2', write: 'orm:1 orm:4 *app:2' },
  ],
  [
    'a helper in a hook too',
    {
      login: '*app:9 app:3 web:2',
      user: '*app:9 app:4 web:2',
      read: '*app:9 app:1 web:1',
      write: '*app:9 app:2 web:1',
      log: '*app:9 app:5 web:1',
    },
  ],
  ['one line, with stacks that are cut off', { begin: '*app:1 web:1 web:2', write: '*app:1 web:1' }],
  ['no library', { read: '*app:1 web:1', write: '*app:2 web:2' }],
  ['a helper', { migrate: '*app:9', read: '*app:9 app:1 web:1', write: '*app:9 app:2 web:1' }],
])('a handler in a package that uses %s is located in that package', (_, stacks) => {
  const places = [...new Set(Object.values(stacks).join(' ').split(' '))];
  const frames = places.map((place) => ({ package: /\w+/.exec(place)[0] }));
  const calls = Object.entries(stacks).map(([name, text]) => {
    const stack = text.split(' ').map((place) => places.indexOf(place));
    return { name, stack, packageFrame: stack[0] };
  });
  for (const { packageFrame } of skipLibraries(calls, frames)) expect(places[packageFrame]).toMatch(/^\*/);
});

test('a printed stack trace has the lines of its source', async () => {
  const folder = project({ 'main.ts': 'interface Row {\n  id: string;\n}\n\nconsole.error(new Error("failed"));' });
  expect((await simulate(folder, { app: { main: 'main.ts' } })).lines()[1]).toContain('main.ts:5');
});
