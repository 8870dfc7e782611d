/** The limits of the web APIs' arguments, and the form in which reports show their traffic. */
import { brotliCompressSync, deflateRawSync, deflateSync, gzipSync } from 'node:zlib';
import { expect, test } from '@jest/globals';
import { kill } from '../../sim/index.ts';
import { shownBody, shownFrame, subscriptionOf } from '../../sim/web/frames.ts';
import { notesOf, now, play, sleep } from '../async/play.ts';
import { nextEvent, thrownBy } from '../real/web-case.ts';
import { browserTabs } from './tabs.ts';

const ids = ['server', 'client'];
const ignore = () => {};
const bytes = (text) => new TextEncoder().encode(text);
const tabs = browserTabs();

/** `server` and `client` get the function that notes a value. */
const between = (server, client) =>
  notesOf((node, note) => (node.id === 'server' ? node.serve(server(note)) : client(note)), { ids });

async function opened(path = '/', options) {
  const socket = new WebSocket(`ws://server${path}`, options);
  await nextEvent(socket, 'open');
  return socket;
}

const CODES = [999, 1000, 1003, 1004, 1006, 1007, 1014, 1015, 2999, 3000, 4999, 5000];

test('each end of a WebSocket accepts exactly its close codes, and reasons of up to 123 bytes', async () => {
  const all = [...CODES.map((code) => [code]), [4000, 'x'.repeat(123)], [4001, 'é'.repeat(62)]];
  const attempt = (note, end, socket, args) =>
    thrownBy(() => socket.close(...args)) === 'nothing' && note([end, args[0]]);
  const notes = await between(
    (note) => ({ websocket: (socket, { url }) => url !== '/' && attempt(note, 'server', socket, all[url.slice(1)]) }),
    async (note) => {
      for (const [i, args] of all.entries()) {
        attempt(note, 'client', await opened(), args);
        await opened(`/${i}`);
      }
    },
  );
  const of = (end) => notes.flatMap(([name, code]) => (name === end ? code : []));
  expect(of('client')).toEqual([1000, 3000, 4999, 4000]);
  expect(of('server')).toEqual([1000, 1003, 1007, 1014, 3000, 4999, 4000]);
});

test('a server’s ping is answered with its data, and its pong is not answered', async () => {
  const websocket = (note) => (socket) => {
    socket.on('pong', (data) => note(`pong ${data}`));
    socket.ping();
    socket.ping('data');
    socket.ping((error) => note(`sent ${error}`));
    for (const args of [[], ['data'], [ignore]]) socket.pong(...args);
  };
  const client = async (note) => (await opened()).addEventListener('message', note);
  const notes = await between((note) => ({ websocket: websocket(note) }), client);
  expect(notes).toEqual(['sent null', 'pong ', 'pong data', 'pong ']);
});

test('a server sends numbers as text, and lists and nothing as bytes', async () => {
  const websocket = (socket) => [7, [1, 2], undefined, new Uint16Array([1])].forEach((data) => socket.send(data));
  const client = (note) => {
    const socket = Object.assign(new WebSocket('ws://server'), { binaryType: 'arraybuffer' });
    socket.binaryType = 'unknown';
    socket.onmessage = ({ data }) => note(typeof data === 'string' ? data : [...new Uint8Array(data)]);
  };
  expect(await between(() => ({ websocket }), client)).toEqual(['7', [1, 2], [], [1, 0]]);
});

test('a WebSocket sends the bytes that its data had at the call', async () => {
  const websocket = (note) => (socket) => socket.on('message', (data) => note([...data]));
  const client = async () => {
    const socket = await opened();
    const data = new Uint8Array([1, 2]);
    for (const form of [data, data.buffer]) socket.send(form);
    data.fill(0);
  };
  expect(await between((note) => ({ websocket: websocket(note) }), client)).toEqual([
    [1, 2],
    [1, 2],
  ]);
});

