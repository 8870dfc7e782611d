/** What a tab does as Chromium, and where `fetch` follows Node. */
import { hash } from 'node:crypto';
import { zstdCompressSync } from 'node:zlib';
import { describe, expect, test } from '@jest/globals';
import { loadBalancer, roundRobin } from '../../models/index.ts';
import { asyncNodes, connectionReset, crash, diskFull, eventuallyAlways, finalState, kill } from '../../sim/index.ts';
import { sleep } from '../async/play.ts';
import { browserTabs } from './tabs.ts';

const { pageOf, visit, notesOf } = browserTabs();
const SEEDS = Array.from({ length: 12 }, (_, i) => `${i}`);
const ZSTD = zstdCompressSync('hello');

/** The query gives the status, the headers and the delay of a response, whose body counts the requests for the path. */
function server({ serve }) {
  const counts = {};
  serve({
    async fetch({ url }) {
      const { pathname, searchParams } = new URL(url);
      const { status = '200', ms = '0', ...headers } = Object.fromEntries(searchParams);
      const count = (counts[pathname] = (counts[pathname] ?? 0) + 1);
      await sleep(Number(ms));
      if (pathname === '/zstd') return new Response(ZSTD, { headers: { 'content-encoding': 'zstd' } });
      if (pathname === '/large') return new Response('', { headers: { large: 'x'.repeat(20_000) } });
      return new Response(pathname === '/stream' ? new ReadableStream() : `${count}`, {
        status: Number(status),
        headers,
      });
    },
    websocket(socket, { url }) {
      if (url !== '/paused') return void setTimeout(() => socket.terminate(), 10);
      socket.on('message', (data) => socket.send(`${data}`));
      socket.pause();
      setTimeout(() => socket.resume(), 100);
    },
  });
}

const around = (world) => asyncNodes(world, 'server', ['server'], server);
const GET = `const get = (path, init) => fetch('http://server' + path, init).then((one) => one.text(), ({ name }) => name);
const post = (path, init) => get(path, { method: 'POST', body: 'x', ...init });`;

const inTab = (body, setting) => notesOf(pageOf(GET + body), { around, ...setting });
const inNode = (body, setting) => notesOf({ ...pageOf(GET + body), browser: false }, { around, ...setting });

describe('a request is repeated', () => {
  const faults = [connectionReset({ from: 'a', to: 'server', at: '1050ms' })];
  const order = "await sleep(1000); note(await post('/order?ms=100'));";

  test('after a reset, only by a browser and on a kept connection', async () => {
    expect(await inTab(`await get('/'); ${order}`, { faults })).toEqual(['2']);
    expect(await inTab(order, { faults })).toEqual(['TypeError']);
    expect(await inNode(`await get('/'); ${order}`, { faults })).toEqual(['TypeError']);
  });

  test('with a form or a Blob too', async () => {
    for (const body of ['new FormData()', "new Blob(['x'])"])
      expect(
        await inTab(`await get('/'); await sleep(1000); note(await post('/order?ms=100', { body: ${body} }));`, {
          faults,
        }),
      ).toEqual(['2']);
  });

  test('through a model too', async () => {
    const withBalancer = (world) => {
      world.links({ transport: 'stream', connections: 'pooled' });
      world.node('balancer', { actor: loadBalancer({ backends: around(world), policy: roundRobin(), timeout: '1s' }) });
    };
    const setting = {
      around: withBalancer,
      options: { hosts: { server: 'balancer' } },
      faults: [connectionReset({ from: 'a', to: 'balancer', at: '1050ms' })],
    };
    expect(await inTab(`await get('/'); ${order}`, setting)).toEqual(['2']);
    expect(await inTab(order, setting)).toEqual(['TypeError']);
  });

  test('once after 421, and by a browser after 408 on a kept connection', async () => {
    const page =
      "for (const path of ['/a?status=408', '/b?status=421', '/c', '/d?status=408']) note(await post(path));";
    expect(await inTab(page)).toEqual(['1', '2', '1', '2']);
    expect(await inNode(page)).toEqual(['1', '2', '1', '1']);
  });
});

