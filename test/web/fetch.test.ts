/** The behaviour of the simulated web APIs that has no real counterpart. test/real/web.test.ts has the rest. */
import { getEventListeners } from 'node:events';
import { afterEach, describe, expect, jest, test } from '@jest/globals';
import { crash, kill, partition } from '../../sim/faults/index.ts';
import { ConfigError } from '../../sim/index.ts';
import { notesOf, play, sleep } from '../async/play.ts';
import { inNewProcess } from './new-process.ts';

const ignore = () => {};
const ids = ['server', 'client'];
const text = async (...args) => (await fetch(...args)).text();
const codeOf = (error) => error.cause.code;
const firstEvent = (socket) =>
  new Promise((resolve) => {
    socket.onmessage = ({ data }) => resolve(data);
    socket.onclose = ({ code }) => resolve(code);
  });

const naming = (node) => ({
  fetch: ({ url }) => new Response(`${node.id} ${url}`),
  websocket: (socket, { headers }) => socket.send(`${node.id} ${headers.host}`),
});

/** Returns the function of all nodes. Each serves, except the client. */
const withClient =
  (client, server = naming) =>
  async (node, note = ignore) =>
    node.id === 'client' ? note(await sleep(10).then(() => client(node))) : node.serve(server(node));

const resultOf = async (client, { server, ...setting } = {}) =>
  (await notesOf(withClient(client, server), { ids, ...setting }))[0];

describe('a response that is read as text', () => {
  const server = () => ({ fetch: () => new Response('\uFEFF{"a":"é"}', { headers: { 'content-type': 'text/x' } }) });
  const outcomeOf = (promise) => promise.then(String, ({ name }) => name);
  const USES = {
    'reads JSON': async (response) => [await response.json(), response.bodyUsed],
    'reads twice': async (response) => [await response.text(), await outcomeOf(response.text())],
    'reads bytes afterwards': async (response) => [await response.text(), await outcomeOf(response.bytes())],
    'looks at the stream afterwards': async (response) => [await response.text(), response.body.locked],
    'clones afterwards': async (response) => [await response.text(), await outcomeOf((async () => response.clone())())],
    'locks the stream first': async (response) => [!response.body.getReader(), await outcomeOf(response.text())],
    'reads a clone first': async (response) => [
      await response.clone().text(),
      response.bodyUsed,
      await response.text(),
    ],
    'reads a blob': async (response) => [(await response.blob()).type, response.bodyUsed, response instanceof Response],
  };

  test.each(Object.entries(USES))('behaves like one of Node if the caller %s', async (_, use) => {
    const simulated = await resultOf(async () => JSON.stringify(await use(await fetch('http://server/'))), { server });
    expect(simulated).toBe(JSON.stringify(await use(server().fetch())));
  });
});

test.each([
  ['a body with GET', 'http://server/', { body: 'a' }],
  ['credentials in the URL', 'http://a:b@server/', {}],
  ['an invalid header', 'http://server/', { headers: { 'a b': 'c' } }],
  ['a signal that is none', 'http://server/', { signal: {} }],
])('fetch rejects %s', async (_, url, init) => {
  expect(await resultOf(() => fetch(url, init).catch(({ name }) => name))).toBe('TypeError');
});