test('the options of a WebSocket become headers, and a state shows each end with its peer', async () => {
  const websocket =
    (note) =>
    (socket, { headers }) =>
      note([headers.get('X-Token'), headers.get('sec-websocket-protocol'), headers.get('origin'), socket.toJSON()]);
  const client = async (note) => {
    await opened('/', { headers: { 'x-token': 't' } });
    await opened('/', { protocols: ['a', 'b'] });
    note(JSON.stringify(await opened('/', null)));
  };
  const open = '[open WebSocket from client]';
  expect(await between((note) => ({ websocket: websocket(note) }), client)).toEqual([
    ['t', null, null, open],
    [null, 'a, b', null, open],
    [null, null, null, open],
    '"[open WebSocket to ws://server/]"',
  ]);
});

test.each([
  ['gzip', gzipSync],
  ['deflate', deflateSync],
  ['deflate', deflateRawSync],
  ['br', brotliCompressSync],
  ['gzip, br', (text) => brotliCompressSync(gzipSync(text))],
  ['gzip, unknown', bytes],
])('a body in the coding %s is decoded as it arrives, byte by byte', async (coding, encode) => {
  const encoded = encode('some text');
  const start = async (controller) => {
    for (const byte of encoded) controller.enqueue(await sleep(1).then(() => new Uint8Array([byte])));
    controller.close();
  };
  const fetchOf = () => new Response(new ReadableStream({ start }), { headers: { 'content-encoding': coding } });
  const client = async (note) => note(await (await fetch('http://server')).text());
  expect(await between(() => ({ fetch: fetchOf }), client)).toEqual(['some text']);
});

test('an endless body that needs no time lets the clock advance, and is cancelled by its reader', async () => {
  const source = (note) => ({ pull: (controller) => controller.enqueue(bytes('x')), cancel: () => note('cancelled') });
  const server = (note) => ({ fetch: () => new Response(new ReadableStream(source(note))) });
  const client = async (note) => {
    const { body } = await fetch('http://server');
    await body.cancel();
    note(now() < 100);
  };
  expect(await between(server, client)).toEqual([true, 'cancelled']);
});

test('a request adds only the headers that Node adds', async () => {
  const names = ['accept', 'content-length', 'transfer-encoding'];
  const server = (note) => ({ fetch: ({ headers }) => (note(names.map((name) => headers.get(name))), new Response()) });
  const inits = [
    {},
    { method: 'POST', headers: { accept: 'text/csv' } },
    { method: 'DELETE', body: 'abc' },
    { method: 'PUT', body: new Blob(['abc']).stream(), duplex: 'half' },
  ];
  const client = async () => {
    for (const init of inits) await fetch('http://server', init);
  };
  expect(await between(server, client)).toEqual([
    ['*/*', null, null],
    ['text/csv', '0', null],
    ['*/*', '3', null],
    ['*/*', null, 'chunked'],
  ]);
});

test('the signal of a Request aborts its fetch, unless the options have their own', async () => {
  const server = () => ({ fetch: () => sleep(50).then(() => new Response()) });
  const client = async (note) => {
    for (const init of [undefined, { signal: null }]) {
      const request = new Request('http://server', { signal: AbortSignal.timeout(20) });
      note(
        await fetch(request, init).then(
          ({ status }) => status,
          ({ name }) => name,
        ),
      );
    }
  };
  expect(await between(server, client)).toEqual(['TimeoutError', 200]);
});

test('a URL with its own data needs no server', async () => {
  const client = async (note) => {
    for (const url of ['data:,text', URL.createObjectURL(new Blob(['blob']))]) note(await (await fetch(url)).text());
  };
  expect(await between(() => ({ fetch: ignore }), client)).toEqual(['text', 'blob']);
});