describe('six connections', () => {
  const page = (count) => `
    const streams = await Promise.all(Array.from({ length: ${count} }, () => fetch('http://server/stream')));
    note(await get('/', { signal: AbortSignal.timeout(500) }));
    setTimeout(() => streams[0].body.cancel(), 500);
    note(await get('/next'));`;

  test('block a further request of a browser, until one is free', async () => {
    expect(await inTab(page(6))).toEqual(['TimeoutError', '1']);
    expect(await inTab(page(5))).toEqual(['1', '1']);
  });

  test('are no limit for HTTP/2, or for Node', async () => {
    expect(await inTab(page(6), { options: { hosts: { server: { node: 'server', http2: true } } } })).toEqual([
      '1',
      '1',
    ]);
    expect(await inNode(page(6))).toEqual(['1', '1']);
  });

  test('serve any number of requests in turn', async () => {
    const many = "await Promise.all(Array.from({ length: 13 }, () => get('/?ms=100'))); note(Math.floor(now() / 100));";
    expect(await inTab(many)).toEqual([3]);
  });

  test.each([
    [{ node: 'server', http2: 'yes' }, /http2/],
    [{ node: 'server', http: 2 }, /http/],
    [{ http2: true }, /node/],
  ])('the host %j is rejected', async (host, message) => {
    await expect(inTab('', { options: { hosts: { localhost: host } } })).rejects.toThrow(message);
  });
});

test('the cache answers within max-age, unless the request or a write bypasses it', async () => {
  const page = `const path = '/?cache-control=max-age=1&vary=user';
    note([await get(path), await get(path), await get(path, { cache: 'no-store' }), await get(path)].join());
    await sleep(1000);
    note([await get(path), await post(path), await get(path), await get(path, { headers: { user: 'b' } })].join());`;
  expect(await inTab(page)).toEqual(['1,1,2,1', '3,4,5,6']);
  expect(await inNode(page)).toEqual(['1,2,3,4', '5,6,7,8']);
});

const integrityOf = (text) => `sha256-${hash('sha256', text, 'base64')}`;

test.each([
  ["get('/?status=407')", 'TypeError', 'TypeError'],
  ["get('/zstd')", 'hello', 'hello'],
  ["get('/large')", '', 'TypeError'],
  [`get('/', { integrity: '${integrityOf('1')}' })`, '1', '1'],
  [`get('/', { integrity: '${integrityOf('2')}' })`, 'TypeError', 'TypeError'],
  ["fetch('http://server/' + 'x'.repeat(20000)).then((one) => one.status)", 431, 431],
  ["fetch('http://server/?status=302&location=/', { redirect: 'manual' }).then((one) => one.status)", 0, 302],
  ["post('/', { keepalive: true, body: 'x'.repeat(70000) })", 'TypeError', '1'],
  ["post('/', { keepalive: true })", '1', '1'],
  ["post('/', { duplex: 'half', body: new Blob(['x']).stream() })", 'TypeError', '1'],
  ["({ fetch }).fetch('http://server/').then((one) => one.status, ({ name }) => name)", 'TypeError', 200],
  ["globalThis.fetch('http://server/').then((one) => one.status)", 200, 200],
  [
    "Promise.try(() => new WebSocket('ws://server/', { headers: {} }).readyState).catch(({ name }) => name)",
    'SyntaxError',
    0,
  ],
])('%s gives %j in a browser, and %j in Node', async (code, ofTab, ofNode) => {
  expect([await inTab(`note(await ${code});`), await inNode(`note(await ${code});`)]).toEqual([[ofTab], [ofNode]]);
});

test('a browser fires error only for a WebSocket that has never opened', async () => {
  const page =
    "const socket = new WebSocket('ws://server/'); socket.onerror = socket.onclose = ({ type }) => note(type);";
  expect(await inTab(page)).toEqual(['close']);
  expect(await inNode(page)).toEqual(['error', 'close']);
  expect(await inTab(`await sleep(10); ${page}`, { faults: [kill({ node: 'server', at: '1ms' })] })).toEqual([
    'error',
    'close',
  ]);
});

test("a server's socket holds its messages from pause until resume", async () => {
  const page = `const socket = new WebSocket('ws://server/paused');
    socket.onopen = () => ['a', 'b'].forEach((text) => socket.send(text));
    socket.onmessage = ({ data }) => note(data + (now() >= 100));`;
  expect(await inTab(page)).toEqual(['atrue', 'btrue']);
});