describe('hosts', () => {
  test.each([
    ['fetch', () => fetch('http://api.test/').catch(ignore)],
    ['WebSocket', () => (async () => new WebSocket('ws://api.test/'))().catch(ignore)],
    ['EventSource', () => void new EventSource('http://api.test/')],
  ])(
    'an unknown host of %s is an error in the set-up that lists the served ones, even if caught',
    async (_, client) => {
      const options = { hosts: { 'alias.test': 'server', 'gone.test': false } };
      const error = await play(withClient(client), { ids, options }).catch((thrown) => thrown);
      expect(error).toBeInstanceOf(ConfigError);
      expect(error.message).toMatch(/api\.test.*server, alias\.test\./s);
    },
  );

  test('a node that never serves is an error in the set-up', async () => {
    const main = (node) => node.id === 'client' && fetch('http://server/');
    await expect(play(main, { ids })).rejects.toThrow(ConfigError);
  });

  test('a request waits for a node that serves late', async () => {
    const main = async (node, note) =>
      node.id === 'client' ? note(await text('http://server/')) : sleep(500).then(() => node.serve(naming(node)));
    expect(await notesOf(main, { ids })).toEqual(['server http://server/']);
  });

  test('a node is reached at any port, with TLS, in any case, and by itself', async () => {
    const client = (node) => {
      node.serve(naming(node));
      const urls = ['http://server:8080/a', 'https://SERVER/', 'http://client/'];
      return Promise.all([...urls.map((url) => text(url)), firstEvent(new WebSocket('wss://server:9/'))]);
    };
    expect(await resultOf(client)).toEqual([
      'server http://server:8080/a',
      'server https://server/',
      'client http://client/',
      'server server:9',
    ]);
  });

  test('a further name leads to its node, and one with a port takes precedence', async () => {
    const hosts = { 'API.test': 'server', 'api.test:8080': 'second', 'api.test:443': 'second' };
    const urls = ['http://api.test/', 'http://api.test:81/', 'http://api.test:8080/', 'https://api.test/'];
    const client = () => Promise.all(urls.map(async (url) => (await text(url)).split(' ')[0]));
    const nodes = await resultOf(client, { ids: [...ids, 'second'], options: { hosts } });
    expect(nodes).toEqual(['server', 'server', 'second', 'second']);
  });

  test('a host that is false is unreachable', async () => {
    const client = async () => [
      await fetch('http://gone.test/').catch(codeOf),
      await firstEvent(new WebSocket('ws://gone.test/')),
    ];
    expect(await resultOf(client, { options: { hosts: { 'gone.test': false } } })).toEqual(['ENOTFOUND', 1006]);
  });

  test.each([
    ['a list', { hosts: ['server'] }],
    ['null', { hosts: null }],
    ['a URL as a name', { hosts: { 'http://api.test': 'server' } }],
    ['a wildcard', { hosts: { '*.test': 'server' } }],
    ['true as a target', { hosts: { 'api.test': true } }],
    ['an unknown node', { hosts: { 'api.test': 'sever' } }],
    ['two targets of one name', (id) => ({ hosts: { 'api.test': id } })],
  ])('%s is rejected', async (_, options) => {
    const error = await play(ignore, { ids, options }).catch((thrown) => thrown);
    expect([error instanceof ConfigError, error.message]).toEqual([true, expect.stringContaining('asyncNodes.hosts')]);
  });
});

describe('globals', () => {
  const descriptors = () =>
    ['fetch', 'WebSocket', 'EventSource'].map((name) => [name, Object.getOwnPropertyDescriptor(globalThis, name)]);
  let before = descriptors();
  const restore = () => {
    for (const [name, descriptor] of before)
      if (descriptor === undefined) delete globalThis[name];
      else Object.defineProperty(globalThis, name, descriptor);
  };
  afterEach(restore);

  const request = () => text('http://server/');
  const SIMULATED = 'server http://server/';

  test('a stub of fetch applies between two runs without it', async () => {
    const results = [await resultOf(request)];
    globalThis.fetch = async () => new Response('stub');
    results.push(await resultOf(request));
    restore();
    expect([...results, await resultOf(request)]).toEqual([SIMULATED, 'stub', SIMULATED]);
  });

  test('a mock of jest.spyOn applies', async () => {
    const spy = jest.spyOn(globalThis, 'fetch').mockImplementation(async () => new Response('mock'));
    expect(await resultOf(request)).toBe('mock');
    spy.mockRestore();
    expect(await resultOf(request)).toBe(SIMULATED);
  });

  test('a stub of WebSocket or EventSource applies between two runs without it', async () => {
    const client = () => [new WebSocket('ws://server/').url, new EventSource('http://server/').url].map(String);
    const results = [await resultOf(client)];
    globalThis.WebSocket = globalThis.EventSource = class {
      url = 'stub';
    };
    results.push(await resultOf(client));
    restore();
    const urls = ['ws://server/', 'http://server/'];
    expect([...results, await resultOf(client)]).toEqual([urls, ['stub', 'stub'], urls]);
  });

  test('a fetch that an earlier run has saved belongs to the node that calls it', async () => {
    const saved = await resultOf(() => fetch);
    expect(await resultOf(async () => (await saved('http://server/')).text())).toBe(SIMULATED);
  });

  test.each([
    ['uses them', () => void [new WebSocket('ws://server/'), new EventSource('http://server/')]],
    ['assigns them', () => void (globalThis.WebSocket = globalThis.EventSource = class {})],
    ['fails', () => Promise.reject(new Error('broken'))],
  ])('they are restored after a run that %s', async (_, client) => {
    before = descriptors();
    await play(withClient(client), { ids }).catch(ignore);
    expect(descriptors()).toEqual(before);
  });
});