test('an exception of a handler gives 500, and is printed as on a real server', async () => {
  const failing = () => Promise.reject(new Error('no database'));
  const main = (node) => (node.serve({ fetch: failing }), fetch('http://a').then(({ status }) => console.log(status)));
  expect((await play(main)).output.lines).toMatchObject([
    { stream: 'stderr', text: 'Error: no database' },
    { text: '500' },
  ]);
});

test('a close without a code has no reason, and only a complete handshake is clean', async () => {
  const websocket =
    (note) =>
    (socket, { url }) => {
      socket.addEventListener('close', ({ wasClean }) => note(`server ${wasClean}`));
      if (url === '/close') socket.close(undefined, 'unused');
      else socket.terminate();
    };
  const client = async (note) => {
    for (const path of ['/close', '/terminate']) {
      const { code, reason } = await nextEvent(new WebSocket(`ws://server${path}`), 'close');
      await sleep(50).then(() => note([code, reason]));
    }
  };
  expect(await between((note) => ({ websocket: websocket(note) }), client)).toEqual([
    'server true',
    [1005, ''],
    'server false',
    [1006, ''],
  ]);
});

test('a server adds only the headers that a response lacks', async () => {
  const responses = [
    () => new Response('abc'),
    () => new Response('abc', { statusText: 'Fine', headers: { date: 'today', 'content-length': '3' } }),
    () => new Response('abc', { status: 299, headers: { 'transfer-encoding': 'chunked' } }),
    () => new Response(null, { status: 204 }),
  ];
  const client = async (note) => {
    for (const i of responses.keys()) {
      const { statusText, headers } = await fetch(`http://server/${i}`);
      note([statusText, ...['date', 'content-length', 'transfer-encoding'].map((name) => headers.get(name))]);
    }
  };
  const date = 'Tue, 01 Jan 2030 00:00:00 GMT';
  expect(await between(() => ({ fetch: ({ url }) => responses[url.at(-1)]() }), client)).toEqual([
    ['OK', date, '3', null],
    ['Fine', 'today', '3', null],
    ['unknown', date, null, 'chunked'],
    ['No Content', date, null, null],
  ]);
});

test.each([
  ['nothing', () => undefined, /must return a Response, and returns undefined/],
  ['a status without headers', () => ({ status: 200 }), /must return a Response/],
  ['headers without a status', () => ({ headers: new Headers() }), /must return a Response/],
  ['a network error', () => Response.error(), /must return a Response/],
  ['a used body', (response = new Response('x')) => response.text().then(() => response), /already used/],
])('a handler that returns %s fails the run', async (_, respond, message) => {
  const main = (node) => (node.serve({ fetch: () => respond() }), fetch('http://a').catch(ignore));
  expect((await play(main)).error).toMatch(message);
});

test('a form keeps its fields, its files and their types', async () => {
  const fetchOf = async (request) => {
    const fields = [...(await request.formData())].map(([name, value]) => [name, value.name ?? value, value.type]);
    return Response.json(fields);
  };
  const client = async (note) => {
    const body = new FormData();
    body.append('text', 'a\nb');
    body.append('typed', new Blob(['x'], { type: 'text/csv' }), 'a.csv');
    body.append('plain', new Blob(['x']), 'b');
    note(await (await fetch('http://server', { method: 'POST', body })).json());
  };
  expect((await between(() => ({ fetch: fetchOf }), client))[0]).toEqual([
    ['text', 'a\r\nb', null],
    ['typed', 'a.csv', 'text/csv'],
    ['plain', 'b', 'application/octet-stream'],
  ]);
});

test.each([
  ['', undefined],
  ['{"n":1}', { n: 1 }],
  [bytes('{"n":1}'), { n: 1 }],
  [bytes('two\nlines'), 'two\nlines'],
  [new Uint8Array(32), `32 bytes: ${'00'.repeat(32)}`],
  [new Uint8Array(33).fill(255), `33 bytes: ${'ff'.repeat(32)}…`],
])('a report shows the body %# as %j', (body, expected) => {
  expect(shownBody(body)).toEqual(expected);
});

