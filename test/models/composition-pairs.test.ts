/**
 * Tests each front-end component in front of every other one and of each back end, with message loss and client
 * retries.
 */
import { describe, expect, test } from '@jest/globals';
import { constant, fixedBackoff, ms, s } from '../../sim/index.ts';
import { World } from '../../sim/world/world.ts';
import * as models from '../../models/index.ts';
import { drive } from '../support/bare-world.ts';

const deadline = ms(400);
const edge = (upstream, own) =>
  models.cdnCache({ upstreams: [upstream], capacity: 10, policy: models.lru(), timeout: deadline, ...own });

/** Each entry adds its nodes with `place(name, actor)`, and returns the node that receives requests. */
const FRONTS = {
  'a limiter': (place, target) =>
    place('limiter', models.limiter({ target, policy: models.tokenBucket({ rate: 500 }) })),
  'a balancer': (place, target) =>
    place('balancer', models.loadBalancer({ backends: [target], policy: models.roundRobin(), timeout: deadline })),
  'a server': (place, target) => place('server', models.server({ calls: [{ target, timeout: deadline }] })),
  'an edge': (place, target) => place('edge', edge(target, { asks: true })),
  'an edge with its origin': (place, target) => {
    const origin = place(
      'origin',
      models.webOrigin({ target, timeout: deadline, headers: { 'cache-control': 'no-cache' } }),
    );
    return place('edge', edge(origin));
  },
  'a name': (place, target) => {
    const zone = { site: { records: [{ target }], routing: models.multivalueRouting(), ttl: s(1) } };
    const resolver = place(
      'resolver',
      models.resolver({ servers: [place('names', models.nameServer({ zone }))], timeout: deadline }),
    );
    return place('address', models.namedAddress({ name: 'site', resolver, region: 'east', timeout: deadline }));
  },
  'a split': (place, target) =>
    place(
      'split',
      models.trafficSplit({ sides: { a: target, b: target }, weights: { a: 1, b: 1 }, timeout: deadline }),
    ),
  'a server that gets another version': (place, target) => {
    const own = {
      versions: { v1: {}, v2: {} },
      version: 'v1',
      startUp: ms(100),
      calls: [{ target, timeout: deadline }],
    };
    const server = place('versioned', models.versionedServer(own));
    place('release', models.rollout({ servers: [server], from: 'v1', to: 'v2', at: s(2) }));
    return server;
  },
};

const stateOf = (world, { id }) => world.named(id).state;

/** `effects` lists the id of each applied operation, once per application. */
const BACKS = {
  payments(world) {
    const node = world.node('payments', { actor: models.payments() });
    return { node, effects: () => [...stateOf(world, node).charged].flatMap(([order, n]) => Array(n).fill(order)) };
  },
  'a live channel'(world) {
    const node = world.node('feed', { actor: models.messageFeed() });
    const gateways = [world.node('gateway', { actor: models.pushGateway({ feed: node }) })];
    const ear = world.node('ear', { actor: models.device({ gateways, channel: '1', begins: 'first' }) });
    return { node, effects: () => stateOf(world, ear).heard };
  },
  'a flash sale'(world) {
    const { gate, carrier } = models.flashSaleShop(world, { pieces: 100 });
    return { node: gate, effects: () => [...stateOf(world, carrier).sent.values()].map(({ of }) => of) };
  },
  'caller identification'(world) {
    const { front, directories, marksIn } = models.callerIdentification(world, { regions: 2 });
    return { node: front, effects: () => marksIn(stateOf(world, directories[1])).map(([, by]) => by) };
  },
  lifts(world) {
    const { calls } = models.liftDispatch(world, { perFloor: ms(10), stop: ms(10) });
    return { node: calls, effects: () => answered(world, 'stop').map(({ input }) => input) };
  },
  'a chat'(world) {
    const { chats, uploads, devices } = models.chat(world, { users: { ann: 0, bob: 1 } });
    const payload = { stream: '1', operation: 'open', command: { does: 'open', members: ['ann', 'bob'] } };
    const workload = models.openLoop({ gap: '1ms', operations: 1 });
    const host = models.client({ target: chats, workload, operation: () => ({ message: 'command', payload }) });
    world.node('host', { actor: host });
    return { node: uploads, value: 'ann', shown: () => stateOf(world, devices.get('bob')[0]).heard };
  },
};

