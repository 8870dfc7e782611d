/** What remains of a request or a WebSocket after it has ended, and what the result of a run says about its connection. */
import { expect, test } from '@jest/globals';
import { crash, finalState, kill, pause } from '../../sim/index.ts';
import { notesOf, now, play, sleep } from '../async/play.ts';
import { describeError, encode, never, nextEvent, openStream, thrownBy } from '../real/web-case.ts';

const ids = ['server', 'client'];
const ignore = () => {};
const around = (world) => world.links({ latency: { kind: 'constant', value: 50_000 } });
const options = { hosts: { gone: false } };

/** `server` and `client` get the function that notes a value. A message takes 50 ms. */
const mainOf =
  (server, client) =>
  (node, note = ignore) =>
    node.id === 'server' ? node.serve(server(note)) : now() === 0 && client(note, node);
const between = (server, client, setting = {}) => notesOf(mainOf(server, client), { ids, around, options, ...setting });
const resultOf = (handlers, client, setting = {}) => {
  const main = mainOf(() => handlers, client);
  return play(main, { ids, around, options, ...setting });
};

const upload = (body, init) => fetch('http://server/', { method: 'POST', body, duplex: 'half', ...init });
const endless = (note) => openStream(['a'], () => note('cancelled')).stream;
const opened = async (socket = new WebSocket('ws://server/')) => (await nextEvent(socket, 'open'), socket);

test.each([
  ['its client has left', {}, () => ({ signal: AbortSignal.timeout(200) })],
  ['its request is a HEAD', {}, () => ({ method: 'HEAD' })],
  ['it is a redirect', { status: 302, headers: { location: 'http://gone/' } }, () => ({})],
])('the stream of a response is cancelled if %s', async (_, head, init) => {
  const server = (note) => ({ fetch: () => sleep(500).then(() => new Response(endless(note), head)) });
  expect(await between(server, () => fetch('http://server/', init()).catch(ignore))).toEqual(['cancelled']);
});

test.each([
  ['it is aborted', never, () => ({ signal: AbortSignal.timeout(300) })],
  ['its response is complete', () => new Response(), () => ({})],
])('the stream of a request is cancelled if %s', async (_, respond, init) => {
  const client = (note) => upload(endless(note), init()).catch(ignore);
  expect(await between(() => ({ fetch: respond }), client)).toEqual(['cancelled']);
});

test('a stream that fails during an upload rejects the call, and the server’s read', async () => {
  const server = (note) => ({ fetch: (request) => request.text().catch(({ code }) => (note(code), new Response())) });
  const client = (note) => {
    const { stream, controller } = openStream(['a']);
    setTimeout(() => controller.error(new RangeError('disk')), 300);
    return upload(stream).catch(({ name, cause }) => note(`${name} ${cause.name}`));
  };
  expect(await between(server, client)).toEqual(['TypeError RangeError', 'ECONNRESET']);
});

test('a handler may cancel the body of a request that is still arriving', async () => {
  const server = () => ({ fetch: ({ body }) => body.cancel().then(() => sleep(500).then(() => new Response('ok'))) });
  const client = async (note) => {
    const { stream, controller } = openStream(['a']);
    setTimeout(() => (controller.enqueue(encode('b')), controller.close()), 300);
    note(await (await upload(stream)).text());
  };
  expect(await between(server, client)).toEqual(['ok']);
});

test('a stream has no empty chunks, although its head and its end travel alone', async () => {
  const fetchOf = (note) => async (request) => {
    for await (const chunk of request.body) note(chunk.length);
    return new Response();
  };
  const client = () => {
    const { stream, controller } = openStream([]);
    setTimeout(() => controller.enqueue(encode('abc')), 300);
    setTimeout(() => controller.close(), 400);
    return upload(stream);
  };
  expect(await between((note) => ({ fetch: fetchOf(note) }), client)).toEqual([3]);
});