test.each([
  [undefined, undefined],
  [{ type: 'probe' }, undefined],
  [{ type: 'close', code: 1000, reason: '' }, { code: 1000 }],
  [
    { type: 'close', code: 4000, reason: 'bye' },
    { code: 4000, reason: 'bye' },
  ],
  [{ type: 'request', url: 'http://a/', body: bytes('x') }, 'x'],
  [
    { type: 'request', url: 'http://a/?q=1', body: bytes('x') },
    { query: '?q=1', body: 'x' },
  ],
])('a report shows the frame %# as %j', (frame, expected) => {
  expect(shownFrame(frame)).toEqual(expected);
});

test('only a WebSocket and a GET that accepts an event stream are subscriptions', () => {
  const request = (method, ...header) => ({ type: 'request', method, url: 'http://a/feed?x', headers: [header] });
  const frames = [
    { type: 'upgrade', url: 'ws://a/feed' },
    request('GET', 'accept', 'text/event-stream'),
    request('POST', 'accept', 'text/event-stream'),
    request('GET', 'accept', '*/*'),
    request('GET', 'content-type', 'text/event-stream'),
  ];
  expect(frames.map(subscriptionOf)).toEqual(['WS /feed', 'GET /feed', undefined, undefined, undefined]);
});

test('locks are granted in order, shared ones together, and an aborted request leaves the queue', async () => {
  const notes = await tabs.notesOf(`
    const hold = (label, options, name = 'x') =>
      navigator.locks
        .request(name, options, (lock) => (note(label + ' ' + lock?.mode + ' at ' + Math.round(now() / 100)), sleep(100)))
        .catch((error) => note(label + ' ' + error.name));
    const shared = { mode: 'shared' };
    hold('invalid', { mode: 'other' });
    hold('aborted', { signal: AbortSignal.abort() });
    hold('a', shared);
    hold('b', shared);
    hold('impatient', { signal: AbortSignal.timeout(20) });
    hold('c', undefined);
    hold('d', shared);
    hold('e', { ifAvailable: true });
    hold('f', { ifAvailable: true }, 'y');
    await sleep(50);
    const { held, pending } = await navigator.locks.query();
    note([held, pending].map((locks) => locks.map(({ name, mode }) => name + ' ' + mode).join()).join(' | '));`);
  expect(notes.slice(0, 6).sort()).toEqual([
    'a shared at 0',
    'aborted AbortError',
    'b shared at 0',
    'e undefined at 0',
    'f exclusive at 0',
    'invalid TypeError',
  ]);
  expect(notes.slice(6)).toEqual([
    'impatient TimeoutError',
    'x shared,x shared,y exclusive | x exclusive,x shared',
    'c exclusive at 1',
    'd shared at 2',
  ]);
});

test('the quota of a storage counts keys and values, and a removal or a shorter value frees it', async () => {
  const notes = await tabs.notesOf(`
    const fits = (key, length) => { try { return !sessionStorage.setItem(key, 'x'.repeat(length)); } catch { return false; } };
    const quota = 5 * 1024 * 1024;
    note([fits('a', quota), fits('a', quota - 1), fits('b', 0), fits('a', quota - 2), fits('b', 0)]);
    delete sessionStorage.a;
    Object.defineProperty(sessionStorage, 'c', { value: 1, configurable: true });
    note([fits('d', quota - 4), sessionStorage.getItem('c'), 'c' in sessionStorage, 'key' in sessionStorage, 'a' in sessionStorage]);`);
  expect(notes).toEqual([
    [false, true, false, true, true],
    [true, '1', true, true, false],
  ]);
});