test.each([
  ['0', 'stored'],
  ['result(store.get(2))', 'stored'],
  ["result(db.transaction('t').objectStore('t').get(1))", 'TransactionInactiveError'],
  ["new Blob(['x']).text()", 'TransactionInactiveError'],
])('a write after a wait for %s: %s', async (wait, expected) => {
  const page = `const db = await openDatabase();
    const store = db.transaction('s', 'readwrite').objectStore('s');
    await result(store.get(1));
    await ${wait};
    note(await Promise.try(() => result(store.put('x', 1))).then(() => 'stored', ({ name }) => name));`;
  expect(await notesOf(page)).toEqual([expected]);
});

test('a commit that a full disk aborts need not be caught, unlike any other error', async () => {
  const pageWith = (error) => `const db = await openDatabase();
    await sleep(100);
    const own = db.transaction('s', 'readwrite');
    own.objectStore('s').put('x', 1);
    void outcome(own).then((name) => sleep(5).then(() => (note(name), Promise.reject(${error}))));`;
  const faults = [diskFull({ node: 'a', at: '50ms', for: '1s' })];
  expect(await notesOf(pageWith('own.error'), { faults })).toEqual(['QuotaExceededError']);
  expect((await visit(pageWith("new Error('other')"), { faults })).status).toBe('violated');
});

test('a kill loses the last writes to localStorage of up to 5 s, and a crash loses none', async () => {
  const page = pageOf(`if (now() > 0) return note(Object.keys(localStorage).join(''));
    for (const key of 'abc') (localStorage[key] = 1), await sleep(3000);`);
  const keptBy = async (fault) => {
    const kept = new Set();
    for (const seed of SEEDS)
      kept.add(
        (await notesOf(page, { seed, duration: '10s', faults: [fault({ node: 'a', at: '7s', for: '1ms' })] }))[0],
      );
    return [...kept].sort();
  };
  expect(await keptBy(kill)).toEqual(['a', 'ab', 'abc']);
  expect(await keptBy(crash)).toEqual(['abc']);
});

describe('a tab', () => {
  test.each([
    "document.addEventListener('visibilitychange', listener)",
    'document.onvisibilitychange = listener',
    "addEventListener('visibilitychange', listener)",
    "addEventListener('blur', listener), (window.onfocus = listener)",
  ])('is hidden and shown in turn, in the first half of the run, after %s', async (listen) => {
    const page = pageOf(`const listener = () => note([document.visibilityState, document.hidden, now()]); ${listen};`);
    const runs = [];
    for (const seed of SEEDS.slice(0, 4)) runs.push(await notesOf(page, { seed }));
    expect(runs.flat().length).toBeGreaterThan(0);
    for (const notes of runs) {
      expect(notes.length % 2).toBe(0);
      expect(notes).toEqual(
        notes.map(([, , at], i) => [i % 2 ? 'visible' : 'hidden', i % 2 === 0, Math.min(at, 2_500)]),
      );
    }
  });

  test('that does not listen stays visible', async () => {
    expect(await notesOf('setInterval(() => document.hidden && note(now()), 10);')).toEqual([]);
  });

  const works = (view) => view.state('a')?.works === true;

  test.each([
    ['after 100 ms', 100, eventuallyAlways('works', works, { within: '200ms' }), ['held']],
    ['after 300 ms', 300, eventuallyAlways('works', works, { within: '200ms' }), ['violated']],
    ['after the end of the run', 20_000, finalState('works', works), ['held']],
    ['never', 1e9, finalState('works', works), ['violated']],
  ])('that resumes %s is checked from the time at which it is shown', async (_, delay, check, expected) => {
    const page = pageOf(`let works = true, timer;
      node.show(() => ({ works }));
      document.onvisibilitychange = () => {
        note(now());
        works = false;
        clearTimeout(timer);
        if (!document.hidden) timer = setTimeout(() => (works = true), ${delay});
      };`);
    const runs = [];
    for (const seed of SEEDS.slice(0, 4)) runs.push(await visit(page, { seed, checks: () => [check] }));
    expect([...new Set(runs.filter(({ notes }) => notes.length > 0).map(({ status }) => status))]).toEqual(expected);
  });
});
