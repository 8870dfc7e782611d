/** Tests the orders of load balancer, rate limiter, cache and queue, with each variant and with the matching checks. */
import { describe, expect, test } from '@jest/globals';
import * as sim from '../../sim/index.ts';
import * as models from '../../models/index.ts';
import apiGateway from '../../scenarios/api-gateway-clock-skew.ts';

const table = { capacity: 2, policy: models.lru() };
const window = { limit: 500 };
const counters = (add) => add({ actor: models.limitStore({ policy: models.fixedWindow(window) }) });
const tier = (add) => models.singleCache(add({ actor: models.cacheServer({ ...table, tokens: 'exclusive' }) }));
const central = (counting) => (add, target) =>
  add({ actor: models.centralLimiter({ target, store: counters(add), counting }) });
const queue = (options) => (add, target, built) => {
  built.queue = add({ actor: models.workQueue(options) });
  add({ actor: models.queueWorker({ queue: built.queue, calls: [{ target }] }) });
  return built.queue;
};

/** Each variant adds its nodes in front of `target`, and returns the one that receives requests. */
const VARIANTS = {
  balancer: {
    loadBalancer: (add, target) =>
      add({ actor: models.loadBalancer({ backends: [target], policy: models.roundRobin() }) }),
  },
  limiter: {
    limiter: (add, target) => add({ actor: models.limiter({ target, policy: models.tokenBucket({ rate: 500 }) }) }),
    adjustableLimiter: (add, target) => add({ actor: models.adjustableLimiter({ target, limit: { rate: 500 } }) }),
    scripted: central(models.scripted()),
    atomicIncrement: central(models.atomicIncrement(window)),
    syncedLimiter: (add, target) => add({ actor: models.syncedLimiter({ target, store: counters(add), ...window }) }),
  },
  cache: {
    cache: (add, store) => add({ actor: models.cache({ store, ...table }) }),
    'write-through cache': (add, store) => add({ actor: models.cache({ store, ...table, onWrite: 'update' }) }),
    cacheAside: (add, store) =>
      add({ actor: models.cacheAside({ store, tier: tier(add), strict: true, onWrite: 'set' }) }),
    'cached call': (add, target) =>
      add(models.serverNode({ calls: [{ target, cached: { tier: tier(add), strict: true } }] })),
    nearCache(add, store) {
      const remote = add({ actor: models.cache({ store, ...table }) });
      return add({ actor: models.nearCache({ remote, ...table, coherence: 'messages' }) });
    },
  },
  queue: { workQueue: queue({}), 'workQueue without deduplication': queue({ deduplication: false }) },
  server: { server: (add, target) => add(models.serverNode({ calls: [{ target }] })) },
};

const BY_NAME = Object.assign({}, ...Object.values(VARIANTS), {
  writeBehind: (add, store) => add({ actor: models.writeBehind({ store, ...table, every: '100ms' }) }),
  'workQueue without fsync': queue({ fsync: 'never' }),
  cacheServer: (add) => add({ actor: models.cacheServer(table) }),
});

const permutations = (items) =>
  items.length === 0
    ? [[]]
    : items.flatMap((first) => permutations(items.filter((one) => one !== first)).map((rest) => [first, ...rest]));

/** Returns every order of the kinds. The variants rotate, so that each of them appears in every position. */
const chainsOf = (kinds, shift = 0) =>
  permutations(kinds).map((order, i) =>
    order.map((kind) => {
      const names = Object.keys(VARIANTS[kind]);
      return names[(i + shift * (1 + kinds.indexOf(kind))) % names.length];
    }),
  );