describe('the first run of a process @slow', () => {
  /** `url` is that of a real server, which responds with `real`. In a run, its host is a node that responds with `simulated`. */
  const SET_UP = `
    const { createServer } = await import('node:http');
    const server = createServer((_, response) => response.end('real')).listen(0, '127.0.0.1').unref();
    await new Promise((resolve) => server.on('listening', resolve));
    const url = 'http://127.0.0.1:' + server.address().port;
    const { notesOf } = await import('./test/async/play.ts');
    const inRun = (work) => notesOf(async (node, note) => {
      node.serve({ fetch: () => new Response('simulated') });
      note(await work());
    }, { options: { hosts: { '127.0.0.1': 'a' } } }).then(String, String);
    const text = async (call = fetch) => (await call(url)).text();`;
  const FORWARD = "(await import('./sim/world/host/forwarders.ts')).forwardSavedFunctions();";

  test.each([
    ['orrery', ''],
    ['orrery/test', FORWARD],
  ])('has the stubs that are set before it, and the next run does not: %s', (_, prelude) => {
    const code = `${prelude} ${SET_UP}
      const { fetch: realFetch, WebSocket: RealSocket } = globalThis;
      globalThis.fetch = async () => new Response('stub');
      globalThis.WebSocket = class Stub {};
      const observe = async () => [await text(), WebSocket.name];
      const first = await inRun(observe);
      Object.assign(globalThis, { fetch: realFetch, WebSocket: RealSocket });
      return [first, await inRun(observe)];`;
    expect(inNewProcess(code)).toEqual(['stub,Stub', 'simulated,WebSocket']);
  });

  test('simulates a fetch that a module has saved after orrery/test, which still works afterwards', () => {
    const code = `${FORWARD} const saved = fetch; ${SET_UP} return [await inRun(() => text(saved)), await text(saved)];`;
    expect(inNewProcess(code)).toEqual(['simulated', 'real']);
  });

  test('fails if it calls a fetch that was saved earlier', () => {
    expect(inNewProcess(`const saved = fetch; ${SET_UP} return inRun(() => text(saved));`)).toContain('real I/O');
  });
});

describe('the outcome of an operation', () => {
  const SERVER = () => ({
    fetch: ({ url }) =>
      url.endsWith('/moved') ? Response.redirect('http://gone.test/') : sleep(500).then(() => new Response()),
  });
  const callWith = (init) => fetch('http://server/', init);
  const call = () => callWith({});
  const wrapped = (cause) => Promise.reject(new Error('wrapped', { cause }));
  const abortedAtOnce = () => {
    const controller = new AbortController();
    const result = callWith({ signal: controller.signal });
    controller.abort();
    return result;
  };
  const down = [kill({ node: 'server', at: '1ms', for: '1m' })];
  const cut = [partition({ groups: [['server'], ['client']], at: '1ms', for: '1m' })];

  test.each([
    ['ok', 'a response', call],
    ['fail', 'a refused connection', call, down],
    ['fail', 'a connection that times out', call, cut],
    ['fail', 'a timeout while connecting', () => callWith({ signal: AbortSignal.timeout(100) }), cut],
    ['fail', 'an unreachable host', () => fetch('http://gone.test/')],
    ['fail', 'an abort before the call', () => callWith({ signal: AbortSignal.abort() })],
    ['fail', 'an abort while connecting', abortedAtOnce],
    ['fail', 'an invalid argument', () => callWith({ body: 'x' })],
    ['fail', 'a wrapped refusal', () => call().catch(wrapped), down],
    ['fail', 'a refusal after a read of storage', (node) => node.storage.get('token').then(call), down],
    ['fail', 'two refusals', () => call().catch(() => call()), down],
    ['info', 'a timeout after the request has left', () => callWith({ signal: AbortSignal.timeout(100) })],
    ['info', 'a lost response', call, [kill({ node: 'server', at: '200ms', for: '1m' })]],
    [
      'info',
      'a refused retry of a lost response',
      () => call().catch(() => call()),
      [kill({ node: 'server', at: '200ms', for: '1m' })],
    ],
    ['info', 'a failure after a response', () => call().then(() => fetch('http://gone.test/'))],
    ['info', 'a failure after a redirect', () => fetch('http://server/moved')],
    ['info', 'a failure beside a request in flight', () => Promise.all([call(), fetch('http://gone.test/')])],
    ['info', 'a failure after node.send', (node) => (node.send('server', 'job'), fetch('http://gone.test/'))],
    ['info', 'a failure after a write to storage', (node) => node.storage.put('job', 1).then(call), down],
    ['info', 'another error after a refusal', () => call().catch(() => wrapped(undefined)), down],
  ])('is %s after %s', async (expected, _, work, faults = []) => {
    const client = (node) => node.operation({ f: 'write' }, async () => void (await work(node))).catch(ignore);
    let history;
    const around = (world) => void (history = world.history).keep();
    const options = { hosts: { 'gone.test': false } };
    await play(withClient(client, SERVER), { ids, faults, duration: '20s', options, around });
    expect(history.operations.map(({ outcome }) => outcome)).toEqual([expected]);
  });
});