test('the signal of a request does not abort once its response is complete', async () => {
  const server = (note) => ({ fetch: ({ signal }) => ((signal.onabort = () => note('aborted')), new Response('a')) });
  const client = async (note) => note((await fetch('http://server/')).status);
  expect(await between(server, client, { faults: [kill({ node: 'client', at: '1s', for: '1s' })] })).toEqual([200]);
});

test('a reader with its own buffer gets the end of a body', async () => {
  const client = async (note) => {
    const reader = (await fetch('http://server/')).body.getReader({ mode: 'byob' });
    for (const _ of [1, 2]) note((await reader.read(new Uint8Array(9))).done);
  };
  expect(await between(() => ({ fetch: () => new Response('abc') }), client)).toEqual([false, true]);
});

test('an abort during a lookup is the reason of the failure', async () => {
  const client = (note) => fetch('http://gone/', { signal: AbortSignal.timeout(5) }).catch(({ name }) => note(name));
  expect(await between(() => ({ fetch: never }), client)).toEqual(['TimeoutError']);
});

test.each([
  ['complete', () => 'text', 100],
  ['unfinished', () => endless(ignore), 200],
])('after a response to a request that is %s, the next one takes the right connection', async (_, body, expected) => {
  const client = async (note) => {
    const start = await upload(body()).then(now);
    note((await fetch('http://server/').then(now)) - start);
  };
  expect(await between(() => ({ fetch: () => new Response() }), client)).toEqual([expected]);
});

test('a connection that has opened outlasts the limit of 10 s, and counts its idle time from the response', async () => {
  const server = () => ({ fetch: ({ method }) => sleep(method === 'POST' ? 20_000 : 0).then(() => new Response()) });
  const client = async (note) => {
    const start = await upload('text').then(now);
    note((await fetch('http://server/').then(now)) - start < 150);
  };
  expect(await between(server, client, { duration: '30s' })).toEqual([true]);
});

test('a connect that has timed out is closed, so a late server gets no request', async () => {
  const server = (note) => ({ fetch: () => (note('served'), new Response()) });
  const client = (note) => fetch('http://server/').catch((error) => note([describeError(error), now()]));
  const faults = [crash({ node: 'server', at: '1ms', for: '20s' })];
  expect(await between(server, client, { faults, duration: '60s' })).toEqual([
    ['TypeError: fetch failed (UND_ERR_CONNECT_TIMEOUT)', 10_000],
  ]);
});

test('a socket that has closed stays closed, and has one close event', async () => {
  const websocket = (note) => (socket) => {
    socket.on('close', (code) => {
      socket.terminate();
      note([code, thrownBy(() => socket.close(1)), socket.readyState]);
    });
    socket.terminate();
    socket.terminate();
  };
  const client = async (note) => {
    const socket = await opened();
    await nextEvent(socket, 'close');
    socket.close();
    note(socket.readyState);
  };
  expect(await between((note) => ({ websocket: websocket(note) }), client)).toEqual([[1006, 'nothing', 3], 3]);
});

test('a message after a Blob that has left is not lost to a terminate', async () => {
  const websocket = async (socket) => {
    socket.send(new Blob(['a']));
    await sleep(100);
    socket.send('last');
    socket.terminate();
  };
  const client = (note) => (new WebSocket('ws://server/').onmessage = ({ data }) => note(typeof data));
  expect(await between(() => ({ websocket }), client)).toEqual(['object', 'string']);
});

test('a socket to an unreachable host is connecting until it fails, which takes time', async () => {
  const client = async (note) => {
    const socket = new WebSocket('ws://gone/');
    note(socket.readyState);
    const { error } = await nextEvent(socket, 'error');
    note([socket.readyState, error.name, now() > 0]);
  };
  expect(await between(() => ({ fetch: never }), client)).toEqual([0, [3, 'TypeError', true]]);
});

