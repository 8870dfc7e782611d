/** Wall-clock faults affect the models that use the wall clock, and leave the others alone. */
import { describe, expect, test } from '@jest/globals';
import * as sim from '../../sim/index.ts';
import * as models from '../../models/index.ts';
import { runWarnings } from '../../reports/index.ts';
import { runner } from '../support/bare-world.ts';

const { ms, s } = sim;
const table = { capacity: 10, policy: models.lru() };

const runOf = (build, faults, checks = () => []) =>
  sim.run(
    sim.defineScenario({
      name: 'skew',
      question: 'Does the clock matter?',
      duration: '5s',
      recovery: false,
      build: ({ world }) => build(world) ?? {},
      faults: () => faults,
      checks,
      expect: sim.holds(),
    }),
    { seed: 'skew' },
  );

const total = ({ metrics }, counter) =>
  metrics.counters.filter(({ name }) => name === counter).reduce((sum, { value }) => sum + value, 0);

describe('a shared limit of 10 per second', () => {
  const limit = { limit: 10 };
  const GATEWAYS = {
    atomicIncrement: (own, clock) =>
      models.centralLimiter({ ...own, counting: models.atomicIncrement({ ...limit, ...clock }) }),
    syncedLimiter: (own, clock) => models.syncedLimiter({ ...own, ...limit, ...clock, every: '20ms' }),
    scripted: (own) => models.centralLimiter({ ...own, counting: models.scripted() }),
  };
  const admitted = (kind, faults, clock = {}, policy = models.fixedWindow(limit)) => {
    const build = (world) => {
      const store = world.node('store', { actor: models.limitStore({ policy, ...clock }) });
      const actor = GATEWAYS[kind]({ store, target: world.node('api', models.serverNode()) }, clock);
      const target = ['g1', 'g2'].map((name) => world.node(name, { actor }));
      const workload = models.openLoop({ gap: '20ms' });
      world.node('users', { actor: models.client({ ...models.requestMix(), target, workload }) });
    };
    return total(runOf(build, faults), 'admitted');
  };
  const skew = (node, by) => [sim.clockOffset({ node, at: '1s', for: '3s', by })];

  describe.each(['atomicIncrement', 'syncedLimiter'])('with %s', (kind) => {
    test.each([s(60), -s(60)])('is exceeded while a gateway is off by %d µs', (by) => {
      expect(admitted(kind, skew('g2', by))).toBeGreaterThan(admitted(kind, []) + 20);
    });

    test('holds on the monotonic clock', () => {
      expect(admitted(kind, skew('g2', s(60)), { clock: 'monotonic' })).toBe(admitted(kind, []));
    });
  });

  test('holds if only the clock of the store counts', () => {
    expect(admitted('scripted', skew('g2', s(60)))).toBe(admitted('scripted', []));
  });

  test.each(['fixedWindow', 'slidingWindowLog', 'slidingWindowCounter', 'tokenBucket'])(
    'with %s, a clock of the store that jumps there and back admits one extra burst',
    (name) => {
      const policy = models[name](name === 'tokenBucket' ? { rate: 10 } : limit);
      const usual = admitted('scripted', [], {}, policy);
      const jumps = (by) => [sim.clockOffset({ node: 'store', at: '1.5s', for: '1s', by })];
      for (const by of [s(60), -s(60)]) {
        const extra = admitted('scripted', jumps(by), {}, policy) - usual;
        expect(extra).toBeGreaterThan(0);
        expect(extra).toBeLessThanOrEqual(20);
      }
      expect(admitted('scripted', jumps(s(60)), { clock: 'monotonic' }, policy)).toBe(usual);
    },
  );
});

const READ = { op: 'read', key: 'k' };
const call = (ctx, node, message, payload) => ctx.call(node, message, payload, { timeout: '500ms' });
function* succeeds(operation) {
  try {
    yield* operation;
    return true;
  } catch {
    return false;
  }
}