const answered = (world, what) => world.history.operations.filter(({ f, outcome }) => f === what && outcome === 'ok');

const OPERATIONS = 20;

function played(fronts, back, asked = { sideEffects: true }) {
  const world = new World({ seed: 'pairs' });
  const built = back(world);
  const target = fronts.reduceRight(
    (behind, front, i) => FRONTS[front]((name, actor) => world.node(`${name}-${i}`, { actor }), behind),
    built.node,
  );
  const { operation, outcome } = models.requestMix({ keys: ['1'], users: 1_000, ...asked });
  const withValue = (...given) => {
    const request = operation(...given);
    return built.value === undefined ? request : { ...request, payload: { ...request.payload, value: built.value } };
  };
  const workload = models.openLoop({ gap: '100ms', from: s(1), operations: OPERATIONS });
  const retry = fixedBackoff({ attempts: 8, base: ms(50), cap: ms(50) });
  const client = world.node('client', {
    actor: models.client({ operation: withValue, outcome, target, workload, retry, timeout: deadline }),
  });
  // Responses are lost, so clients retry operations that have already been applied.
  world.links({ latency: constant(ms(1)), pairs: [{ from: target, to: client, loss: 0.25 }] });
  drive(world, s(8));
  expect(world.metrics.counter('client', 'attempts').value).toBeGreaterThan(OPERATIONS);
  return { world, ...built };
}

function expectEachOnce({ world, effects, shown }) {
  const done = answered(world, 'do').map(({ input }) => input);
  // Some cards are declined.
  expect(done.length).toBeGreaterThan(OPERATIONS * 0.8);
  if (shown === undefined) expect(effects().toSorted()).toEqual(done.toSorted());
  else expect(shown()).toHaveLength(done.length);
}

describe.each(Object.keys(FRONTS))('behind %s', (first) => {
  test.each(Object.keys(BACKS))('each request to %s takes effect once', (back) => {
    expectEachOnce(played([first], BACKS[back]));
  });

  test.each(Object.keys(FRONTS))('and %s each payment is made once', (second) => {
    expectEachOnce(played([first, second], BACKS.payments));
  });

  test.each(Object.keys(FRONTS))('and %s clients read what was written', (second) => {
    const store = (world) => ({ node: world.node('store', { actor: models.kvStore() }) });
    const { world } = played([first, second], store, { reads: 0.5 });
    const written = answered(world, 'write').map(({ input }) => input);
    const read = new Set(answered(world, 'read').flatMap(({ output }) => output ?? []));
    expect(read.size).toBeGreaterThan(1);
    expect(written).toEqual(expect.arrayContaining([...read]));
  });
});

const WATCHED = {
  ...BACKS,
  chess: (world) => models.chessClub(world),
  matching: (world) => models.matching(world, { people: ['ann', 'bob'] }),
  ...Object.fromEntries(
    Object.entries(FRONTS).map(([name, front]) => [
      name,
      (world) => front((id, actor) => world.node(id, { actor }), BACKS.payments(world).node),
    ]),
  ),
};

test.each(Object.keys(WATCHED))('a monitor scrapes every node of %s', (name) => {
  const world = new World({ seed: 'watched' });
  WATCHED[name](world);
  const all = world.nodes.map(({ id, index }) => ({ id, index }));
  const rules = `groups: [{ name: all, rules: [{ alert: AllThere, expr: sum(up) == ${all.length} }] }]`;
  const watch = world.node('watch', {
    actor: models.scrapingMonitor({ jobs: { all }, rules, every: ms(300), timeout: ms(200), evaluatesEvery: ms(300) }),
  });
  drive(world, s(1.5));
  expect(stateOf(world, watch).told.map(({ isFiring }) => isFiring)).toEqual([true]);
});
