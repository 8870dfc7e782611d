/** A request passes through load balancers and rate limiters to served nodes. */
import { getEventListeners } from 'node:events';
import { expect, test } from '@jest/globals';
import { contentRouting, loadBalancer, requestKey, roundRobin, sourceHash } from '../../models/balancer/index.ts';
import { limiter, tokenBucket } from '../../models/limiter/index.ts';
import {
  always,
  asyncNodes,
  crash,
  defineActor,
  defineScenario,
  finalState,
  holds,
  inOwnTurn,
  kill,
  run,
} from '../../sim/index.ts';
import { now, play, sleep } from '../async/play.ts';

const whoAmI = (id) => async (request) => new Response(`${id} ${request.method} ${await request.text()}`.trim());

/** Returns what the clients have noted. `front` returns the model that is in front of `api1` and `api2`. */
async function through(front, client, { handler = whoAmI, faults = [], transport = 'stream', clients = ['ann'] } = {}) {
  const notes = [];
  const scenario = defineScenario({
    name: 'through-models',
    question: 'What does the client get?',
    duration: '200s',
    recovery: false,
    build({ world }) {
      world.links({ transport, ...(transport === 'stream' && { connections: 'pooled' }) });
      const servers = asyncNodes(world, 'api', ['api1', 'api2'], ({ id, serve }) => serve({ fetch: handler(id) }));
      world.node('front', { actor: front(servers, world) });
      const hosts = { 'example.com': 'front' };
      asyncNodes(world, 'client', clients, async () => void notes.push(await client()), { hosts });
      return {};
    },
    checks: () => [always('nothing', () => true)],
    expect: holds(),
  });
  const result = await inOwnTurn(() => run(scenario, { faults, seed: '1', record: true }));
  expect(result.actorWarnings).toBeUndefined();
  return clients.length === 1 ? notes[0] : notes;
}

const balancer = (options) => (backends) => loadBalancer({ backends, policy: roundRobin(), ...options });
const limited = (options) => (target) => limiter({ target, policy: tokenBucket({ rate: 1, burst: 1 }), ...options });

const get = (path = '/', init = {}) =>
  fetch(`https://example.com${path}`, init).then(
    async (response) => (response.ok ? response.text() : response.status),
    (error) => error.cause?.code ?? error.name,
  );
const twice = async (init) => [await get('/', init), await get('/', init)];
const later = (work) => () => sleep(2000).then(() => work());
const down = (fault, ...nodes) => nodes.map((node) => fault({ node, at: '1s', for: '30s' }));

test('a balancer spreads requests with their bodies', async () => {
  const texts = await through(balancer(), () => twice({ method: 'PUT', body: 'é' }));
  expect(texts.toSorted()).toEqual(['api1 PUT é', 'api2 PUT é']);
});

test('headers, statuses and binary bodies pass in both directions', async () => {
  const handler = () => async (request) =>
    new Response(await request.arrayBuffer(), { status: 418, headers: { echo: request.headers.get('token') } });
  const client = async () => {
    const init = { method: 'POST', headers: { token: 't' }, body: Uint8Array.of(0, 255) };
    const response = await fetch('http://front/', init);
    return [response.status, response.headers.get('echo'), ...new Uint8Array(await response.arrayBuffer())];
  };
  expect(await through(balancer(), client, { handler })).toEqual([418, 't', 0, 255]);
});

test('a limiter answers 429 with Retry-After, and adds its headers on request', async () => {
  const client = async () => {
    const responses = [await fetch('http://front/'), await fetch('http://front/')];
    return responses.map(({ status, headers }) => [
      status,
      headers.get('retry-after'),
      headers.get('x-ratelimit-remaining'),
    ]);
  };
  expect(await through(limited({ headers: true }), client)).toEqual([
    [200, null, '0'],
    [429, '1', '0'],
  ]);
});

test('a limiter counts each client by itself with requestKey', async () => {
  const notes = await through(limited({ keyOf: requestKey('client') }), twice, { clients: ['ann', 'bob'] });
  expect(notes.map(([first, second]) => [typeof first, second])).toEqual([
    ['string', 429],
    ['string', 429],
  ]);
});

test('a limiter in front of a balancer passes its rejection on', async () => {
  const front = (servers, world) => limited()(world.node('lb', { actor: balancer()(servers) }));
  expect(await through(front, twice)).toEqual([expect.stringMatching(/^api/), 429]);
});

test('a backend that resets the connection gives 502, unless the method is declared idempotent', async () => {
  const options = {
    faults: down(kill, 'api1'),
    handler: (id) => (request) => sleep(2000).then(() => whoAmI(id)(request)),
  };
  const both = () => Promise.all([get(), get()]);
  const answers = async (given) => (await through(balancer({ timeout: '5s', ...given }), both, options)).toSorted();
  expect(await answers({})).toEqual([502, 'api2 GET']);
  expect(await answers({ idempotent: ['GET'] })).toEqual(['api2 GET', 'api2 GET']);
});