/** Runs a client, then the chain, then a store. */
function runChain(chain, { mix = {}, checks, faults = () => [], client = {}, links, store = {} }) {
  const scenario = sim.defineScenario({
    name: 'chain',
    question: 'Do the components fit together?',
    duration: '2s',
    recovery: false,
    build({ world }) {
      const built = { db: world.node('db', { actor: models.kvStore(store) }) };
      let count = 0;
      const add = (options) => world.node(`n${++count}`, options);
      const target = chain.reduceRight((behind, name) => BY_NAME[name](add, behind, built), built.db);
      const workload = models.openLoop({ gap: '20ms', operations: 25 });
      const requests = models.requestMix({ keys: 3, ...mix });
      const users = world.node('users', { actor: models.client({ ...requests, target, workload, ...client }) });
      if (links !== undefined) world.links({ pairs: [{ from: target, to: users, ...links }] });
      return built;
    },
    faults,
    checks,
    expect: sim.holds(),
  });
  return sim.run(scenario, { seed: 'chain' });
}

const statusesOf = ({ verdicts }) => verdicts.map(({ status, message }) => (status === 'held' ? status : message));
const stored = (db) => (view) => view.state(db)?.values;
const delivery = ({ queue: jobs }, published) =>
  sim.messageQueueDelivery({ contents: models.queuedMessages(jobs), published });
const storeChecks = ({ db }) => [sim.linearizable(sim.register()), sim.lastWritesKept({ values: stored(db) })];

const FOUR = ['balancer', 'limiter', 'cache', 'queue'];
const WITHOUT_QUEUE = ['balancer', 'limiter', 'cache', 'server'];

function expectDelivery(chain) {
  const result = runChain(chain, {
    checks: (built) => [
      delivery(built, 'write'),
      sim.messageOrder({ published: 'write', orderingKey: () => 'all' }),
      sim.lastWritesKept({ values: stored(built.db) }),
      sim.availabilitySlo({ atLeast: 1 }),
    ],
  });
  expect(statusesOf(result)).toEqual(['held', 'held', 'held', 'held']);
}

describe('without faults', () => {
  test.each(chainsOf(FOUR).map((chain) => [chain]))('%j delivers every write', expectDelivery);

  test('so does every order with a server as well @slow', () => {
    for (const shift of [0, 1]) for (const chain of chainsOf([...FOUR, 'server'], shift)) expectDelivery(chain);
  });

  test.each(chainsOf(WITHOUT_QUEUE).map((chain) => [chain]))('%j is linearizable', (chain) => {
    expect(statusesOf(runChain(chain, { checks: storeChecks }))).toEqual(['held', 'held']);
  });

  test.each(['cache', 'cacheAside', 'nearCache'])(
    '%s does not invent a value for a read that a queue answers',
    (cache) => {
      const { verdicts } = runChain([cache, 'workQueue'], { checks: () => [sim.linearizable(sim.register())] });
      expect(verdicts[0].status).not.toBe('violated');
    },
  );

  test('the queue check names the operation that publishes', () => {
    const { verdicts } = runChain(['workQueue'], { mix: { sideEffects: true }, checks: (built) => [delivery(built)] });
    expect(verdicts[0]).toMatchObject({ status: 'undecided', message: expect.stringContaining("published: 'do'") });
  });

  test('the rate bound counts the requests of clients, and not the jobs of a worker', () => {
    const statusWith = (limit) =>
      runChain(['limiter', 'workQueue'], {
        mix: { sideEffects: true, keys: 10 },
        checks: () => [models.requestsWithin(models.inAnyWindow(limit, '1s'))],
      }).status;
    expect([statusWith(10), statusWith(1)]).toEqual(['held', 'violated']);
  });

  test('a cacheServer answers the generic request too', () => {
    const result = runChain(['loadBalancer', 'limiter', 'cacheServer'], {
      checks: () => [sim.availabilitySlo({ atLeast: 1 })],
    });
    expect(statusesOf(result)).toEqual(['held']);
  });
});

describe.each([...Object.keys(VARIANTS.cache), 'writeBehind'])('%s behind a server', (cache) => {
  test('serves repeated reads without the store', () => {
    const { metrics } = runChain(['server', cache], { mix: { keys: 1, reads: 1 }, checks: () => [] });
    expect(metrics.counters.find(({ scope, name }) => scope === 'db' && name === 'get').value).toBe(1);
  });

  test('stays linearizable when old writes are retried', () => {
    const client = { timeout: '100ms', retry: sim.fixedBackoff({ attempts: 8, base: sim.ms(10) }) };
    const result = runChain(['server', cache], { mix: { keys: 1 }, client, links: { loss: 0.3 }, checks: storeChecks });
    expect(statusesOf(result)).toEqual(['held', 'held']);
  });
});