/** A subject whose node `subject` caches what `origin` returns for a second. */
const caching = (build, message = 'ask', payload = READ) => ({
  build(world, clock) {
    let loads = 0;
    const count = (reply) => () => (loads++, reply);
    const on = { ask: count({ by: 'origin', value: 1 }), resolve: count({ addresses: [], ttl: s(1) }) };
    const origin = world.node('origin', { actor: sim.defineActor({ role: 'origin', init: () => ({}), on }) });
    return { node: build(world, origin, clock), loads: () => loads };
  },
  begin: (ctx, { node }) => call(ctx, node, message, payload),
  *hasExpired(ctx, { node, loads }) {
    yield* call(ctx, node, message, payload);
    return loads() > 1;
  },
});
const subject = (world, actor) => world.node('subject', { actor });

/** Each subject starts something that lasts a second by the clock of the node `subject`. */
const SUBJECTS = {
  cache: caching((world, store, clock) => subject(world, models.cache({ store, ...table, ttl: '1s', ...clock }))),
  cacheServer: caching((world, store, clock) => {
    const tier = models.singleCache(subject(world, models.cacheServer({ ...table, ttl: '1s', ...clock })));
    return world.node('app', { actor: models.cacheAside({ store, tier }) });
  }),
  nearCache: caching((world, store, clock) => {
    const remote = world.node('remote', { actor: models.cache({ store, ...table, ttl: '1ms' }) });
    return subject(world, models.nearCache({ remote, ...table, coherence: 'messages', ttl: '1s', ...clock }));
  }),
  'the cache of a load balancer': caching((world, origin, clock) => {
    const cached = { keyOf: models.requestKey(), for: '1s', ...clock };
    return subject(world, models.loadBalancer({ backends: [origin], policy: models.roundRobin(), cached }));
  }),
  cdnCache: caching((world, target, clock) => {
    const web = world.node('web', { actor: models.webOrigin({ target, headers: { 'cache-control': 'max-age=1' } }) });
    return subject(world, models.cdnCache({ upstreams: [web], ...table, ...clock }));
  }),
  resolver: caching(
    (world, origin, clock) => subject(world, models.resolver({ servers: [origin], ...clock })),
    'resolve',
    { name: 'site', from: 'east' },
  ),
  'the lease token of a cacheServer': {
    build: (world, clock) =>
      subject(world, models.cacheServer({ ...table, tokens: 'exclusive', tokenFor: '1s', ...clock })),
    begin: (ctx, node) => call(ctx, node, 'lookup', { key: 'k' }),
    *hasExpired(ctx, node) {
      return (yield* call(ctx, node, 'lookup', { key: 'k' })).token !== undefined;
    },
  },
  connectionDirectory: {
    build: (world, clock) => subject(world, models.connectionDirectory({ ttl: '1s', ...clock })),
    begin: (ctx, node) =>
      call(ctx, node, 'holds', { gateway: node, connections: [{ device: 'k', attempt: 1, channel: '' }] }),
    *hasExpired(ctx, node) {
      return (yield* call(ctx, node, 'ask', READ)).value === null;
    },
  },
  workQueue: {
    build: (world, clock) => subject(world, models.workQueue({ visibilityTimeout: '1s', ...clock })),
    *begin(ctx, node) {
      yield* call(ctx, node, 'publish', { id: 'm', body: null });
      yield* call(ctx, node, 'receive', { consumer: 'a', wait: 0 });
    },
    *hasExpired(ctx, node) {
      return (yield* call(ctx, node, 'receive', { consumer: 'b', wait: 0 })) !== undefined;
    },
  },
  leaseService: {
    build: (world, clock) => subject(world, models.leaseService({ term: '1s', ...clock })),
    begin: (ctx, node) => call(ctx, node, 'acquire', { holder: 'a' }),
    hasExpired: (ctx, node) => succeeds(call(ctx, node, 'acquire', { holder: 'b' })),
  },
  lockServer: {
    build(world, clock) {
      const node = world.ref('subject');
      return world.node(node, { actor: models.lockServer({ nodes: [node], term: '1s', ...clock }) });
    },
    begin: (ctx, node) => call(ctx, node, 'lock', { resource: 'r', holder: 'a' }),
    hasExpired: (ctx, node) => succeeds(call(ctx, node, 'lock', { resource: 'r', holder: 'b' })),
  },
  limiter: {
    build(world, clock) {
      const target = world.node('api', models.serverNode());
      return subject(world, models.limiter({ target, policy: models.slidingWindowLog({ limit: 1 }), ...clock }));
    },
    begin: (ctx, node) => call(ctx, node, 'ask', READ),
    hasExpired: (ctx, node) => succeeds(call(ctx, node, 'ask', READ)),
  },
};