test.each([
  [3_000, 1],
  [4_000, 2],
])('a request %i ms after the last one needs %i round trips', async (pause, trips) => {
  const main = async (node, note) => {
    if (node.id === 'server') return node.serve({ fetch: () => new Response() });
    await fetch('http://server').then(() => sleep(pause));
    const start = now();
    note(await fetch('http://server').then(() => Math.round((now() - start) / 100)));
  };
  const around = (world) => world.links({ latency: { kind: 'constant', value: 50_000 } });
  expect(await notesOf(main, { ids, around })).toEqual([trips]);
});

test.each([
  ['its only request was refused', (attempt) => attempt(), 'fail'],
  ['it wraps that error', (attempt) => attempt().catch((cause) => Promise.reject(new Error('x', { cause }))), 'fail'],
  ['it throws another error', (attempt) => attempt().catch(() => Promise.reject(new Error('x'))), 'info'],
  ['another request is still pending', (attempt) => (void attempt('gone').catch(ignore), attempt()), 'info'],
])('the outcome of an operation that fails after %s', async (_, work, outcome) => {
  const attempt = (host = 'server') => fetch(`http://${host}`);
  const main = (node) =>
    node.id === 'server'
      ? node.serve({ fetch: () => new Response() })
      : sleep(20).then(() => node.operation({ f: 'save' }, () => work(attempt)).catch(ignore));
  const faults = [kill({ node: 'server', at: '10ms' })];
  const { operations } = await play(main, { ids, faults, options: { hosts: { gone: false } } });
  expect(operations[0].outcome).toBe(outcome);
});

test('the class WebSocket and a response look as they do in Node', async () => {
  const client = async (note) => {
    const socket = await opened();
    socket.onmessage = 'no function';
    note([WebSocket.name, Object.keys(WebSocket), socket.protocol, socket.onmessage, socket.onclose, String(socket)]);
    const { headers } = await fetch('http://server');
    note(['set', 'append', 'delete'].map((method) => thrownBy(() => headers[method]('a', 'b'))));
  };
  expect(await between(() => ({ websocket: ignore, fetch: () => new Response() }), client)).toEqual([
    ['WebSocket', ['CONNECTING', 'OPEN', 'CLOSING', 'CLOSED'], '', null, null, '[object WebSocket]'],
    Array(3).fill('TypeError'),
  ]);
});

test('a host with a port has its own node, also for the default ports', async () => {
  const hosts = { 'x.test': 'a', 'x.test:443': 'b', 'x.test:81': 'c' };
  const main = async (node, note) => {
    node.serve({ fetch: () => new Response(node.id) });
    if (node.id !== 'a') return;
    for (const url of ['http://x.test', 'https://x.test', 'https://x.test:81']) note(await (await fetch(url)).text());
  };
  expect(await notesOf(main, { ids: ['a', 'b', 'c'], options: { hosts } })).toEqual(['a', 'b', 'c']);
});

test.each([
  [{ keepAlive: '0s' }, /keepAlive/],
  [{ giveUpAfter: '0s' }, /giveUpAfter/],
  [{ hosts: 'server' }, /asyncNodes\.hosts/],
  [{ hosts: ['server'] }, /asyncNodes\.hosts/],
  [{ hosts: { 'x.test': 7 } }, /a node, its name, or false/],
])('the option %j is rejected', (options, message) => expect(play(ignore, { options })).rejects.toThrow(message));

test('a cleared object store stays empty after a crash', async () => {
  const page = `
    const db = await openDatabase();
    const write = (work) => ((own) => (work(own.objectStore('s')), outcome(own)))(db.transaction('s', 'readwrite'));
    if (now() < 1000) await write((store) => store.put(1, 'old')).then(() => write((store) => [store.clear(), store.put(2, 'new')]));
    note(await result(db.transaction('s').objectStore('s').getAllKeys()));`;
  expect(await tabs.notesOf(page, { faults: [kill({ node: 'a', at: '1s', for: '100ms' })] })).toEqual([
    ['new'],
    ['new'],
  ]);
});