describe('a real loss is found', () => {
  const lossy = (chain) => chain.map((name) => (name in VARIANTS.queue ? 'workQueue without fsync' : name));
  test.each(chainsOf(FOUR, 1).map((chain) => [lossy(chain)]))('in %j', (chain) => {
    const { verdicts } = runChain(chain, {
      store: { serviceTime: '80ms' },
      mix: { sideEffects: true },
      faults: (built) => [sim.crash({ node: built.queue, at: '400ms', for: '50ms' })],
      checks: (built) => [delivery(built, 'do')],
    });
    expect(verdicts[0]).toMatchObject({ status: 'violated', witness: { facts: { kind: 'lost' } } });
  });
});

describe('a combination that cannot work names the component to use', () => {
  const errorOf = (build) => {
    const spec = { name: 'misfit', question: 'Does it fit?', duration: '1s', checks: () => [], expect: sim.holds() };
    const add = (world) => (options) => world.node(`n${world.nodes.length}`, options);
    return () => sim.run(sim.defineScenario({ ...spec, build: ({ world }) => build(add(world)) }), { seed: 'a' });
  };
  const send = (add, target, requests = models.requestMix()) =>
    add({ actor: models.client({ ...requests, target, workload: models.openLoop({ gap: '20ms' }) }) });
  const store = (add) => add({ actor: models.kvStore() });

  test.each([
    [/handles ask, health, request\..*requestMix/, (add) => send(add, add(models.serverNode()), models.kvOperations())],
    [/kvStore\(\)/, (add) => send(add, BY_NAME.writeBehind(add, add(models.serverNode())))],
    [/workQueue\(\)/, (add) => add({ actor: models.queueWorker({ queue: store(add) }) })],
    [/no messages.*workQueue\(\)/, (add) => send(add, add({ actor: models.queueWorker({}) }))],
    [/centralLimiter\(\)/, (add) => send(add, counters(add))],
    [
      /cacheServer\(\)/,
      (add) => {
        const db = store(add);
        const cached = { tier: models.singleCache(BY_NAME.cache(add, db)) };
        send(add, add(models.serverNode({ calls: [{ target: db, cached }] })));
      },
    ],
    ...[models.scripted(), models.atomicIncrement(window), models.readThenWrite(models.fixedWindow(window))].map(
      (counting) => [
        /limitStore\(\)/,
        (add) => send(add, add({ actor: models.centralLimiter({ target: store(add), store: store(add), counting }) })),
      ],
    ),
  ])('%s', (advice, build) => {
    expect(errorOf(build)).toThrow(advice);
  });

  test('for a custom actor, the error names the sender, a similar message and a node that handles this one', () => {
    const custom = sim.defineActor({ role: 'custom', init: () => ({}), on: { gets: () => ({}) } });
    const build = (add) => send(add, [add({ actor: custom }), store(add)], models.kvOperations({ readShare: 1 }));
    expect(errorOf(build)).toThrow(/get from n2\. It handles gets\..*: n1\..*did you mean "gets"/);
  });
});

test.each(apiGateway)('in $name, the partition delays jobs and loses none', (scenario) => {
  const jobsDuringPartition = ({ operations }) =>
    operations.filter(({ f, invokedAt }) => f === 'process' && invokedAt > sim.s(2.1) && invokedAt < sim.s(4)).length;
  const result = sim.run(scenario, { seed: scenario.seed });
  expect(jobsDuringPartition(result)).toBe(0);
  expect(result.verdicts.slice(1).map(({ status }) => status)).toEqual(['held', 'held']);
  const faultless = sim.run(scenario, { seed: scenario.seed, faults: [] });
  expect(jobsDuringPartition(faultless)).toBeGreaterThan(5);
  expect(faultless.verdicts[0].status).toBe('held');
});