test('a refused connection goes to the next backend', async () => {
  expect(await through(balancer(), later(twice), { faults: down(kill, 'api1') })).toEqual(['api2 GET', 'api2 GET']);
});

test('a silent backend gives 504, unless the method is declared idempotent', async () => {
  const faults = down(crash, 'api1');
  expect((await through(balancer(), later(twice), { faults })).toSorted()).toEqual([504, 'api2 GET']);
  expect(await through(balancer({ idempotent: ['GET'] }), later(twice), { faults })).toEqual(['api2 GET', 'api2 GET']);
});

test('a backend that dies during a request gives 502', async () => {
  const handler = () => () => sleep(5000);
  expect(await through(balancer({ timeout: '10s' }), get, { handler, faults: down(kill, 'api1', 'api2') })).toBe(502);
});

test('503 means that no backend is healthy, and a served node passes health checks', async () => {
  const front = balancer({ active: { interval: '100ms' }, failOpen: false });
  expect(await through(front, later(get))).toMatch(/^api/);
  const client = () => sleep(10_000).then(() => get());
  expect(await through(front, client, { faults: down(crash, 'api1', 'api2') })).toBe(503);
});

test('a backend’s own 500 arrives whole, and the request is not repeated', async () => {
  let calls = 0;
  const handler = () => () => new Response(`call ${++calls}`, { status: 500 });
  const client = () => fetch('http://front/', { method: 'POST' }).then(async (one) => [one.status, await one.text()]);
  const [status, text] = await through(balancer(), () => ((calls = 0), client()), { handler });
  expect([status, text, calls]).toEqual([500, 'call 1', 1]);
});

test('a balancer routes by path, hashes by client, and caches', async () => {
  const poolOf = contentRouting([{ path: '/b', pool: 'b' }, { pool: 'a' }]);
  const routed = (backends) => balancer({ pools: { a: [backends[0]], b: [backends[1]] }, poolOf })(backends);
  expect(await through(routed, async () => [await get('/a'), await get('/b/c?d')])).toEqual(['api1 GET', 'api2 GET']);
  const clients = ['ann', 'bob', 'cem', 'dan', 'eve'];
  const hashed = await through(balancer({ policy: sourceHash(), keyOf: requestKey('client') }), twice, { clients });
  expect([hashed.every(([a, b]) => a === b), new Set(hashed.flat()).size]).toEqual([true, 2]);
  const [first, second] = await through(balancer({ cached: { keyOf: requestKey() } }), twice);
  expect([first, second]).toEqual([expect.stringMatching(/^api/), first]);
});

test('an abort and a dead balancer reject the request', async () => {
  const handler = () => () => sleep(500).then(() => new Response('late'));
  expect(await through(balancer(), () => get('/', { signal: AbortSignal.timeout(100) }), { handler })).toBe(
    'TimeoutError',
  );
  expect(await through(balancer(), later(get), { faults: down(kill, 'front') })).toBe('ECONNRESET');
  const faults = [crash({ node: 'front', at: '200ms', for: '1s' })];
  const [code, at] = await through(balancer(), async () => [await get(), now()], { handler, faults });
  expect([code, at <= 61_000]).toEqual(['ECONNRESET', true]);
});

const endless = () => new ReadableStream({ start: (controller) => controller.enqueue(Uint8Array.of(1)) });

test.each([
  ['a streamed response', get, { handler: () => () => new Response(endless()) }],
  ['a streamed request', () => get('/', { method: 'POST', body: endless(), duplex: 'half' }), {}],
  ['a WebSocket', () => new WebSocket('ws://front/'), {}],
  ['datagram', get, { transport: 'datagram' }],
])('%s is refused, even if the code catches the error', async (what, client, setting) => {
  const caught = async () => {
    try {
      await client();
    } catch {}
  };
  await expect(through(balancer(), caught, setting)).rejects.toMatchObject({ value: what });
});

test('a response to HEAD has no body', async () => {
  const client = async () => (await fetch('https://example.com', { method: 'HEAD' })).body;
  expect(await through(balancer(), client)).toBeNull();
});

test('a body that breaks off gives 502', async () => {
  const handler = () => () => new Response(new ReadableStream({ start: (own) => own.error(new Error('broken')) }));
  expect(await through(balancer(), get, { handler })).toBe(502);
});

test('a keep-alive probe ends a request only if the balancer has crashed', async () => {
  const handler = () => () => sleep(100_000).then(() => new Response('late'));
  const client = async () => [await get(), Math.round(now() / 1_000)];
  const patient = balancer({ timeout: '150s' });
  expect(await through(patient, client, { handler })).toEqual(['late', 100]);
  const faults = [crash({ node: 'front', at: '1s', for: '150s' })];
  expect(await through(patient, client, { handler, faults })).toEqual(['ECONNRESET', 60]);
});