test('a signal that outlives its requests keeps no listener', async () => {
  const client = async () => {
    const { signal } = new AbortController();
    await Promise.all(Array.from({ length: 20 }, () => text('http://server/', { signal })));
    return getEventListeners(signal, 'abort').length;
  };
  expect(await resultOf(client)).toBe(0);
});

describe('node.serve', () => {
  const respond = () => new Response();

  test.each([
    ['nothing', undefined],
    ['a function', respond],
    ['no handler', {}],
    ['a misspelt handler', { fetch: respond, webSocket: ignore }],
    ['a handler that is no function', { fetch: 'text' }],
  ])('%s as its argument fails the run, even if caught', async (_, server) => {
    const main = (node) => (async () => node.serve(server))().catch(ignore);
    expect((await play(main)).error).toContain('node.serve');
  });

  test('a second call fails the run', async () => {
    const { status } = await play((node) => [1, 2].forEach(() => node.serve({ fetch: respond })));
    expect(status).toBe('violated');
  });

  test('an instance with other members is accepted, and is the receiver of its handler', async () => {
    class App {
      fetches = 0;
      fetch() {
        return new Response(++this.fetches);
      }
    }
    expect(await resultOf(() => text('http://server/'), { server: () => new App() })).toBe('1');
  });

  test.each([
    ['reads a property of undefined', (request) => request.user.name, /TypeError/],
    ['has a failed assertion', async () => expect(1).toBe(2), /toBe/],
    ['returns nothing', ignore, /Response/],
    ['returns plain data', () => ({ status: 200 }), /Response/],
    ['returns Response.error()', () => Response.error(), /Response/],
    ['has a bug in its stream', () => new Response(new ReadableStream({ pull: (one) => one.push() })), /TypeError/],
  ])('a handler that %s fails the run', async (_, fetch, message) => {
    const main = withClient(
      () => text('http://server/').catch(ignore),
      () => ({ fetch }),
    );
    const { status, verdicts } = await play(main, { ids });
    expect([status, verdicts[0].message]).toEqual(['violated', expect.stringMatching(message)]);
  });

  test.each([
    ['an Error', () => Promise.reject(new Error('busy'))],
    ['a TypeError of its own', () => Promise.reject(new TypeError('bad input'))],
    ['the error of invalid JSON', (request) => request.json()],
    ['the error of a fetch', () => fetch('http://gone.test/')],
  ])('a handler that throws %s gives 500', async (_, handler) => {
    const setting = { server: () => ({ fetch: handler }), options: { hosts: { 'gone.test': false } } };
    expect(await resultOf(async () => (await fetch('http://server/')).status, setting)).toBe(500);
  });

  test('a programming error inside the error of a handler fails the run', async () => {
    const fetchHandler = () => Promise.any([Promise.reject(new Error('first')), Promise.try(() => undefined.length)]);
    const main = withClient(
      () => fetch('http://server/'),
      () => ({ fetch: fetchHandler }),
    );
    expect((await play(main, { ids })).status).toBe('violated');
  });

  test.each([
    ['handler', () => Promise.reject(new Error('broken'))],
    ['listener of ws', (socket) => socket.on('message', () => socket.missing())],
    ['standard listener', (socket) => (socket.onmessage = () => socket.missing())],
  ])("an exception of a WebSocket's %s fails the run", async (_, websocket) => {
    const client = () => {
      const socket = new WebSocket('ws://server/');
      socket.onopen = () => socket.send('a');
    };
    const main = withClient(client, () => ({ websocket }));
    expect((await play(main, { ids })).status).toBe('violated');
  });

  test('a node serves again after a crash', async () => {
    const client = () => sleep(3_000).then(() => text('http://server/'));
    const faults = [crash({ node: 'server', at: '1s', for: '100ms' })];
    expect(await resultOf(client, { faults })).toBe('server http://server/');
  });
});