test('a server that starts late does not get the sockets that have closed meanwhile', async () => {
  const main = async (node, note) => {
    if (node.id === 'server') return sleep(900).then(() => node.serve({ websocket: (_, { url }) => note(url) }));
    const [impatient] = ['/a', '/b'].map((path) => new WebSocket(`ws://server${path}`));
    setTimeout(() => impatient.close(), 300);
  };
  expect(await notesOf(main, { ids })).toEqual(['/b']);
});

const failing = { checks: () => [finalState('never', () => false)] };
const subscribe = (path = '/') => fetch(`http://server${path}`, { headers: { accept: 'text/event-stream' } });
const feeds = {
  websocket: ignore,
  fetch({ url }) {
    const { stream, controller } = openStream(['a']);
    if (!url.endsWith('/open')) setTimeout(() => controller.close(), 300);
    return new Response(stream, { status: url.endsWith('/busy') ? 503 : 200 });
  },
};

test.each([
  ['a socket that stays open', () => opened(), []],
  ['a socket that closes', async () => (await opened()).close(), [['WS /', false]]],
  ['a socket that never opens', () => new WebSocket('ws://server/').close(), []],
  ['a socket that is replaced', () => opened().then((old) => opened().then(() => old.close())), [['WS /', true]]],
  [
    'two sockets that both close',
    async () => [await opened(), await opened()].forEach((one) => one.close()),
    [['WS /', false]],
  ],
  ['an event stream that stays open', () => subscribe('/open'), []],
  ['an event stream that ends', () => subscribe(), [['GET /', false]]],
  ['an event stream that is refused', () => subscribe('/busy'), []],
  ['another stream that ends', () => fetch('http://server/'), []],
])('the result has the last change of %s', async (_, client, expected) => {
  const { reconnects = [] } = await resultOf(feeds, client, failing);
  expect(reconnects.map(({ name, isOpen }) => [name, isOpen])).toEqual(expected);
});

test('the crash of its own node does not count as the close of a socket', async () => {
  const faults = [crash({ node: 'client', at: '1s', for: '1s' })];
  expect((await resultOf(feeds, () => opened(), { ...failing, faults })).reconnects).toBeUndefined();
});

test.each([
  ['an open socket', () => opened(), ['client'], 60_200_000],
  [
    'a socket that has sent later',
    () => opened().then((one) => sleep(300).then(() => one.send(''))),
    ['client'],
    60_500_000,
  ],
  ['a pending response', () => subscribe('/open'), ['client'], 60_200_000],
  ['an idle connection', () => fetch('http://server/'), [], undefined],
])('after a crash of the server, the result shows whether %s waits for a probe', async (_, client, holders, dueAt) => {
  const faults = [crash({ node: 'server', at: '1s', for: '1s' })];
  const { deadConnections = [], connectionsDueAt } = await resultOf(feeds, client, { ...failing, faults });
  expect([deadConnections.map(({ holder }) => holder), connectionsDueAt]).toEqual([holders, dueAt]);
});

test('probes keep their interval on a connection that has long been idle', async () => {
  const client = async (note) => nextEvent(await opened(), 'close').then(() => note(Math.floor(now() / 1_000)));
  const faults = [crash({ node: 'server', at: '130s', for: '1s' })];
  expect(await between(() => feeds, client, { faults, duration: '300s' })).toEqual([180]);
});

test.each([
  ['has crashed before', crash({ node: 'server', at: '1ms', for: '1ms' })],
  ['is still paused', pause({ node: 'server', at: '1s', for: '1h' })],
])('a node that has not served is no error in the set-up if it %s', async (_, fault) => {
  const main = (node) => node.id === 'client' && sleep(500).then(() => fetch('http://server/'));
  expect((await play(main, { ids, faults: [fault] })).status).toBe('held');
});

test('a host may be given as a node, and a node’s name may have capitals', async () => {
  const main = async (node, note) => {
    node.serve({ fetch: () => new Response(node.id) });
    for (const host of ['api', 'alias']) note(await (await fetch(`http://${host}/`)).text());
  };
  expect(await notesOf(main, { ids: ['API'], options: { hosts: { alias: { id: 'API' } } } })).toEqual(['API', 'API']);
});