test('a limiter reports its limit and the time until it is full, and only on request', async () => {
  const client = async () => [...(await fetch('http://front/')).headers].filter(([name]) => name.startsWith('x-rate'));
  const policy = tokenBucket({ rate: 1, per: '2s', burst: 3 });
  expect(Object.fromEntries(await through(limited({ policy, headers: true }), client))).toEqual({
    'x-ratelimit-limit': '3',
    'x-ratelimit-remaining': '2',
    'x-ratelimit-reset': '2',
  });
  expect(await through(limited({ policy }), client)).toEqual([]);
});

test('a model sees the path with and without its query, and whether the method only reads', async () => {
  const seen = [];
  const keyOf = (_, { key, endpoint, op }) => (seen.push(`${op} ${endpoint} ${key}`), key);
  await through(limited({ keyOf }), async () => [await get('/a?b'), await get('/c', { method: 'DELETE' })]);
  expect([...new Set(seen)]).toEqual(['read /a /a?b', 'write /c /c']);
});

test('a request that is aborted while its body is read does not leave, and a finished one keeps no listener', async () => {
  let calls = 0;
  const handler = () => () => new Response(++calls);
  const client = async () => {
    const impatient = new AbortController();
    const patient = new AbortController();
    calls = 0;
    const aborted = get('/', { method: 'PUT', body: new Blob(['a']), signal: impatient.signal });
    impatient.abort();
    const results = [await aborted, await sleep(100).then(() => get('/', { signal: patient.signal }))];
    return [...results, getEventListeners(patient.signal, 'abort').length];
  };
  expect(await through(balancer(), client, { handler })).toEqual(['AbortError', '1', 0]);
});

/** Plays a client of `api`, which serves after 1 s, and responds after `delay`. */
function behindBalancer(client, { delay = 0, actor = balancer({ timeout: '1h' }), ...setting } = {}) {
  const respond = () => sleep(delay).then(() => new Response());
  const main = (node) => (node.id === 'api' ? sleep(1000).then(() => node.serve({ fetch: respond })) : client(node));
  const around = (world, [api]) => {
    world.links({ transport: 'stream', connections: 'pooled' });
    world.node('front', { actor: actor([api]) });
  };
  return play(main, { ids: ['api', 'ann'], around, ...setting });
}

test.each([
  ['ok', 'waits for a backend that serves late', 2000],
  ['info', 'is aborted after it has left', 500],
])('an operation is %s if its request %s', async (outcome, _, patience) => {
  const request = () => fetch('http://front/', { signal: AbortSignal.timeout(patience) }).then(({ ok }) => ok);
  const { operations } = await behindBalancer((node) => node.operation({ f: 'get' }, request).catch(() => {}));
  expect(operations).toMatchObject([{ outcome }]);
});

const frontCrashes = [crash({ node: 'front', at: '2s', for: '1h' })];

test.each([
  ['that has been answered', { duration: '20s', delay: 0, faults: frontCrashes }, undefined],
  ['that has just left', { duration: '5s' }, undefined],
  ['to a balancer that has crashed', { duration: '5s', faults: frontCrashes }, 60.5],
  ['without keep-alive', { duration: '5s', faults: frontCrashes, options: { keepAlive: false } }, undefined],
  ['that has been stuck for 15 s', { duration: '15500ms' }, 300.5],
  ['that a probe has ended', { duration: '70s', faults: frontCrashes }, undefined],
  ['of a client that is gone', { duration: '20s', faults: [crash({ node: 'ann', at: '2s', for: '1h' })] }, undefined],
])('the result shows when a request %s would end', async (_, setting, seconds) => {
  const client = () => sleep(500).then(() => fetch('http://front/').catch(() => {}));
  const checks = () => [finalState('never', () => false)];
  const { connectionsDueAt } = await behindBalancer(client, { delay: 900_000, checks, ...setting });
  expect(connectionsDueAt && connectionsDueAt / 1e6).toBe(seconds);
});

test.each([
  [499, 2],
  [500, 1],
])('a backend that answers %i gets %i of four requests, because only a failure ejects it', async (status, count) => {
  const handler = (id) => () => new Response('', { status: id === 'api1' ? status : 200 });
  const front = balancer({ passive: { failures: 1, maxEjected: 1 } });
  const results = await through(front, async () => [...(await twice()), ...(await twice())], { handler });
  expect(results.filter((one) => one === status)).toHaveLength(count);
});

test('a model that answers by itself is an error in the set-up', async () => {
  const actor = () => defineActor({ role: 'echo', init: () => ({}), on: { GET: () => 'text' } });
  await expect(behindBalancer(() => fetch('http://front/'), { actor })).rejects.toMatchObject({ value: 'front' });
});