/** Begins at 2 s, shifts the clock at 2.2 s, and probes `after` the beginning. */
function probe(name, { clock, by, after }) {
  const { build, begin, hasExpired } = SUBJECTS[name];
  let expired;
  const result = runOf(
    (world) => {
      const built = build(world, clock === undefined ? {} : { clock });
      const actor = runner(function* (ctx) {
        yield* ctx.sleep(s(2));
        yield* begin(ctx, built);
        yield* ctx.sleep(after);
        expired = yield* hasExpired(ctx, built);
      });
      world.node('user', { actor });
    },
    by === undefined ? [] : [sim.clockOffset({ node: 'subject', at: '2.2s', by })],
  );
  return { expired, result };
}

describe.each(Object.keys(SUBJECTS))('%s', (name) => {
  const early = { by: s(60), after: ms(500) };
  const late = { by: -s(60), after: ms(1_500) };

  test('ignores the wall clock by default', () => {
    expect([probe(name, early).expired, probe(name, late).expired]).toEqual([false, true]);
  });

  test('on the wall clock, expires early after a forward jump and late after a backward jump', () => {
    const expired = [early, late].map((shift) => probe(name, { ...shift, clock: 'wall' }).expired);
    // A limiter skips a backward jump, because it would otherwise reject everything until the clock has caught up.
    expect(expired).toEqual([true, name === 'limiter']);
  });

  test('on a correct wall clock, expires on time', () => {
    const expired = [early, late].map(({ after }) => probe(name, { after, clock: 'wall' }).expired);
    expect(expired).toEqual([false, true]);
  });

  test('rejects an unknown clock', () => {
    expect(() => probe(name, { ...early, clock: 'system' })).toThrow(/clock.*wall/);
  });
});

test('the warning about a clock fault without effect names the option', () => {
  const warnings = (clock) =>
    runWarnings(probe('cache', { clock, by: s(60), after: ms(500) }).result)
      .filter(({ code }) => code === 'fault-without-effect')
      .map(({ message }) => message);
  expect(warnings(undefined)).toEqual([expect.stringContaining("clock: 'wall'")]);
  expect(warnings('wall')).toEqual([]);
});

test('the wall clock is rejected where nothing expires', () => {
  expect(() => models.cacheServer({ ...table, clock: 'wall' })).toThrow('cacheServer.ttl');
  expect(() => models.workQueue({ delivery: 'at-most-once', clock: 'wall' })).toThrow('workQueue.clock');
});

describe('a lease holder whose clock is constantly behind', () => {
  const lastSave = (service, holder) => {
    const { operations } = runOf((world) => {
      const lease = world.node('lease', { actor: models.leaseService({ term: '1s', clock: service }) });
      const resource = world.node('document', { actor: models.protectedResource() });
      const actor = models.leaseHolder({ service: lease, resource, until: '900ms', clock: holder });
      world.node('holder', { actor, clock: { offset: -s(2) } });
    }, []);
    return operations.findLast(({ outcome }) => outcome === 'ok').completedAt;
  };

  test('keeps writing after an absolute expiry time', () => {
    expect(lastSave('wall', 'wall')).toBeGreaterThan(s(2.5));
  });

  test.each([
    ['wall', 'monotonic'],
    ['monotonic', 'wall'],
  ])('stops in time if it measures a duration: service %s, holder %s', (service, holder) => {
    expect(lastSave(service, holder)).toBeLessThan(s(2));
  });
});
