/** The default checks find crashes, hangs, leaks and lost progress, and accept correct programs that look similar. */
import { join, resolve } from 'node:path';
import { expect, test } from '@jest/globals';
import { runFile } from '../../entries/programs.ts';
import { temporaryProjects } from './project.ts';
import { simulate } from './simulate.ts';

const project = temporaryProjects();
const from = (file) => JSON.stringify(resolve(file));

function run(code, { others = '', server = '', restart, checks = '', defaultChecks, ...options } = {}) {
  const app = { main: 'app.cjs', node: restart && { supervisor: { first: restart } } };
  const folder = project({
    'app.cjs': `const net = require('net'), http = require('http'); ${code}`,
    'server.cjs': server,
    'slow.cjs': `require('http').createServer((_, r) => setTimeout(() => r.end(), 12_000)).listen(80);`,
    'set-up.mjs': `import { httpLoad, kafka, postgres, redis, testAuthority } from ${from('entries/programs.ts')};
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
  [{ checks: OWN }, ['uncaught error'], 0],
  [{ intended: { 'default-check crashes': 'It restarts.' } }, [], 0],
  [{ checks: OWN, defaultChecks: true }, ['uncaught error'], 0],
  [{ checks: OWN, defaultChecks: false }, [], 0],
  [{ defaultChecks: { crashes: false } }, [], 0],
])('a supervised crash with %j', async (options, kinds, warnings) => {
  const result = await run(REJECTS, { restart: '1s', ...options });
  expect([kindsOf(result), result.diagnostics.filter(({ message }) => message.includes('boom')).length]).toEqual([
    kinds,
    warnings,
  ]);
});

test.each([
  [1, ['exit without a fault']],
  [0, []],
])('an exit with code %i after the start-up', async (code, kinds) => {
  expect(kindsOf(await run(`setTimeout(() => process.exit(${code}), 5_000);`, { checks: OWN }))).toEqual(kinds);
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
const POP_BYTES = JSON.stringify('*3\r\n$5\r\nBLPOP\r\n$1\r\nq\r\n$1\r\n0\r\n');
const POP = "send('BLPOP', 'jobs', '0')";

test.each([
  ['a half-open long poll', POP, 'cache', ['half-open connection']],
  ['a live long poll', POP, 'app', []],
  ['keep-alive', `${POP}.setKeepAlive(true, 60_000)`, 'cache', []],
  ['a pending timeout', `${POP}.setTimeout(60_000, () => process.exit())`, 'cache', []],
  ['an expired timeout', `${POP}; setTimeout(() => console.log('timed out'), 5000)`, 'cache', []],
  ['an unrelated interval', `${POP}; setInterval(() => {}, 1000)`, 'cache', ['half-open connection']],
  ['a long poll in an HTTP server', `${POP}; http.createServer().listen(80)`, 'cache', ['half-open connection']],
  ['a pipelined long poll', `send('ECHO', 'x'.repeat(100_000)).write(${POP_BYTES})`, 'cache', ['half-open connection']],
  [
    'a heartbeat that is not due yet',
    `const s = send('PING'); setInterval(() => s.write('PING\\r\\n'), 30_000); setTimeout(() => s.write(${POP_BYTES}), 1500)`,
    'cache',
    [],
  ],
  ['replies that are turned off', "send('CLIENT', 'REPLY', 'OFF')", 'cache', []],
  [
    'connections with an idle timeout',
    "setInterval(() => { const s = send('PING').setTimeout(30_000, () => s.end()); }, 1000)",
    'app',
    [],
  ],
  ['a subscription', "send('SUBSCRIBE', 'news')", 'cache', []],
  ['a connection per call', "setInterval(() => send('PING'), 1000)", 'app', ['growing connections']],
  ['closed connections', "setInterval(() => send('PING').end(), 1000)", 'app', []],
  ['more and more subscribers', "setInterval(() => send('SUBSCRIBE', 'news'), 1000)", 'app', []],
  ['a pool that starts full', "for (let i = 0; i < 20; i++) setTimeout(() => send('PING'), i * 20)", 'app', []],
])('Redis: %s @slow', async (_, code, node, kinds) => {
  expect(kindsOf(await run(REDIS + code, { others: 'cache: redis(),', faults: crash(node) }))).toEqual(kinds);
});

const hangsOf = ({ verdicts }) =>
  verdicts.find(({ check }) => check === 'no call waits forever')?.status ?? 'no verdict';
const API = {
  others: "api: { main: 'server.cjs', env: { TLS: JSON.stringify(testAuthority().issue('api')) } },",
  server: `require('net').createServer((socket) => socket.resume()).listen(7);
    require('http2').createSecureServer({ ...JSON.parse(process.env.TLS), allowHTTP1: true }, ({ url }, response) => {
      if (url === '/part') response.setHeader('content-length', 9);
      if (url !== '/never') response[url === '/done' ? 'end' : 'write']('x');
    }).listen(443);`,
};
const https = (path) => `require('https').get('https://api/${path}', { agent: false }, (r) => r.resume())`;
const http2 = (path) => `require('http2').connect('https://api').request({ ':path': '/${path}' }).resume()`;
const RAW = "net.connect(7, 'api').write('hello')";

test.each([
  ['an HTTPS request', https('never'), 'violated'],
  ['half of a response', https('part'), 'violated'],
  ['a streamed response', https('stream'), 'no verdict'],
  ['an HTTP/2 request', http2('never'), 'violated'],
  ['a finished HTTP/2 request', http2('done'), 'held'],
  ['a cancelled HTTP/2 request', `const s = ${http2('never')}; setTimeout(() => s.close(8), 500)`, 'held'],
  ['an HTTP/2 stream', http2('stream'), 'no verdict'],
  ['a TLS handshake', "require('tls').connect(7, 'api')", 'violated'],
  ['a write in an unknown protocol', RAW, 'no verdict'],
  [
    'an operation in an unknown protocol',
    `orrery.operation({ f: 'ask' }, () => new Promise(() => ${RAW}))`,
    'violated',
  ],
])('the server crashes after %s @slow', async (_, code, status) => {
  expect(hangsOf(await run(`setTimeout(() => { ${code} }, 500)`, { ...API, faults: crash('api') }))).toBe(status);
});

test('a request that a live server has not answered has no verdict @slow', async () => {
  expect(hangsOf(await run(`setTimeout(() => ${https('never')}, 500)`, { ...API, faults: crash('app') }))).toBe(
    'no verdict',
  );
});

test('more and more streams over TLS are no leak @slow', async () => {
  expect(kindsOf(await run(`setInterval(() => ${https('stream')}, 1000)`, API))).toEqual([]);
});

const FETCH =
  '00000036 0001 0004 00000001 ffff ffffffff 0000ffff 00000001 0000ffff 00 00000001 0001 74 00000001 00000000 0000000000000000 0000ffff';
const PRODUCE = '00000016 0000 0003 00000001 ffff ffff 0000 00001000 00000000';

test.each([
  ['a long Fetch', FETCH, 'violated'],
  ['a Produce with acks=0', PRODUCE, 'held'],
])('Kafka crashes after %s @slow', async (_, hex, status) => {
  const code = `setTimeout(() => net.connect(9092, 'broker').resume().write('${hex.replaceAll(' ', '')}', 'hex'), 1500)`;
  expect(hangsOf(await run(code, { others: 'broker: kafka({ topics: { t: {} } }),', faults: crash('broker') }))).toBe(
    status,
  );
});

test('a pool that fills up under load is no leak', async () => {
  const code = "setInterval(() => http.get('http://slow', (response) => response.resume()), 1000)";
  expect((await run(code, { others: "slow: { main: 'slow.cjs' }," })).status).toBe('held');
});

const SQL = `const framed = (text) => Buffer.from('\\0\\0\\0' + String.fromCharCode(text.length + 4) + text, 'latin1');
const query = (sql) => {
  const socket = net.connect(5432, 'db').once('data', () => socket.write('Q') && socket.write(framed(sql + '\\0')));
  socket.write(framed('\\0\\x03\\0\\0user\\0postgres\\0\\0'));
  return socket;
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

test.each([
  ['a timer', 60_000, []],
  ['a retransmission', 1500, [{ kind: 'isolate', node: 'db', at: '1s', for: '15s' }]],
])('a transaction whose commit waits for %s is no leak @slow', async (_, delay, faults) => {
  const code = `${SQL} setTimeout(() => { const s = query('begin');
    setTimeout(() => s.write('Q') && s.write(framed('commit\\0')), ${delay}); }, 500);`;
  expect(kindsOf(await run(code, { others: 'db: postgres(),', faults, duration: '27s' }))).toEqual([]);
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

const loop = (onError, count = Infinity) => `require('net').createServer().listen(80);
  const sleep = (ms) => new Promise((resolve) => setTimeout(resolve, ms));
  const ping = () => new Promise((resolve, reject) => {
    const socket = require('net').connect(6379, 'cache', () => resolve(void socket.end())).on('error', reject);
  });
  (async () => {
    await sleep(300);
    for (let i = 0; i < ${count}; i++)
      try { await orrery.operation({ f: 'ping' }, ping); await sleep(500); } catch { ${onError} }
  })();`;

test.each([
  ['ends at an error', loop('return'), ['no progress']],
  ['gives up after retries', loop('if (i > 4) return; await sleep(100)'), ['no progress']],
  ['retries', loop('await sleep(500)'), []],
  ['waits a minute to retry', loop('await sleep(60_000)'), []],
  ['uses up its work', loop('', 40), []],
])('progress: a loop that %s @slow', async (_, code, kinds) => {
  const faults = [{ kind: 'kill', node: 'cache', at: '2s', for: '1s' }];
  expect(kindsOf(await run(code, { others: 'cache: redis(),', faults }))).toEqual(kinds);
});

const listens = (rest) => `${REDIS} net.createServer().listen(80);
  const listen = () => send('SUBSCRIBE', 'q').on('data', () => orrery.operation({ f: 'take' }, async () => {}));
  setTimeout(() => { ${rest} }, 300);`;
const retries = (delay) => `listen().on('close', () => setTimeout(listen, ${delay}))`;
const publishes = (onClose) => `const net = require('net'); let socket;
  const open = () => (socket = net.connect(6379, 'cache').on('error', () => {}).resume());
  const timer = setInterval(() => socket.write(${JSON.stringify('*3\r\n$7\r\nPUBLISH\r\n$1\r\nq\r\n$1\r\nx\r\n')}), 500);
  setTimeout(() => open().on('close', () => { ${onClose} }), 300);`;
const REOPENS = 'setTimeout(open, 2000);';

test.each([
  ['never reconnects', 'listen()', {}, ['no progress']],
  ['has an unrelated interval', 'listen(); setInterval(() => {}, 1000)', {}, ['no progress']],
  ['has a half-open connection', 'listen()', { kind: 'crash' }, ['no progress']],
  ['awaits keep-alive', 'listen().setKeepAlive(true, 60_000)', { kind: 'crash' }, []],
  ['has a watchdog', 'listen(); setInterval(listen, 40_000)', {}, []],
  ['listens on an idle channel', "listen().on('close', () => setTimeout(send, 2000, 'SUBSCRIBE', 'idle'))", {}, []],
  ['reconnects', retries(2000), {}, []],
  ['backs off', retries(90_000), {}, []],
  ['backs off late', "listen().on('close', () => setTimeout(() => setTimeout(listen, 30_000), 8000))", {}, []],
  ['has no work left', retries(2000), { onClose: `${REOPENS} clearInterval(timer)` }, []],
  ['awaits its producer', retries(2000), { onClose: 'setTimeout(open, 60_000)' }, []],
  [
    'was replaced',
    'setTimeout(listen, process.env.DELAY)',
    { more: "next: { main: 'app.cjs', env: { DELAY: '5000' } }," },
    [],
  ],
])('progress: a consumer that %s @slow', async (_, code, { kind = 'kill', onClose = REOPENS, more = '' }, kinds) => {
  const others = `cache: redis(), source: { main: 'server.cjs' }, ${more}`;
  const faults = [{ kind, node: 'cache', at: '2s', for: '1s' }];
  expect(kindsOf(await run(listens(code), { others, server: publishes(onClose), faults }))).toEqual(kinds);
});

const CLIENT = `const sleep = require('timers/promises').setTimeout;
  require('net').createServer().listen(80);
  const connect = () => {
    const socket = require('net').connect(6379, 'cache').on('error', () => {});
    const encode = (words) => ['*' + words.length, ...words.flatMap((word) => ['$' + word.length, word]), ''].join('\\r\\n');
    return (text) => new Promise((resolve) => {
      socket.once('data', (data) => resolve(String(data).trim()));
      if (text) socket.write(text.split('; ').map((line) => encode(line.split(' '))).join(''));
    });
  };`;

test.each([
  ['BLPOP q 0', 'RPUSH q x', 'RPUSH q x; GET other', ['no progress']],
  ['BLPOP q 0', 'RPUSH q x', 'MULTI; INCR n; RPUSH q x; EXEC', ['no progress']],
  ['BLPOP q 0', 'RPUSH q x', "EVAL redis.call('rpush','q',1) 0", ['no progress']],
  ['BLPOP q 0', 'RPUSH q x', "EVAL redis.call('llen',KEYS[1]) 1 q", []],
  ['BLPOP q:1 0', 'RPUSH q:1 x', 'RPUSH q:2 x', []],
  ['BLPOP q 0', 'RPUSH q x', 'PUBLISH q x', []],
  ['BLPOP q 0', 'RPUSH q x', 'SELECT 1; RPUSH q x', []],
  ['XREAD BLOCK 0 STREAMS q $', 'XADD q * a b', 'XADD q * a b', ['no progress']],
  ['PSUBSCRIBE q*', 'PUBLISH q1 x', 'PUBLISH q2 x', ['no progress']],
  ['PSUBSCRIBE q*', 'PUBLISH q1 x', 'PUBLISH metrics x', []],
])(
  'progress: a silent consumer of %s, whose producer changes from %s to %s @slow',
  async (take, before, after, kinds) => {
    const code = `${CLIENT} sleep(300).then(async () => {
    for (let ask = connect(), n = 0; ; n++) {
      await ask(n > 0 && ${take.includes('SUBSCRIBE')} ? '' : '${take}');
      await orrery.operation({ f: 'take' }, async () => {});
    }
  });`;
    const server = `${CLIENT} sleep(400).then(async () => {
    for (const text of ${JSON.stringify([before, after])})
      for (const ask = connect(); await Promise.race([ask(text), sleep(2000)]); ) await sleep(500);
  });`;
    const faults = [{ kind: 'kill', node: 'cache', at: '2s', for: '1s' }];
    const others = "cache: redis(), source: { main: 'server.cjs' },";
    expect(kindsOf(await run(code, { others, server, faults }))).toEqual(kinds);
  },
);

test.each([
  ['whose holder crashes', {}, 'violated'],
  ['whose holder is killed', { take: 'SETNX mutex 1', faults: [{ ...crash('app')[0], kind: 'kill' }] }, 'violated'],
  ['whose holder exits', { work: 'process.exit()', faults: [] }, 'violated'],
  ['with a long TTL', { take: 'SET mutex 1 NX EX 600' }, 'checked'],
  [
    'that the restarted holder deletes',
    { start: "await ask('DEL mutex')", work: 'if (Date.now() % 60_000 < 2000) return' },
    'checked',
  ],
  ['whose holder still works', { work: 'for (;;) await sleep(500)', faults: [] }, undefined],
  ['whose value may be a deadline', { take: 'SET mutex 1 NX; GET mutex' }, undefined],
  ['that was never released', { releases: 0 }, 'held'],
])('leaks: a Redis lock %s @slow', async (_, options, expected) => {
  const { take = 'SET mutex 1 NX', work = 'return', start = '', releases = 4, faults = crash('app') } = options;
  const contends = (delay, first, hold) => `${CLIENT} sleep(${delay}).then(async () => {
    const ask = connect(); ${first};
    for (let n = 0; ; await sleep(200))
      if (/^([+]OK|:1)/.test(await ask('${take}'))) { ${hold}; await ask('DEL mutex'); }
  });`;
  const { verdicts } = await run(contends(300, start, `if (n++ === ${releases}) { ${work} }`), {
    others: "cache: redis(), rival: { main: 'server.cjs' },",
    server: contends(1800, '', ''),
    faults,
  });
  const { status, message } = verdicts.find(({ check }) => check === 'nothing is left behind') ?? {};
  expect(status === 'held' && message.includes('mutex') ? 'checked' : status).toBe(expected);
});

test.each([
  ['', 'held', false],
  ["recovery: '5s'", 'violated', false],
  [`checks: () => [${OWN}]`, 'held', true],
])("TCP's backoff in a scenario with {%s} is %s @slow", async (fields, status, warns) => {
  const folder = project({
    'app.cjs': loop('await sleep(500)'),
    'scenario.ts': `import { always, defineScenario, holds } from 'orrery';
      import { machines, redis } from 'orrery/programs';
      const build = ({ world }) => machines(world, { cache: redis(), app: { main: 'app.cjs' } });
      export default defineScenario({ name: 'a', question: 'Does it resume?', duration: '40s', build, expect: holds(), ${fields} });`,
  });
  const faults = [{ kind: 'crash', node: 'cache', at: '5s', for: '8s' }];
  const result = await runFile(join(folder, 'scenario.ts'), { seed: '1', faults });
  expect([result.status, result.diagnostics.some(({ code }) => code === 'late-recovery')]).toEqual([status, warns]);
});