test('the error for an unknown host offers only what is served', async () => {
  const errorFor = (host, serves) => {
    const main = (node) =>
      node.id === 'server' ? serves && node.serve(feeds) : sleep(9).then(() => fetch(`http://${host}/`));
    return play(main, { ids, options: { hosts: { idle: 'client' } } }).catch(({ expected }) => expected);
  };
  expect(await errorFor('api', true)).toMatch(/: server\. .*'api': 'server'/);
  expect(await errorFor('api', false)).toMatch(/none.*'api': '<node>'/);
  expect(await errorFor('server', false)).not.toMatch(/'server': '/);
});

test('the simulated WebSocket cannot be used after its run', async () => {
  const [Socket] = await notesOf((_, note) => note(WebSocket));
  expect(() => new Socket('ws://a/')).toThrow(/async node/);
});

test('a response and a message continue the code that has waited for them, for the source lines of steps', async () => {
  const resumed = [];
  const observing = (world) => {
    around(world);
    world.guards.asyncObserver = { resumed: ({ id }) => resumed.push(`${id} ${world.now / 1_000}`) };
  };
  const client = () => fetch('http://server/').then(() => opened().then(() => subscribe('/open')));
  const faults = [kill({ node: 'server', at: '1s', for: '1m' })];
  await resultOf({ ...feeds, websocket: undefined }, () => subscribe('/open'), { around: observing, faults });
  expect(resumed).toEqual(expect.arrayContaining(['server 150', 'client 200', 'client 1050']));
  resumed.length = 0;
  await resultOf({ ...feeds, fetch: () => new Response() }, client, { around: observing });
  expect(resumed).toContain('client 400');
});

/** Returns the names of the messages that a node has sent. */
const sentBy = ({ trace }, id) =>
  trace.label.flatMap((label, row) =>
    trace.kinds[trace.kind[row]] === 'send' && trace.nodes[trace.node[row]] === id ? trace.strings[label] : [],
  );

test('a trace distinguishes the first socket to an address from a later one, and has one close for each', async () => {
  const client = async () => {
    for (const path of ['/a', '/b', '/a?again']) (await opened(new WebSocket(`ws://server${path}`))).close();
  };
  const sent = sentBy(await resultOf(feeds, client, { record: true }), 'client');
  expect(sent.filter((name) => name.startsWith('WS /'))).toEqual(['WS /a open', 'WS /b open', 'WS /a reconnect']);
  expect(sent.filter((name) => name === 'close')).toHaveLength(3);
});

test('a pong of the server leaves, and one for the server is no message', async () => {
  const events = [];
  const websocket = (socket) => {
    socket.onmessage = ({ type }) => events.push(type);
    socket.on('pong', (...args) => events.push(args.map(String)));
    socket.pong();
    socket.ping('a');
  };
  const result = await resultOf({ websocket }, () => opened(), { record: true });
  expect([sentBy(result, 'server').slice(-2), events]).toEqual([['WS pong', 'WS ping'], [['a']]]);
});

test('binaryType can return to blob, and ignores an unknown type', async () => {
  const client = (note) => {
    const socket = new WebSocket('ws://server/');
    for (const type of ['arraybuffer', 'other', 'blob']) note(Object.assign(socket, { binaryType: type }).binaryType);
  };
  expect(await between(() => feeds, client)).toEqual(['arraybuffer', 'arraybuffer', 'blob']);
});

test('a node that is still writing to its disk before it serves is only a warning', async () => {
  const main = async (node) => {
    if (node.id === 'client') return fetch('http://server/');
    for (;;) await node.storage.put('progress', 1);
  };
  expect(JSON.stringify(await play(main, { ids, duration: '50ms' }))).toContain('node.serve');
});
